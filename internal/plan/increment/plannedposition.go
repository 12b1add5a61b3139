package increment

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// PlannedPosition reads and moves the position of a run that has a plan.
type PlannedPosition struct {
	Spec *job.Spec
	Root checkpoint.Root
	Plan *job.Plan
	// Ledger is the open ledger of the target. Without it, only the state folder has the position.
	Ledger *jobledger.Target
}

// read returns the position, or the zero value. text is zero unless the ledger keeps the positions of the job.
func (p PlannedPosition) read(ctx context.Context) (now checkpoint.Position, text positionText, _ error) {
	now, err := p.Root.Of(p.Spec).StreamPosition(ctx, p.Spec.Name, p.Plan.SourceKey, p.Plan.Stream)
	l := ledgerOf(p.Ledger, p.Plan.SourceKey, p.Plan.Stream)
	if l == nil || checkpoint.IgnoreDamage(err) != nil {
		return now, text, err
	}
	text, readErr := l.read(ctx, l.ownText())
	for _, inLedger := range l.positionsIn(text) {
		if isSamePosition(inLedger, checkpoint.Position{Stream: p.Plan.Stream}) {
			return newerOf(ctx, inLedger, now), text, readErr
		}
	}
	return now, text, cmp.Or(readErr, err)
}

// update stores what change makes of the position. If another machine was faster, it calls change again.
func (p PlannedPosition) update(ctx context.Context, change func(*checkpoint.Position) error) error {
	return ledger.UntilStored(func() error {
		now, text, err := p.read(ctx)
		if err != nil {
			return err
		}
		if err := change(&now); err != nil {
			return err
		}
		if l := ledgerOf(p.Ledger, p.Plan.SourceKey, p.Plan.Stream); l != nil && len(now.History) > 0 {
			if err := l.put(ctx, text, now); err != nil {
				return err
			}
		}
		return p.Root.Of(p.Spec).SetPosition(ctx, p.Spec.Name, p.Plan.SourceKey, now)
	})
}

// Overtaken returns checkpoint.ErrOvertaken if a run on any machine has moved the position since this one was planned.
func (p PlannedPosition) Overtaken(ctx context.Context) error {
	if p.Plan.Until == "" {
		return nil
	}
	now, _, err := p.read(ctx)
	if err != nil {
		return err
	}
	return now.Overtakes(p.Spec.Name, p.Plan)
}

// IsAtItsStart reports whether the position is where the plan begins, and whether the run would move it. It is false in doubt.
func (p PlannedPosition) IsAtItsStart(ctx context.Context) bool {
	if p.Plan.Stream == nil || p.Plan.Increment == nil || p.Plan.Increment.KeepsPosition {
		return false
	}
	now, _, err := p.read(ctx)
	return checkpoint.IgnoreDamage(err) == nil && now.Location == p.Plan.PositionBefore()
}

// IsOvertakenBeforeItsMove is Overtaken for a run whose commit has begun. It is true only if the run has certainly not moved
// the position. That is the first step of a commit, so the target has none of its staged rows.
func (p PlannedPosition) IsOvertakenBeforeItsMove(ctx context.Context) (bool, error) {
	if p.Plan.Until == "" || p.Plan.Increment == nil {
		return false, nil
	}
	now, _, err := p.read(ctx)
	if err != nil || len(now.History) == 0 {
		return false, err
	}
	mayHaveMoved := slices.ContainsFunc(now.History, func(n job.Increment) bool {
		mayHideRun := n.Kind == job.EarlierRuns || n.Kind == job.SetByHand
		return (n.Run == p.Plan.Run || mayHideRun) && !n.Planned.Before(p.Plan.Created)
	})
	return !mayHaveMoved && now.Overtakes(p.Spec.Name, p.Plan) != nil, nil
}

// IsOvertakenIn returns the function for jobledger.Target.IsOvertaken.
func IsOvertakenIn(t *jobledger.Target) func(context.Context, *job.Plan) (bool, error) {
	return func(ctx context.Context, plan *job.Plan) (bool, error) {
		return PlannedPosition{Spec: t.Spec, Root: t.Root, Plan: plan, Ledger: t}.IsOvertakenBeforeItsMove(ctx)
	}
}

// Record calls checkpoint.Position.Record with the plan as the commit has confirmed it.
func (p PlannedPosition) Record(ctx context.Context, confirmed *job.Plan, done job.Increment) error {
	return p.update(ctx, func(now *checkpoint.Position) error { return now.Record(p.Spec.Name, confirmed, done) })
}

// MoveTo is Record for a plan that keeps no history.
func (p PlannedPosition) MoveTo(ctx context.Context, location string) error {
	return p.update(ctx, func(now *checkpoint.Position) error {
		err := now.Overtakes(p.Spec.Name, p.Plan)
		*now = checkpoint.Position{Location: location, Run: p.Plan.Run, Stream: p.Plan.Stream}
		return err
	})
}

// Accept notes what the record of the target has accepted.
func (p PlannedPosition) Accept(ctx context.Context, accepted checkpoint.StoredPosition) error {
	return p.update(ctx, func(now *checkpoint.Position) error {
		now.Accepted, now.Stream = &accepted, cmp.Or(now.Stream, p.Plan.Stream)
		return nil
	})
}
