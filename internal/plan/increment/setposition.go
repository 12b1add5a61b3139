package increment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// operator is the run id of a position that was set by hand.
const operator = "weft-position"

// SetPosition makes the next run of a job start after a value, or at the job's start if the value is
// empty. The operator thereby answers every doubt about the job's position, so other positions that overlap
// stop counting. It returns the position before and after.
func SetPosition(ctx context.Context, o Options, value string) (was string, p checkpoint.Position, err error) {
	return setPosition(ctx, o, value, nil)
}

// setPosition fails unless the positions still have the fingerprint seen, which may be nil. With a fingerprint, the value is
// a location already. It must not be converted again, because an instant would move by the job's time zone.
func setPosition(ctx context.Context, o Options, value string, seen *string) (was string, p checkpoint.Position, err error) {
	if err := o.Root.Of(o.Spec).MoveDamagedPositionsAside(ctx, o.Spec.Name); err != nil {
		return "", p, err
	}
	s, err := newSearch(ctx, o, false)
	if err != nil || s == nil {
		return "", p, cmp.Or(err, ErrNotIncremental)
	}
	defer job.Close("reader", s.reader, &err)
	if s.ranges == nil {
		return "", p, fault.Fatal(plugins.ReasonConfig, "", "plugin %s cannot set a position", o.Spec.Reader.Plugin)
	}
	if p.Location = value; seen == nil {
		if p.Location, err = s.locate(ctx, "--at", value); err != nil {
			return "", p, err
		}
	}
	var kept *job.KeptRanges
	if err = s.findPosition(ctx); err == nil {
		kept, p.KnownRows, err = s.keepRanges(ctx, p.Location)
	}
	if err != nil && plugins.ReasonOf(err) != plugins.ReasonPosition {
		return "", p, err
	}
	held, err := s.Root.Hold(ctx, o.Spec.Name, s.SourceKey, s.Stream, hold.Owner{Run: operator})
	if err != nil {
		return "", p, err
	}
	defer func() { err = errors.Join(err, held.Release(context.WithoutCancel(ctx))) }()
	if outdated, err := s.Outdated(ctx, o); err != nil || outdated || seen != nil && *seen != s.found {
		return "", p, cmp.Or(err, fault.Fatal(job.ReasonRunning, "", "a run has just moved a position of the job; repeat the command"))
	}
	if err := s.overrule(ctx, p.Location); err != nil {
		return "", p, err
	}
	s.overruleRecord(ctx, p.Location)
	to := watermarksOf(p.Location, s.Stream)
	s.Stream.Earlier = slices.DeleteFunc(slices.Clone(s.Stream.Earlier), func(step job.Step) bool { return watermarksOf(step.Location, s.Stream).exceeds(to) })
	p.Run, p.Stream, p.History = operator, s.Stream, s.historyUpTo(to)
	p.Append(job.Increment{Kind: job.SetByHand, Planned: time.Now().UTC(), From: s.Location, Until: p.Location, Source: historyFields(s.Stream.Source),
		Kept: kept})
	return s.Location, p, s.storeSetPosition(ctx, p)
}

// overrule notes all other positions that could stop or advance the job. A new position takes over the
// history of one that is at its location, so that its days can be run again.
func (s *search) overrule(ctx context.Context, location string) error {
	if s.Stream.Overruled = nil; location == "" {
		s.Stream.Follows = nil
	}
	steps, err := s.allProgress(ctx)
	if err != nil {
		return err
	}
	twins, err := s.findTwins(ctx, "")
	if err != nil {
		return err
	}
	s.Stream.Overruled = map[string]string{}
	note := func(key string, p checkpoint.Position) {
		s.Stream.Overruled[key] = p.Location
		if s.History == nil && p.Location == location && len(sourcesOf(p.Stream)) == len(sourcesOf(s.Stream)) {
			s.History = s.historyOf(ctx, p, true)
		}
	}
	for _, step := range steps {
		if !s.isOwn(step.position.Stream) {
			note(step.position.Stream.Key(), step.position)
		}
		if s.takesOverFrom(ctx, step.position, location) {
			s.keepFirstServers(step.position.Stream)
		}
	}
	for _, t := range twins {
		note(t.key(), t.Position)
		if location != "" && t.hasColumn(s.Stream) && !slices.Contains(s.Stream.Follows, t.key()) {
			s.Stream.Follows = append(slices.Clone(s.Stream.Follows), t.key())
		}
	}
	return nil
}

// overrules reports whether an operator has set the position of this run in spite of p.
func (s *search) overrules(p checkpoint.Position) bool {
	location, found := s.Stream.Overruled[p.Stream.Key()]
	return found && location == p.Location
}

// historyUpTo returns the history without the rows above a location, which the next run reads again.
func (s *search) historyUpTo(to watermarks) (kept []job.Increment) {
	for _, n := range s.History {
		until := watermarksOf(n.Until, s.Stream)
		for i := range until {
			until[i] = slices.MinFunc([]string{until[i], to[i]}, compareValues)
		}
		if until.location() != n.Until {
			from := watermarksOf(n.From, s.Stream)
			until.raise(from)
			if n.Until = until.location(); n.Until == n.From {
				n.Rows, n.Partitions, n.Target, n.Removal = 0, nil, plugins.Target{}, plugins.Removal{}
				n.Kind = job.SetByHand
			}
		}
		kept = append(kept, n)
	}
	return kept
}
