package transform

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// A filter keeps some of the rows, in place. A computation gives one value for each of the rows. Both add rows that fail
// to refused, under the name of a column.
type (
	filter      func(in []plugins.Vector, rows []int32, name string, refused *plugins.Refusals) []int32
	computation func(in []plugins.Vector, rows []int32, out *plugins.Vector, name string, refused *plugins.Refusals) error
)

// stage runs one step. It does not change its input, so a dirty row can be shown as the source has it.
type stage struct {
	filter  filter // nil keeps all rows
	demands []demand
	outputs []output
	parsers []parser

	in      []plugins.Vector // shallow copies
	out     []*plugins.Vector
	rows    []int32 // the rows of in that are in out
	meeting []int32 // those of them that meet a demand
	refused plugins.Refusals
	gatherer
}

// output is a column of the result of a stage. Without compute it is an input.
type output struct {
	name          string
	input         int
	compute       computation
	vector, spare plugins.Vector
}

func copyOf(input int) computation {
	var g gatherer
	return func(in []plugins.Vector, rows []int32, out *plugins.Vector, _ string, _ *plugins.Refusals) error {
		g.gather(out, &in[input], rows)
		return nil
	}
}

func nullsOf(kind plugins.Kind) computation {
	return func(_ []plugins.Vector, rows []int32, out *plugins.Vector, _ string, _ *plugins.Refusals) error {
		out.Reset(kind)
		for range rows {
			out.AppendNull()
		}
		return nil
	}
}

// run fills out, rows and refused from n rows. A column that does not change is not copied. all has the numbers below n.
func (s *stage) run(in []*plugins.Vector, all []int32, maxRowBytes int) (err error) {
	s.in = s.in[:0]
	for _, v := range in {
		s.in = append(s.in, *v)
	}
	s.in = append(s.in, s.in...) // the parsers leave these as they are; see expr.Program.Printed
	s.rows = append(s.rows[:0], all...)
	s.refused.Reset(len(all))
	s.runParsers()
	if s.filter != nil {
		s.rows = s.filter(s.in, s.rows, "", &s.refused)
	}
	if err := s.checkDemands(); err != nil {
		return err
	}
	computes := false
	for i := range s.outputs {
		if o := &s.outputs[i]; o.compute != nil {
			if err := o.compute(s.in, s.rows, &o.vector, o.name, &s.refused); err != nil {
				return fmt.Errorf("column %q: %w", o.name, err)
			}
			computes = true
		}
	}
	if computes {
		s.refuseLarge(maxRowBytes)
	}
	s.leaveRefused()
	s.out = s.out[:0]
	for i := range s.outputs {
		o := &s.outputs[i]
		v := &o.vector
		if o.compute == nil && len(s.rows) == len(all) {
			v = in[o.input]
		} else if o.compute == nil {
			s.gather(v, in[o.input], s.rows)
		}
		s.out = append(s.out, v)
	}
	return nil
}

// refuseLarge refuses the rows that have grown beyond the limit.
func (s *stage) refuseLarge(limit int) {
	total := 0
	for i := range s.outputs {
		v, _ := s.vectorOf(i)
		total += len(v.Data)
	}
	if total <= limit {
		return
	}
	for n, row := range s.rows {
		size := 0
		for i := range s.outputs {
			if v, isComputed := s.vectorOf(i); v.InData() && isComputed {
				size += len(v.Bytes(n))
			} else if v.InData() {
				size += len(v.Bytes(int(row)))
			}
		}
		if size > limit {
			s.refused.Add(plugins.RowError{Index: int(row), Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the result has %d bytes, the limit is %d (maxRowBytes)", size, limit)})
		}
	}
}

// vectorOf returns the vector that holds the values of output i, before they are gathered.
func (s *stage) vectorOf(i int) (v *plugins.Vector, isComputed bool) {
	if o := &s.outputs[i]; o.compute != nil {
		return &o.vector, true
	}
	return &s.in[s.outputs[i].input], false
}

// leaveRefused removes the refused rows from rows and from the computed vectors.
func (s *stage) leaveRefused() {
	if s.refused.Len() == 0 {
		return
	}
	var kept []int32
	for n, row := range s.rows {
		if !s.refused.Has(int(row)) {
			kept = append(kept, int32(n))
		}
	}
	for i := range s.outputs {
		if o := &s.outputs[i]; o.compute != nil {
			s.gather(&o.spare, &o.vector, kept)
			o.vector, o.spare = o.spare, o.vector
		}
	}
	s.rows = slices.DeleteFunc(s.rows, func(row int32) bool { return s.refused.Has(int(row)) })
}

// gatherer copies some values of vectors.
type gatherer struct{ nulls []int32 }

// gather makes dst the values of src in the ascending rows. It copies neighbours together.
func (g *gatherer) gather(dst, src *plugins.Vector, rows []int32) {
	dst.Reset(src.Kind)
	dst.Text = src.Text
	switch {
	case src.InData():
		dst.Offsets = slices.Grow(dst.Offsets, len(rows))
		for n := 0; n < len(rows); {
			first, start := rows[n], src.Offsets[rows[n]]
			move := int32(len(dst.Data)) - start
			next := first
			for ; n < len(rows) && rows[n] == next; n++ {
				next++
				dst.Offsets = append(dst.Offsets, src.Offsets[next]+move)
			}
			dst.Data = append(dst.Data, src.Data[start:src.Offsets[next]]...)
		}
	case src.Kind == plugins.KindFloat32 || src.Kind == plugins.KindFloat64:
		dst.Floats = pick(dst.Floats, src.Floats, rows)
	default:
		dst.Ints = pick(dst.Ints, src.Ints, rows)
	}
	g.nulls = g.nulls[:0]
	if src.Nulls > 0 {
		for n, row := range rows {
			if src.IsNull(int(row)) {
				g.nulls = append(g.nulls, int32(n))
			}
		}
	}
	dst.EndValues(len(rows), g.nulls)
}

// pick returns the values of src in the rows. It reuses the memory of dst, which may be src itself.
func pick[T any](dst, src []T, rows []int32) []T {
	dst = slices.Grow(dst[:0], len(rows))[:len(rows)]
	for n, row := range rows {
		dst[n] = src[row]
	}
	return dst
}
