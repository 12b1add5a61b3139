package sqlddl

import (
	"strconv"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// SplitType is schemachange.SplitType, for the dialects.
func SplitType(declared string) (name string, numbers []int) { return schemachange.SplitType(declared) }

// SameType is schemachange.SameType, for the dialects.
func SameType(a, b string) bool { return schemachange.SameType(a, b) }

// IntegerBytes returns the width of an integer column: 1 to 8.
func IntegerBytes(c plugins.Column) int {
	switch {
	case c.Bits > 0:
		return min(c.Bits/8+1, 8)
	case c.Length < 1 || c.Length > 8:
		return 8
	}
	return c.Length
}

// IntegerDigits returns the most decimal digits of an integer column.
func IntegerDigits(c plugins.Column) int {
	bits := 8 * IntegerBytes(c)
	if c.Kind == plugins.KindInt64 {
		bits--
	}
	return len(strconv.FormatUint(^uint64(0)>>(64-bits), 10))
}

// SecondDigits returns the digits of fractional seconds that a column of times needs: 0 to 6.
func SecondDigits(c plugins.Column) int {
	if c.Scale == plugins.AnyScale {
		return 6
	}
	return min(c.Scale, 6)
}

// IsDateText reports whether a column is declared for dates, but its values travel as texts. MySQL's zero dates need that.
func IsDateText(c plugins.Column) bool {
	name, _ := SplitType(c.SourceType)
	return c.Kind == plugins.KindString && (name == "date" || name == "datetime" || name == "timestamp")
}
