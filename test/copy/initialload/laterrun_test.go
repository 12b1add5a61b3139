package initialload

import (
	"bytes"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// overtakenLoad returns a load whose run "first" was killed before a request. A later run has filled the table.
func overtakenLoad(t *testing.T, request string, flags ...string) load {
	l := newLoad(dbrig.NewPostgres(t))
	l.killBefore(request, flags...)
	l.Says(0, "SUCCEEDED", "copy", l.sourceURL, l.targetURL)
	return l
}

func TestRetryAfterALaterRunEndsBeforeItsCommit(t *testing.T) {
	l := overtakenLoad(t, buildsKey)
	built := before(l.toTarget, buildsKey, nil)
	l.Says(1, "this run is no longer needed", l.copyArgs()...)
	if built.Load() > 0 {
		t.Error("the retry has built its key")
	}
	l.clean()
	l.requireNoStaging("t")
	l.source.Equals(l.target, sumOfRows)
}

func TestRetriedAppendAfterALaterRunIsRefused(t *testing.T) {
	l := overtakenLoad(t, buildsKey, "--append")
	out := l.Says(1, "the rows would be there twice", l.copyArgs("--append")...)
	if strings.Contains(out, "weft resume") {
		t.Errorf("the hint offers a resume, which is refused again:\n%s", out)
	}
	l.clean()
	l.requireNoStaging("t")
	l.source.Equals(l.target, sumOfRows)
}

func TestCommitAfterALaterRunCanBeRemoved(t *testing.T) {
	for _, givesUp := range []bool{false, true} {
		l := overtakenLoad(t, swaps)
		l.Says(1, "this run is no longer needed", l.copyArgs()...)
		if givesUp {
			l.Says(1, "run first was given up, and nothing else was changed", "copy", l.sourceURL, l.targetURL, "--give-up", "first")
		}
		l.clean()
		l.Says(2, "has no such run", "resume", "first")
		l.requireNoStaging("t")
		l.source.Equals(l.target, sumOfRows)
	}
}

func TestUnitThatTheJournalLacksIsNotTakenForOtherRows(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.target.Exec("CREATE TABLE t (id bigint, n int)")
	args := l.copyArgs("--setting", "unitBytes=200000", "--slots", "1")
	started := make(chan *rig.Running, 1)
	var isKilled atomic.Bool
	l.toTarget.BeforeRequest(func(piece []byte) {
		if !isKilled.Load() && bytes.Contains(piece, []byte("COMMIT")) && len(l.target.Rows("SELECT 1 FROM t LIMIT 1")) > 0 && !isKilled.Swap(true) {
			(<-started).Kill(t) // the server still gets this COMMIT
		}
	})
	running := l.Start(args...)
	started <- running
	running.Wait(t)
	l.target.AwaitTrue("EXISTS (SELECT FROM _weft_checkpoint WHERE sequence = 1)")
	if out := l.Says(0, "SUCCEEDED", args...); strings.Contains(out, "succeeded before") {
		t.Errorf("the first try was not killed:\n%s", out)
	}
	l.source.Equals(l.target, sumOfRows)
}
