package increment

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A position without a stream does not say which rows were read. All runs of its job have shared it.

// findUnknownStream gives such a position the stream of the run that has set it, unless the folder of that run was cleaned.
func (s *search) findUnknownStream(ctx context.Context) (err error) {
	if len(s.positions) == 0 || s.positions[0].Stream != nil {
		return nil
	}
	old := s.positions[0]
	s.positions = s.positions[1:]
	folder := s.Root.Run(old.Run)
	spec, err := folder.Spec(ctx)
	if err != nil {
		s.Log.Debug("what an earlier weft has read cannot be told", "run", old.Run, "err", err)
		s.old = &old
		return nil
	}
	was, err := identify(ctx, s.Options, spec)
	if plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	if was == nil || was.Stream == nil { // weft refuses that job
		s.old = &old
		return nil
	}
	defer job.Close("reader", was.reader, &err)
	old.Stream = was.Stream
	if made, err := folder.Plan(ctx); err != nil || made.StartLocation != "" {
		old.Stream.Shared = old.Location // otherwise it was the first run, and no other stream was read
	}
	// That run may have continued after a position with a stream.
	for i, p := range s.positions {
		steps, err := was.progressOf(ctx, tablePosition{Position: p, exact: true})
		if err != nil {
			return err
		}
		if p.Stream.ID == old.Stream.ID || slices.ContainsFunc(steps, func(p progress) bool { return p.last && !p.doubtful }) {
			was.continueAfter(ctx, p, p.Stream.ID)
			s.positions = slices.Delete(s.positions, i, i+1)
			break
		}
	}
	s.positions, s.converted = append(s.positions, old), &old
	return err
}

// shared returns a position that has continued one without a stream; nil if there is none.
func (s *search) shared() *checkpoint.Position {
	for _, p := range s.positions {
		if p.Stream.Shared != "" {
			return &p
		}
	}
	return nil
}

// claimOld chooses the position without a stream, although it is unknown which rows were read.
func (s *search) claimOld() {
	s.Location, s.setBy, s.Stream.Shared = s.old.Location, s.old.Run, s.old.Location
	s.History = []job.Increment{{Number: 1, Kind: job.EarlierRuns, Run: s.old.Run, Until: s.old.Location}}
	s.Why = fmt.Sprintf("position %s: continues after %s, where run %s of an earlier weft ended", s.Stream.ID, s.Location, s.old.Run)
}
