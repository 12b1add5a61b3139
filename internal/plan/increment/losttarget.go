package increment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that reads only the new rows needs a target that still has the old ones. This file asks about one that is missing, is
// empty, or has lost most rows of the last runs (lostranges.go), in each mode of the writer.

// expectation says what the runs since the last weft position set have left in the target of this run.
type expectation struct {
	// hasTable says that the table exists, and hasRows that the part of this run has rows.
	hasTable, hasRows bool
	// runs are those that have moved the position since the last one into another target, and have rows in their ranges.
	runs []load
	// allRows counts the rows that any run has written, also before the position was set.
	allRows int64
}

func (l load) hasWritten() bool { return l.hasRows() && l.Rows > 0 && l.mayOverlap() }

func (s *search) expect(loads []load) (e expectation) {
	hadRows := false
	for _, l := range loads {
		if e.allRows += l.Rows; l.Kind == job.SetByHand && l.selectsSame() {
			e, hadRows = expectation{allRows: e.allRows}, false
		}
		switch {
		case l.KeepsPosition || !l.hasWritten():
		case !l.inTarget || !l.isOneRun():
			e.runs = nil
		case l.rowsInRange() > 0:
			e.runs = append(e.runs, l)
		}
		if l.hasWritten() {
			e.hasTable, e.hasRows, hadRows = e.hasTable || l.Target.Name == s.Stream.Target.Name, e.hasRows || l.inTarget, true
		}
	}
	if hadRows && !e.hasTable && s.isRenamed(loads) {
		e.hasTable, e.hasRows = true, true
	}
	// A job of another tool goes on in an empty target, as it does in that tool.
	e.hasRows = e.hasRows && s.removal.Extent == "" && (s.Spec.Setting.RequireEmptyTarget || jobledger.SharesPositions(s.Spec))
	return e
}

// isRenamed reports whether a named position gets a target with other digits in its name for the first time, and neither a
// date nor a variable explains them. A job whose history has several such names changes them by habit.
func (s *search) isRenamed(loads []load) bool {
	name, earlier := s.Stream.Target.Name, map[string]bool{}
	for _, l := range filter(loads, load.hasWritten) {
		earlier[l.Target.Name] = true
	}
	isInName := func(value string) bool { return value != "" && strings.Contains(name, value) }
	isExplained := s.namesTime(name) || slices.ContainsFunc(slices.Collect(maps.Values(s.Spec.Variables)), isInName)
	return s.Stream.Source.Name != "" && len(earlier) == 1 && !isExplained && s.removal.Extent == "" && jobledger.SharesPositions(s.Spec)
}

// checkLost objects if the target lacks the rows of earlier runs, unless it is drained on purpose.
func (s *search) checkLost(ctx context.Context, loads []load) error {
	e := s.expect(loads)
	isAsInSqoop := s.Spec.FrontEnd() == remedy.Sqoop // its scripts merge the imported table into another one, and drop it
	if !e.hasTable || s.Stream.Source.Reread == plugins.RereadNothing || isAsInSqoop {
		return nil
	}
	var found loss
	err := s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) (err error) {
		found, err = s.findLoss(ctx, abilities.OfWriter(w), e)
		return err
	})
	if err != nil || found.text == "" {
		return err
	}
	if isDrained, err := s.isDrained(ctx); isDrained || err != nil {
		return err
	}
	return s.refuseLoss(found, loads)
}

// loss is how a target falls short of an expectation. Its text is empty if it does not.
type loss struct {
	text string
	// runs are those whose rows are lost, if the target has kept the older ones.
	runs []load
	// leavesRows says that the target still has rows which a new run of the lost ones would add again.
	leavesRows bool
}

func (s *search) findLoss(ctx context.Context, writer *abilities.Writer, e expectation) (loss, error) {
	if finder := writer.MissingFinder; finder != nil {
		if name, err := finder.FindMissing(ctx); name != "" || err != nil {
			return loss{text: name + " is missing"}, err
		}
	}
	info := plugins.TargetInfoOf(writer)
	if info.FindRows == nil || !e.hasRows {
		return loss{}, nil
	}
	found := loss{text: fullName(s.Stream.Target) + " is missing or empty"}
	isLost, err := info.IsWiped(ctx)
	if !isLost && err == nil {
		found, err = s.findPartialLoss(ctx, writer, e)
		isLost = found.text != ""
	}
	if err != nil && !s.Spec.Setting.RequireEmptyTarget && plugins.ClassOf(err) != plugins.Transient {
		s.Log.Debug("the account need not be able to read its target", "err", err)
		return loss{}, nil
	}
	if !isLost {
		return loss{}, err
	}
	return found, err
}

// findPartialLoss counts the whole table if it cannot count the ranges of the last runs.
func (s *search) findPartialLoss(ctx context.Context, writer *abilities.Writer, e expectation) (loss, error) {
	if !slices.ContainsFunc(e.runs, load.isLarge) || !jobledger.KeepsEachRow(s.Spec, writer) {
		return loss{}, nil
	}
	found := loss{text: fullName(s.Stream.Target) + " has lost most rows of the last run", leavesRows: s.delivery.Repeat == plugins.RepeatDoubles}
	runs, left, err := s.findLostRuns(ctx, writer, e)
	if err != nil {
		s.Log.Debug("the last ranges cannot be counted in the target", "err", err)
		if isLost, err := jobledger.HasLostMostRows(ctx, s.Spec, writer, e.runs[len(e.runs)-1].rowsInRange()); !isLost {
			return loss{}, err
		}
		return found, nil
	}
	if len(runs) == 0 {
		return loss{}, nil
	}
	if len(runs) > 1 {
		found.text = fmt.Sprintf("%s has lost most rows of the last %d runs", fullName(s.Stream.Target), len(runs))
	}
	found.runs, found.leavesRows = runs, found.leavesRows && left > 0
	return found, nil
}

// isDrained reports whether a person has said that the target is emptied on purpose.
func (s *search) isDrained(ctx context.Context) (isDrained bool, _ error) {
	o := jobledger.Options{Spec: s.Spec, Registry: s.Registry, Run: s.Run, Root: s.Options.Root, Log: s.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) error {
		choice, err := t.FindAnswer(ctx, question.EmptiedTarget.About(""))
		isDrained = isDrainedBy(choice)
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient { // of any other error, the refusal says more
		return false, err
	}
	return isDrained, nil
}

func isDrainedBy(choice *question.Choice) bool {
	return choice != nil && choice.Answer == question.Drained
}

// refuseLoss asks what becomes of the lost rows. If the job has a target for each day, only the rows of this day are lost.
func (s *search) refuseLoss(lost loss, loads []load) error {
	written := filter(loads, load.hasWritten)
	here := filter(written, func(l load) bool { return l.inTarget })
	p := &proposal{location: s.Location, found: s.found, leavesRows: lost.leavesRows}
	reload := remedy.Hint("%s lets the next run start from the beginning", s.resetCommand())
	position, isNewest := s.Location, true
	left := "those that are left"
	if len(lost.runs) > 0 && lost.runs[0].From != "" {
		p.restart = lost.runs[0].From
		reload = remedy.Hint("a new run with %s %s reads them again", s.rangeOptions(s.Spec, p.restart, s.Location), remedy.AcceptDeleted)
		left += fmt.Sprintf(", whose %s is above %s", s.Stream.Source.Column, p.restart)
	} else if len(here) > 0 && len(here) < len(written) && s.namesTime(fullName(s.Stream.Target)) {
		reload = remedy.Hint("a new run with %s %s reads the rows of this target again", s.rangeOptions(s.Spec, here[0].From, here[len(here)-1].Until), remedy.AcceptDeleted)
		p.restart = here[0].From
		isNewest = !slices.ContainsFunc(written[len(written)-len(here):], func(l load) bool { return !l.inTarget || l.KeepsPosition })
	}
	if s.hidesColumn() {
		position, reload = "POSITION", remedy.Hint("%s says how to read the rows again", s.Spec.Command("position show"))
	}
	if lost.leavesRows {
		reload = remedy.Hint("to load the rows again, first delete %s. Then %s", left, reload)
	}
	p.error = s.object(remedy.Hint("%s. If the old rows are not needed, %s continues after them", reload, s.setCommand(position)),
		"%s, but earlier runs have written the rows up to %s: this run would add only the newer ones", lost.text, position)
	if !isNewest { // an earlier position would also read the rows of other targets again
		return s.propose(question.MissingRows, s.Location, p.error)
	}
	return question.EmptiedTarget.About("").Mark(p)
}
