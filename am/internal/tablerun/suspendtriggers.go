package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// suspendTriggers keeps the triggers that both sides have from firing twice. It follows the plan, so a refused run leaves
// them alone. It runs in each generation, because a copy that fails resumes them.
func (r *Run) suspendTriggers(ctx context.Context) error {
	target := r.committer.TriggerSuspender
	if target == nil || r.plan.IsOldDay {
		return nil
	}
	return retry.Insist(ctx, r.Log, step.PrepareDeadline, "suspend triggers", func(ctx context.Context) error {
		return target.SuspendTriggers(ctx, r.o.Host.ConfirmCurrent)
	})
}
