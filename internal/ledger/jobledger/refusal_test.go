package jobledger

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestOverlapOfNewFilesOnlyAsksToWait(t *testing.T) {
	first := &ledger.Load{Run: "first", Mode: ledger.Append, TakesNewFiles: true, Holder: ledger.NewHolder()}
	second := ledger.Request{Load: ledger.Load{Run: "second", Mode: ledger.Append, TakesNewFiles: true}}
	err := Refusal(second, ledger.Verdict{Action: ledger.Refuse, Reason: ledger.Running, Other: first})
	reason := plugins.ReasonOf(err)
	code := job.ExitCode(job.StateFailed, reason)
	if retry := job.RetryOf(code, reason, job.ObstacleOf(err)); code != job.ExitRunning || retry != job.RetryMayHelp {
		t.Errorf("exit code %d, retry %s: %v", code, retry, err)
	}
}
