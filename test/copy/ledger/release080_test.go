package ledger

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestLedgerContinuesRelease080(t *testing.T)          { continueLedger(t, syncrig.Release080) }
func TestColumnsContinueRelease080(t *testing.T)          { continueColumns(t, syncrig.Release080) }
func TestPartitionsContinueRelease080(t *testing.T)       { continuePartitions(t, syncrig.Release080) }
func TestNewFilesContinueRelease080(t *testing.T)         { continueNewFiles(t, syncrig.Release080) }
func TestInboxContinuesRelease080(t *testing.T)           { continueInbox(t, syncrig.Release080) }
func TestOrderOfDaysContinuesRelease080(t *testing.T)     { continueOrderOfDays(t, syncrig.Release080) }
func TestFailedAppendContinuesRelease080(t *testing.T)    { continueFailedAppend(t, syncrig.Release080) }
func TestPositionContinuesRelease080(t *testing.T)        { continuePosition(t, syncrig.Release080) }
func TestRecordsContinueRelease080(t *testing.T)          { continueRecords(t, syncrig.Release080) }
func TestDirtyRowOfAFileContinuesRelease080(t *testing.T) { continueDirtyRow(t, syncrig.Release080) }
func TestKeysOfJSONContinueRelease080(t *testing.T)       { continueKeysOfJSON(t, syncrig.Release080) }

// No run has read the content of these files, so only a person can tell that they are the loaded ones.
func TestUnreadFilesOfRelease080StillCount(t *testing.T) {
	inbox := inboxes["sqlite"]
	r := withTwoLoadedFiles(t, syncrig.Release080, "sqlite")
	r.compress("1.csv")
	r.says(1, "seems to be a loaded one", inbox.load)
	r.putIDs("2.csv", 2, 2)
	r.says(0, "0 new, 2 loaded", inbox.load, "--setting=loadedFiles=skip")
	inbox.want(r, inboxRowsUpTo(2)...)
}
