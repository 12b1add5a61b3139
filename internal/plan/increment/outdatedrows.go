package increment

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/plugins"
)

// A digest says which values weft has written last. It is outdated once any run has written other values of its row. The source
// may return to the old ones, and the look-back must then write them. This file finds such digests.

// findOutdatedRows sets s.late.outdated, unless any known row may have been written since. recent are the successful runs.
func (s *search) findOutdatedRows(ctx context.Context, recent []load) error {
	known := s.late.known
	if known == nil || slices.ContainsFunc(recent, s.hasPassedDigests) {
		return nil
	}
	if s.Location == "" { // checkTarget has not looked at the target
		if isGone, err := s.isTargetGone(ctx); isGone || err != nil {
			return err
		}
	}
	later, err := s.loadsSince(ctx, known)
	if err != nil {
		return err
	}
	var outdated rowdigest.List
	for _, l := range later {
		plan, err := s.Root.Run(l.Run).Plan(ctx)
		if err != nil || plan.OutdatedRows == nil || !plan.Created.Equal(l.Planned) || !s.isOwn(plan.Stream) || plan.Created.Before(known.Planned) {
			s.Log.Debug("another run may have written any row of the look-back", "run", l.Run, "err", err)
			return nil
		}
		outdated = append(outdated, *plan.OutdatedRows...)
	}
	slices.Sort(outdated)
	s.late.outdated = new(slices.Compact(outdated))
	return nil
}

// hasPassedDigests reports whether a successful run, such as a back-fill, has written known rows and has left their digests.
func (s *search) hasPassedDigests(l load) bool {
	known := s.late.known
	isBelow := l.Kind == job.BackFill && !l.until.exceeds(watermarksOf(known.From, s.Stream))
	return l.inTarget && l.Rows > 0 && l.Planned.After(known.Planned) && !isBelow
}

func (s *search) isTargetGone(ctx context.Context) (isGone bool, _ error) {
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) (err error) {
		info := plugins.TargetInfoOf(w)
		if isGone = info.FindRows == nil; !isGone {
			isGone, err = info.IsWiped(ctx)
		}
		return err
	})
	return isGone, err
}

// loadsSince returns the loads of the ledger that may have written known rows, and that no history of the job has.
func (s *search) loadsSince(ctx context.Context, known *job.KnownRows) ([]ledger.Load, error) {
	loads := slices.Collect(maps.Values(s.recent))
	if s.recent == nil { // the ledger has no positions
		o := jobledger.Options{Spec: s.Spec, Registry: s.Registry, Run: s.Run, Root: s.Options.Root, Log: s.Log}
		err := jobledger.With(ctx, o, func(t *jobledger.Target) error {
			head, err := t.Read(ctx)
			if err == nil {
				loads = head.Loads
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	own := ledger.Load{Job: s.Spec.Name}
	for _, l := range loads {
		if l.Run == known.Run && l.Planned.Equal(known.Planned) {
			own = l
		}
	}
	return slices.DeleteFunc(loads, func(l ledger.Load) bool {
		isLater := l.Number > own.Seen && (own.Number > 0 || l.Changed.After(known.Planned))
		isFirstTry := l.Generation <= 1
		hasStoppedBefore := l.IsIncremental && l.State != ledger.Committed && isFirstTry && l.Planned.Before(known.Planned)
		hasOwnLookBack := l.IsIncremental && l.Job != own.Job && l.Series != own.Series // it mends its rows itself
		isInHistory := isKnown(s.jobPositions, checkpoint.TargetPosition{Run: l.Run, Planned: l.Planned})
		return !isLater || hasStoppedBefore || l.IsUntouched && isFirstTry || hasOwnLookBack || isInHistory
	}), nil
}

// ConfirmKnownRows returns the plan that the commit records. The run has read its rows after the plan has taken their digests,
// and a resumed run has done so much later. So the rows that have changed since must count as changed for the next run.
func ConfirmKnownRows(ctx context.Context, o Options, plan *job.Plan) *job.Plan {
	if plan.KnownRows == nil || len(plan.KnownRows.Digests) == 0 {
		return plan
	}
	confirmed, known := *plan, *plan.KnownRows
	outdated, err := findChangedRows(ctx, o, plan)
	if err != nil { // a commit does not need the source
		o.Log.Debug("the next run writes its whole look-back", "err", err)
		outdated = known.Digests
	}
	known.Set, confirmed.KnownRows = known.Doubt(outdated), &known
	return &confirmed
}

func findChangedRows(ctx context.Context, o Options, plan *job.Plan) (_ rowdigest.List, err error) {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, nil)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	database, known := abilities.OfReader(reader).SQL.Shared(), plan.KnownRows
	if err := database.PrepareLookBack(ctx); err != nil {
		return nil, err
	}
	back := sqlread.LocationRange{From: known.From, Until: known.Until}
	comparison, err := database.CompareLookBack(ctx, back, known.Set, digestColumns(database.Setup.Columns, known.KeyNames))
	return comparison.Outdated(), err
}
