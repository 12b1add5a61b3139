package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/commit"
	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/internal/feed/loghistory"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// targetPosition returns the position that the commit stores in the target. It is zero for a job without positions.
func (m *Master) targetPosition(ctx context.Context) (p commit.TargetPosition, _ error) {
	switch {
	case m.plan.Increment != nil:
		p.Position, p.File = increment.TargetPosition(m.o.Spec, m.o.Root, m.plan)
	case m.plan.History != nil:
		p.Position, p.File = loghistory.TargetPosition(m.o.Spec, m.o.Registry, m.o.Root, m.plan, m.window)
	default:
		return p, nil
	}
	err := retry.Insist(ctx, m.o.Log, prepareDeadline, "find the record of the target", func(ctx context.Context) (err error) {
		p.Appends, err = tablesync.AppendsOf(ctx, m.o.Spec, m.committer, m.o.Log)
		return err
	})
	return p, err
}
