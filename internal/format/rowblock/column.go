// Package rowblock moves one column of many rows from a buffer into a vector. A short loop for each
// column is faster than a call for each value. The readers of databases and of text files use it.
package rowblock

import (
	"slices"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// MaxRows is the largest number of rows of a block. Usual rows then stay in the processor's cache.
const MaxRows = 256

// Span is a range of Column.Data.
type Span struct{ From, To int32 }

// Column says where the values of one column are in a block of rows.
type Column struct {
	// Data holds the rows.
	Data []byte
	// Fields is the value in each row. It is empty for NULL.
	Fields []Span
	// Nulls lists the rows in which the column is NULL.
	Nulls []int32
}

// Grow returns s with room for n more elements. It doubles a full slice. append adds only a quarter,
// which leaves four times the final size as garbage.
func Grow[E any](s []E, n int) []E {
	if len(s)+n <= cap(s) {
		return s
	}
	return append(make([]E, 0, 2*len(s)+n), s...)
}

// Short is a short value with the bytes that follow it.
type Short = [32]byte

// CopyShort is faster than a call of copy. It copies halves, which the compiler moves through a register.
func CopyShort(dst, src *Short) {
	*(*[16]byte)(dst[:]) = [16]byte(src[:])
	*(*[16]byte)(dst[16:]) = [16]byte(src[16:])
}

// BeginColumn empties Nulls and returns Fields, for the decoder to fill.
func (k *Column) BeginColumn(rows int) []Span {
	k.Fields, k.Nulls = slices.Grow(k.Fields[:0], rows)[:rows], k.Nulls[:0]
	return k.Fields
}

// AppendInts appends one value for each field to v. The caller sets them all, to 0 for NULL.
func (k *Column) AppendInts(v *plugins.Vector) []int64 {
	at, n := len(v.Ints), len(k.Fields)
	v.Ints = Grow(v.Ints, n)[:at+n]
	v.EndValues(n, k.Nulls)
	return v.Ints[at:]
}

// AppendBytes appends the fields to v.
func (k *Column) AppendBytes(v *plugins.Vector) {
	const short = len(Short{})
	first, n := len(v.Offsets), len(k.Fields)
	v.Offsets = Grow(v.Offsets, n)[:first+n]
	ends, src, dst, at := v.Offsets[first:][:n], k.Data, v.Data[:cap(v.Data)], len(v.Data)
	for i, f := range k.Fields {
		from, size := int(f.From), int(f.To-f.From)
		if size <= short && from+short <= len(src) && at+short <= len(dst) {
			CopyShort((*Short)(dst[at:at+short]), (*Short)(src[from:from+short]))
		} else {
			dst = append(Grow(dst[:at], size), src[from:from+size]...)
			dst = dst[:cap(dst)]
		}
		at += size
		ends[i] = int32(at)
	}
	v.Data = dst[:at]
	v.EndValues(n, k.Nulls)
}

// AppendTexts appends the fields to v, and says whether all are UTF-8.
func (k *Column) AppendTexts(v *plugins.Vector) bool {
	from, first := len(v.Data), len(v.Offsets)
	k.AppendBytes(v)
	data := v.Data
	for _, end := range v.Offsets[first:] { // no character may go on in the next value
		if int(end) < len(data) && !utf8.RuneStart(data[end]) {
			return false
		}
	}
	return utf8.Valid(data[from:])
}
