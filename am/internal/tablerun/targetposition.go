package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/commit"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// targetPosition returns the position that the commit stores in the target. It is zero for a job without positions.
func (r *Run) targetPosition(ctx context.Context) (p commit.TargetPosition, _ error) {
	switch {
	case r.plan.Increment != nil:
		p.Position, p.Note = increment.TargetPosition(r.Spec, r.plan), r.position().Accept
	case r.plan.History != nil:
		position, file := loghistory.TargetPosition(r.Spec, r.Registry, r.Root, r.plan, r.o.Range)
		p.Position, p.Note = position, file.Write
	default:
		return p, nil
	}
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "find the record of the target", func(ctx context.Context) (err error) {
		p.Appends, err = tablesync.AppendsOf(ctx, r.Spec, r.committer, r.Log)
		return err
	})
	return p, err
}
