package expr

import "github.com/weft-hadoop/weft/plugins"

// window is the number of rows that a node computes at once. Its values then stay in the first
// cache, and an index of one byte needs no check of bounds.
const window = 256

// row is the index of a row in the window.
type row = uint8

// keepBytes is the capacity for texts that a vector keeps from one window to the next.
const keepBytes = 1 << 20

// vector holds the values of a node for a window. Only the rows that were asked for have one.
type vector struct {
	// nulls is false if no element of null is set.
	nulls bool
	null  [window]bool

	ints     *[window]int64
	floats   *[window]float64
	decimals *[window]decimal
	// A text is data[starts[i]:ends[i]]. So a column, or a part of a text, needs no copy.
	starts, ends *[window]int32
	data         []byte
	// borrowed says that data belongs to another vector.
	borrowed bool
}

type storage uint8

const (
	inInts storage = iota
	inFloats
	inDecimals
	inData
)

func storageOf(kind plugins.Kind) storage {
	switch kind {
	case plugins.KindFloat32, plugins.KindFloat64:
		return inFloats
	case plugins.KindDecimal:
		return inDecimals
	case plugins.KindString, plugins.KindBytes, plugins.KindJSON:
		return inData
	}
	return inInts
}

func newVector(kind plugins.Kind) *vector {
	switch storageOf(kind) {
	case inFloats:
		return &vector{floats: new([window]float64)}
	case inDecimals:
		return &vector{decimals: new([window]decimal)}
	case inData:
		return &vector{starts: new([window]int32), ends: new([window]int32)}
	}
	return &vector{ints: new([window]int64)}
}

func (v *vector) reset() {
	if v.nulls {
		v.nulls, v.null = false, [window]bool{}
	}
	if v.borrowed || cap(v.data) > keepBytes {
		v.data, v.borrowed = nil, false
	}
	v.data = v.data[:0]
}

func (v *vector) text(i row) []byte { return v.data[v.starts[i]:v.ends[i]] }

func (v *vector) setNull(i row) { v.nulls, v.null[i] = true, true }

func (v *vector) setBool(i row, b bool) {
	var x int64
	if b {
		x = 1
	}
	v.ints[i] = x
}

// is reports whether a condition has the value: 1 for true, 0 for false.
func (v *vector) is(i row, value int64) bool { return v.ints[i] == value && !v.null[i] }

// spread gives all rows the value of the first.
func (v *vector) spread() {
	fill(&v.null)
	fill(v.ints)
	fill(v.floats)
	fill(v.decimals)
	fill(v.starts)
	fill(v.ends)
}

func fill[T any](values *[window]T) {
	if values != nil {
		for i := range values {
			values[i] = values[0]
		}
	}
}

// appendTo appends the values of the rows to a vector of the same kind.
func (v *vector) appendTo(out *plugins.Vector, rows []row) {
	var room [window]int32
	nulls := room[:0]
	if v.nulls {
		for k, i := range rows {
			if v.null[i] {
				nulls = append(nulls, int32(k))
			}
		}
	}
	switch storageOf(out.Kind) {
	case inInts:
		out.Ints = appendValues(out.Ints, v.ints, rows, nulls)
	case inFloats:
		out.Floats = appendValues(out.Floats, v.floats, rows, nulls)
	case inDecimals:
		data, offsets := out.Data, out.Offsets
		for _, i := range rows {
			if !v.null[i] {
				data = v.decimals[i].append(data)
			}
			offsets = append(offsets, int32(len(data)))
		}
		out.Data, out.Offsets = data, offsets
	case inData:
		v.appendTexts(out, rows)
	}
	out.EndValues(len(rows), nulls)
}

// appendTexts copies neighbouring texts at once.
func (v *vector) appendTexts(out *plugins.Vector, rows []row) {
	data, offsets := out.Data, out.Offsets
	var from, to int32
	for _, i := range rows {
		if !v.null[i] {
			if v.starts[i] != to {
				data = append(data, v.data[from:to]...)
				from = v.starts[i]
			}
			to = v.ends[i]
		}
		offsets = append(offsets, int32(len(data))+to-from)
	}
	out.Data, out.Offsets = append(data, v.data[from:to]...), offsets
}

func appendValues[T int64 | float64](out []T, values *[window]T, rows []row, nulls []int32) []T {
	first := len(out)
	if len(rows) == window {
		out = append(out, values[:]...)
	} else {
		for _, i := range rows {
			out = append(out, values[i])
		}
	}
	for _, k := range nulls {
		out[first+int(k)] = 0
	}
	return out
}
