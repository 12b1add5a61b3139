package yarn

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

func TestStateOf(t *testing.T) {
	for _, tt := range []struct {
		state rm.State
		final record.FinalStatus
		want  job.State
		exit  int
	}{
		{rm.StateSubmitted, 0, job.StateAccepted, -1},
		{rm.StateRunning, 0, job.StateRunning, -1},
		{rm.StateFinished, record.FinalSucceeded, job.StateSucceeded, errcode.ExitOK},
		{rm.StateFinished, record.FinalFailed, job.StateFailed, errcode.ExitFailed},
		{rm.StateFinished, record.FinalKilled, job.StateKilled, errcode.ExitKilled},
		{rm.StateFinished, record.FinalUndefined, job.StateFailed, errcode.ExitFailed},
		{rm.StateFailed, record.FinalFailed, job.StateFailed, errcode.ExitFailed},
		{rm.StateKilled, record.FinalKilled, job.StateKilled, errcode.ExitKilled},
	} {
		report := &rm.Report{State: tt.state, Final: tt.final}
		if got := stateOf(report); got != tt.want {
			t.Errorf("%v, %v: %s, want %s", tt.state, tt.final, got, tt.want)
		}
		if result := yarnResult("r", report); tt.exit >= 0 && (result.ExitCode != tt.exit || (result.Cause == "") != (tt.exit == 0)) {
			t.Errorf("%v, %v: result %+v", tt.state, tt.final, result)
		}
	}
}
