package increment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// twin is a position with the source and the target of this run that the search does not use, because
// it belongs to another job name or to another increColumn.
type twin struct {
	tablePosition
	job string
}

func (t twin) key() string { return t.job + "/" + t.Stream.Key() }

// findTwins returns the twins that may have moved rows of this run above a location. Above the beginning
// only those count that weft position set has tied to this job. It reads one file for each source of each
// job, and all positions only of a job with such a source.
func (s *search) findTwins(ctx context.Context, above string) (twins []twin, err error) {
	if s.Stream.Target.Name == "" {
		return nil, nil
	}
	names, err := s.Root.Jobs(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		isTwin := func(p checkpoint.Position) bool {
			if p.Stream == nil || name == job.ID(s.Spec.Name) && strings.EqualFold(p.Stream.Source.Column, s.Stream.Source.Column) {
				return false
			}
			matches, _ := matchSources(sourcesOf(s.Stream), sourcesOf(p.Stream))
			return len(matches) > 0
		}
		newest, err := s.Root.NewestPositions(ctx, name)
		if err != nil {
			s.Log.Debug("the positions of another job are unreadable", "job", name, "err", err)
		}
		if !slices.ContainsFunc(newest, isTwin) {
			continue
		}
		all, err := s.Root.AllPositions(ctx, name)
		if err != nil {
			return nil, err
		}
		for _, p := range all {
			if !isTwin(p) || p.Location == "" || !s.sameServers(ctx, p.Stream) {
				continue
			}
			matches, _ := matchSources(sourcesOf(s.Stream), sourcesOf(p.Stream))
			t := twin{tablePosition{p, matches, true}, name}
			if above != "" && !slices.Contains(s.Stream.Follows, t.key()) && !slices.Contains(p.Stream.Follows, job.ID(s.Spec.Name)+"/"+s.Stream.Key()) {
				continue
			}
			moved, err := s.hasMovedRows(ctx, t, above)
			if err != nil {
				return nil, err
			}
			if moved {
				twins = append(twins, t)
			}
		}
	}
	return twins, nil
}

// hasMovedRows reports whether a twin has moved a row of this run to its target.
func (s *search) hasMovedRows(ctx context.Context, t twin, above string) (bool, error) {
	steps, err := s.stepsOf(ctx, t.tablePosition)
	if err != nil || len(steps) == 0 || !s.sameTarget(ctx, t.Position, strings.ToLower(placeOf(t.Stream.Target)), strings.ToLower(placeOf(s.Stream.Target))) {
		return false, err
	}
	if !t.hasColumn(s.Stream) {
		return s.Stream.Source.Start == nil || *s.Stream.Source.Start == "", nil // a startLocation says where to go on
	}
	r, err := s.spanOf(ctx, endsOf(above, s.Stream), nil, s.Stream.Source)
	if err != nil {
		return false, err
	}
	var loads []load
	for _, p := range steps {
		loads = append(loads, load{Increment: job.Increment{Source: p.Source}, from: endsOf("", s.Stream), until: p.ends, relation: p.relation})
	}
	l, err := s.firstSharing(ctx, loads, r)
	return l != nil, err
}

func (t twin) hasColumn(s *job.Stream) bool {
	return strings.EqualFold(t.Stream.Source.Column, s.Source.Column)
}

// refuseTwins refuses a run of a renamed or copied job file that would move rows of the other file. A writer that
// cannot double rows gets a warning.
func (s *search) refuseTwins(ctx context.Context) error {
	if s.Stream.Source.Reread == plugins.RereadAll || s.Spec.AcceptDeleted && s.Spec.Range != nil {
		return nil
	}
	twins, err := s.findTwins(ctx, s.Location)
	twins = slices.DeleteFunc(twins, func(t twin) bool { return s.Stream.Overruled[t.key()] == t.Location })
	if err != nil || len(twins) == 0 {
		return err
	}
	t := slices.MaxFunc(twins, func(a, b twin) int { return compareValues(a.Location, b.Location) })
	at := "VALUE"
	if t.hasColumn(s.Stream) {
		at = t.endsFor(t.Location, s.Stream).location()
	}
	text := fmt.Sprintf("job %s has a position for this source and target, with %s at %s, and this run would read these rows again", t.job, t.Stream.Source.Column, t.Location)
	hint := s.setCommand(at) + " continues after them; " + s.resetCommand() + " reads all rows"
	if s.writesByKey || s.Removal.Extent == plugins.RemovesAll && !hasTime(placeOf(s.Stream.Target)) {
		s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "increColumn", Text: text})
		return nil
	}
	return s.undecided("nothing was changed; "+hint, "%s", text)
}

// refuseOtherTarget refuses a run whose positionName has served another target, because each new row would
// reach only one of the two. Names that differ in digits count as one target. So do those of a variable,
// with a warning.
func (s *search) refuseOtherTarget(ctx context.Context, p checkpoint.Position) error {
	was, is := p.Stream.Target, s.Stream.Target
	sameName := p.Stream.Writer == s.Stream.Writer && withoutDigits(namePattern(was.Name)) == withoutDigits(namePattern(is.Name))
	if p.Stream.Source.Name == "" || p.Location == "" || sameName && sameTargetServer(ctx, was, is) {
		return nil
	}
	text := fmt.Sprintf("position %s is at %s for %s, and this run has %s: it would not get the rows up to there", p.Stream.ID, p.Location, differences(p.Stream, s.Stream), differences(s.Stream, p.Stream))
	for _, value := range s.Spec.Variables {
		if strings.Contains(fmt.Sprint(is), value) && !strings.Contains(fmt.Sprint(was), value) && !hasTime(value) {
			s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "positionName", Text: text,
				Hint: "if each target needs all rows, put the variable into positionName"})
			return nil
		}
	}
	return s.undecided(`nothing was changed; give a second target another "positionName". If the target has moved, `+s.setCommand(p.Location)+" continues there", "%s", text)
}
