package step

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrNotCurrent is the value of am.ErrNotCurrent.
var ErrNotCurrent = errors.New("this app attempt is not the current one")

// FailureOf converts an error into the failure of a run.
func FailureOf(err error) sched.Failure {
	why := sched.Failure{Reason: plugins.ReasonOf(err), Cause: err.Error()}
	if errors.Is(err, checkpoint.ErrFenced) || errors.Is(err, ErrNotCurrent) {
		why.Reason = plugins.ReasonFenced
	}
	if why.Reason == plugins.ReasonUnknown && (errors.Is(err, fsys.ErrUnavailable) || errors.Is(err, fsys.ErrOutcomeUnknown)) {
		why.Reason, why.Hint = plugins.ReasonUnreachable, "resume the run when it is back: accepted rows are kept"
	}
	if why.Reason == plugins.ReasonUnknown && errors.Is(err, fsys.ErrLocked) {
		why.Reason = job.ReasonRunning
	}
	if classed, ok := errors.AsType[*plugins.Error](err); ok {
		why.Hint, why.Advice = classed.Hint, classed.Advice
	}
	why.Facts = job.FactsOf(err)
	why.Facts.IsOvertaken = errors.Is(err, checkpoint.ErrOvertaken)
	return why
}

// Guard runs a step that calls plugins, and passes a panic to failed. A panic must not end the process, which may have
// other runs.
func Guard(log *slog.Logger, do func(), failed func(sched.Failure)) {
	defer func() {
		if value := recover(); value != nil {
			err := fmt.Errorf("panic: %v", value)
			log.Error("a step of the run panicked", "err", err, "stack", string(debug.Stack()))
			failed(FailureOf(err))
		}
	}()
	do()
}

// DetectReplacement changes the failure of a run if its master was replaced. A master that was frozen may fail only
// because its deadlines have passed, or because its successor has committed. It must not report a result then.
func DetectReplacement(ctx context.Context, final *sched.Finish, confirmCurrent func(context.Context) error) {
	if final.State == job.StateSucceeded {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, sched.CommitWindow)
	defer cancel()
	if err := confirmCurrent(ctx); errors.Is(err, ErrNotCurrent) {
		final.Failure = FailureOf(err)
	}
}
