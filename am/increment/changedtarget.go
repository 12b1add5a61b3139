package increment

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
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

// checkLost objects if earlier runs have written to a table that is missing now. With requireEmptyTarget
// it also objects to an empty target. Runs before a weft position set do not count.
func (s *search) checkLost(ctx context.Context, loads []load) error {
	var hadTable, hadRows bool
	for _, l := range loads {
		switch {
		case l.Kind == job.SetByHand && l.selectsSame():
			hadTable, hadRows = false, false
		case l.hasRows() && l.Rows > 0 && l.mayOverlap():
			hadTable, hadRows = hadTable || l.Target.Name == s.Stream.Target.Name, hadRows || l.inTarget
		}
	}
	isAsInSqoop := s.Spec.FrontEnd() == remedy.Sqoop // its scripts merge the imported table into another one, and drop it
	if !hadTable || s.Stream.Source.Reread == plugins.RereadNothing || isAsInSqoop {
		return nil
	}
	var lost string
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) error {
		if finder := abilities.OfWriter(w).MissingFinder; finder != nil {
			if name, err := finder.FindMissing(ctx); name != "" || err != nil {
				lost = name + " is missing"
				return err
			}
		}
		info := plugins.TargetInfoOf(w)
		if info.FindRows == nil || !hadRows || !s.Spec.Setting.RequireEmptyTarget || s.removal.Extent != "" {
			return nil
		}
		isWiped, err := info.IsWiped(ctx)
		if isWiped {
			lost = fullName(s.Stream.Target) + " is missing or empty"
		}
		return err
	})
	if err != nil || lost == "" {
		return err
	}
	reload, mayRestart := s.reloadHint(loads)
	refusal := s.object(remedy.Hint("%s. If the old rows are not needed, %s continues after them", reload, s.setCommand(s.Location)),
		"%s, but earlier runs have written the rows up to %s there: this run would add only the newer ones", lost, s.Location)
	if !mayRestart {
		return s.propose(question.MissingRows, s.Location, refusal)
	}
	return s.propose(question.UnclearPosition, s.Location, refusal)
}

// reloadHint says how a lost target gets its rows back. A reset would also read those that are in the folders of other days.
func (s *search) reloadHint(loads []load) (_ plugins.Advice, mayRestart bool) {
	written := filter(loads, func(l load) bool { return l.hasRows() && l.Rows > 0 && l.mayOverlap() })
	here := filter(written, func(l load) bool { return l.inTarget })
	if len(here) == 0 || len(here) == len(written) || !s.namesTime(fullName(s.Stream.Target)) {
		return remedy.Hint("%s lets the next run start from the beginning", s.resetCommand()), true
	}
	return remedy.Hint("a new run with %s %s reads the rows of this target again", backFill(s.Spec, here[0].From, here[len(here)-1].Until), remedy.AcceptDeleted), false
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
