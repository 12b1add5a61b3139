package orc

import (
	"fmt"
	"unicode/utf8"
)

// checkValues finds values that the type cannot hold, and vectors that are too short.
func checkValues(v *Vector, t *Type, from, to int) error {
	if from == to {
		return nil
	}
	if v.Len < to || v.Nulls > 0 && len(v.Valid)*64 < to {
		return fmt.Errorf("the vector has %d values and should have %d", v.Len, to)
	}
	short := false
	switch t.Kind {
	case Float, Double:
		short = len(v.Floats) < to
	case String, Varchar, Char, Binary, List, Map:
		short = len(v.Offsets) <= to
	case Struct:
	default:
		short = len(v.Ints) < to || len(v.High) > 0 && len(v.High) < to || len(v.Nanos) > 0 && len(v.Nanos) < to
	}
	if short || len(v.Children) < len(t.Children) {
		return fmt.Errorf("the vector does not have %d values of the type %s", to, t)
	}
	switch t.Kind {
	case Boolean, Byte, Short, Int, Date:
		return checkInts(v, t, from, to)
	case Decimal:
		return checkDecimals(v, t, from, to)
	case Timestamp, TimestampInstant:
		return nil
	case Varchar, Char:
		return checkLengths(v, t, from, to)
	case List, Map:
		start, end := int(v.Offsets[from]), int(v.Offsets[to])
		for i, child := range t.Children {
			if err := checkValues(&v.Children[i], child, start, end); err != nil {
				return err
			}
		}
	case Struct:
		for i, child := range t.Children {
			if err := checkValues(&v.Children[i], child, from, to); err != nil {
				return fmt.Errorf("%s: %w", t.Names[i], err)
			}
		}
	}
	return nil
}

// intBits are how many bits the values have, besides the sign.
var intBits = map[Kind]int{Boolean: 1, Byte: 7, Short: 15, Int: 31, Date: 31}

func checkInts(v *Vector, t *Type, from, to int) error {
	n := intBits[t.Kind]
	var all int64
	for _, x := range v.Ints[from:to] {
		all |= x ^ x>>63
	}
	if all>>n == 0 {
		return nil
	}
	for i, x := range v.Ints[from:to] {
		if (x^x>>63)>>n != 0 && !v.IsNull(from+i) {
			return fmt.Errorf("row %d: %d does not fit into %s", from+i, x, t)
		}
	}
	return nil
}

func checkDecimals(v *Vector, t *Type, from, to int) error {
	for i := from; i < to; i++ {
		if low, high := v.Decimal(i); !fitsDigits(uint64(low), high, t.Precision) && !v.IsNull(i) {
			return fmt.Errorf("row %d: %s does not fit into %s", i, AppendDecimal(nil, v.Ints[i], high, t.Scale), t)
		}
	}
	return nil
}

func checkLengths(v *Vector, t *Type, from, to int) error {
	for i := from; i < to; i++ {
		if int(v.Offsets[i+1]-v.Offsets[i]) > t.Length && !v.IsNull(i) && utf8.RuneCount(v.Bytes(i)) > t.Length {
			return fmt.Errorf("row %d: a text of %d characters does not fit into %s", i, utf8.RuneCount(v.Bytes(i)), t)
		}
	}
	return nil
}
