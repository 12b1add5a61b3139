package increment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// A transform may leave out rows that the reader has read, and the position passes them. So its condition is part of the
// stream. The reader cannot evaluate it, and two conditions are the same only if their texts are.

// filteredComparer compares streams whose rows pass the filter of a transform.
type filteredComparer struct {
	plugins.IncrementComparer
	reader plugins.Reader
	filter string
}

// Unwrap returns the reader; see plugins.As.
func (c filteredComparer) Unwrap() plugins.Reader { return c.reader }

// Stream implements plugins.IncrementComparer.
func (c filteredComparer) Stream() plugins.Stream {
	s := c.IncrementComparer.Stream()
	s.Filter = c.filter
	return s
}

// Relate implements plugins.IncrementComparer.
func (c filteredComparer) Relate(ctx context.Context, earlier plugins.Stream, from, until string) (plugins.Relation, error) {
	relation, err := c.IncrementComparer.Relate(ctx, earlier, from, until)
	return withFilters(relation, c.filter, earlier.Filter), err
}

// filteredRanges is filteredComparer for a plugins.RangeReader. Shares ignores the filters, which errs on the safe side.
type filteredRanges struct{ plugins.RangeReader }

// Compare implements plugins.RangeReader.
func (r filteredRanges) Compare(a, b plugins.Stream) plugins.Relation {
	return withFilters(r.RangeReader.Compare(a, b), a.Filter, b.Filter)
}

// withFilters returns how two streams relate after their filters.
func withFilters(unfiltered plugins.Relation, own, other string) plugins.Relation {
	switch {
	case own == other, unfiltered == plugins.Apart:
		return unfiltered
	case other == "" && includes(unfiltered):
		return plugins.Within
	}
	return plugins.Unclear
}

// warnOfOtherFilter warns that a named position continues although its rows have passed a filter with another date.
// checkCondition refuses any other change.
func (s *search) warnOfOtherFilter(was *job.Stream) {
	if filter := was.Source.Filter; s.Location != "" && filter != s.Stream.Source.Filter &&
		job.WithoutDates(filter) == job.WithoutDates(s.Stream.Source.Filter) {
		s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "transform",
			Text: fmt.Sprintf("position %s continues, but earlier runs have kept only the rows with %s; the others are not read again", s.Stream.ID, filter)}.
			WithAdvice(remedy.Hint("load missing rows with %s and %s", remedy.From, remedy.Until)))
	}
}

// RefuseFilterOfYoungRows refuses a run whose transform leaves out its newest rows only until they are older. The position would
// pass them. The reader has found the end of the plan's range. start may be nil.
//
// It cannot see a filter by the age in another column than the increasing one. Such a condition belongs in the reader's where.
func (start *StartPoint) RefuseFilterOfYoungRows(spec *job.Spec, plan *job.Plan) error {
	if start == nil || start.late == nil || plan.Until == plan.StartLocation || !transform.Steps(spec.Transforms).FiltersByTime() {
		return nil
	}
	name := start.Stream.Source.Column
	at := slices.IndexFunc(plan.Source, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
	if at < 0 {
		return nil
	}
	columns := plan.Source[at : at+1]
	isExcludedAfter := func(value string, wait time.Duration) bool {
		later, values := *spec, plugins.NewBatch(columns)
		later.Began = cmp.Or(spec.Began, time.Now()).Add(wait)
		if plugins.ParseText(&values.Columns[0], []byte(value)) != nil {
			return false
		}
		values.EndRow(0)
		isExcluded, err := later.ExcludesAll(columns, values)
		return isExcluded && err == nil
	}
	const day = 24 * time.Hour
	for _, value := range watermarksOf(plan.Until, start.Stream) {
		passesLater := func(wait time.Duration) bool { return !isExcludedAfter(value, wait) }
		if isExcludedAfter(value, 0) && slices.ContainsFunc([]time.Duration{time.Hour, 2 * day, 40 * day, 400 * day}, passesLater) {
			return fault.Fatal(plugins.ReasonConfig, remedy.Hint("%s; move that condition into the where of the reader", remedy.NothingChanged),
				"the where of the transform leaves out the newest rows until their %s is older, but no later run would read them", name)
		}
	}
	return nil
}

// hidesColumn reports whether the values of the increasing column must not be shown.
func (s *search) hidesColumn() bool {
	return s.Stream != nil && !s.ShowsHidden && s.Spec.Hides(s.Stream.Source.Column)
}

// hideValues removes the locations from the texts of the start point, and from an error.
func (s *search) hideValues(err error) error {
	if !s.hidesColumn() {
		return err
	}
	s.IsHidden, s.IgnoredStart = true, ""
	if s.Location != "" || s.increment != nil && s.increment.From != "" {
		s.Why = fmt.Sprintf("position %s: it is not shown, because the transform hides column %s", s.Stream.ID, s.Stream.Source.Column)
	}
	for i, w := range s.Warnings {
		if w.Key != "transform" && w.Key != oldDayKey {
			s.Warnings[i].Text = fmt.Sprintf("position %s was used for another target, so this one does not get the earlier rows", s.Stream.ID)
		}
	}
	return s.StartPoint.HideRefusal(s.Spec, err)
}

// HideRefusal replaces an error about the position, if that is a hidden value. start may be nil.
func (start *StartPoint) HideRefusal(spec *job.Spec, err error) error {
	if start == nil || !start.IsHidden || plugins.ReasonOf(err) != plugins.ReasonPosition {
		return err
	}
	if job.ObstacleOf(err) == job.NewerLoad { // the refusal of an old day names only dates
		return err
	}
	if q := question.Of(err); q != nil && q.Kind == question.EmptiedTarget { // refuseLoss has left the values out
		return err
	}
	command := spec.Command("position show")
	if spec.Table != nil {
		command += " --table " + job.ShellWord(spec.Table.Name)
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Op: "find the position of job " + spec.Name,
		Err: errors.New("it is not clear, or above all values of the source; these are not shown, because the transform hides increColumn")}).
		WithAdvice(remedy.Hint("%s; %s shows the position and what to do, with --cluster that of weft submit", remedy.NothingChanged, command))
}
