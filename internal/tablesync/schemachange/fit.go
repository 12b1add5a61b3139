package schemachange

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// fit says how a type that the user has given a column suits the values of the source.
type fit int

const (
	// otherKind gives the values another meaning, as a text does with numbers.
	otherKind fit = iota
	// tooNarrow has a lower limit than the source declares.
	tooNarrow
	// suitable may still refuse single values, as a UUID does with texts, or a decimal with numbers without a limit.
	suitable
)

func fitOf(target, source plugins.Column) fit {
	holds := func(isWideEnough bool) fit {
		if isWideEnough {
			return suitable
		}
		return tooNarrow
	}
	isText := func(c plugins.Column) bool { return c.Kind == plugins.KindString || c.Kind == plugins.KindJSON }
	isInstant := func(c plugins.Column) bool { return c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp }
	switch {
	case hasNestedTexts(source) && nestedType(target) != "" && !hasNestedTexts(target):
		return otherKind
	case isInteger(source) && isInteger(target):
		return holds(cmp.Or(target.Length, 8) >= cmp.Or(source.Length, 8))
	case isExact(source) && isExact(target):
		return holds(isUnlimited(source) || target.Kind == plugins.KindDecimal && target.Precision == 0 ||
			target.Scale >= source.Scale && wholeDigits(target) >= wholeDigits(source))
	case isText(source) && isText(target), source.Kind == plugins.KindBytes && target.Kind == source.Kind:
		return holds(target.Length == 0 || source.Length > 0 && target.Length >= source.Length)
	case isInstant(source) && isInstant(target), source.Kind == plugins.KindTime && target.Kind == source.Kind:
		return holds(target.Scale == plugins.AnyScale || target.Scale >= source.Scale)
	case source.Kind == plugins.KindFloat64 && target.Kind == plugins.KindFloat32:
		return tooNarrow
	case source.Kind == target.Kind,
		source.Kind == plugins.KindFloat32 && target.Kind == plugins.KindFloat64,
		source.Kind == plugins.KindDate && isInstant(target),
		source.Kind == plugins.KindBool && isInteger(target),
		isInteger(source) && source.Length == 1 && target.Kind == plugins.KindBool:
		return suitable
	}
	return otherKind
}

// nestedType returns the type of a list, a map or a struct; "" for other columns. ClickHouse has it only in its own words.
func nestedType(c plugins.Column) string {
	if c.Nested == "" && c.Kind == plugins.KindJSON && strings.Contains(c.SourceType, "(") {
		return c.SourceType
	}
	return c.Nested
}

func hasNestedTexts(c plugins.Column) bool {
	return strings.Contains(strings.ToLower(nestedType(c)), "string")
}

func isInteger(c plugins.Column) bool {
	return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64
}

func isExact(c plugins.Column) bool { return isInteger(c) || c.Kind == plugins.KindDecimal }

// isUnlimited reports whether a source declares no limit for its decimals. A precision then comes from its values.
func isUnlimited(c plugins.Column) bool {
	return c.Kind == plugins.KindDecimal && (c.Precision == 0 || !c.IsInferred && !strings.Contains(c.SourceType, "("))
}

// wholeDigits returns the most digits of an exact number before its point.
func wholeDigits(c plugins.Column) int {
	if !isInteger(c) {
		return c.Precision - c.Scale
	}
	bits := 8 * min(cmp.Or(c.Length, 8), 8)
	if c.Kind == plugins.KindInt64 {
		bits--
	}
	return len(strconv.FormatUint(^uint64(0)>>(64-bits), 10))
}

// unlimited is the size of a type without a limit.
const unlimited = math.MaxInt32

// SizeOf returns the limits that a source declares for a column: a length or the digits before the point, and the digits after
// it. One of them is larger after the column has grown.
func SizeOf(c plugins.Column) (whole, fraction int) {
	switch name := kindName(c.SourceType); {
	case nestedType(c) != "", name == "enum", name == "set": // these grow by new members, or by longer names of types
		return len(c.Nested + c.SourceType), 0
	case c.Bits != 0:
		return c.Bits, 0
	case isUnlimited(c):
		return unlimited, unlimited
	case isExact(c):
		return wholeDigits(c), c.Scale
	case c.Kind == plugins.KindFloat32:
		return 4, 0
	}
	return cmp.Or(c.Length, unlimited), c.Scale
}
