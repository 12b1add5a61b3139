package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/commit"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// targetPosition returns what the commit stores in the record of the target: the run of a position, or the stamp of the ledger.
// It is zero for a load that needs neither.
func (r *Run) targetPosition(ctx context.Context) (p commit.TargetPosition, _ error) {
	switch {
	case r.plan.Increment != nil:
		p.Position, p.Note = increment.TargetPosition(r.Spec, r.plan), r.position().Accept
		if r.addsIncrementAtOnce() && r.load.target.IsInTarget && jobledger.SharesPositions(r.Spec) {
			p.Position.Ledger, p.Position.Revision = r.load.stamp.Ledger, r.load.stamp.Revision
		}

	case r.plan.History != nil:
		position, file := loghistory.TargetPosition(r.Spec, r.Registry, r.Root, r.plan, r.o.Range)
		p.Position, p.Note = position, file.Write
	case r.load != nil && r.load.isOpen && r.load.request.NeedsEarlierLoads && r.load.target.IsInTarget:
		p.Position = r.load.keyOfStamp()
		p.Position.Run, p.Position.Planned = r.ID, r.plan.Created
		p.Position.Ledger, p.Position.Revision = r.load.stamp.Ledger, r.load.stamp.Revision
	default:
		return p, nil
	}
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "find the record of the target", func(ctx context.Context) (err error) {
		p.Appends, err = tablesync.AppendsOf(ctx, r.Spec, r.committer, r.Log)
		return err
	})
	return p, err
}

// announceInTarget follows openLoad, and precedes the first row; see tablesync.Appends.Announce.
func (r *Run) announceInTarget(ctx context.Context, state *checkpoint.State) error {
	if !r.addsIncrementAtOnce() || len(state.Splits) > 0 || r.plan.Increment.From == r.plan.Increment.Until {
		return nil
	}
	p, err := r.targetPosition(ctx)
	if err != nil || p.Position.Ledger == "" {
		return err
	}
	return retry.Insist(ctx, r.Log, step.PrepareDeadline, "store the position in the target", func(ctx context.Context) error {
		return p.Appends.Announce(ctx, p.Position)
	})
}

// keyOfStamp names the ledger, because a clone of a table may have its record.
func (l *load) keyOfStamp() checkpoint.TargetPosition {
	return checkpoint.TargetPosition{Job: checkpoint.Digest("ledger", l.target.Table)}
}

// findStamp is jobledger.Target.FindStamp.
func (l *load) findStamp(ctx context.Context) (*ledger.Stamp, error) {
	appends, err := tablesync.AppendsOf(ctx, l.run.Spec, l.run.committer, l.run.Log)
	if err != nil {
		return nil, err
	}
	found, err := appends.Find(ctx, l.keyOfStamp(), nil)
	if found.Own == nil {
		return nil, err
	}
	return &ledger.Stamp{Ledger: found.Own.Ledger, Revision: found.Own.Revision}, err
}
