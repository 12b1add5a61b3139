package auditor

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Over a slow link, both servers first compute a checksum of each range. Only a range that may differ is read.

// openSums sets sides.sums, if the table has checksums. It measures the link once for each table and attempt.
func (s *sides) openSums(ctx context.Context, spec *job.Spec) (err error) {
	summer, ok := s.target.(changelog.RangeSummer)
	isFiltered := slices.ContainsFunc(spec.Transforms, func(step job.Transform) bool { return step.Where != "" })
	isInOrderOfKey := slices.EqualFunc(s.shards[0].order, s.loggedKey, func(name string, c plugins.Column) bool { return name == c.Name })
	usesSums := s.table.usesSums
	if !ok || isFiltered || s.keepsDeleted || len(s.shards) > 1 || !isInOrderOfKey || usesSums != nil && !*usesSums {
		return nil
	}
	origins := map[int]int{}
	for i, c := range s.sourceColumns() {
		if written, isPlain := s.plan.Columns[strings.ToLower(c.Name)]; isPlain {
			origins[written] = i
		}
	}
	if s.sums, err = summer.OpenSums(ctx, changelog.SumOptions{Source: s.shards[0].pages, Origins: origins, IsFaster: usesSums != nil}); err != nil {
		return err
	}
	s.table.usesSums = new(s.sums != nil)
	return nil
}

// passEqualRange moves the place beyond the next range, if that has equal checksums.
func (s *scan) passEqualRange(ctx context.Context) (isEqual bool, _ error) {
	if s.sums == nil {
		return false, nil
	}
	equal, err := s.sums.Next(ctx, plugins.Position(s.place.After), maxRangeRows)
	if equal != nil && err == nil {
		s.pass(&sourceRange{rows: equal.Rows, end: equal.End, lastKey: equal.LastKey}, equal.End == "")
	}
	return equal != nil, err
}
