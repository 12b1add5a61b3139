package increment

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A position says that the target has the rows up to it, and no others. This file has the cases in which that is not true
// any more, or would not be after the run.

// checkTarget looks at a run that reads only the new rows.
func (s *search) checkTarget(ctx context.Context, loads []load) error {
	if err := s.refuseEmptying(loads); err != nil || s.Location == "" {
		return err
	}
	if err := s.checkUnfinished(ctx, loads); err != nil {
		return err
	}
	if err := s.checkLost(ctx, loads); err != nil {
		return err
	}
	if err := s.checkRolledBack(loads); err != nil {
		return err
	}
	if err := s.checkCondition(ctx, loads); err != nil {
		return err
	}
	return s.checkBypassed(ctx)
}

// object refuses a run whose target does not fit its position.
func (s *search) object(hint plugins.Advice, format string, args ...any) error {
	return s.refusal(remedy.Hint("%s; %s", remedy.NothingChanged, hint), format, args...)
}

// refuseEmptying refuses a job that replaces all rows of one fixed target by the new ones. A job of FlinkX that names its start
// does the same in that tool, so it only gets the warning of the loader.
func (s *search) refuseEmptying(loads []load) error {
	start := s.Stream.Source.Start
	isAsInFlinkX := s.Spec.Dialect == plugins.DialectFlinkX && start != nil && *start != ""
	if isAsInFlinkX || s.removal.Extent != plugins.RemovesAll || s.Stream.Source.Reread != "" {
		return nil
	}
	place := fullName(s.Stream.Target)
	losesRows := slices.ContainsFunc(loads, func(l load) bool { return l.inTarget && l.hasRows() && l.Rows > 0 && l.mayOverlap() })
	if !losesRows && (s.namesTime(place) || !s.Spec.IsStrict()) { // a strict job is stopped before its first run
		return nil
	}
	return s.refusal(remedy.Hint("%s; to keep the older rows, append or upsert. To replace all rows, leave out %s. "+
		`In the reader, "reread": "window" reads the removed rows again, and "nothing" says that the target needs only the new ones`,
		remedy.NothingChanged, remedy.Incremental),
		"each run empties %s, but reads only the new rows: those of earlier runs would be lost", place)
}

// checkCondition objects if a named position would continue with a condition that selects rows below it which the last run has
// left out. A condition that changes only in its digits moves with the days.
func (s *search) checkCondition(ctx context.Context, loads []load) error {
	moves := filter(loads, func(l load) bool { return !l.KeepsPosition })
	if s.Stream.Source.Name == "" || len(moves) == 0 || !jobledger.SharesPositions(s.Spec) {
		return nil
	}
	was, is := moves[len(moves)-1].Source, s.Stream.Source
	isSame := withoutDigits(was.Condition) == withoutDigits(is.Condition) && job.WithoutDates(was.Filter) == job.WithoutDates(is.Filter)
	if isSame || was.Query != is.Query {
		return nil
	}
	if relation, err := s.comparer.Relate(ctx, was, "", s.Location); includes(relation) || err != nil {
		return err
	}
	last := *s.Stream
	last.Source.Condition, last.Source.Filter = was.Condition, was.Filter
	hint := remedy.Hint("%s continues without these rows, and %s reads all rows again", s.setCommand(s.Location), s.resetCommand())
	return s.propose(question.UnclearPosition, s.Location, s.object(hint,
		"position %s is at %s for %s, and this run has %s: it would not get the older rows that it newly selects",
		s.Stream.ID, s.Location, differences(&last, s.Stream), differences(s.Stream, &last)))
}

// checkBypassed objects if a run without increColumn has written to the target since the last incremental one.
func (s *search) checkBypassed(ctx context.Context) error {
	if s.delivery.WritesByKey() || ledger.RemovesRecentRows(s.removal) {
		return nil
	}
	for _, p := range s.positionsOfTables() {
		if !isBypassable(ctx, p.Position, s.Stream.Target) || !s.isOwn(p.Stream) && (s.overrules(p.Position) || s.compare(p.Stream.Source) == plugins.Apart) {
			continue
		}
		run, err := s.Root.BypassedBy(ctx, s.Spec.Name, p.Position)
		if err != nil {
			return err
		}
		run = cmp.Or(run, s.replacerOf(p.Position))
		if run != "" {
			return s.object(remedy.Hint("if the target has all rows up to a VALUE of %s and no others, %s continues there. Or empty the target, and %s starts from the beginning",
				s.Stream.Source.Column, s.setCommand("VALUE"), s.resetCommand()),
				"run %s has written to %s without moving the position, which is at %s: rows could be lost or moved twice", job.WithoutTableRuns(run), fullName(s.Stream.Target), p.Location)
		}
	}
	return nil
}

// replacerOf returns the run of this job name that has replaced the target since the last change of a position; "" if there
// is none. The ledger knows it also if it had another state folder.
func (s *search) replacerOf(p checkpoint.Position) (run string) {
	if len(p.History) == 0 {
		return ""
	}
	newest := p.History[len(p.History)-1]
	entry, isInLedger := s.recent[newest.Run]
	for _, l := range s.recent {
		isLater := isInLedger && l.Number > entry.Number || !isInLedger && l.Planned.After(newest.Planned)
		hasChangedRows := l.HasBegunCommit || l.IsDirect
		isReplacement := !l.IsIncremental && slices.Contains(l.Overwrites, ledger.AllRowsOf(s.part))
		if isLater && hasChangedRows && isReplacement && l.Job == s.Spec.Name {
			run = max(run, l.Run)
		}
	}
	return run
}

// isBypassable reports whether a position stands for rows in a target.
func isBypassable(ctx context.Context, p checkpoint.Position, t plugins.Target) bool {
	return p.Stream != nil && p.Stream.SourceKey != "" && p.Location != "" && fullName(p.Stream.Target) == fullName(t) && sameTargetServer(ctx, p.Stream.Target, t)
}

// NoteBypass is for a run that is not incremental, before its first row. It marks the positions that jobs of its name have
// for its target, if it removes rows there or reads the same source. The tables of a run share look.
func (look *JobLook) NoteBypass(ctx context.Context, o Options, writer plugins.Writer) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	comparer := abilities.OfReader(reader).IncrementComparer
	if comparer == nil {
		return nil
	}
	var tables []string
	if o.Spec.Table != nil {
		if hasNone, err := look.findsNoPositions(ctx, o); hasNone || err != nil {
			return err
		}
		tables = []string{o.Spec.Table.Name}
	} else if tables, err = o.Root.TablesOfJob(ctx, o.Spec.Name); err != nil {
		return err
	}
	own := &job.Stream{Source: comparer.Stream()}
	removes := plugins.RemovalOf(writer).Extent != ""
	root := o.Root
	for _, root.Table = range append(tables, "") {
		positions, err := root.AllPositions(ctx, o.Spec.Name)
		err = checkpoint.IgnoreDamage(err)
		if err == nil && len(positions) > 0 && own.Target.Name == "" {
			own.Target, err = targetOf(ctx, writer)
		}
		if err != nil {
			return err
		}
		for _, p := range positions {
			if !isBypassable(ctx, p, own.Target) {
				continue
			}
			if shared, _ := matchSources(sourcesOf(own), sourcesOf(p.Stream)); removes || len(shared) > 0 {
				if err := root.NoteBypass(ctx, o.Spec.Name, p, o.Run); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
