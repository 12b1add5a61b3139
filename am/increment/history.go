package increment

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// load is an entry of a history, as this run sees it.
type load struct {
	job.Increment
	// from and until are its range in the tables of this run. from is empty where it began at its start.
	from, until ends
	// relation compares the rows of this run with those of the load, by the text alone.
	relation plugins.Relation
	// here says that it has written to exactly the target of this run.
	here bool
	// gone says that a later run has removed its rows.
	gone bool
	// doubtful says that it may be about other data, such as that of another server.
	doubtful bool
	// hasMoreTables says that it has read a table that this run does not read.
	hasMoreTables bool
	// isNew says that it was added after this run was planned.
	isNew bool
}

func (l load) hasRows() bool { return !l.gone && l.Kind != job.SetByHand }

// loads returns the entries of all histories that concern the target of this run, oldest first. known is
// nil for a new run. For a planned run it says which entries the planner has seen. newest is the number of
// the last entry of each history.
func (s *search) loads(ctx context.Context, known map[string]int) (list []load, newest map[string]int, err error) {
	positions, err := s.positionsOfTables(ctx)
	if err != nil {
		return nil, nil, err
	}
	newest = map[string]int{}
	for _, p := range positions {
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
		if own && known == nil {
			p.History = s.History
		} else {
			mayLoseRows := s.compare(p.Stream.Source) != plugins.Apart || s.Removal.Extent == plugins.RemovesAll
			p.History = s.historyOf(ctx, p.Position, s.isHere(p.Stream.Target) && mayLoseRows)
		}
		newest[p.Stream.Key()] = p.Newest()
		for _, n := range p.History {
			list = append(list, load{Increment: n, from: p.endsFor(n.From, s.Stream), until: p.endsFor(n.Until, s.Stream),
				relation: s.compare(n.Source), here: s.isHere(n.Target), doubtful: !same || !p.exact,
				hasMoreTables: p.tables != nil && len(p.tables) < len(sourcesOf(p.Stream)),
				isNew:         known != nil && p.Recorded && n.Number > known[p.Stream.Key()]})
		}
	}
	replaced := map[string]bool{}
	for _, l := range list {
		for _, id := range l.Replaces {
			replaced[id] = true
		}
	}
	for i, l := range list {
		list[i].gone = replaced[l.ID()]
	}
	slices.SortStableFunc(list, func(a, b load) int { return a.Planned.Compare(b.Planned) })
	return list, newest, nil
}

// compare relates the rows of this run to those of another stream, by the text.
func (s *search) compare(other plugins.Stream) plugins.Relation {
	if s.locator == nil {
		return plugins.Unclear
	}
	return s.locator.Compare(s.Stream.Source, other)
}

func (s *search) isHere(t plugins.Target) bool { return placeOf(t) == placeOf(s.Stream.Target) }

// placeOf names a table, folder or static partition.
func placeOf(t plugins.Target) string {
	return strings.TrimRight(strings.TrimRight(t.Name, "/")+t.Partition, "/")
}

// varying returns the parts of a stream that a history keeps.
func varying(s plugins.Stream) plugins.Stream {
	return plugins.Stream{Query: s.Query, Condition: s.Condition, Start: s.Start, Inclusive: s.Inclusive}
}

// historyOf returns the history of a position. Earlier versions of weft kept none, so one entry stands for
// their runs. withLastRun adds the last of them from its run folder, unless that was cleaned.
func (s *search) historyOf(ctx context.Context, p checkpoint.Position, withLastRun bool) []job.Increment {
	if p.Recorded || p.Location == "" || p.Stream == nil {
		return p.History
	}
	earlier := job.Increment{Number: 1, Kind: job.EarlierRuns, Run: p.Run, Until: p.Location, Source: varying(p.Stream.Source), Target: p.Stream.Target}
	last, found := earlier, withLastRun
	if len(p.Stream.Earlier) > 0 || p.Stream.Shared != "" {
		earlier.Source.Query, earlier.Source.Condition = "", ""
	}
	if found {
		found = s.readLastRun(ctx, p, &last)
	}
	switch earlier.Until = last.From; {
	case !found:
		earlier.Until = p.Location
		return []job.Increment{earlier}
	case last.From == "":
		return []job.Increment{last}
	}
	return []job.Increment{earlier, last}
}

// readLastRun completes the entry of the run that has set a position, from the folder of that run.
func (s *search) readLastRun(ctx context.Context, p checkpoint.Position, n *job.Increment) bool {
	folder := s.Root.Run(p.Run)
	made, err1 := folder.Plan(ctx)
	commit, err2 := folder.Commit(ctx)
	spec, err3 := folder.Spec(ctx)
	if err := cmp.Or(err1, err2, err3); err != nil || made.Until != p.Location {
		s.Log.Debug("the last run of an earlier weft is unknown", "run", p.Run, "err", err)
		return false
	}
	writer, err := spec.NewWriter(s.Registry, p.Run, nil, s.Log)
	if err != nil {
		return false
	}
	n.Number, n.Kind, n.Planned, n.From = 2, job.NewRows, made.Created, made.StartLocation
	n.Rows, n.Removal = commit.Counters.RowsWritten, plugins.RemovalOf(writer)
	return writer.Close() == nil
}

// span is a range of the increasing column in each table. An empty from is the beginning. A nil until is
// the end.
type span struct {
	from, until ends
	// inclusive says that rows at from may belong to it.
	inclusive bool
}

// spanOf returns the range that begins at from, or at the start of a source where from is empty.
func (s *search) spanOf(ctx context.Context, from, until ends, source plugins.Stream) (span, error) {
	r := span{from: slices.Clone(from), until: until}
	if source.Start == nil || *source.Start == "" || !slices.Contains(from, "") || s.locator == nil {
		return r, nil
	}
	start, found := s.starts[*source.Start]
	if !found {
		location, err := s.locator.Locate(ctx, *source.Start)
		if err != nil {
			return r, err
		}
		start = endsOf(location, s.Stream)
		s.starts[*source.Start] = start
	}
	for i := range from {
		r.from[i] = cmp.Or(from[i], start[i])
	}
	r.inclusive = source.Inclusive
	return r, nil
}

// common returns the part of a closed range that is also in other; ok is false if there is none.
func (r span) common(other span) (from, until ends, ok bool) {
	from, until = make(ends, len(r.from)), make(ends, len(r.from))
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
	if !ok || s.locator == nil {
		return ok, nil
	}
	return s.locator.Shares(ctx, l.Source, from.location(), until.location())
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

// those returns the loads that satisfy a condition.
func those(loads []load, keep func(load) bool) []load {
	return slices.DeleteFunc(slices.Clone(loads), func(l load) bool { return !keep(l) })
}

// without returns the loads that are not among others.
func without(loads, others []load) []load {
	ids := map[string]bool{}
	for _, o := range others {
		ids[o.ID()] = true
	}
	return those(loads, func(l load) bool { return !ids[l.ID()] })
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
