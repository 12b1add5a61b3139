package paimon

import (
	"bytes"
	"cmp"
	"math"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// bounds collects the stats of a tuple. Queries skip files by them, so a wrong bound loses rows.
type bounds struct {
	tuple
	fields []fieldBounds
	// mostBytes limits the length of a bound. A field with a longer one gets none.
	mostBytes int
}

type fieldBounds struct {
	nulls int64
	// ends has the lowest and the highest value. It is empty while there is none.
	ends plugins.Vector
}

func newBounds(t tuple) *bounds {
	return &bounds{tuple: t, fields: make([]fieldBounds, len(t.types)), mostBytes: math.MaxInt}
}

// add looks at the first rows of some columns. Floats get no bounds, because engines disagree on NaN. Nor do bytes,
// because the filters of Paimon take them as signed.
func (b *bounds) add(columns []plugins.Vector, rows int) {
	for i, at := range b.columns {
		f, v := &b.fields[i], &columns[at]
		f.nulls += int64(v.Nulls)
		if v.Nulls == rows || lake.IsFloat(v.Kind) || v.Kind == plugins.KindBytes {
			continue
		}
		low, high := findEnds(v, rows)
		var ends plugins.Vector
		ends.Reset(v.Kind)
		for end, row := range []int{low, high} {
			if f.ends.Len() > 0 && compareValues(&f.ends, end, v, row) < 0 == (end == 0) {
				ends.Append(&f.ends, end)
			} else {
				ends.Append(v, row)
			}
		}
		f.ends = ends
	}
}

// findEnds returns the rows with the lowest and the highest value. One value must not be NULL.
func findEnds(v *plugins.Vector, rows int) (low, high int) {
	for v.IsNull(low) {
		low++
	}
	high = low
	if !v.InData() && v.Nulls == 0 {
		lowest, highest := v.Ints[0], v.Ints[0]
		for row, x := range v.Ints {
			if x < lowest {
				low, lowest = row, x
			} else if x > highest {
				high, highest = row, x
			}
		}
		return low, high
	}
	for row := low + 1; row < rows; row++ {
		switch {
		case v.IsNull(row):
		case compareValues(v, row, v, high) > 0:
			high = row
		case compareValues(v, row, v, low) < 0:
			low = row
		}
	}
	return low, high
}

// compareValues orders two values of one column. The texts of its decimals have one scale.
func compareValues(a *plugins.Vector, i int, b *plugins.Vector, j int) int {
	if !a.InData() {
		return cmp.Compare(a.Ints[i], b.Ints[j])
	}
	x, y := a.Bytes(i), b.Bytes(j)
	if a.Kind != plugins.KindDecimal {
		return bytes.Compare(x, y)
	}
	sign := pick.If(x[0] == '-', -1, 1)
	if (x[0] == '-') != (y[0] == '-') {
		return sign
	}
	x, y = bytes.TrimLeft(x, "-0"), bytes.TrimLeft(y, "-0")
	return sign * cmp.Or(cmp.Compare(len(x), len(y)), bytes.Compare(x, y))
}

func (b *bounds) stats() stats {
	ends, nulls := make([]plugins.Vector, len(b.fields)), make([]*int64, len(b.fields))
	for i, f := range b.fields {
		ends[i], nulls[i] = f.ends, new(f.nulls)
		if f.ends.Len() == 0 || len(f.ends.Data) > b.mostBytes {
			ends[i] = plugins.Vector{}
			ends[i].Reset(b.types[i].Value.Kind)
			ends[i].AppendNull()
			ends[i].AppendNull()
		}
	}
	return stats{Min: b.dense().appendStored(nil, ends, 0), Max: b.dense().appendStored(nil, ends, 1), Nulls: &nulls}
}
