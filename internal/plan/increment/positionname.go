package increment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// findByName finds the position by its name in the job. If the job had no positionName before, it
// continues after the position that it had then.
func (s *search) findByName(ctx context.Context) error {
	for _, p := range s.positions {
		if job.ID(p.Stream.ID) == job.ID(s.Stream.ID) {
			s.continueAfter(ctx, p, s.Stream.ID)
			s.warnOfOtherFilter(p.Stream)
			return s.refuseOtherTarget(ctx, p)
		}
	}
	if s.isTable() {
		return s.beginNamed(ctx)
	}
	shared := s.shared()
	if s.old != nil && shared == nil {
		s.claimOld()
		return nil
	}
	was, err := s.withoutName(ctx)
	if err != nil {
		return err
	}
	if was != nil {
		was.Stream.ID, was.Stream.Source, was.Stream.LedgerText = s.Stream.ID, s.Stream.Source, ""
		s.Location, s.setBy, s.Stream, s.History = was.Location, was.setBy, was.Stream, was.History
		s.Why = fmt.Sprintf("position %s: continues after %s, where the runs without this name ended", s.Stream.ID, s.Location)
		return nil
	}
	s.startAnew()
	if shared != nil {
		s.Why += fmt.Sprintf("; an earlier weft had moved rows up to %s, perhaps some of these rows", shared.Stream.Shared)
		s.Log.Warn(s.Why)
	}
	return nil
}

// withoutName returns where the run would start without its positionName, if the name is the only
// change of the job. It returns nil if the name begins a new position.
func (s *search) withoutName(ctx context.Context) (*StartPoint, error) {
	all, err := s.overlapping(ctx)
	if err != nil || !slices.ContainsFunc(all, func(p progress) bool { return !p.isNamed() && s.isSameJob(p) }) {
		return nil, err
	}
	stream := *s.Stream
	stream.Source.Name = ""
	trial := *s
	trial.StartPoint = &StartPoint{SourceKey: s.SourceKey, Stream: &stream, writesFolder: s.writesFolder}
	err = trial.findByStream(ctx, slices.DeleteFunc(slices.Clone(all), progress.isNamed))
	if plugins.ReasonOf(err) == plugins.ReasonPosition {
		return nil, nil
	}
	if err != nil || trial.Location == "" || trial.IgnoredStart != "" || s.countsAgain(ctx, trial.Location) {
		return nil, err
	}
	start := watermarksOf(trial.Location, s.Stream)
	if slices.ContainsFunc(all, func(p progress) bool { return p.isNamed() && s.isSameJob(p) && !start.exceeds(p.reached) }) {
		return nil, nil // the job has had another name since
	}
	return trial.StartPoint, nil
}

// isSameJob reports whether the last run of a position had the condition of this run, except for
// digits such as those of a date.
func (s *search) isSameJob(p progress) bool {
	shape := func(s plugins.Stream) []string {
		return strings.FieldsFunc(s.Query+"\n"+s.Condition, unicode.IsDigit)
	}
	return p.last && p.sameList && !p.doubtful && (p.relation == plugins.Same || slices.Equal(shape(p.Source), shape(s.Stream.Source)))
}

// countsAgain reports whether the source was emptied and counts from the beginning again since
// the position was set. The user then gives a name to get a new position.
func (s *search) countsAgain(ctx context.Context, location string) bool {
	_, err := NewestValue(ctx, s.Options, &StartPoint{Location: location})
	return plugins.ReasonOf(err) == plugins.ReasonPosition
}

// followName advances the tables that runs with this positionName have read in another list.
func (s *search) followName() error {
	for _, p := range s.otherLists() {
		switch {
		case job.ID(p.Stream.ID) != job.ID(s.Stream.ID) || p.Location == "" || s.overrules(p.Position):
		case s.hasOneServer():
			s.advance(p.watermarksFor(p.Location, s.Stream))
		case s.Location == "":
			return s.refuse(progress{Step: job.Step{Source: p.Stream.Source, Location: p.Location}, position: p.Position, reached: p.watermarksFor(p.Location, s.Stream)})
		}
	}
	return nil
}

// refuseOtherTarget refuses a run whose positionName has served another target, because each new row would
// reach only one of the two. Names that differ in digits count as one target. So do those of a variable,
// with a warning.
func (s *search) refuseOtherTarget(ctx context.Context, p checkpoint.Position) error {
	was, is := p.Stream.Target, s.Stream.Target
	differ := func(a, b string) bool { return withoutDigits(namePattern(a)) != withoutDigits(namePattern(b)) }
	sameName := p.Stream.Writer == s.Stream.Writer && !s.differBeyondDays(was.Name, is.Name, differ)
	if s.isTable() {
		sameName = !s.differsBeyondDigits(p.Stream)
	}
	if p.Stream.Source.Name == "" || p.Location == "" || sameName && sameTargetServer(ctx, was, is) {
		return nil
	}
	text := fmt.Sprintf("position %s is at %s for %s, and this run has %s: it would not get the rows up to there", p.Stream.ID, p.Location, differences(p.Stream, s.Stream), differences(s.Stream, p.Stream))
	for _, value := range s.Spec.Variables {
		if !s.isTable() && strings.Contains(fmt.Sprint(is), value) && !strings.Contains(fmt.Sprint(was), value) && !hasTime(value) {
			s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "positionName", Text: text,
				Hint: "if each target needs all rows, put the variable into positionName"})
			return nil
		}
	}
	return s.refusal(remedy.Hint(`%s; give a second target another "positionName". If the target has moved, %s continues there`,
		remedy.NothingChanged, s.setCommand(p.Location)), "%s", text)
}
