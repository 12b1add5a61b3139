package schemachange

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// NumberLimits describe the exact numbers of a target. The zero value has no limit.
type NumberLimits struct {
	// Digits is the largest precision, and Scale the most digits after the point.
	Digits, Scale int
	// Floating names a type without a precision and a scale, in which each value may have Digits. An integer may have
	// IntegerDigits. It is empty if the target has no such type.
	Floating      string
	IntegerDigits int
}

// The usual types have this precision, which most engines compute with fastest.
const usualPrecision = 38

// spareDigits is the least room that a usual type leaves on each side of the point.
const spareDigits = 4

// NumberRequest asks for the type of one column, in a table that is weft's or is created.
type NumberRequest struct {
	plugins.Migration
	// CanRebuild says that the run can build the table anew, and keeps no row that the source lacks.
	CanRebuild bool
	// Parse is that of Request.
	Parse  func(typ string) plugins.Column
	Source plugins.Column
	Choice Choice
	// Made is nil if weft has not made the column yet.
	Made *Column
	// KeptType is the type of the existing column, if the table keeps rows that the source has deleted.
	KeptType string
}

// NumberType is the type for the numbers of one column.
type NumberType struct {
	// Column is that of the source, with the precision and the scale of the type. Both are 0 for NumberLimits.Floating.
	// It is unchanged if IsText is set.
	Column plugins.Column
	IsText bool
	plugins.Sizing
}

// NumberTypes has the results of TypeFor by the index of the column. It may be nil.
type NumberTypes map[int]*NumberType

// Mark gives the columns that Map returns their Sizing.
func (n NumberTypes) Mark(target []plugins.Column) {
	for i, t := range n {
		if t != nil {
			target[i].Sizing = &t.Sizing
		}
	}
}

// TypeFor returns nil unless the type of a column follows from its values, because no type holds all that it could have. A
// type that weft has chosen in this way stays while it holds the numbers.
func (l NumberLimits) TypeFor(r NumberRequest) *NumberType {
	source := r.Source
	isInteger := source.Scale == 0 && source.Precision <= l.IntegerDigits
	holdsAll := source.Precision > 0 && (source.Precision <= l.Digits && source.Scale <= l.Scale || isInteger)
	if l.Digits == 0 || source.Digits == nil || holdsAll || r.Choice.Type != "" {
		return nil
	}
	var made plugins.Column
	if r.Made != nil && r.Made.IsMeasured && !r.Rebuild {
		made = r.Parse(r.Made.Type)
	}
	t := NumberType{Column: source, Sizing: plugins.Sizing{MostDigits: l.Digits, MostIntegerDigits: l.IntegerDigits}}
	switch made.Kind {
	case plugins.KindString:
		t.IsText = true
	case plugins.KindDecimal:
		t = l.following(t, made, r.CanRebuild && CanRefill(r.Migration))
	default:
		t.IsNew = true
		t = l.afresh(t, r)
	}
	return &t
}

// afresh chooses a type by the source. Nobody measures the marked and kept rows, so it also holds all values of their type.
func (l NumberLimits) afresh(t NumberType, r NumberRequest) NumberType {
	need := *t.Column.Digits
	anew := l.holding(t, need)
	if r.KeptType == "" || anew.IsText {
		return anew
	}
	if kept := r.Parse(r.KeptType); isExact(kept) {
		old := plugins.Digits{Whole: wholeDigits(kept)}
		if kept.Kind == plugins.KindDecimal {
			old.Fraction = kept.Scale
		}
		if l.Floating != "" || numeric.Fit(old, anew.Column) {
			return anew
		}
		if wider := l.holding(t, numeric.MaxDigits(need, old)); !wider.IsText {
			return wider
		}
	}
	return t.asText("the marked or kept rows may have any value of %s", r.KeptType)
}

// following prefers a type that also holds all values of the made one, because only that needs no rebuild.
func (l NumberLimits) following(t NumberType, made plugins.Column, mayRebuild bool) NumberType {
	need := *t.Column.Digits
	made.Sizing = &t.Sizing
	if numeric.Fit(need, made) {
		t.Column.Precision, t.Column.Scale = made.Precision, made.Scale
		return t
	}
	anew := l.holding(t, need)
	if l.Floating != "" || anew.IsText {
		return anew
	}
	if wider := l.holding(t, numeric.MaxDigits(need, plugins.Digits{Whole: made.Precision - made.Scale, Fraction: made.Scale})); !wider.IsText {
		return wider
	}
	if mayRebuild {
		return anew
	}
	return t.asText("the source has %s, and the old rows may need all of decimal(%d,%d)", numeric.DescribeDigits(need), made.Precision, made.Scale)
}

func (t NumberType) asText(format string, args ...any) NumberType {
	t.IsText, t.WhyText = true, fmt.Sprintf(format, args...)
	return t
}

// holding gives t the first usual type that has room to spare. Otherwise both sides of the point share the spare digits.
func (l NumberLimits) holding(t NumberType, need plugins.Digits) NumberType {
	switch {
	case need.IsUnknown:
		return t.asText("weft could learn their digits only by running the query twice")
	case need.HasNaN:
		return t.asText("the source has %s", numeric.DescribeDigits(need))
	case need.Fraction > l.Scale || !numeric.Fit(need, plugins.Column{Sizing: &t.Sizing}):
		return t.asText("the source has %s, and the target's numbers end at %s", numeric.DescribeDigits(need), l.describe())
	case l.Floating != "":
		t.Column.Precision, t.Column.Scale = 0, 0
		return t
	}
	c, mostScale := &t.Column, l.Scale
	if c.Precision > 0 {
		mostScale = min(mostScale, max(c.Scale, need.Fraction))
	}
	usual := [][2]int{{usualPrecision, 18}}
	if l.Digits > usualPrecision { // the second holds the first, and a product of two of the first still has 18 whole digits
		usual = [][2]int{{usualPrecision, 10}, {l.Digits, 30}}
	}
	for _, size := range usual {
		c.Precision, c.Scale = size[0], min(size[1], mostScale)
		if need.Whole+spareDigits <= c.Precision-c.Scale && min(need.Fraction+spareDigits, mostScale) <= c.Scale {
			return t
		}
	}
	c.Scale = min(need.Fraction+(l.Digits-need.Whole-need.Fraction)/2, mostScale)
	return t
}

// describe completes the sentence "numbers end at ...".
func (l NumberLimits) describe() string {
	if l.Scale < l.Digits {
		return fmt.Sprintf("%d digits, or %d after the point", l.Digits, l.Scale)
	}
	return fmt.Sprintf("%d digits", l.Digits)
}

// hasOutgrown reports whether the values need another type than weft has measured. That is a reason to rebuild even where
// no catalogue declares the types, as for a query.
func (r Request) hasOutgrown() bool {
	return slices.ContainsFunc(r.Want.Columns, func(want Column) bool {
		made := r.Made.Column(want.Name)
		return want.IsMeasured && made != nil && made.IsMeasured && made.Type != want.Type
	})
}
