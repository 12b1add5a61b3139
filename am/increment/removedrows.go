package increment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// removed says what the writer of this run does to the rows of earlier runs.
type removed struct {
	// window are the loads whose rows this run must read again.
	window []load
	// gone are the loads of which no row stays in the target.
	gone []load
}

// removedRows finds out which earlier runs lose their rows to this one. It returns an error with
// ReasonPosition if that is unclear.
func (s *search) removedRows(ctx context.Context, loads []load) (removed, error) {
	loads = those(loads, func(l load) bool { return !l.doubtful && l.Kind != job.SetByHand })
	here := those(loads, func(l load) bool { return l.here && !l.gone })
	if n := len(here); n > 0 && s.Removal.Extent == plugins.RemovesAll && here[n-1].Removal.Extent == plugins.RemovesPartitions {
		s.Removal.Extent = plugins.RemovesPartitions // the writer has learned it from the table
	}
	var r removed
	if s.Removal.Extent == plugins.RemovesAll {
		r.gone = those(here, func(l load) bool { return l.Kind != job.EarlierRuns })
	}
	var err error
	switch reread := s.Stream.Source.Reread; {
	case reread == plugins.RereadNothing:
	case reread == plugins.RereadAll:
		r.window = those(loads, func(l load) bool { return !l.gone && l.relation != plugins.Apart })
	case s.Removal.Extent == plugins.RemovesAll:
		r.window, err = s.windowOfTarget(loads, r.gone)
	case s.Removal.Extent == plugins.RemovesPartitions:
		r.window = s.windowOfVariables(here)
	case s.Removal.Extent == plugins.RemovesSome, s.Removal.Extent == plugins.MayRemove:
		r.window, err = s.windowOfStatements(ctx, loads, here)
	}
	if s.Spec.AcceptDeleted && s.Spec.Range == nil && len(r.window) == 0 && err == nil { // --again, after the operator has removed the rows
		r.window = those(here, func(l load) bool { return l.Run == s.Run && l.Kind != job.EarlierRuns })
	}
	if s.Removal.Extent != plugins.RemovesAll {
		r.gone = those(r.window, func(l load) bool { return l.here && l.relation == plugins.Same && !l.hasMoreTables })
	}
	return r, err
}

// windowOfTarget returns the window of a run that empties its target. here are the loads in that target.
// A job with one fixed target keeps only its newest increment there, so it has no window. The exceptions
// are a run that is repeated by --again, and the return to an earlier day.
func (s *search) windowOfTarget(loads, here []load) ([]load, error) {
	place := placeOf(s.Stream.Target)
	varies := s.hasTimeOfVariable(place) || slices.ContainsFunc(loads, func(l load) bool { return !l.here })
	again := those(loads, func(l load) bool { return l.here && l.Run == s.Run && l.Kind != job.EarlierRuns })
	switch {
	case s.Stream.Source.Reread == plugins.RereadWindow:
		return here, nil
	case !varies && len(again) > 0:
		return again[len(again)-1:], nil
	case !varies:
		source := s.Stream.Source
		if hasTime(source.Condition+source.Query) && !slices.ContainsFunc(here, func(l load) bool { return l.relation == plugins.Same }) {
			return those(loads, func(l load) bool { return l.relation == plugins.Same }), nil
		}
		return nil, nil
	case len(here) == 0:
		for _, l := range loads {
			if l.Kind == job.EarlierRuns && l.relation != plugins.Apart && hasTime(place) && placeOf(l.Target) >= place {
				return nil, s.undecided(s.byHand(), "this run empties %s, and the history of the job does not say which rows %s have put there", place, l.describe())
			}
		}
		return nil, nil
	case !hasTime(place) && len(again) == 0:
		return nil, s.unclearRemoval("this run empties %s, which has the rows of %s", place, here[0].describe())
	}
	for _, l := range here {
		if !includes(s.locator.Compare(l.Source, s.Stream.Source)) || l.hasMoreTables {
			return nil, s.unclearRemoval("this run empties %s, but has another condition or fewer tables than %s, whose rows are there", place, l.describe())
		}
	}
	return here, nil
}

// windowOfVariables returns the window of a run that replaces the partitions that get rows: the runs with
// its id or its dates. The commit refuses to replace a partition of any other run.
func (s *search) windowOfVariables(here []load) []load {
	isDated := s.Stream.Source.Reread == plugins.RereadWindow || slices.ContainsFunc(slices.Collect(maps.Values(s.Spec.Variables)), hasTime)
	selectsDay := s.Stream.Source.Reread == "" && s.hasTimeOfVariable(s.Stream.Source.Condition)
	return those(here, func(l load) bool {
		repeats := l.Kind != job.EarlierRuns && (l.Run == s.Run || isDated && maps.Equal(l.Variables, s.Spec.Variables))
		beganDay := selectsDay && l.Variables == nil && l.From == "" // earlier versions kept no variables
		return l.relation == plugins.Same && (repeats || beganDay)
	})
}

// protect lists the partitions that this run must not replace.
func (s *search) protect(loads []load, r removed) {
	if s.Removal.Extent != plugins.RemovesPartitions || s.Stream.Source.Reread == plugins.RereadNothing || s.Spec.AcceptDeleted {
		return
	}
	s.Protected = map[string]string{}
	for _, l := range without(loads, r.window) {
		for _, name := range l.Partitions {
			if l.here && l.hasRows() {
				s.Protected[name] = l.Run
			}
		}
	}
}

// windowOfStatements returns the window of a run whose SQL statements remove some rows. The text of the
// conditions decides, or else the number of rows that the statements would remove now.
func (s *search) windowOfStatements(ctx context.Context, loads, here []load) ([]load, error) {
	related := those(here, func(l load) bool { return l.relation != plugins.Apart })
	if s.Removal.Condition != "" {
		deleted := plugins.Stream{Query: s.Stream.Source.Query, Condition: s.Removal.Condition}
		switch relation := s.compare(deleted); {
		case relation == plugins.Apart:
			return nil, nil
		case includes(relation):
			if err := s.refuseUnreadLoss(here, deleted); err != nil {
				return nil, err
			}
			return related, nil
		}
	}
	same := those(here, func(l load) bool { return l.Removal.Statements == s.Removal.Statements })
	switch {
	case s.Stream.Source.Reread == plugins.RereadWindow:
		return same, nil
	case s.Removal.OnlyOld || len(related) == 0:
		return nil, nil
	case !s.statementsVary(loads):
		if s.Removal.Extent == plugins.RemovesSome {
			s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "reread",
				Text: s.Removal.Key + " deletes rows, and this run reads only new ones: a deleted row does not come back", Hint: rereadHint})
		}
		return nil, nil
	case len(same) > 0 && s.writesByKey:
		return same, nil
	}
	var rows int64
	for _, l := range same {
		rows += l.Rows
	}
	count, err := s.countRemoved(ctx, rows+1)
	oldest := related[0]
	mayRepeatOldDay := s.Removal.Extent == plugins.RemovesSome && oldest.Kind == job.EarlierRuns && oldest.relation == plugins.Same &&
		s.hasTimeOfVariable(s.Stream.Source.Condition)
	switch {
	case err != nil:
		return nil, err
	case len(same) > 0 && count == rows && !slices.ContainsFunc(same, func(l load) bool { return l.relation != plugins.Same }):
		return same, nil
	case len(same) > 0:
		return nil, s.unclearRemoval("%s has run before, in %s, and weft cannot tell whether it removes exactly the %d rows of that run", s.Removal.Key, same[0].describe(), rows)
	case count > 0, count < 0 && mayRepeatOldDay:
		return nil, s.unclearRemoval("%s removes rows that may be those of %s", s.Removal.Key, related[len(related)-1].describe())
	}
	return nil, nil
}

// refuseUnreadLoss fails if a statement deletes rows of a load that this run does not read again.
func (s *search) refuseUnreadLoss(here []load, deleted plugins.Stream) error {
	if s.Stream.Source.Reread != "" || s.Removal.OnlyOld {
		return nil
	}
	for _, l := range here {
		losesRows := l.hasMoreTables
		if l.relation == plugins.Apart {
			losesRows = includes(s.locator.Compare(l.Source, deleted))
		}
		if l.Rows > 0 && losesRows {
			return s.undecided(`let the statement delete only the rows that the reader selects, or accept the loss by "reread": "all" in the reader`,
				"%s would also remove rows of %s, which this run does not read", s.Removal.Key, l.describe())
		}
	}
	return nil
}

// statementsVary reports whether the removing statements are about a window, and not the same clean-up in
// every run. Without a startLocation, FlinkX reads all rows again whatever they remove.
func (s *search) statementsVary(loads []load) bool {
	start := s.Stream.Source.Start
	readsAllInFlinkX := s.Spec.Dialect == plugins.DialectFlinkX && start != nil && *start == "" && s.Removal.Extent == plugins.RemovesSome
	return readsAllInFlinkX || s.hasTimeOfVariable(s.Removal.Statements) || slices.ContainsFunc(loads, func(l load) bool {
		was, is := l.Removal.Statements, s.Removal.Statements
		hadOtherDigits := was != is && withoutDigits(was) == withoutDigits(is)
		return l.Kind != job.EarlierRuns && was != "" && (l.Run == s.Run || hadOtherDigits)
	})
}

// hasTimeOfVariable reports whether a variable has put a time into a text.
func (s *search) hasTimeOfVariable(text string) bool {
	for _, value := range s.Spec.Variables {
		if strings.Contains(text, value) && (hasTime(value) || hasTime("/year="+value) && len(value) == len("2006")) {
			return hasTime(text)
		}
	}
	return false
}

func (s *search) countRemoved(ctx context.Context, most int64) (count int64, err error) {
	writer, err := s.Spec.NewWriter(s.Registry, s.Run, nil, s.Log)
	if err != nil {
		return 0, err
	}
	target, _ := plugins.As[plugins.Remover](writer) // only its removal leads here
	count, err = target.CountRemoved(ctx, most)
	if cerr := writer.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close writer: %w", cerr)
	}
	return count, err
}

const rereadHint = `say in the reader which rows are removed: "reread": "window" reads those of earlier runs with the same target and preSql again, ` +
	`"all" reads all rows that the job selects, and "nothing" reads only new rows`

func (s *search) unclearRemoval(format string, args ...any) error {
	return s.undecided("nothing was changed. If the writer removes rows that this job does not read, give it a narrower statement or a target of its own. Otherwise "+rereadHint, format, args...)
}

// byHand is the hint for a window whose range only the operator knows.
func (s *search) byHand() string {
	return "nothing was changed; name the range of this target: add --from VALUE --until VALUE --accept-deleted"
}
