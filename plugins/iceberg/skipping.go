package iceberg

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/plugins"
)

// limit says which values of one field are wanted. A file is skipped if its bounds or its partition show that it has none.
type limit struct {
	id int
	of *hivetype.Type
	// points are the only wanted values; nil if there is a range. Its ends are inclusive, and may be nil.
	points          [][]byte
	lowest, highest []byte

	isSorted bool
	// partitions has the values that the points get under each transform.
	partitions map[string]map[string]bool
}

// maxPoints limits the values in memory. Beyond it, only their range counts.
const maxPoints = 100_000

// add wants one more value.
func (l *limit) add(value []byte) {
	if l.lowest == nil || l.compare(value, l.lowest) < 0 {
		l.lowest = value
	}
	if l.highest == nil || l.compare(value, l.highest) > 0 {
		l.highest = value
	}
	if len(l.points) == maxPoints {
		l.points = nil
	} else if l.points != nil {
		l.points = append(l.points, value)
	}
}

// bounds are the lowest and the highest value of a field in a file.
type bounds struct{ lower, upper []byte }

// canLimit is false for the types whose order differs between engines, or has NaN.
func canLimit(t *hivetype.Type) bool {
	return t.Nesting == hivetype.Primitive && t.FixedBytes == 0 && !lake.IsFloat(t.Value.Kind) && t.Value.Kind != plugins.KindBool
}

// boundsOf finds those of some fields among the details of a file.
func boundsOf(details object, ids []int) (found map[int]bounds) {
	for _, id := range ids {
		b := bounds{boundIn(details["lower_bounds"], id), boundIn(details["upper_bounds"], id)}
		if len(b.lower) == 0 || len(b.upper) == 0 {
			continue
		}
		if found == nil {
			found = map[int]bounds{}
		}
		found[id] = b
	}
	return found
}

func boundIn(list any, id int) []byte {
	pairs, _ := list.([]any)
	for _, pair := range pairs {
		if p, _ := pair.(object); number(p["key"]) == int64(id) {
			value, _ := p["value"].([]byte)
			return value
		}
	}
	return nil
}

func idsOf(limits []*limit) (ids []int) {
	for _, l := range limits {
		ids = append(ids, l.id)
	}
	return ids
}

// isSkipped reports whether a data file has no row within all limits.
func isSkipped(m *metadata, file entry, limits []*limit) bool {
	return file.Content == contentData && slices.ContainsFunc(limits, func(l *limit) bool { return l.missesBounds(file) || l.missesPartition(m, file) })
}

// lacksPartition reports whether the limits select partitions, and no data file is in one of them. A bucket or a truncated
// value is no partition that a job could name.
func lacksPartition(m *metadata, files []entry, limits []*limit) bool {
	ofPartitions := slices.DeleteFunc(slices.Clone(limits), func(l *limit) bool {
		return !slices.ContainsFunc(m.spec(m.SpecID).Fields, func(p partitionField) bool {
			return p.Source == l.id && slices.Contains([]string{"identity", "year", "month", "day", "hour"}, p.Transform)
		})
	})
	isInside := func(file entry) bool { return file.Content == contentData && !isSkipped(m, file, ofPartitions) }
	return len(ofPartitions) > 0 && !slices.ContainsFunc(files, isInside)
}

func (l *limit) compare(a, b []byte) int { return lake.CompareValues(l.of, a, b) }

func (l *limit) missesBounds(file entry) bool {
	b, ok := file.bounds[l.id]
	switch {
	case !ok:
		return false
	case l.points == nil:
		return l.lowest != nil && l.compare(b.upper, l.lowest) < 0 || l.highest != nil && l.compare(b.lower, l.highest) > 0
	case !l.isSorted:
		slices.SortFunc(l.points, l.compare)
		l.isSorted = true
	}
	next, _ := slices.BinarySearchFunc(l.points, b.lower, l.compare)
	return next == len(l.points) || l.compare(l.points[next], b.upper) > 0
}

// missesPartition serves buckets, whose files have wide bounds. Early writers have rounded times before 1970 in another
// way, so the other transforms are left to the bounds.
func (l *limit) missesPartition(m *metadata, file entry) bool {
	if l.points == nil {
		return false
	}
	for i, value := range splitTuple(file.tuple) {
		p := m.spec(file.spec).Fields[i]
		isExact := p.Transform == "identity" || strings.HasPrefix(p.Transform, "bucket[")
		if p.Source == l.id && isExact && p.transformOf(l.of) != nil && !l.partitionsOf(p)[string(value)] {
			return true
		}
	}
	return false
}

func (l *limit) partitionsOf(p partitionField) map[string]bool {
	if l.partitions[p.Transform] != nil {
		return l.partitions[p.Transform]
	}
	values, apply := map[string]bool{}, p.transformOf(l.of)
	for _, point := range l.points {
		values[string(apply(slices.Clone(point)))] = true
	}
	if l.partitions == nil {
		l.partitions = map[string]map[string]bool{}
	}
	l.partitions[p.Transform] = values
	return values
}

// limitsOfFilter returns what the filter of a job says about the fields that a reader delivers.
func limitsOfFilter(setup plugins.Setup, fields []field) (limits []*limit) {
	filter, ok := setup.Transform.(plugins.Comparer)
	row, columns, err := rowType(fields)
	if !ok || err != nil {
		return nil
	}
	for _, c := range filter.Comparisons() {
		at := slices.IndexFunc(columns, func(column plugins.Column) bool { return column.Name == c.Column })
		if at < 0 || !canLimit(row.Parts[at]) {
			continue
		}
		l := &limit{id: fields[at].ID, of: row.Parts[at]}
		var values [][]byte
		for _, constant := range c.Values {
			values = append(values, lake.StoredForm(l.of, constant, setup.Zone))
		}
		switch {
		case slices.ContainsFunc(values, func(value []byte) bool { return value == nil }):
			continue
		case c.Operator == plugins.OneOf:
			l.points = values
		case c.Operator == plugins.AtLeast:
			l.lowest = values[0]
		default:
			l.highest = values[0]
		}
		limits = append(limits, l)
	}
	return limits
}
