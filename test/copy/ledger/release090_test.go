package ledger

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestLedgerContinuesRelease090(t *testing.T)          { continueLedger(t, syncrig.Release090) }
func TestColumnsContinueRelease090(t *testing.T)          { continueColumns(t, syncrig.Release090) }
func TestPartitionsContinueRelease090(t *testing.T)       { continuePartitions(t, syncrig.Release090) }
func TestNewFilesContinueRelease090(t *testing.T)         { continueNewFiles(t, syncrig.Release090) }
func TestInboxContinuesRelease090(t *testing.T)           { continueInbox(t, syncrig.Release090) }
func TestOrderOfDaysContinuesRelease090(t *testing.T)     { continueOrderOfDays(t, syncrig.Release090) }
func TestFailedAppendContinuesRelease090(t *testing.T)    { continueFailedAppend(t, syncrig.Release090) }
func TestPositionContinuesRelease090(t *testing.T)        { continuePosition(t, syncrig.Release090) }
func TestRecordsContinueRelease090(t *testing.T)          { continueRecords(t, syncrig.Release090) }
func TestDirtyRowOfAFileContinuesRelease090(t *testing.T) { continueDirtyRow(t, syncrig.Release090) }
func TestKeysOfJSONContinueRelease090(t *testing.T)       { continueKeysOfJSON(t, syncrig.Release090) }
