package spreadsheet

import (
	"bytes"
	"math"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// This file knows which values the cells of a spreadsheet hold as numbers, dates and times, and how they are rounded.

const (
	// Digits is how many significant digits Excel keeps.
	Digits = 15
	// UnixEpochDay is the number of 1970-01-01 among Excel's days.
	UnixEpochDay = 25569
	// Excel's days begin in 1900. Those before March are off by one, because it takes that year for a leap year.
	firstExactDay, lastExactDay = 61, 2958465
	// mostFraction keeps a decimal above the smallest number of Excel.
	mostFraction = 307

	microsPerMilli = 1000
	microsPerDay   = 24 * 3600 * 1000 * microsPerMilli
)

var sizing = plugins.Sizing{MostDigits: Digits, MostIntegerDigits: Digits}

// Watch marks a column of a workbook as one that may have to become a text.
func Watch(c *plugins.Column) {
	if c.Kind != plugins.KindString && c.Kind != plugins.KindBytes && c.Kind != plugins.KindJSON && c.Kind != plugins.KindBool {
		c.Sizing = new(sizing)
	}
}

// IsWatched reports whether a column has the mark of Watch.
func IsWatched(c plugins.Column) bool { return c.Sizing != nil && *c.Sizing == sizing }

// Holds reports whether a cell of its kind holds a value, if its fraction is rounded. The vector is not in text form.
func Holds(v *plugins.Vector, i int) bool {
	const integerLimit = 1e15
	switch v.Kind {
	case plugins.KindInt64:
		return -integerLimit < v.Ints[i] && v.Ints[i] < integerLimit
	case plugins.KindUint64:
		return uint64(v.Ints[i]) < integerLimit
	case plugins.KindDecimal:
		d, isNumber := numeric.DigitsOf(v.Bytes(i))
		return isNumber && !d.HasNaN && d.Whole <= Digits && (d.Whole > 0 || d.Fraction <= mostFraction)
	case plugins.KindFloat32, plugins.KindFloat64:
		x := math.Abs(v.Floats[i])
		return x == 0 || x > 1e-307 && x < 1e308
	case plugins.KindDate:
		return isExactDay(v.Ints[i] + UnixEpochDay)
	case plugins.KindDatetime, plugins.KindTimestamp:
		return isExactDay((v.Ints[i] + UnixEpochDay*microsPerDay) / microsPerDay)
	case plugins.KindTime:
		return v.Ints[i] >= 0 && v.Ints[i] < microsPerDay
	}
	return true
}

func isExactDay(day int64) bool { return day >= firstExactDay && day <= lastExactDay }

// Misfits names the values of a kind that Holds refuses.
func Misfits(kind plugins.Kind) string {
	switch kind {
	case plugins.KindFloat32, plugins.KindFloat64:
		return "NaN, infinity or a number beyond 1e307"
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return "a date before March 1900"
	case plugins.KindTime:
		return "a time outside of one day"
	}
	return "a number with more than 15 digits before the point"
}

// RoundTime rounds microseconds to milliseconds. It never passes into the next day.
func RoundTime(micros int64) int64 {
	rest := (micros%microsPerMilli + microsPerMilli) % microsPerMilli
	down := micros - rest
	if up := down + microsPerMilli; rest >= microsPerMilli/2 && up%microsPerDay != 0 {
		return up
	}
	return down
}

// RoundNumber rounds a decimal that Holds to its significant Digits, and a half away from zero. isRounded is false if the
// number has no more digits, and is returned as it is.
func RoundNumber(number []byte) (_ []byte, isRounded bool) {
	end := bytes.IndexAny(number, "123456789")
	for kept := 0; end >= 0 && end < len(number) && kept < Digits; end++ {
		if number[end] != '.' {
			kept++
		}
	}
	if end < 0 || !bytes.ContainsAny(number[end:], "123456789") {
		return number, false
	}
	rounded := bytes.Clone(number[:end])
	if bytes.TrimPrefix(number[end:], []byte("."))[0] < '5' {
		return rounded, true
	}
	for at := end - 1; at >= 0 && rounded[at] != '-'; at-- {
		switch rounded[at] {
		case '.':
		case '9':
			rounded[at] = '0'
		default:
			rounded[at]++
			return rounded, true
		}
	}
	return []byte(strings.Replace(string(rounded), "0", "10", 1)), true
}
