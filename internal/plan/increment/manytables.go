package increment

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// This file has the rules for one table of a job with many tables. Each table has its positions in a folder of its
// own (checkpoint.Root.Of), so the search never sees those of the other tables.
//
// So rows may be read again if a rule's "as" is replaced or removed, if it merges other shards than before, or if the job goes
// back to one table. The user must set the position before such a run.

// isTable reports whether the search is for one table of a job with many tables.
func (s *search) isTable() bool { return s.Spec.Table != nil }

// differsBeyondDigits reports whether a stream has another target than this run, even if all digits mean a time.
func (s *search) differsBeyondDigits(was *job.Stream) bool {
	return s.differsInPattern(was, fullName(was.Target), fullName(s.Stream.Target), withoutDigits)
}

// dayLike matches the digits of a day. Its groups are the character before them, and the day.
var dayLike = lazyregexp.New(`(^|\D)((?:19|20)\d\d(?:[-_/.]\d\d[-_/.]\d\d|\d{4}))`)

// sameButForDays reports whether two names of targets differ only where the second has a day. Eight digits alone may
// be an id, so they count only as the value of a variable or of a partition.
func sameButForDays(was, is string, variables map[string]string) bool {
	was, is = strings.TrimRight(was, "/"), strings.TrimRight(is, "/")
	if len(was) != len(is) {
		return false
	}
	redated := []byte(is)
	for _, at := range dayLike().FindAllStringSubmatchIndex(is, -1) {
		before, start, end := is[at[2]:at[3]], at[4], at[5]
		day := is[start:end]
		isMarked := len(day) > len("20060102") || before == "="
		for _, value := range variables {
			isMarked = isMarked || value == day
		}
		endsNumber := end == len(is) || is[end] < '0' || is[end] > '9'
		if isMarked && endsNumber && isDay(day) && isDay(was[start:end]) {
			copy(redated[start:end], was[start:end])
		}
	}
	return string(redated) == was
}

func isDay(text string) bool {
	_, err := time.Parse("20060102", nonDigits().ReplaceAllString(text, ""))
	return err == nil
}

// beginNamed begins the position of a new positionName. It refuses the run if runs without a name have moved its rows.
func (s *search) beginNamed(ctx context.Context) error {
	s.startAnew()
	all, err := s.overlapping(ctx)
	if slices.ContainsFunc(all, func(p progress) bool { return p.position.Stream.ID == s.Stream.ID }) {
		return err // the name is not new, but the list of merged tables is
	}
	for _, p := range slices.Backward(all) {
		if !p.isNamed() && p.Location != "" {
			return s.refuse(p)
		}
	}
	return err
}

// hasBegun reports whether a run has begun on the position of this one. That run has looked for twins.
func (s *search) hasBegun() bool {
	return slices.ContainsFunc(s.positions, func(p checkpoint.Position) bool { return p.Stream != nil && s.isOwn(p.Stream) })
}

// tableCandidates returns the positions of this table in other jobs, and those of another increColumn. It finds them by
// name, so it reads no position of another table. Above the beginning it looks only into the jobs that this one follows.
func (s *search) tableCandidates(ctx context.Context, above string) (list []twin, err error) {
	oneTable := checkpoint.Root{FS: s.Root.FS, Dir: s.Root.Dir, Location: s.Root.Location}
	for _, root := range []checkpoint.Root{s.Root, oneTable} {
		var names []string
		if above == "" {
			if names, err = root.Jobs(ctx); err != nil {
				return nil, err
			}
		} else {
			names = s.followedJobs()
		}
		for _, name := range names {
			var found []checkpoint.Position
			if root.Table == "" {
				found, err = root.Positions(ctx, name, s.SourceKey)
			} else {
				found, err = root.AllPositions(ctx, name)
			}
			if checkpoint.IgnoreDamage(err) != nil {
				return nil, err
			}
			for _, p := range found {
				if p.Stream != nil && (root.Table == "" || s.isTwin(name, p)) {
					list = append(list, s.twinOf(name, p))
				}
			}
		}
	}
	if above != "" && !slices.Contains(s.followedJobs(), job.ID(s.Spec.Name)) {
		return list, nil
	}
	renamed, err := s.underOtherNames(ctx)
	return append(list, renamed...), err
}

// underOtherNames returns the positions that the job has for the sources of this table, if it has called them
// differently: with or without their schema, or before it merged them.
func (s *search) underOtherNames(ctx context.Context) (list []twin, _ error) {
	root, name := s.Root, job.ID(s.Spec.Name)
	for _, source := range s.Spec.Table.Sources {
		for _, root.Table = range []string{source.Name, source.Schema + "." + source.Name} {
			if root.Table == s.Spec.Table.Name {
				continue
			}
			found, err := root.AllPositions(ctx, name)
			if checkpoint.IgnoreDamage(err) != nil {
				return nil, err
			}
			for _, p := range found {
				if t := s.twinOf(name, p); len(t.tables) > 0 {
					list = append(list, t)
				}
			}
		}
	}
	return list, nil
}

func (s *search) followedJobs() (names []string) {
	for _, key := range s.Stream.Follows {
		if name, _, _ := strings.Cut(key, "/"); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
