package increment

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// removed says what the writer of this run does to the rows of earlier runs.
type removed struct {
	// window are the loads whose rows this run must read again.
	window []load
	// replaced are the loads of which no row stays in the target.
	replaced []load
}

// removedRows finds out which earlier runs lose their rows to this one. It returns an error with
// ReasonPosition if that is unclear.
func (s *search) removedRows(ctx context.Context, loads []load) (removed, error) {
	loads = filter(loads, func(l load) bool { return !l.doubtful && l.Kind != job.SetByHand })
	here := filter(loads, func(l load) bool { return l.inTarget && !l.replaced })
	if n := len(here); n > 0 && s.removal.Extent == plugins.RemovesAll && here[n-1].Removal.Extent == plugins.RemovesPartitions {
		s.removal.Extent = plugins.RemovesPartitions // the writer has learned it from the table
	}
	var r removed
	if s.removal.Extent == plugins.RemovesAll {
		r.replaced = filter(here, load.isOneRun)
	}
	var err error
	switch reread := s.Stream.Source.Reread; {
	case reread == plugins.RereadNothing:
	case reread == plugins.RereadAll:
		r.window = filter(loads, func(l load) bool { return !l.replaced && l.mayOverlap() })
	case s.removal.Extent == plugins.RemovesAll:
		r.window, err = s.windowOfTarget(loads, r.replaced)
	case s.removal.Extent == plugins.RemovesPartitions:
		r.window = s.windowOfVariables(here)
	case s.removal.Extent == plugins.RemovesSome, s.removal.Extent == plugins.MayRemove:
		r.window, err = s.windowOfStatements(ctx, loads, here)
	}
	operatorHasRemoved := s.Spec.Permits(question.LoadedRange) && s.Spec.Range == nil // --again --accept-deleted
	if operatorHasRemoved && len(r.window) == 0 && err == nil {
		r.window = filter(here, s.repeats)
	}
	if s.removal.Extent != plugins.RemovesAll {
		r.replaced = filter(r.window, func(l load) bool { return l.inTarget && l.selectsSame() && !l.hasMoreTables })
	}
	return r, err
}

// repeats reports whether a load has the id of this run, as after --again.
func (s *search) repeats(l load) bool { return l.Run == s.Run && l.isOneRun() }

// windowOfTarget returns the window of a run that empties its target. here are the loads in that target.
// A job with one fixed target keeps only its newest increment there, so it has no window. The exceptions
// are a run that is repeated by --again, and the return to an earlier day.
func (s *search) windowOfTarget(loads, here []load) ([]load, error) {
	place := fullName(s.Stream.Target)
	varies := s.hasTimeOfVariable(place) || slices.ContainsFunc(loads, func(l load) bool { return !l.inTarget })
	again := filter(loads, func(l load) bool { return l.inTarget && s.repeats(l) })
	switch {
	case s.Stream.Source.Reread == plugins.RereadWindow:
		return here, nil
	case !varies && len(again) > 0:
		return again[len(again)-1:], nil
	case !varies:
		selectsDay := hasTime(s.Stream.Source.Condition + s.Stream.Source.Query)
		if selectsDay && !slices.ContainsFunc(here, load.selectsSame) {
			return filter(loads, load.selectsSame), nil
		}
		return nil, nil
	case len(here) == 0:
		_, day := s.recentDays().read(place)
		for _, l := range loads {
			mayCoverDay := hasTime(place) && fullName(l.Target) >= place // its target is the greatest
			if !day.IsZero() {                                           // such names do not sort by their days
				mayCoverDay = day.Before(l.Planned)
			}
			if !l.isOneRun() && mayCoverDay && l.mayOverlap() {
				return nil, s.refusal(rangeHint, "this run empties %s, and the history of the job does not say which rows %s have put there", place, l.describe())
			}
		}
		return nil, nil
	case !s.namesTime(place) && len(again) == 0:
		return nil, s.unclearRemoval("this run empties %s, which has the rows of %s", place, here[0].describe())
	}
	for _, l := range here {
		if !includes(s.ranges.Compare(l.Source, s.Stream.Source)) || l.hasMoreTables {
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
	return filter(here, func(l load) bool {
		hadSameDates := isDated && l.isOneRun() && maps.Equal(l.Variables, s.Spec.Variables)
		beganDay := selectsDay && l.Variables == nil && l.From == "" // its variables are unknown
		return l.selectsSame() && (s.repeats(l) || hadSameDates || beganDay)
	})
}

// protect lists the partitions that this run must not replace.
func (s *search) protect(loads []load, r removed) {
	if s.removal.Extent != plugins.RemovesPartitions || s.Stream.Source.Reread == plugins.RereadNothing || s.Spec.Permits(question.LoadedRange) {
		return
	}
	s.protected = map[string]string{}
	for _, l := range without(loads, r.window) {
		for _, name := range l.Partitions {
			if l.inTarget && l.hasRows() {
				s.protected[name] = l.Run
			}
		}
	}
}

// windowOfStatements returns the window of a run whose SQL statements remove some rows. The text of the
// conditions decides, or else the number of rows that the statements would remove now.
func (s *search) windowOfStatements(ctx context.Context, loads, here []load) ([]load, error) {
	related := filter(here, load.mayOverlap)
	if s.removal.Condition != "" {
		deleted := plugins.Stream{Query: s.Stream.Source.Query, Condition: s.removal.Condition}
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
	same := filter(here, func(l load) bool { return l.Removal.Statements == s.removal.Statements })
	switch {
	case s.Stream.Source.Reread == plugins.RereadWindow:
		return same, nil
	case s.removal.OnlyOld || len(related) == 0:
		return nil, nil
	case !s.statementsVary(loads):
		if s.removal.Extent == plugins.RemovesSome {
			s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "reread",
				Text: s.removal.Key + " deletes rows, and this run reads only new ones: a deleted row does not come back", Hint: rereadHint})
		}
		return nil, nil
	case len(same) > 0 && s.delivery.WritesByKey():
		return same, nil
	}
	var rows int64
	for _, l := range same {
		rows += l.Rows
	}
	count, err := s.countRemoved(ctx, rows+1)
	oldest := related[0]
	dayMayBeInSummary := !oldest.isOneRun() && oldest.selectsSame() && s.hasTimeOfVariable(s.Stream.Source.Condition)
	mayRepeatOldDay := s.removal.Extent == plugins.RemovesSome && dayMayBeInSummary
	removesExactlySame := count == rows && len(filter(same, load.selectsSame)) == len(same)
	switch {
	case err != nil:
		return nil, err
	case len(same) > 0 && removesExactlySame:
		return same, nil
	case len(same) > 0:
		return nil, s.unclearRemoval("%s has run before, in %s, and weft cannot tell whether it removes exactly the %d rows of that run", s.removal.Key, same[0].describe(), rows)
	case count > 0, count < 0 && mayRepeatOldDay:
		return nil, s.unclearRemoval("%s removes rows that may be those of %s", s.removal.Key, related[len(related)-1].describe())
	}
	return nil, nil
}

// refuseUnreadLoss fails if a statement deletes rows of a load that this run does not read again.
func (s *search) refuseUnreadLoss(here []load, deleted plugins.Stream) error {
	if s.Stream.Source.Reread != "" || s.removal.OnlyOld {
		return nil
	}
	for _, l := range here {
		losesRows := l.hasMoreTables
		if l.relation == plugins.Apart || withFilters(plugins.Same, l.Source.Filter, s.Stream.Source.Filter) == plugins.Unclear {
			losesRows = losesRows && l.relation != plugins.Apart || includes(s.ranges.Compare(l.Source, deleted))
		}
		if l.Rows > 0 && losesRows {
			return s.refusal(remedy.Hint(`let the statement delete only the rows that the reader selects, or accept the loss by "reread": "all" in the reader`),
				"%s would also remove rows of %s, which this run does not read", s.removal.Key, l.describe())
		}
	}
	return nil
}

// statementsVary reports whether the removing statements are about a window, and not the same clean-up in
// every run. Without a startLocation, FlinkX reads all rows again whatever they remove.
func (s *search) statementsVary(loads []load) bool {
	start := s.Stream.Source.Start
	readsAllInFlinkX := s.Spec.Dialect == plugins.DialectFlinkX && start != nil && *start == "" && s.removal.Extent == plugins.RemovesSome
	return readsAllInFlinkX || s.hasTimeOfVariable(s.removal.Statements) || slices.ContainsFunc(loads, func(l load) bool {
		was, is := l.Removal.Statements, s.removal.Statements
		hadOtherDigits := was != is && withoutDigits(was) == withoutDigits(is)
		return l.isOneRun() && was != "" && (l.Run == s.Run || hadOtherDigits)
	})
}

// hasTimeOfVariable reports whether a variable has put a time into a text.
func (s *search) hasTimeOfVariable(text string) bool {
	for _, value := range s.Spec.Variables {
		isYear := len(value) == len("2006") && hasTime("/year="+value)
		if strings.Contains(text, value) && (hasTime(value) || isYear) {
			return hasTime(text)
		}
	}
	return false
}

func (s *search) countRemoved(ctx context.Context, most int64) (count int64, err error) {
	err = s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(writer plugins.Writer) (err error) {
		count = -1
		if countRemoved := plugins.TargetInfoOf(writer).CountRemoved; countRemoved != nil {
			count, err = countRemoved(ctx, most)
		}
		return err
	})
	return count, err
}

const rereadHint = `say in the reader which rows are removed: "reread": "window" reads those of earlier runs with the same target and preSql again, ` +
	`"all" reads all rows that the job selects, and "nothing" reads only new rows`

func (s *search) unclearRemoval(format string, args ...any) error {
	return s.refusal(remedy.Hint("%s. If the writer removes rows that this job does not read, give it a narrower statement or a target of its own. Otherwise %s",
		remedy.NothingChanged, rereadHint), format, args...)
}

// rangeHint is for a window whose range only the operator knows.
var rangeHint = remedy.Hint("%s; name the range of this target: add %s %s %s, under a new %s",
	remedy.NothingChanged, remedy.From.To("VALUE"), remedy.Until.To("VALUE"), remedy.AcceptDeleted, remedy.RunID)
