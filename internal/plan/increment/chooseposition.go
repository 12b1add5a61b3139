package increment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// progress says that the target has all rows of a condition up to a location. A stored position
// gives one for its last run, and one for each earlier step.
type progress struct {
	job.Step
	position checkpoint.Position
	// reached is the location for the tables of this run.
	reached watermarks
	// relation compares the rows of this run with those of the step, by the text alone.
	relation plugins.Relation
	// last marks the last run of the position. sameList means that it has the tables of this run.
	last, sameList bool
	// doubtful means that the step may be about other data, such as that of another server, or that
	// it is the summary of dropped steps.
	doubtful bool
}

// includes reports whether the step has selected all rows of this run.
func (p progress) includes() bool { return !p.doubtful && includes(p.relation) }

func (p progress) isNamed() bool { return p.position.Stream.Source.Name != "" }

func includes(r plugins.Relation) bool { return r == plugins.Same || r == plugins.Within }

// findByStream finds the position by what the job reads and writes; all is the answer of overlapping. The run
// starts where the target has all of its rows, so none is skipped. It is refused if the target may have one of
// its rows beyond that, so none is moved twice.
func (s *search) findByStream(ctx context.Context, all []progress) error {
	// A job that continues a position is not stopped by runs that the user has set apart.
	continues := func(p progress) bool { return p.last && p.includes() && p.Location != "" }
	if slices.ContainsFunc(all, continues) {
		continued := slices.DeleteFunc(slices.Clone(all), func(p progress) bool { return !continues(p) })
		all = slices.DeleteFunc(all, func(p progress) bool {
			isStandIn := slices.ContainsFunc(continued, func(own progress) bool { return hasTakenTurns(own.position.Stream, p.position.Stream) })
			return p.doubtful && !(p.last && isStandIn) || p.isNamed() && !p.includes()
		})
	}
	// A named position may have begun at another startLocation, so it does not advance the job's own.
	if slices.ContainsFunc(all, func(p progress) bool { return continues(p) && !p.isNamed() }) {
		for i, p := range all {
			all[i].doubtful = p.doubtful || p.isNamed()
		}
	}
	s.Stream.ID = s.unusedID(s.Stream.ID)
	s.startAnew()
	if !slices.ContainsFunc(all, func(p progress) bool { return p.sameList }) {
		if p := s.shared(); p != nil {
			return s.refuseShared(*p)
		}
		if s.old != nil {
			s.claimOld()
			all = slices.DeleteFunc(all, func(p progress) bool { return p.doubtful })
		}
	}
	start, err := s.completeUpTo(ctx, all)
	if err != nil {
		return err
	}
	var chosen *progress
	for _, p := range slices.Backward(all) {
		if p.reached.exceeds(start) {
			shares, err := s.hasMovedAbove(ctx, p, start)
			if err != nil {
				return err
			}
			if shares {
				return s.refuse(p)
			}
			continue
		}
		if p.last && p.sameList && !p.doubtful && (chosen == nil || p.relation == plugins.Same && !chosen.reached.exceeds(p.reached)) {
			chosen = &p
		}
	}
	if chosen != nil {
		s.continueAfter(ctx, chosen.position, chosen.position.Stream.ID)
	}
	s.advance(start)
	return nil
}

// hasMovedAbove reports whether a step that ends above start may have moved a row of this run there. If only
// the conditions differ, the source knows it.
func (s *search) hasMovedAbove(ctx context.Context, p progress, start watermarks) (bool, error) {
	if p.doubtful || !p.sameList || s.ranges == nil {
		return true, nil
	}
	return s.ranges.Shares(ctx, p.Source, start.location(), p.Location)
}

// completeUpTo returns up to where the target has all rows of this run. If the text of a condition
// does not decide, it asks the source whether that step has left out any of them.
func (s *search) completeUpTo(ctx context.Context, all []progress) (watermarks, error) {
	start := watermarksOf(s.Location, s.Stream)
	var unclear []progress
	for _, p := range all {
		if p.includes() {
			start.raise(p.reached)
		} else if p.sameList && !p.doubtful {
			unclear = append(unclear, p)
		}
	}
	if len(unclear) > 1 { // the furthest step usually decides alone, with one query
		unclear = slices.Insert(unclear, 0, unclear[len(unclear)-1])
	}
	for _, p := range unclear {
		if !p.reached.exceeds(start) {
			continue
		}
		relation, err := s.comparer.Relate(ctx, p.Source, start.location(), p.Location)
		if err != nil {
			return nil, err
		}
		if includes(relation) {
			start.raise(p.reached)
		}
	}
	return start, nil
}

// advance moves the start of the run forward in the tables that other runs have read further.
func (s *search) advance(to watermarks) {
	if start := watermarksOf(s.Location, s.Stream); to.exceeds(start) {
		start.raise(to)
		s.Location = start.location()
		s.Why = fmt.Sprintf("position %s: continues after %s, where runs with another condition or list of tables ended", s.Stream.ID, s.Location)
	}
}

// overlapping returns the progress of all runs that may have moved rows of this run to its target.
// The furthest comes last. Positions that an operator has overruled are left out.
func (s *search) overlapping(ctx context.Context) ([]progress, error) {
	all, err := s.allProgress(ctx)
	overruled := map[string]string{}
	for _, p := range all {
		if p.includes() || p.last && !p.doubtful {
			maps.Copy(overruled, p.position.Stream.Overruled)
		}
	}
	return slices.DeleteFunc(all, func(p progress) bool {
		location, found := overruled[p.position.Stream.Key()]
		return found && location == p.position.Location
	}), err
}

// allProgress is overlapping with the overruled positions.
func (s *search) allProgress(ctx context.Context) ([]progress, error) {
	var all []progress
	for _, p := range s.positionsOfTables() {
		list, err := s.progressOf(ctx, p)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	slices.SortStableFunc(all, func(a, b progress) int { return slices.CompareFunc(a.reached, b.reached, compareValues) })
	return all, nil
}

// progressOf is overlapping for one position.
func (s *search) progressOf(ctx context.Context, p tablePosition) ([]progress, error) {
	list, err := s.stepsOf(ctx, p)
	return slices.DeleteFunc(list, func(p progress) bool { return p.Location == "" && !p.includes() }), err
}

// stepsOf returns the steps of a position that may select rows of this run, even if they have moved none.
func (s *search) stepsOf(ctx context.Context, p tablePosition) (list []progress, err error) {
	if s.otherTarget(p.Stream) {
		return nil, nil
	}
	steps := append(slices.Clone(p.Stream.Earlier), job.Step{Source: p.Stream.Source, Location: p.Location})
	hasDropped := len(steps) > maxSteps
	if hasDropped {
		steps = slices.Insert(steps, 0, job.Step{Source: s.oldSteps(p.Stream), Location: steps[1].Location})
	}
	for i, step := range steps {
		relation, err := s.comparer.Relate(ctx, step.Source, "", "")
		if err != nil {
			return nil, err
		}
		if relation == plugins.Apart {
			continue
		}
		list = append(list, progress{Step: step, position: p.Position, reached: p.watermarksFor(step.Location, s.Stream), relation: relation,
			last: i == len(steps)-1, sameList: p.tables == nil, doubtful: hasDropped && i == 0})
	}
	if len(list) == 0 {
		return nil, nil
	}
	same, err := s.samePlaces(ctx, p.Position)
	for i := range list {
		list[i].doubtful = list[i].doubtful || !same || !p.exact
	}
	return list, err
}

// unusedID returns id, with a number if a position has that name. The position may have gone on
// to another condition.
func (s *search) unusedID(id string) string {
	unused := id
	for n := 2; slices.ContainsFunc(s.positions, func(p checkpoint.Position) bool { return p.Stream.ID == unused }); n++ {
		unused = fmt.Sprintf("%s-%d", id, n)
	}
	return unused
}

// maxSteps limits the history of a position whose condition changes every day. The first step
// and the newest ones are kept. One wider condition stands for the others.
const maxSteps = 40

// continueAfter chooses a stored position.
func (s *search) continueAfter(ctx context.Context, p checkpoint.Position, id string) {
	s.History, s.Stream.Overruled, s.Stream.Follows = s.historyOf(ctx, p, true), p.Stream.Overruled, p.Stream.Follows
	s.Location, s.setBy, s.Stream.ID, s.Stream.Shared = p.Location, p.Run, id, p.Stream.Shared
	s.Stream.Earlier, s.Stream.Dropped = p.Stream.Earlier, p.Stream.Dropped
	s.Stream.LedgerText, s.accepted = p.Stream.LedgerText, p.Accepted
	s.keepFirstServers(p.Stream)
	if was := p.Stream.Source; p.Location != "" && (was.Condition != s.Stream.Source.Condition || was.Query != s.Stream.Source.Query || was.Filter != s.Stream.Source.Filter) {
		steps := append(slices.Clone(p.Stream.Earlier), job.Step{Source: was, Location: p.Location})
		if len(steps) > maxSteps {
			s.Stream.Dropped = new(s.oldSteps(p.Stream))
			steps = slices.Delete(steps, 1, 2)
		}
		s.Stream.Earlier = steps
	}
	s.Why = fmt.Sprintf("position %s: continues after %s", id, p.Location)
	if was, is := p.Stream.Source.Start, s.Stream.Source.Start; was != nil && is != nil && p.Location != "" && !slices.Contains([]string{"", *was, p.Location}, *is) {
		s.IgnoredStart = *is
		s.Why += fmt.Sprintf("; startLocation %s has no effect, because it is only for the first run", *is)
	}
	if p.Location == "" {
		s.Why = fmt.Sprintf("position %s: no run has succeeded yet; it reads all rows, or those from startLocation on", id)
	}
}

// oldSteps returns a stream with the rows of all steps of a full history, up to the second one that
// is kept.
func (s *search) oldSteps(full *job.Stream) plugins.Stream {
	widener := abilities.OfReader(s.comparer).ConditionWidener
	if widener == nil {
		return plugins.Stream{}
	}
	return widener.Widen(*cmp.Or(full.Dropped, &full.Earlier[0].Source), full.Earlier[1].Source)
}

// startAnew chooses a new position.
func (s *search) startAnew() {
	s.Why = fmt.Sprintf("position %s: it is new; the run reads all rows, or those from startLocation on", s.Stream.ID)
}
