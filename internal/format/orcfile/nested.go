package orcfile

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// parse fills v with the values [from, to) of a nested column, which are JSON.
func (c *column) parse(v *orc.Vector, source *plugins.Vector, from, to int) error {
	c.nested.Reset()
	for i := from; i < to; i++ {
		if source.IsNull(i) {
			c.nested.AppendNull()
		} else if err := c.nested.Parse(source.Bytes(i)); err != nil {
			return fmt.Errorf("%.100q is not of the type %s: %w", source.Bytes(i), c.typ, err)
		}
	}
	v.Reset()
	p := newPart(c.typ, c.nested)
	for range to - from {
		if err := p.next(v); err != nil {
			return err
		}
	}
	return nil
}

// part iterates over the values of one part of a nested column.
type part struct {
	column
	values *hivetype.Values
	at     int
	parts  []*part
}

func newPart(t *orc.Type, v *hivetype.Values) *part {
	p := &part{column: column{typ: t}, values: v}
	for i, inner := range v.Parts {
		p.parts = append(p.parts, newPart(t.Children[i], inner))
	}
	return p
}

// next appends the next value to v.
func (p *part) next(v *orc.Vector) error {
	i := p.at
	p.at++
	if p.values.Type.Nesting == hivetype.Primitive {
		if p.values.Leaf.IsNull(i) {
			p.null(v)
			return nil
		}
		count(v, true)
		return p.leaf(v, i)
	}
	n := p.values.Lengths[i]
	if n == hivetype.Null {
		p.null(v)
		return nil
	}
	p.open(v)
	count(v, true)
	for range n {
		for j, inner := range p.parts {
			if err := inner.next(&v.Children[j]); err != nil {
				return err
			}
		}
	}
	if p.typ.Kind != orc.Struct {
		v.Offsets = append(v.Offsets, int32(v.Children[0].Len))
	}
	return nil
}

// leaf appends a value of a primitive type.
func (p *part) leaf(v *orc.Vector, i int) error {
	leaf := &p.values.Leaf
	switch {
	case p.typ.Kind == orc.Decimal:
		low, high, err := p.decimal(leaf, i)
		v.Ints, v.High = append(v.Ints, low), append(v.High, high)
		return err
	case leaf.InData():
		p.open(v)
		v.Data = append(v.Data, leaf.Bytes(i)...)
		v.Offsets = append(v.Offsets, int32(len(v.Data)))
	case p.typ.Kind == orc.Float || p.typ.Kind == orc.Double:
		v.Floats = append(v.Floats, leaf.Floats[i])
	default:
		v.Ints = append(v.Ints, leaf.Ints[i])
	}
	return nil
}

// open makes room for the parts, and begins the offsets.
func (p *part) open(v *orc.Vector) {
	if len(v.Children) < len(p.parts) {
		v.Children = make([]orc.Vector, len(p.parts))
	}
	if len(v.Offsets) == 0 {
		v.Offsets = append(v.Offsets, 0)
	}
}

// null appends NULL, with a placeholder in the value slices.
func (p *part) null(v *orc.Vector) {
	p.open(v)
	count(v, false)
	switch p.typ.Kind {
	case orc.Struct:
		for i, inner := range p.parts {
			inner.null(&v.Children[i])
		}
	case orc.List, orc.Map:
		v.Offsets = append(v.Offsets, int32(v.Children[0].Len))
	case orc.String, orc.Varchar, orc.Char, orc.Binary:
		v.Offsets = append(v.Offsets, int32(len(v.Data)))
	case orc.Float, orc.Double:
		v.Floats = append(v.Floats, 0)
	case orc.Decimal:
		v.Ints, v.High = append(v.Ints, 0), append(v.High, 0)
	default:
		v.Ints = append(v.Ints, 0)
	}
}

// count adds a value to the length and the validity bitmap of v.
func count(v *orc.Vector, isThere bool) {
	if v.Len%64 == 0 {
		v.Valid = append(v.Valid, 0)
	}
	if isThere {
		v.Valid[v.Len/64] |= 1 << (v.Len % 64)
	} else {
		v.Nulls++
	}
	v.Len++
}
