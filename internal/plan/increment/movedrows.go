package increment

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A job with a partition for each day adds a late row to the day that finds it. The range of that row belongs to an earlier
// day. If one of the two days runs again, the row must stay in exactly one of them.

// movedRows are the late rows that earlier runs have added to another partition than that of their range.
type movedRows struct {
	holders []load
	// targets may have these rows, and keep them during this run.
	targets []plugins.Target
}

// hasHandedOverTo reports whether a later run has taken over the moved rows of a load.
func (l load) hasHandedOverTo(later load) bool {
	return later.Kind != job.NewRows && len(later.MovedValues) > 0 && fullName(later.Target) == fullName(l.Target)
}

func (s *search) findMovedRows(loads []load, r removed) {
	for i, l := range loads {
		if len(l.MovedValues) > 0 && l.Kind != job.SetByHand && l.mayOverlap() && !slices.ContainsFunc(loads[i+1:], l.hasHandedOverTo) {
			s.moved.holders = append(s.moved.holders, l)
		}
	}
	repeatsOwnDay := s.Spec.Range == nil && len(r.window) > 0 && !slices.ContainsFunc(r.window, func(l load) bool { return !l.inTarget })
	if repeatsOwnDay { // the run need not read the partitions of other late rows
		s.moved.holders = filter(s.moved.holders, func(holder load) bool {
			return holder.inTarget || slices.ContainsFunc(loads, func(l load) bool { return l.inTarget && holder.LateRows[l.ID()] > 0 })
		})
	}
	for _, l := range loads {
		isInvolved := func(holder load) bool { return holder.ID() == l.ID() || holder.LateRows[l.ID()] > 0 }
		isRemoved := l.inTarget && len(r.window)+len(r.replaced) > 0
		if !isRemoved && slices.ContainsFunc(s.moved.holders, isInvolved) {
			s.moved.targets = append(s.moved.targets, l.Target)
		}
	}
}

// targetsOfRanges returns the partitions that have rows of some ranges.
func (start *StartPoint) targetsOfRanges(grown []grownRange) (targets []plugins.Target) {
	for _, g := range grown {
		targets = append(targets, g.Target)
		for _, holder := range start.moved.holders {
			if holder.LateRows[g.ID()] > 0 || g.RowsElsewhere > 0 {
				targets = append(targets, holder.Target)
			}
		}
	}
	return targets
}

// KeepMovedRows is for a run that reads an old range. That run leaves out the moved rows that stay in the target, and reads
// those that its own partition loses. start may be nil.
func (start *StartPoint) KeepMovedRows(ctx context.Context, o Options, plan *job.Plan, database *sqlread.Reader) error {
	if start == nil || len(start.moved.holders) == 0 || plan.Increment.Kind == job.NewRows {
		return nil
	}
	n, counts := plan.Increment, map[string]int64{}
	for _, holder := range start.moved.holders {
		for _, value := range holder.MovedValues {
			counts[string(value)] = 0
		}
	}
	if err := start.countInTargets(ctx, o, plan, start.indexOfColumn(plan, database), start.moved.targets, counts); err != nil {
		return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Op: "look for the late rows in other partitions", Err: err}).
			WithAdvice(remedy.Hint("%s; the job must copy the column %s, and must be able to read the partitions of other days",
				remedy.NothingChanged, start.Stream.Source.Column))
	}
	var late []string
	for _, holder := range filter(start.moved.holders, func(l load) bool { return l.inTarget }) {
		if n.LateRows == nil {
			n.LateRows = map[string]int64{}
		}
		for id, rows := range holder.LateRows {
			n.LateRows[id] += rows
		}
		n.MovedValues = append(n.MovedValues, holder.MovedValues...)
	}
	for _, value := range n.MovedValues {
		if counts[string(value)] == 0 {
			late = append(late, string(value))
		}
	}
	maps.DeleteFunc(counts, func(_ string, rows int64) bool { return rows == 0 })
	var err error
	n.RowsElsewhere, n.RowsLookedBack, err = database.MoveLateRows(ctx, slices.Sorted(maps.Keys(counts)), late)
	return err
}

// countInTargets is countInTarget for several partitions.
func (start *StartPoint) countInTargets(ctx context.Context, o Options, plan *job.Plan, column int, targets []plugins.Target, counts map[string]int64) error {
	if column < 0 {
		return errLateRowsUnknown
	}
	names := map[string]bool{}
	for _, t := range targets {
		names[fullName(t)] = true
	}
	for name := range names {
		other := o
		other.Spec = withPartition(o.Spec, fullName(start.Stream.Target), name)
		isEmpty := false
		err := other.Spec.WithWriter(o.Registry, o.Run, o.Log, func(w plugins.Writer) error {
			target, err := targetOf(ctx, w)
			if err != nil {
				return err
			}
			if fullName(target) != name {
				return fmt.Errorf("the job cannot name %s: %w", name, errLateRowsUnknown)
			}
			if info := plugins.TargetInfoOf(w); info.FindRows != nil {
				found, err := info.FindRows(ctx)
				isEmpty = found == ""
				return err
			}
			return nil
		})
		if err == nil && !isEmpty {
			err = countInTarget(ctx, other, plan, column, counts)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withPartition returns a job whose writer has the KEY=VALUE parts of another target. The caller checks that it has that target.
func withPartition(spec *job.Spec, own, other string) *job.Spec {
	changed := *spec
	ownParts, otherParts := strings.Split(own, "/"), strings.Split(other, "/")
	for i, part := range ownParts[:min(len(ownParts), len(otherParts))] {
		if strings.Contains(part, "=") {
			changed.Writer.Config = bytes.ReplaceAll(changed.Writer.Config, []byte(part), []byte(otherParts[i]))
		}
	}
	return &changed
}
