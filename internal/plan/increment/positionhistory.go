package increment

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// load is an entry of a history, as this run sees it.
type load struct {
	job.Increment
	// from and until are its range in the tables of this run. from is empty where it began at its start.
	from, until watermarks
	// relation compares the rows of this run with those of the load, by the text alone.
	relation plugins.Relation
	// inTarget says that it has written to exactly the target of this run.
	inTarget bool
	// replaced says that a later run has removed its rows.
	replaced bool
	// doubtful says that it may be about other data, such as that of another server.
	doubtful bool
	// hasMoreTables says that it has read a table that this run does not read.
	hasMoreTables bool
	// isNew says that it was added after the search. Only checkOthers uses it.
	isNew bool
}

func (l load) hasRows() bool     { return !l.replaced && l.Kind != job.SetByHand }
func (l load) isOneRun() bool    { return l.Kind != job.EarlierRuns }
func (l load) selectsSame() bool { return l.relation == plugins.Same }
func (l load) mayOverlap() bool  { return l.relation != plugins.Apart }

// loads returns the entries of all histories that concern the target of this run, oldest first. newest is the
// number of the last entry of each history.
func (s *search) loads(ctx context.Context) (list []load, newest map[string]int, err error) {
	newest = map[string]int{}
	for _, p := range s.positionsOfTables() {
		if p.Stream == nil {
			continue
		}
		own := s.isOwn(p.Stream)
		if !own && (p.Stream.Source.Name != s.Stream.Source.Name || s.otherTarget(p.Stream) || s.overrules(p.Position)) {
			continue
		}
		same := own
		if !own {
			if same, err = s.samePlaces(ctx, p.Position); err != nil {
				return nil, nil, err
			}
		}
		if own && !s.isStored {
			p.History = s.History
		} else {
			mayLoseRows := s.compare(p.Stream.Source) != plugins.Apart || s.removal.Extent == plugins.RemovesAll
			p.History = s.historyOf(ctx, p.Position, s.isOwnTarget(p.Stream.Target) && mayLoseRows)
		}
		newest[p.Stream.Key()] = p.Newest()
		for _, n := range p.History {
			list = append(list, load{Increment: n, from: p.watermarksFor(n.From, s.Stream), until: p.watermarksFor(n.Until, s.Stream),
				relation: s.compare(n.Source), inTarget: s.isOwnTarget(n.Target), doubtful: !same || !p.exact,
				hasMoreTables: p.tables != nil && len(p.tables) < len(sourcesOf(p.Stream)),
				isNew:         p.Recorded && n.Number > s.known[p.Stream.Key()]})
		}
	}
	replaced := map[string]bool{}
	for _, l := range list {
		for _, id := range l.Replaces {
			replaced[id] = true
		}
	}
	for i, l := range list {
		list[i].replaced = replaced[l.ID()]
	}
	slices.SortStableFunc(list, func(a, b load) int { return a.Planned.Compare(b.Planned) })
	return list, newest, nil
}

// compare relates the rows of this run to those of another stream, by the text.
func (s *search) compare(other plugins.Stream) plugins.Relation {
	if s.ranges == nil {
		return plugins.Unclear
	}
	return s.ranges.Compare(s.Stream.Source, other)
}

func (s *search) isOwnTarget(t plugins.Target) bool { return fullName(t) == fullName(s.Stream.Target) }

// fullName names a table, folder or static partition.
func fullName(t plugins.Target) string {
	return strings.TrimRight(strings.TrimRight(t.Name, "/")+t.Partition, "/")
}

// historyFields returns the parts of a stream that a history keeps.
func historyFields(s plugins.Stream) plugins.Stream {
	return plugins.Stream{Query: s.Query, Condition: s.Condition, Filter: s.Filter, Start: s.Start, Inclusive: s.Inclusive}
}

// span is a range of the increasing column in each table. An empty from is the beginning. A nil until is
// the end.
type span struct {
	from, until watermarks
	// inclusive says that rows at from may belong to it.
	inclusive bool
}

// spanOf returns the range that begins at from, or at the start of a source where from is empty.
func (s *search) spanOf(ctx context.Context, from, until watermarks, source plugins.Stream) (span, error) {
	r := span{from: slices.Clone(from), until: until}
	if source.Start == nil || *source.Start == "" || !slices.Contains(from, "") || s.ranges == nil {
		return r, nil
	}
	start, found := s.starts[*source.Start]
	if !found {
		location, err := s.ranges.Locate(ctx, *source.Start)
		if err != nil {
			return r, err
		}
		start = watermarksOf(location, s.Stream)
		s.starts[*source.Start] = start
	}
	for i := range from {
		r.from[i] = cmp.Or(from[i], start[i])
	}
	r.inclusive = source.Inclusive
	return r, nil
}

// common returns the part of a closed range that is also in other; ok is false if there is none.
func (r span) common(other span) (from, until watermarks, ok bool) {
	from, until = make(watermarks, len(r.from)), make(watermarks, len(r.from))
	for i := range r.from {
		low, high, inclusive := r.from[i], r.until[i], r.inclusive
		if order := compareValues(other.from[i], low); order > 0 || order == 0 && !other.inclusive {
			low, inclusive = other.from[i], other.inclusive
		}
		if other.until != nil && compareValues(other.until[i], high) < 0 {
			high = other.until[i]
		}
		if order := compareValues(low, high); high != "" && (order < 0 || order == 0 && inclusive) {
			from[i], until[i], ok = low, high, true
			if inclusive {
				from[i] = "" // a location cannot say "at or above"
			}
		}
	}
	return from, until, ok
}

// shares reports whether a load has moved a row that this run selects in a range. It asks the source if
// the ranges overlap.
func (s *search) shares(ctx context.Context, l load, r span) (bool, error) {
	if l.relation == plugins.Apart {
		return false, nil
	}
	loaded, err := s.spanOf(ctx, l.from, l.until, l.Source)
	if err != nil {
		return false, err
	}
	from, until, ok := loaded.common(r)
	if !ok || s.ranges == nil {
		return ok, nil
	}
	return s.ranges.Shares(ctx, l.Source, from.location(), until.location())
}

// firstSharing returns the first load for which shares is true, or nil.
func (s *search) firstSharing(ctx context.Context, loads []load, r span) (*load, error) {
	for _, l := range loads {
		if shares, err := s.shares(ctx, l, r); shares || err != nil {
			return &l, err
		}
	}
	return nil, nil
}

// filter returns the loads that satisfy a condition.
func filter(loads []load, keep func(load) bool) []load {
	return slices.DeleteFunc(slices.Clone(loads), func(l load) bool { return !keep(l) })
}

// without returns the loads that are not among others.
func without(loads, others []load) []load {
	ids := map[string]bool{}
	for _, o := range others {
		ids[o.ID()] = true
	}
	return filter(loads, func(l load) bool { return !ids[l.ID()] })
}

// describe names a load in a message.
func (l load) describe() string {
	who := "run " + l.Run
	if l.Kind == job.EarlierRuns {
		who = "earlier runs"
	}
	if l.From == "" {
		return who + " (up to " + l.Until + ")"
	}
	return who + " (after " + l.From + " up to " + l.Until + ")"
}
