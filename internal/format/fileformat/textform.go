package fileformat

import (
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

// The functions of this file append to the vectors of TypedFile.Read, which change to text form at
// the first value that their column cannot hold.

// AppendTime appends a time with 0 to 999 nanoseconds beyond its microseconds. If there are any,
// the text has 9 digits after the point.
func AppendTime(v *plugins.Vector, micros int64, nanos int) {
	if nanos == 0 && !v.Text {
		v.AppendInt(micros)
		return
	}
	ToTextForm(v)
	one := plugins.Vector{Kind: v.Kind, Ints: []int64{micros}}
	if nanos == 0 {
		v.Data = plugins.AppendText(v.Data, &one, 0, plugins.AnyScale)
	} else {
		v.Data = fmt.Appendf(plugins.AppendText(v.Data, &one, 0, 6), "%03d", nanos)
	}
	v.EndValue()
}

// AppendOutOfRange appends a time that is too far from 1970 for 64 bits of microseconds.
func AppendOutOfRange(v *plugins.Vector, count int64, unit string) {
	ToTextForm(v)
	v.AppendString(fmt.Sprintf("%d %s since 1970", count, unit))
}

// AppendRange is Vector.AppendRange for vectors of which only one may be in text form.
func AppendRange(dst, src *plugins.Vector, from, to int) {
	if src.Text {
		ToTextForm(dst)
	}
	if dst.Text == src.Text {
		dst.AppendRange(src, from, to)
		return
	}
	for i := from; i < to; i++ {
		if src.IsNull(i) {
			dst.AppendNull()
			continue
		}
		dst.Data = plugins.AppendText(dst.Data, src, i, plugins.AnyScale)
		dst.EndValue()
	}
}

// ToTextForm changes a vector of times or decimals to text form.
func ToTextForm(v *plugins.Vector) {
	if v.InData() {
		v.Text = true
		return
	}
	typed := *v
	v.Valid = nil // typed still needs it
	v.ResetText(v.Kind)
	AppendRange(v, &typed, 0, typed.Len())
}
