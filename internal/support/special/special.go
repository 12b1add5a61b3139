// Package special carries the values that only their own system can store: MySQL's zero dates and days such as
// 30 February, and PostgreSQL's infinity and NaN. A reader delivers them only if plugins.Setup.Syncs is set,
// or in a column with KeepsNaN. The package also converts the points of MySQL and Elasticsearch.
//
// Their columns keep their kinds, so keys, hashes and stored plans need no second form. A decimal holds the word. A date
// holds a reserved day more than 270,000 years ago, which neither system has. A datetime holds a time of such a day.
package special

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// The reserved days, counted from 1970.
const (
	MinusInfinity = -105_000_000
	Infinity      = MinusInfinity + 1
	zeroDate      = MinusInfinity + 2
	endOfReserved = zeroDate + 10_000*monthsOfYear*daysOfMonth
)

const (
	monthsOfYear, daysOfMonth = 13, 32 // with the 0
	microsPerDay              = 86_400_000_000
)

// IsKept reports whether a reader delivers the special values of a column. No expression can compute with them.
func IsKept(setup plugins.Setup, column string) bool {
	keepsNaN := func(c plugins.Column) bool { return c.KeepsNaN && c.Name == column }
	return (setup.Syncs || slices.ContainsFunc(setup.Columns, keepsNaN)) && (setup.Transform == nil || !setup.Transform.Uses(column))
}

// DaysOf returns the reserved day of a date that no calendar has. It takes the dates from 0000-00-00 to 9999-12-31.
func DaysOf(year, month, day int) int64 {
	return zeroDate + int64((year*monthsOfYear+month)*daysOfMonth+day)
}

// CivilOf is plugins.CivilOf, but also reverses DaysOf.
func CivilOf(days int64) (year, month, day int) {
	if days >= endOfReserved || days < zeroDate {
		return plugins.CivilOf(days)
	}
	n := int(days - zeroDate)
	return n / daysOfMonth / monthsOfYear, n / daysOfMonth % monthsOfYear, n % daysOfMonth
}

// unitsPerDay is 0 for a kind without a date.
func unitsPerDay(kind plugins.Kind) int64 {
	switch kind {
	case plugins.KindDate:
		return 1
	case plugins.KindDatetime, plugins.KindTimestamp:
		return microsPerDay
	}
	return 0
}

// MayBeIn reports whether a kind has special values.
func MayBeIn(kind plugins.Kind) bool { return kind == plugins.KindDecimal || unitsPerDay(kind) > 0 }

// AppendDay appends the beginning of a day to a vector of dates, datetimes or timestamps.
func AppendDay(v *plugins.Vector, days int64) { v.AppendInt(days * unitsPerDay(v.Kind)) }

func isReserved(x, units int64) bool { return x < endOfReserved*units && x >= MinusInfinity*units }

// Is reports whether value i is special.
func Is(v *plugins.Vector, i int) bool {
	if v.Kind == plugins.KindDecimal {
		text := v.Bytes(i)
		return len(text) > 0 && text[len(text)-1] > '9'
	}
	units := unitsPerDay(v.Kind)
	return units > 0 && !v.Text && isReserved(v.Ints[i], units)
}

// IsIn reports whether a vector has a special value.
func IsIn(v *plugins.Vector) bool {
	if v.Kind == plugins.KindDecimal {
		return bytes.IndexByte(v.Data, 'N') >= 0 || bytes.IndexByte(v.Data, 'I') >= 0
	}
	units := unitsPerDay(v.Kind)
	return units > 0 && slices.ContainsFunc(v.Ints, func(x int64) bool { return isReserved(x, units) })
}

// dayAndClock divides a special value that is no decimal.
func dayAndClock(v *plugins.Vector, i int) (days, micros int64) {
	units := unitsPerDay(v.Kind)
	above := v.Ints[i] - MinusInfinity*units
	return MinusInfinity + above/units, above % units
}

// AppendText is plugins.AppendText, but spells a special value as its server does.
func AppendText(dst []byte, v *plugins.Vector, i, scale int) []byte {
	if v.Kind == plugins.KindDecimal || !Is(v, i) {
		return plugins.AppendText(dst, v, i, scale)
	}
	days, micros := dayAndClock(v, i)
	switch days {
	case Infinity:
		return append(dst, "infinity"...)
	case MinusInfinity:
		return append(dst, "-infinity"...)
	}
	year, month, day := CivilOf(days)
	dst = fmt.Appendf(dst, "%04d-%02d-%02d", year, month, day)
	if v.Kind == plugins.KindDate {
		return dst
	}
	clock := plugins.Vector{Kind: plugins.KindTime, Ints: []int64{micros}}
	return plugins.AppendText(append(dst, ' '), &clock, 0, scale)
}
