package plan

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/checkpoint"
	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckOtherPositions fails if a run on another position is moving rows of this run, or has moved
// some beyond start.Location. Such a run has an overlapping condition or list of tables. The caller
// has stored its own position and holds it, so of two concurrent runs at least one sees the other.
func CheckOtherPositions(ctx context.Context, o Options, start *StartPoint) (err error) {
	if start.Stream == nil {
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer func() { err = closing(reader, err) }()
	follower, ok := reader.(plugins.Follower)
	if !ok {
		return nil
	}
	s := search{Options: o, StartPoint: start, reader: follower}
	steps, err := s.stepsOfOtherPositions(ctx)
	if err != nil || len(steps) == 0 {
		return err
	}
	for _, p := range steps {
		if other := p.position.Stream; p.last {
			if err := o.Root.RefuseHeld(ctx, o.Spec.Name, cmp.Or(other.Grows, start.Grows), other, o.Run); err != nil {
				return err
			}
		}
	}
	steps, err = s.stepsOfOtherPositions(ctx) // a run may have ended meanwhile
	from := endsOf(start.Location, start.Stream)
	for _, p := range steps {
		if p.ends.exceeds(from) {
			return fmt.Errorf("run %s has moved rows of job %s up to %s: %w", p.position.Run, o.Spec.Name, p.Location, checkpoint.ErrOvertaken)
		}
	}
	return err
}

// stepsOfOtherPositions returns the steps that may share rows with this run, and have its source, its
// target and its positionName.
func (s *search) stepsOfOtherPositions(ctx context.Context) (found []progress, err error) {
	if s.list, err = s.Root.Positions(ctx, s.Spec.Name, s.Grows); err != nil {
		return nil, err
	}
	positions, err := s.positionsOfTables(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range positions {
		if p.Stream == nil || p.Stream.Source.Name != s.Stream.Source.Name || s.isOwn(p.Stream) {
			continue
		}
		steps, err := s.stepsOf(ctx, p)
		if err != nil {
			return nil, err
		}
		for _, step := range steps {
			if !step.doubtful {
				found = append(found, step)
			}
		}
	}
	return found, nil
}

// isOwn reports whether a stream is stored in the position of this run.
func (s *search) isOwn(stream *job.Stream) bool {
	return job.ID(cmp.Or(stream.Grows, s.Grows)) == job.ID(s.Grows) && job.ID(stream.ID) == job.ID(s.Stream.ID)
}
