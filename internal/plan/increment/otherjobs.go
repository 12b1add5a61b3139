package increment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// twin is a position with the source and the target of this run that the search does not use, because
// it belongs to another job name or to another increColumn.
type twin struct {
	tablePosition
	job string
}

func (t twin) key() string { return t.job + "/" + t.Stream.Key() }

// isTwin reports whether a position of a job shares a source with this run, and is not found by its search.
func (s *search) isTwin(name string, p checkpoint.Position) bool {
	if p.Stream == nil || name == job.ID(s.Spec.Name) && strings.EqualFold(p.Stream.Source.Column, s.Stream.Source.Column) {
		return false
	}
	return len(s.twinOf(name, p).tables) > 0
}

func (s *search) twinOf(name string, p checkpoint.Position) twin {
	matches, _ := matchSources(sourcesOf(s.Stream), sourcesOf(p.Stream))
	return twin{tablePosition{p, matches, true}, name}
}

// findTwins returns the twins that may have moved rows of this run above a location. Above the beginning
// only those count that weft position set has tied to this job.
func (s *search) findTwins(ctx context.Context, above string) (twins []twin, err error) {
	var candidates []twin
	switch {
	case s.Stream.Target.Name == "":
	case s.isTable():
		candidates, err = s.tableCandidates(ctx, above)
	default:
		candidates, err = s.candidates(ctx)
	}
	if err != nil || s.Stream.Target.Name == "" {
		return nil, err
	}
	inLedger, err := s.twinsInLedger(ctx, above)
	for _, t := range inLedger {
		if at := slices.IndexFunc(candidates, func(kept twin) bool { return kept.key() == t.key() }); at >= 0 {
			candidates[at].Position = newerOf(ctx, t.Position, candidates[at].Position)
		} else if len(t.tables) > 0 {
			candidates = append(candidates, t)
		}
	}
	for _, t := range candidates {
		if t.Location == "" || !s.sameServers(ctx, t.Stream) {
			continue
		}
		if above != "" && !slices.Contains(s.Stream.Follows, t.key()) && !slices.Contains(t.Stream.Follows, job.ID(s.Spec.Name)+"/"+s.Stream.Key()) {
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
	return twins, err
}

// candidates returns the positions for which isTwin is true. It reads one position for each source of each job, and all
// positions only of a job with such a source.
func (s *search) candidates(ctx context.Context) (list []twin, err error) {
	for _, p := range s.jobPositions {
		if s.isTwin(job.ID(s.Spec.Name), p) {
			list = append(list, s.twinOf(job.ID(s.Spec.Name), p))
		}
	}
	names, err := s.Root.Jobs(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		isTwin := func(p checkpoint.Position) bool { return s.isTwin(name, p) }
		if name == job.ID(s.Spec.Name) {
			continue
		}
		first, err := s.Root.FirstPositions(ctx, name)
		if err != nil {
			s.Log.Debug("the positions of another job are unreadable", "job", name, "err", err)
		}
		if !slices.ContainsFunc(first, isTwin) {
			continue
		}
		all, err := s.Root.AllPositions(ctx, name)
		if checkpoint.IgnoreDamage(err) != nil {
			return nil, err
		}
		for _, p := range all {
			if isTwin(p) {
				list = append(list, s.twinOf(name, p))
			}
		}
	}
	return list, nil
}

// hasMovedRows reports whether a twin has moved a row of this run to its target.
func (s *search) hasMovedRows(ctx context.Context, t twin, above string) (bool, error) {
	steps, err := s.stepsOf(ctx, t.tablePosition)
	if err != nil || len(steps) == 0 || !s.sameTarget(ctx, t.Position, strings.ToLower(fullName(t.Stream.Target)), strings.ToLower(fullName(s.Stream.Target))) {
		return false, err
	}
	if !t.hasColumn(s.Stream) {
		return s.Stream.Source.Start == nil || *s.Stream.Source.Start == "", nil // a startLocation says where to go on
	}
	r, err := s.spanOf(ctx, watermarksOf(above, s.Stream), nil, s.Stream.Source)
	if err != nil {
		return false, err
	}
	var loads []load
	for _, p := range steps {
		loads = append(loads, load{Increment: job.Increment{Source: p.Source}, from: watermarksOf("", s.Stream), until: p.reached, relation: p.relation})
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
	if s.Stream.Source.Reread == plugins.RereadAll || s.Spec.Permits(question.LoadedRange) && s.Spec.Range != nil {
		return nil
	}
	if s.isTable() && s.Location == "" && s.hasBegun() { // an empty table must not cost a search in each run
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
		at = t.watermarksFor(t.Location, s.Stream).location()
	}
	text := fmt.Sprintf("job %s has a position for this source and target, with %s at %s, and this run would read these rows again", t.job, t.Stream.Source.Column, t.Location)
	hint := remedy.Hint("%s continues after them; %s reads all rows", s.setCommand(at), s.resetCommand())
	if s.delivery.WritesByKey() || s.removal.Extent == plugins.RemovesAll && !hasTime(fullName(s.Stream.Target)) {
		s.Warnings = append(s.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPosition, Key: "increColumn", Text: text})
		return nil
	}
	return s.refusal(remedy.Hint("%s; %s", remedy.NothingChanged, hint), "%s", text)
}
