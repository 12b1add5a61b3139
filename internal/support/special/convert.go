package special

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Converter is a plugins.Converter that keeps special values.
type Converter struct {
	from, to plugins.Column
	ordinary *plugins.Converter
	// withoutSpecial has an ordinary value in the place of each special one.
	withoutSpecial, result plugins.Vector
}

// NewConverter takes the arguments of plugins.NewConverter.
func NewConverter(from, to plugins.Column, zone *time.Location) (*Converter, error) {
	ordinary, err := plugins.NewConverter(from, to, zone)
	return &Converter{from: from, to: to, ordinary: ordinary}, err
}

// Convert converts v in place. It does not overwrite the memory of the old values.
func (c *Converter) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	if c.ordinary.Identity() || !IsIn(v) {
		c.ordinary.Convert(v, refused)
		return
	}
	plain := &c.withoutSpecial
	plain.Reset(v.Kind)
	plain.Text = v.Text
	for i := range v.Len() {
		switch {
		case !Is(v, i):
			plain.Append(v, i)
		case v.Kind == plugins.KindDecimal:
			plain.AppendString("0")
		default:
			plain.AppendInt(0)
		}
	}
	c.ordinary.Convert(plain, refused)
	c.result.Reset(plain.Kind)
	for i := range v.Len() {
		if !Is(v, i) {
			c.result.Append(plain, i)
		} else if !c.appendSpecial(v, i) {
			c.result.AppendNull()
			refused.Add(plugins.RowError{Index: i, Column: c.to.Name, Code: plugins.RowConversion,
				Cause: fmt.Sprintf("%s does not fit the type of the column", AppendText(nil, v, i, c.from.Scale))})
		}
	}
	*v, c.result = c.result, *v
}

// appendSpecial appends value i to the result. It reports false if the target has no such value.
func (c *Converter) appendSpecial(v *plugins.Vector, i int) bool {
	out := &c.result
	isNumber := v.Kind == plugins.KindDecimal
	switch {
	case out.Kind == plugins.KindString, isNumber && out.Kind == plugins.KindDecimal:
		out.Data = AppendText(out.Data, v, i, c.from.Scale)
		out.EndValue()
	case isNumber && (out.Kind == plugins.KindFloat32 || out.Kind == plugins.KindFloat64):
		x, _ := strconv.ParseFloat(string(v.Bytes(i)), 64) // it knows all three words
		out.AppendFloat(x)
	case !isNumber && unitsPerDay(out.Kind) > 0:
		days, micros := dayAndClock(v, i)
		if micros%stepOf(c.to) != 0 {
			return false
		}
		out.AppendInt(days*unitsPerDay(out.Kind) + micros)
	default:
		return false
	}
	return true
}

// stepOf returns the microseconds between two neighbouring values of a column.
func stepOf(c plugins.Column) int64 {
	switch {
	case c.Kind == plugins.KindDate:
		return microsPerDay
	case c.Scale == plugins.AnyScale:
		return 1
	}
	return int64(math.Pow10(6 - min(c.Scale, 6)))
}

// BatchConverter is a plugins.BatchConverter that may keep special values.
type BatchConverter struct {
	*plugins.BatchConverter
	// keeping is nil for the columns that the embedded converter converts.
	keeping []*Converter
}

// NewBatchConverter is plugins.NewBatchConverter. The result keeps special values if the setup has them. It always
// spells those of a date that becomes a text.
func NewBatchConverter(from, to []plugins.Column, setup plugins.Setup) (_ *BatchConverter, err error) {
	c := &BatchConverter{keeping: make([]*Converter, min(len(from), len(to)))}
	to = slices.Clone(to)
	for i := range c.keeping {
		becomesText := unitsPerDay(from[i].Kind) > 0 && to[i].Kind == plugins.KindString && to[i].Rules == ""
		if !becomesText && !(setup.Syncs && MayBeIn(from[i].Kind)) {
			continue
		}
		if c.keeping[i], err = NewConverter(from[i], to[i], setup.Zone); err != nil {
			return nil, err
		}
		to[i] = from[i]
	}
	c.BatchConverter, err = plugins.NewBatchConverter(from, to, setup.Zone)
	return c, err
}

// Convert converts the columns of b in place.
func (c *BatchConverter) Convert(b *plugins.Batch, refused *plugins.Refusals) {
	c.BatchConverter.Convert(b, refused)
	for i, column := range c.keeping {
		if column != nil {
			column.Convert(&b.Columns[i], refused)
		}
	}
}
