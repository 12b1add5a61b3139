package increment

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// chooseRange decides which range the run reads, after the search for its position. refusal is the error
// of that search. It stops only a run that needs the position.
func (s *search) chooseRange(ctx context.Context, refusal error) error {
	s.increment = &job.Increment{Kind: job.NewRows, From: s.Location, Source: historyFields(s.Stream.Source), Target: s.Stream.Target, Variables: s.Spec.Variables}
	s.increment.Target.Servers, s.increment.Target.Scope = nil, ""
	s.increment.LogicalDate = s.Spec.Start.OrderingDate()
	laterDay := s.findLaterDay()
	if s.ranges == nil {
		if refusal == nil && laterDay != nil {
			return s.refuseOldDay(laterDay)
		}
		return refusal
	}
	loads, newest, err := s.loads(ctx)
	if err != nil {
		return err
	}
	s.known = newest
	if refusal == nil { // the search has set the doubtful ones apart
		loads = filter(loads, func(l load) bool { return !l.doubtful })
	}
	r, err := s.removedRows(ctx, loads)
	operatorDecides := s.Spec.Range != nil && s.Spec.Permits(question.LoadedRange) && plugins.ReasonOf(err) == plugins.ReasonPosition
	if err != nil && !operatorDecides {
		return err
	}
	s.protect(loads, r)
	s.findMovedRows(loads, r)
	s.increment.Removal = s.removal
	for _, l := range r.replaced {
		s.increment.Replaces = append(s.increment.Replaces, l.ID())
	}
	staying := filter(without(without(loads, r.window), r.replaced), load.hasRows)
	if s.delivery.WritesByKey() || s.Stream.Source.Reread == plugins.RereadAll { // a row may come twice
		staying = nil
	}
	switch {
	case s.Spec.Range != nil:
		return s.backFill(ctx, r.window, staying)
	case len(r.window) > 0:
		return s.readAgain(ctx, r.window, without(loads, r.window), staying, refusal != nil, laterDay != nil)
	case refusal != nil:
		return refusal
	case laterDay != nil:
		return s.readNothing(ctx, laterDay)
	}
	if err := s.skipBackFills(ctx, staying); err != nil {
		return err
	}
	if err := s.checkTarget(ctx, loads); err != nil {
		return err
	}
	return s.planLateRows(ctx, loads)
}

// readAgain chooses the range of a window. The newest window also gets the new rows, and moves the
// position. An older one ends where it ended, because the rows above it have gone to other targets.
func (s *search) readAgain(ctx context.Context, window, others, staying []load, hasNoPosition, isOldDay bool) error {
	from, until, err := s.rangeOf(ctx, window)
	if err != nil {
		return err
	}
	others = filter(others, func(l load) bool {
		return s.Stream.Source.Reread != plugins.RereadAll && (!l.replaced || l.inTarget && s.removal.Extent == plugins.RemovesAll)
	})
	later, err := s.firstSharing(ctx, others, span{from: until})
	if err != nil {
		return err
	}
	isOlder := later != nil || isOldDay
	if !isOlder && !hasNoPosition {
		if from, err = s.notAbovePosition(ctx, from); err != nil {
			return err
		}
	}
	s.increment.Kind, s.increment.From, s.increment.KeepsPosition = job.WindowAgain, from.location(), isOlder || hasNoPosition
	r, err := s.spanOf(ctx, from, nil, s.Stream.Source)
	if err != nil {
		return err
	}
	if isOlder {
		r.until, s.limit = until, new(until.location())
	}
	// An entry for earlier runs may cover the range of a window that a back-fill has made known since.
	isKnown := slices.ContainsFunc(window, func(l load) bool { return l.KeepsPosition })
	staying = filter(staying, func(l load) bool { return l.isOneRun() || !isKnown })
	between, err := s.firstSharing(ctx, staying, r)
	if err != nil {
		return err
	}
	if between != nil {
		return s.refusal(rangeHint, "this run removes the rows of %s, but cannot read them again without those of %s, which stay in %s",
			window[0].describe(), between.describe(), fullName(between.Target))
	}
	s.Why = fmt.Sprintf("position %s: the target loses the rows of %s, so the run reads them again", s.Stream.ID, window[len(window)-1].describe())
	return nil
}

// notAbovePosition lowers the start of a run that moves the position. Its window may be a back-fill above a gap.
func (s *search) notAbovePosition(ctx context.Context, from watermarks) (watermarks, error) {
	position := watermarksOf(s.Location, s.Stream)
	next, err := s.spanOf(ctx, position, nil, s.Stream.Source)
	for i, value := range next.from {
		if compareValues(value, from[i]) < 0 {
			from[i] = position[i]
		}
	}
	return from, err
}

// rangeOf returns the range that covers a window. from is empty where it begins at the job's start.
func (s *search) rangeOf(ctx context.Context, window []load) (from, until watermarks, err error) {
	var lowest watermarks
	from, until = watermarksOf("", s.Stream), watermarksOf("", s.Stream)
	for n, l := range window {
		r, err := s.spanOf(ctx, l.from, l.until, l.Source)
		if err != nil {
			return nil, nil, err
		}
		if n == 0 {
			lowest = slices.Clone(r.from)
		}
		was, is := l.Source.Start, s.Stream.Source.Start
		for i, value := range r.from {
			switch order := compareValues(value, lowest[i]); {
			case order > 0, order == 0 && n > 0 && (l.from[i] != "" || from[i] == ""):
			case l.from[i] != "":
				lowest[i], from[i] = value, value
			case was == nil || is == nil || *was == *is:
				lowest[i], from[i] = value, ""
			case value != "" && !r.inclusive:
				lowest[i], from[i] = value, value
			default:
				return nil, nil, s.refusal(rangeHint, "this run removes the rows of %s, which had another startLocation", l.describe())
			}
		}
		until.raise(l.until)
	}
	return from, until, nil
}

// backFill chooses the range that the operator has named. It must cover the window that the run removes,
// and leave out the rows that stay in the target.
func (s *search) backFill(ctx context.Context, window, staying []load) error {
	from, err := s.locate(ctx, "--from", s.Spec.Range.From)
	if err != nil {
		return err
	}
	until, err := s.locate(ctx, "--until", s.Spec.Range.Until)
	if err != nil {
		return err
	}
	s.increment.Kind, s.increment.From, s.increment.KeepsPosition = job.BackFill, from, true
	r, err := s.spanOf(ctx, watermarksOf(from, s.Stream), nil, s.Stream.Source)
	if err != nil {
		return err
	}
	if until = cmp.Or(until, s.Location); until != "" {
		r.until, s.limit = watermarksOf(until, s.Stream), &until
		if _, _, ok := r.common(r); !ok {
			return s.refusal(remedy.Hint("%s; %s is exclusive and %s inclusive. Without them a back-fill begins at startLocation and watermarks at the position",
				remedy.NothingChanged, remedy.From, remedy.Until),
				"no value is above %s and at most %s", r.from.location(), until)
		}
	}
	s.Why = fmt.Sprintf("position %s: a back-fill does not move it", s.Stream.ID)
	if s.Spec.Permits(question.LoadedRange) {
		return nil
	}
	for _, l := range window {
		outside, err := s.reachesOutside(ctx, l, r)
		if err != nil {
			return err
		}
		if outside {
			return s.refusal(remedy.Hint("%s; without %s and %s the run reads all of these rows again. %s gives up those outside of the range",
				remedy.NothingChanged, remedy.From, remedy.Until, remedy.AcceptDeleted),
				"%s removes the rows of %s, and the range does not cover all of them", s.removal.Key, l.describe())
		}
	}
	l, err := s.firstSharing(ctx, staying, r)
	if l == nil || err != nil {
		return err
	}
	refusal := s.refusal(remedy.Hint("%s; choose another range, or add %s if the rows of this range have left the target. weft removes no rows of a run that has succeeded",
		remedy.NothingChanged, remedy.AcceptDeleted),
		"%s has already moved rows of this range to %s: they would be there twice", l.describe(), fullName(l.Target))
	return question.LoadedRange.About("", from, until, l.ID()).Mark(refusal)
}

// reachesOutside reports whether a load has rows below or above a range.
func (s *search) reachesOutside(ctx context.Context, l load, r span) (bool, error) {
	outside := []span{{from: watermarksOf("", s.Stream), until: r.from}}
	if r.inclusive {
		outside = nil // it begins at the job's start
	}
	if r.until != nil {
		outside = append(outside, span{from: r.until})
	}
	for _, part := range outside {
		if shares, err := s.shares(ctx, l, part); shares || err != nil {
			return shares, err
		}
	}
	return false, nil
}

// locate converts the value of an option to a location; "" stays.
func (s *search) locate(ctx context.Context, option, value string) (string, error) {
	if value == "" {
		return "", nil
	}
	location, err := s.ranges.Locate(ctx, value)
	if err != nil {
		return "", fmt.Errorf("%s: %w", option, err)
	}
	return location, nil
}

// skipBackFills lets the run start after the back-fills that follow the position without a gap. It refuses
// the run if any other back-fill has moved some of its rows.
func (s *search) skipBackFills(ctx context.Context, staying []load) error {
	ahead := filter(staying, func(l load) bool { return l.KeepsPosition })
	slices.SortStableFunc(ahead, func(a, b load) int { return slices.CompareFunc(a.from, b.from, compareValues) })
	for _, l := range ahead {
		start := watermarksOf(s.Location, s.Stream)
		r, err := s.spanOf(ctx, start, nil, s.Stream.Source)
		if err != nil {
			return err
		}
		shares, err := s.shares(ctx, l, r)
		if err != nil {
			return err
		}
		if !shares {
			continue
		}
		if !includes(l.relation) {
			return s.refusal(remedy.Hint("%s; back-fill the missing rows with a condition that selects only them. Then %s continues after all of them",
				remedy.NothingChanged, s.setCommand(l.until.location())),
				"%s had another condition, and has moved some of the rows of this run", l.describe())
		}
		loaded, err := s.spanOf(ctx, l.from, l.until, l.Source)
		if err != nil {
			return err
		}
		if l.From != "" || loaded.from.exceeds(r.from) {
			gap, err := s.shares(ctx, load{Increment: *s.increment, from: start, until: loaded.from}, r)
			if err != nil {
				return err
			}
			if gap {
				return s.refuseGap(l, loaded.from)
			}
		}
		start.raise(l.until)
		s.Location = start.location()
		s.increment.From = s.Location
		s.Why = fmt.Sprintf("position %s: continues after %s, where the back-fill %s ended", s.Stream.ID, s.Location, l.Run)
	}
	return nil
}

// refuseGap returns the error for a back-fill that begins above the position.
func (s *search) refuseGap(l load, begin watermarks) error {
	options := s.rangeOptions(s.Spec, s.Location, begin.location())
	return s.refusal(remedy.Hint("%s; load the gap first, with %s and a new run id. Then repeat this command",
		remedy.NothingChanged, options),
		"the back-fill of %s lies above the position, and there are rows between them", l.describe())
}
