package numeric

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// This file counts the digits of decimals, and tells whether a column has room for them.

// DigitsOf returns the digits of a decimal's text. It reports false for any other text, such as one with an exponent.
func DigitsOf(text []byte) (_ plugins.Digits, ok bool) {
	text = bytes.TrimPrefix(text, []byte("-"))
	point := len(text)
	for i, c := range text {
		if c == '.' && point == len(text) {
			point = i
		} else if c < '0' || c > '9' {
			isNaN := string(text) == "NaN" || string(text) == "Infinity"
			return plugins.Digits{HasNaN: isNaN}, isNaN
		}
	}
	fraction := bytes.TrimRight(text[min(point+1, len(text)):], "0")
	return plugins.Digits{Whole: len(bytes.TrimLeft(text[:point], "0")), Fraction: len(fraction)}, true
}

// ofValue also takes the text of a float, such as 1e-07 in an untyped column of SQLite. NULL has no digits.
func ofValue(v *plugins.Vector, i int) plugins.Digits {
	d, ok := DigitsOf(v.Bytes(i))
	if ok {
		return d
	}
	if x, err := strconv.ParseFloat(string(v.Bytes(i)), 64); err == nil {
		d, _ = DigitsOf(strconv.AppendFloat(nil, x, 'f', -1, 64))
	}
	return d
}

// MaxDigits returns the digits that the numbers of both need.
func MaxDigits(a, b plugins.Digits) plugins.Digits {
	return plugins.Digits{Whole: max(a.Whole, b.Whole), Fraction: max(a.Fraction, b.Fraction),
		HasNaN: a.HasNaN || b.HasNaN, IsUnknown: a.IsUnknown || b.IsUnknown}
}

// Fit reports whether a decimal column holds numbers with these digits.
func Fit(d plugins.Digits, c plugins.Column) bool {
	switch {
	case d.HasNaN:
		return false
	case c.Precision > 0:
		return d.Whole <= c.Precision-c.Scale && d.Fraction <= c.Scale
	case c.Sizing == nil:
		return true
	}
	return d.Whole+d.Fraction <= c.Sizing.MostDigits || d.Fraction == 0 && d.Whole <= c.Sizing.MostIntegerDigits
}

// DigitsIn returns the digits of all values of a vector of decimals.
func DigitsIn(v *plugins.Vector) (all plugins.Digits) {
	for i := range v.Len() {
		all = MaxDigits(all, ofValue(v, i))
	}
	return all
}

// AllFit reports whether a column holds each value of a vector of decimals.
func AllFit(v *plugins.Vector, c plugins.Column) bool {
	for i := range v.Len() {
		if !Fit(ofValue(v, i), c) {
			return false
		}
	}
	return true
}

// DescribeDigits completes the sentence "the source has ...". It shows no value.
func DescribeDigits(d plugins.Digits) string {
	if d.HasNaN {
		return "NaN or Infinity"
	}
	return fmt.Sprintf("numbers with up to %d digits before the point and %d after it", d.Whole, d.Fraction)
}
