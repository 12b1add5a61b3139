package plugins

import "bytes"

// A postal code such as 01067 reads as a number, but the number is another value. Such codes meet a column of numbers
// when the type of a source changes, and that of its target stays.

// mayLoseSpelling reports whether texts whose spelling counts become numbers.
func mayLoseSpelling(from, to Column) bool {
	isText := from.KeepsSpelling && from.Kind == KindString && from.Bits == 0
	return isText && isNumber(to.Kind) && to.Kind != KindBool && to.Bits == 0 && to.Rules == ""
}

func (c *Converter) refuseCodes(v *Vector, refused *Refusals) {
	for i := range v.Len() {
		if !v.IsNull(i) && c.isCode(v, i) {
			c.refuse(v, i, spelled, refused)
		}
	}
}

// isCode reports whether text i reads as a number that would lose a part of it. Programs print the same fraction in
// many ways, so 1.50 and 1.0E7 are no codes.
func (c *Converter) isCode(v *Vector, i int) bool {
	if _, isNumeral := splitDecimal(v.Bytes(i), &c.digits); !isNumeral {
		return false
	}
	text := bytes.TrimPrefix(v.Bytes(i), []byte("-"))
	whole := countDigits(text)
	switch {
	case text[0] == '+', text[0] == '0' && whole > 1:
		return true
	case whole < len(text):
		return text[whole] != '.' && countDigits(text[whole+1:]) > 0 // 12E3, but not 1e+21
	case c.to.Kind == KindFloat32 || c.to.Kind == KindFloat64:
		c.spare.Reset(c.to.Kind)
		return decimalToFloat(c, &c.spare, v, i) == imprecise
	}
	return false
}
