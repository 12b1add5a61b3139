package increment

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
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
	s := searchOf(o, start, reader)
	if s.reader == nil {
		return nil
	}
	steps, err := s.stepsOfOtherPositions(ctx)
	if err != nil {
		return err
	}
	for _, p := range steps {
		if other := p.position.Stream; p.last {
			if err := o.Root.RefuseHeld(ctx, o.Spec.Name, cmp.Or(other.Grows, start.Grows), other, o.Run); err != nil {
				return err
			}
		}
	}
	if len(steps) > 0 { // a run may have ended meanwhile
		if steps, err = s.stepsOfOtherPositions(ctx); err != nil {
			return err
		}
	}
	if start.Increment == nil || !start.Increment.KeepsPosition {
		if err := s.refuseProgress(ctx, steps); err != nil {
			return err
		}
	}
	return s.refuseNewLoads(ctx)
}

// refuseProgress fails if another position has moved rows of this run beyond its own position.
func (s *search) refuseProgress(ctx context.Context, steps []progress) error {
	from := endsOf(s.Location, s.Stream)
	for _, p := range steps {
		if !p.ends.exceeds(from) {
			continue
		}
		if moved, err := s.hasMovedAbove(ctx, p, from); moved || err != nil {
			return cmp.Or(err, fmt.Errorf("run %s has moved rows of job %s up to %s: %w", p.position.Run, s.Spec.Name, p.Location, checkpoint.ErrOvertaken))
		}
	}
	return nil
}

// refuseNewLoads fails if a run that has succeeded since the planning of this one has moved some of its
// rows, or has loaded the window that this one removes.
func (s *search) refuseNewLoads(ctx context.Context) error {
	own := s.Increment
	if own == nil {
		return nil
	}
	known := s.Known
	if known == nil { // the planner has seen no history
		known = map[string]int{}
	}
	loads, _, err := s.loads(ctx, known)
	if err != nil {
		return err
	}
	var until ends
	if s.Limit != nil {
		until = endsOf(*s.Limit, s.Stream)
	}
	for _, l := range loads {
		if !l.isNew || l.doubtful || l.Kind == job.SetByHand {
			continue
		}
		r, err := s.spanOf(ctx, endsOf(own.From, s.Stream), until, own.Source)
		if err != nil {
			return err
		}
		shares, err := s.shares(ctx, l, r)
		if err != nil {
			return err
		}
		emptiesDay := own.Removal.Extent == plugins.RemovesAll && hasTime(placeOf(l.Target))
		bothRepeat := own.Kind == job.WindowAgain && l.Kind == job.WindowAgain && l.relation == plugins.Same
		sameWindow := l.here && own.Removal.Statements == l.Removal.Statements && (emptiesDay || bothRepeat)
		if shares || sameWindow {
			return fmt.Errorf("run %s has moved the rows of job %s up to %s since this run began: %w", l.Run, s.Spec.Name, l.Until, checkpoint.ErrOvertaken)
		}
	}
	return nil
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
		if p.Stream == nil || p.Stream.Source.Name != s.Stream.Source.Name || s.isOwn(p.Stream) || s.overrules(p.Position) {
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
