package tablerun

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// restoreDeadline is short, because a user who has killed the run is waiting.
const restoreDeadline = 30 * time.Second

// restoreTarget lets the target undo its settings for the load, if the run ends without
// success and has no successor. A failure is added to the cause of the end.
func (r *Run) restoreTarget(ctx context.Context, final *sched.Finish) {
	restore := plugins.TargetInfoOf(r.committer).RestoreSettings
	if restore == nil || final.State == job.StateSucceeded || final.Failure.Reason == plugins.ReasonFenced {
		return
	}
	err := retry.Call(context.WithoutCancel(ctx), restoreDeadline, "restore the settings of the target", restore)
	if err != nil {
		final.Failure.Cause += "; the target keeps its settings for the load until the run is resumed: " + err.Error()
	}
}
