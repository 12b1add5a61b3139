package orcfile

import (
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// reader brings the values of a column into the form of weft.
type reader struct {
	typ *orc.Type
	// nested and text write the JSON of a nested column; nil for the others.
	nested *hivetype.Values
	text   *hivetype.Appender
	nulls  []int32
}

// read appends n values to dst.
func (r *reader) read(dst *plugins.Vector, source *orc.Vector, n int) {
	if r.nested == nil && dst.Len() == 0 && r.typ.Kind != orc.Decimal && len(source.Nanos) == 0 {
		r.move(dst, source)
		return
	}
	if r.nested == nil {
		appendLeaf(dst, r.typ, source, 0, n)
		return
	}
	for i := range n {
		if source.IsNull(i) {
			dst.AppendNull()
			continue
		}
		r.nested.Reset()
		r.text.Reset()
		appendNested(r.nested, r.typ, source, i, i+1)
		dst.Data = r.text.Append(dst.Data)
		dst.EndValue()
	}
}

// move gives the values of source to an empty vector without copying them.
func (r *reader) move(dst *plugins.Vector, source *orc.Vector) {
	if dst.InData() {
		dst.Data, source.Data = source.Data, dst.Data
		dst.Offsets, source.Offsets = source.Offsets, dst.Offsets
	} else {
		dst.Ints, source.Ints = source.Ints, dst.Ints
		dst.Floats, source.Floats = source.Floats, dst.Floats
	}
	r.nulls = r.nulls[:0]
	for i := 0; len(r.nulls) < source.Nulls; i++ {
		if source.IsNull(i) {
			r.nulls = append(r.nulls, int32(i))
		}
	}
	dst.EndValues(source.Len, r.nulls)
}

// appendNested appends the values [from, to) to dst.
func appendNested(dst *hivetype.Values, t *orc.Type, source *orc.Vector, from, to int) {
	if dst.Type.Nesting == hivetype.Primitive {
		appendLeaf(&dst.Leaf, t, source, from, to)
		return
	}
	for i := from; i < to; i++ {
		if source.IsNull(i) {
			dst.AppendNull()
			continue
		}
		first, end := i, i+1
		if t.Kind != orc.Struct {
			first, end = int(source.Offsets[i]), int(source.Offsets[i+1])
		}
		dst.Lengths = append(dst.Lengths, int32(end-first))
		for j, child := range t.Children {
			appendNested(dst.Parts[j], child, &source.Children[j], first, end)
		}
	}
}

// appendLeaf appends the values [from, to) of a primitive type.
func appendLeaf(dst *plugins.Vector, t *orc.Type, source *orc.Vector, from, to int) {
	if from == to { // the elements of empty lists have no offsets
		return
	}
	if t.Kind != orc.Decimal && len(source.Nanos) == 0 {
		fileformat.AppendRange(dst, &plugins.Vector{Kind: dst.Kind, Nulls: source.Nulls, Valid: source.Valid,
			Ints: source.Ints, Floats: source.Floats, Offsets: source.Offsets, Data: source.Data}, from, to)
		return
	}
	for i := from; i < to; i++ {
		switch {
		case source.IsNull(i):
			dst.AppendNull()
		case t.Kind != orc.Decimal:
			fileformat.AppendTime(dst, source.Ints[i], int(source.Nanos[i]))
		case source.LongDecimals != nil && source.LongDecimals[i] != "":
			fileformat.ToTextForm(dst)
			dst.AppendString(source.LongDecimals[i])
		default:
			low, high := source.Decimal(i)
			dst.Data = orc.AppendDecimal(dst.Data, low, high, t.Scale)
			dst.EndValue()
		}
	}
}
