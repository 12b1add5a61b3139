package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// suspendKeys runs in each generation, because a run that fails restores the keys.
func (r *Run) suspendKeys(ctx context.Context) error {
	target := r.committer.KeySuspender
	if target == nil || r.SplitCount() == 0 {
		return nil
	}
	return retry.Insist(ctx, r.Log, step.LinkDeadline, "suspend foreign keys", func(ctx context.Context) error {
		if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		return target.SuspendKeys(ctx, r.o.LaterParents)
	})
}
