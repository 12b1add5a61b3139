package increment

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Who sets a position gives up the rows below it that the target lacks by then, but not those that come late afterwards. So the
// ranges of the last runs are counted anew, and the next runs compare with these counts (job.KeptRanges).

// recentLoads returns the runs whose ranges still count, the newest first. The entry that has counted some of them anew
// stands before these.
func recentLoads(loads []load) (recent []load) {
	var kept *job.KeptRanges
	for _, l := range slices.Backward(filter(loads, load.mayOverlap)) {
		switch {
		case kept != nil && l.Planned.Before(kept.Since):
			return recent
		case l.Kind != job.SetByHand:
			recent = append(recent, l)
		case kept != nil: // the later counts take the place of its own
		case l.Kept == nil || !includes(l.relation):
			return recent
		default:
			kept, recent = l.Kept, append(recent, l)
		}
	}
	return recent
}

// keepRanges counts the ranges at or below a location that is being set. If the position stays, it also returns the rows that an
// upsert knows. Both are nil if there is nothing to keep.
func (s *search) keepRanges(ctx context.Context, location string) (*job.KeptRanges, *job.KnownRows, error) {
	if location == "" || !s.countsRanges() {
		return nil, nil, nil
	}
	kept, known, err := s.countAnew(ctx, location)
	if err != nil && plugins.ClassOf(err) != plugins.Transient { // a position may be set because the source has changed
		s.Log.Debug("the earlier ranges cannot be counted", "err", err)
		return nil, nil, nil
	}
	return kept, known, err
}

func (s *search) countAnew(ctx context.Context, location string) (*job.KeptRanges, *job.KnownRows, error) {
	loads, _, err := s.loads(ctx)
	recent := recentLoads(filter(loads, func(l load) bool { return !l.doubtful }))
	if len(recent) == 0 || err != nil {
		return nil, nil, err
	}
	s.late = new(lateRows)
	if err := s.chooseCounted(ctx, recent); err != nil {
		return nil, nil, err
	}
	to := watermarksOf(location, s.Stream)
	runs := slices.DeleteFunc(s.late.counted, func(l earlierRun) bool { return l.until.exceeds(to) })
	var ranges []sqlread.LocationRange
	for _, l := range runs {
		ranges = append(ranges, l.rows)
	}
	kept := &job.KeptRanges{Since: recent[len(recent)-1].Planned, Counts: map[string]int64{}}
	var known *job.KnownRows
	var older []job.RangeCount
	if last := s.findKnownRows(); last != nil && location == s.Location && s.mayLookBackAfter(recent) {
		if err := s.findFloor(ctx, recent); err != nil {
			return nil, nil, err
		}
		known, kept.Floor = new(*last), new(s.late.floor)
		if last.Older != nil {
			known.Older, older = new(*last.Older), slices.Clone(last.Older.Counts)
			known.Older.Counts = older
		}
	}
	for _, c := range older {
		ranges = append(ranges, sqlread.LocationRange{From: c.From, Until: c.Until, HasValues: true})
	}
	if len(ranges) == 0 {
		return kept, known, nil
	}
	counts, err := s.countRanges(ctx, ranges)
	if err != nil {
		return nil, nil, err
	}
	for i, l := range runs {
		kept.Counts[l.ID()] = counts[i]
	}
	for i := range older {
		older[i].Rows = counts[len(runs)+i]
	}
	return kept, known, nil
}

// countRanges counts with a reader that has no plan.
func (s *search) countRanges(ctx context.Context, ranges []sqlread.LocationRange) ([]int64, error) {
	reader := abilities.OfReader(s.reader)
	if reader.SQL == nil {
		if _, _, err := reader.IncrementalReader.Until(ctx); err != nil {
			return nil, err
		}
		return reader.RangeCounter.CountRanges(ctx, ranges)
	}
	database := reader.SQL.Shared()
	if err := database.PrepareLookBack(ctx); err != nil {
		return nil, err
	}
	return database.CountRanges(ctx, ranges)
}
