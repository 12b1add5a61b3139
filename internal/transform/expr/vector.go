package expr

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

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
func (v *vector) is(i row, value int64) bool { return count(v.ints[i] == value)&count(!v.null[i]) != 0 }

// split separates the rows for which test is true from the others. rows may lie in rooms[1].
// The loop has no branch, because a test of data is hard to predict.
func split(rows []row, rooms *[2][window]row, test func(i row) bool) (chosen, others []row) {
	yes, no := 0, 0
	for _, i := range rows {
		passed := count(test(i))
		rooms[0][row(yes)], rooms[1][row(no)] = i, i
		yes, no = yes+passed, no+1-passed
	}
	return rooms[0][:yes], rooms[1][:no]
}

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

func (v *vector) appendTexts(out *plugins.Vector, rows []row) {
	if len(rows) == 0 {
		return
	}
	starts, ends := v.starts, v.ends
	out.Offsets = slices.Grow(out.Offsets, len(rows))[:len(out.Offsets)+len(rows)]
	offsets := out.Offsets[len(out.Offsets)-len(rows):]
	// Mostly the texts follow each other, and one copy is enough.
	from := starts[rows[0]]
	to, move, k := from, int32(len(out.Data))-from, 0
	for ; k < len(rows) && (v.null[rows[k]] || starts[rows[k]] == to); k++ {
		if !v.null[rows[k]] {
			to = ends[rows[k]]
		}
		offsets[k] = to + move
	}
	data, source := out.Data, v.data
	if to > from {
		data = append(data, source[from:to]...)
	}
	for ; k < len(rows); k++ {
		if i := rows[k]; !v.null[i] {
			data = appendText(data, source[starts[i]:ends[i]])
		}
		offsets[k] = int32(len(data))
	}
	out.Data = data
}

// textBlock is the size of a short text.
const textBlock = 32

// appendText is append. It moves a short text as one block with the bytes that follow it, which
// saves a call and its branches. The spare capacity of dst must not be in use.
func appendText(dst, text []byte) []byte {
	if at := len(dst); len(text) <= textBlock && cap(text) >= textBlock && cap(dst)-at >= textBlock {
		// The compiler moves 16 bytes at once, but calls memmove for more.
		to, from := dst[at:at+textBlock], text[:textBlock]
		*(*[16]byte)(to), *(*[16]byte)(to[16:]) = [16]byte(from), [16]byte(from[16:])
		return dst[:at+len(text)]
	}
	return append(dst, text...)
}

// span returns the sum of the sizes of the rows' texts, and the part of data that has them all.
func (v *vector) span(rows []row) (size int, from, to int32) {
	starts, ends := v.starts, v.ends
	from = int32(len(v.data))
	for _, i := range rows {
		if !v.null[i] {
			size += int(ends[i] - starts[i])
			from, to = min(from, starts[i]), max(to, ends[i])
		}
	}
	return size, min(from, to), to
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
