package schemachange

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/digits"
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

// Concerns reports whether the type of a column follows from its values, because no type holds all that it could have.
func (l NumberLimits) Concerns(source plugins.Column) bool {
	isInteger := source.Scale == 0 && source.Precision <= l.IntegerDigits
	holdsAll := source.Precision > 0 && (source.Precision <= l.Digits && source.Scale <= l.Scale || isInteger)
	return l.Digits > 0 && source.Digits != nil && source.Kind == plugins.KindDecimal && !holdsAll
}

// NumberType is the type for the numbers of one column.
type NumberType struct {
	// Precision is 0 for NumberLimits.Floating.
	Precision, Scale int
	// Sizing has a WhyText if only a text holds the numbers.
	plugins.Sizing
}

// Choose returns the type of a column that the limits concern. made is the decimal that weft has given the column, or nil.
// That type stays while it holds the numbers. hasAllRows says that the run can build the table anew from its source.
func (l NumberLimits) Choose(source plugins.Column, made *plugins.Column, hasAllRows bool) NumberType {
	need := *source.Digits
	t := NumberType{Sizing: plugins.Sizing{IsNew: made == nil, MostDigits: l.Digits, MostIntegerDigits: l.IntegerDigits}}
	if made == nil {
		return l.holding(t, source, need)
	}
	if digits.Fit(need, plugins.Column{Precision: made.Precision, Scale: made.Scale, Sizing: &t.Sizing}) {
		t.Precision, t.Scale = made.Precision, made.Scale
		return t
	}
	if l.Floating != "" {
		return l.holding(t, source, need)
	}
	withOld := digits.Max(need, plugins.Digits{Whole: made.Precision - made.Scale, Fraction: made.Scale})
	wider, anew := l.holding(t, source, withOld), l.holding(t, source, need)
	switch {
	case wider.WhyText == "" && wider.Scale >= made.Scale:
		return wider
	case hasAllRows || anew.WhyText != "":
		return anew
	}
	t.WhyText = fmt.Sprintf("the source has %s, and the old rows may need all of decimal(%d,%d)", digits.Describe(need), made.Precision, made.Scale)
	return t
}

// holding gives t the first usual type that has room to spare. Otherwise both sides of the point share the spare digits.
func (l NumberLimits) holding(t NumberType, source plugins.Column, need plugins.Digits) NumberType {
	switch {
	case need.IsUnknown:
		t.WhyText = "weft could learn their digits only by running the query twice"
		return t
	case need.HasNaN:
		t.WhyText = "the source has " + digits.Describe(need)
		return t
	case need.Fraction > l.Scale || !digits.Fit(need, plugins.Column{Sizing: &t.Sizing}):
		t.WhyText = fmt.Sprintf("the source has %s, and the target's numbers end at %s", digits.Describe(need), l)
		return t
	case l.Floating != "":
		return t
	}
	mostScale := l.Scale
	if source.Precision > 0 {
		mostScale = min(mostScale, max(source.Scale, need.Fraction))
	}
	usual := [][2]int{{usualPrecision, 18}}
	if l.Digits > usualPrecision { // the second holds the first, and a product of the first still has 18 whole digits
		usual = [][2]int{{usualPrecision, 10}, {l.Digits, 30}}
	}
	for _, size := range usual {
		t.Precision, t.Scale = size[0], min(size[1], mostScale)
		if need.Whole+spareDigits <= t.Precision-t.Scale && min(need.Fraction+spareDigits, mostScale) <= t.Scale {
			return t
		}
	}
	t.Scale = min(need.Fraction+(l.Digits-need.Whole-need.Fraction)/2, mostScale)
	return t
}

// String completes the sentence "numbers end at ...".
func (l NumberLimits) String() string {
	if l.Scale < l.Digits {
		return fmt.Sprintf("%d digits, or %d after the point", l.Digits, l.Scale)
	}
	return fmt.Sprintf("%d digits", l.Digits)
}
