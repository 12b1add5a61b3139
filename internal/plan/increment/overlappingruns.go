package increment

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// fingerprint changes when one of the positions does.
func fingerprint(positions []checkpoint.Position) string {
	var b strings.Builder
	for _, p := range positions {
		id := ""
		if p.Stream != nil {
			id = p.Stream.ID
		}
		fmt.Fprintf(&b, "%q %q %q %d\n", id, p.Location, p.Run, p.Newest())
	}
	return b.String()
}

// Outdated reports whether a run with this state folder has changed a position of the source since FindStart, as the previous
// holder does. The caller holds the position.
func (start *StartPoint) Outdated(ctx context.Context, o Options) (bool, error) {
	now, err := o.Root.Of(o.Spec).Positions(ctx, o.Spec.Name, start.SourceKey)
	return fingerprint(now) != start.kept, checkpoint.IgnoreDamage(err)
}

// Begin stores the start of a run that holds its position, and then checks the other positions; see checkOthers.
func (start *StartPoint) Begin(ctx context.Context, o Options) error {
	if start.Stream == nil {
		return nil
	}
	if err := start.forgetVoidPositions(ctx, o); err != nil {
		return err
	}
	if old := start.converted; old != nil && old.Run != start.setBy {
		if err := o.Root.Of(o.Spec).BeginStream(ctx, o.Spec.Name, start.SourceKey, *old); err != nil {
			return err
		}
	}
	begun := checkpoint.Position{Location: start.Location, Run: start.setBy, Stream: start.Stream, History: start.History, Recorded: true,
		Accepted: start.accepted}
	if err := o.Root.Of(o.Spec).BeginStream(ctx, o.Spec.Name, start.SourceKey, begun); err != nil {
		return err
	}
	return start.checkOthers(ctx, o)
}

// Resume checks the other positions for a run that has a plan, and holds its position again; see checkOthers.
func Resume(ctx context.Context, o Options, p *job.Plan) (err error) {
	if p.Stream == nil {
		return nil
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, p, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	start := &StartPoint{SourceKey: p.SourceKey, Stream: p.Stream, Location: p.PositionBefore(), increment: p.Increment, limit: p.Limit, known: p.Known}
	start.writesFolder = writesFolder(writer)
	s := searchOf(o, start, nil)
	if err := s.readLedger(ctx, false); err != nil {
		return err
	}
	if err := start.checkOthers(ctx, o); err != nil {
		return err
	}
	return s.refuseResumeAfterRestore(ctx, p.Created)
}

// checkOthers fails if a run on an overlapping position is alive. It returns checkpoint.ErrOvertaken if another
// run has moved rows of this one since the search. Such a run leaves one of three traces:
//
//	it has moved another position        refuseProgress; a run without a history leaves no other trace
//	it has added to a history            refuseNewLoads; a back-fill or an old window moves no position
//	it has moved this run's position     PlannedPosition.Overtaken, which the commit calls again
func (start *StartPoint) checkOthers(ctx context.Context, o Options) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	s := searchOf(o, start, reader)
	s.isStored = true
	if s.comparer == nil {
		return nil
	}
	steps, err := s.readOtherSteps(ctx)
	if err != nil {
		return err
	}
	for _, p := range steps {
		if other := p.position.Stream; p.last {
			if err := s.Root.RefuseHeld(ctx, o.Spec.Name, cmp.Or(other.SourceKey, start.SourceKey), other, o.Run); err != nil {
				return err
			}
		}
	}
	if len(steps) > 0 { // a run may have ended meanwhile
		if steps, err = s.readOtherSteps(ctx); err != nil {
			return err
		}
	}
	if start.increment == nil || !start.increment.KeepsPosition {
		if err := s.refuseProgress(ctx, steps); err != nil {
			return err
		}
	}
	return s.refuseNewLoads(ctx)
}

// refuseProgress fails if another position has moved rows of this run beyond its own position.
func (s *search) refuseProgress(ctx context.Context, steps []progress) error {
	from := watermarksOf(s.Location, s.Stream)
	for _, p := range steps {
		if !p.reached.exceeds(from) {
			continue
		}
		if moved, err := s.hasMovedAbove(ctx, p, from); moved || err != nil {
			return cmp.Or(err, checkpoint.OvertakenBy(p.position.Run, s.Spec.Name, p.Location))
		}
	}
	return nil
}

// refuseNewLoads fails if a run that has succeeded since the planning of this one has moved some of its
// rows, or has loaded the window that this one removes.
func (s *search) refuseNewLoads(ctx context.Context) error {
	own := s.increment
	if own == nil {
		return nil
	}
	loads, _, err := s.loads(ctx)
	if err != nil {
		return err
	}
	var until watermarks
	if s.limit != nil {
		until = watermarksOf(*s.limit, s.Stream)
	}
	for _, l := range loads {
		if !l.isNew || l.doubtful || l.Kind == job.SetByHand {
			continue
		}
		r, err := s.spanOf(ctx, watermarksOf(own.From, s.Stream), until, own.Source)
		if err != nil {
			return err
		}
		shares, err := s.shares(ctx, l, r)
		if err != nil {
			return err
		}
		emptiesDay := own.Removal.Extent == plugins.RemovesAll && s.namesTime(fullName(l.Target))
		bothRepeat := own.Kind == job.WindowAgain && l.Kind == job.WindowAgain && l.relation == plugins.Same
		sameWindow := l.inTarget && own.Removal.Statements == l.Removal.Statements && (emptiesDay || bothRepeat)
		if shares || sameWindow {
			return checkpoint.OvertakenBy(l.Run, s.Spec.Name, l.Until)
		}
	}
	return nil
}

// readOtherSteps reads the positions anew. It returns the steps of other positions that may share rows with
// this run, and have its source, its target and its positionName.
func (s *search) readOtherSteps(ctx context.Context) (found []progress, err error) {
	if err := s.readPositions(ctx); err != nil {
		return nil, err
	}
	for _, p := range s.positionsOfTables() {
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
	return job.ID(cmp.Or(stream.SourceKey, s.SourceKey)) == job.ID(s.SourceKey) && job.ID(stream.ID) == job.ID(s.Stream.ID)
}
