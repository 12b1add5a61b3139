package clickhouse

import (
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// withNull makes a type Nullable, if the server allows that.
func withNull(typeName string) string {
	switch name, rest, _ := strings.Cut(typeName, "("); name {
	case "Nullable", "Array", "Map", "Tuple", "Nested", "SimpleAggregateFunction":
		return typeName
	case "LowCardinality":
		return "LowCardinality(" + withNull(strings.TrimSuffix(rest, ")")) + ")"
	}
	return "Nullable(" + typeName + ")"
}

// withoutNull undoes withNull.
func withoutNull(typeName string) string {
	if inner := unwrapped(typeName, "LowCardinality"); inner != typeName {
		return "LowCardinality(" + withoutNull(inner) + ")"
	}
	return unwrapped(typeName, "Nullable")
}

func unwrapped(typeName, wrapper string) string {
	if inner, isWrapped := strings.CutPrefix(typeName, wrapper+"("); isWrapped {
		return strings.TrimSuffix(inner, ")")
	}
	return typeName
}

func (c column) isNullable() bool { return withoutNull(c.typeName) != c.typeName }

// refusesNull is false for a type that cannot be Nullable.
func (c column) refusesNull() bool { return withNull(c.typeName) != c.typeName }

// holds reports whether one type has all values of another, with the same meaning.
func holds(wide, narrow string) bool {
	if compact(unwrapped(wide, "LowCardinality")) == compact(unwrapped(narrow, "LowCardinality")) {
		return true
	}
	a, errA := parseType(wide, time.Local)
	b, errB := parseType(narrow, time.Local)
	if errA != nil || errB != nil || strings.Contains(wide+narrow, "AggregateFunction") {
		return false
	}
	switch {
	case integerName().MatchString(wide) && integerName().MatchString(narrow):
		return a.size > b.size && (b.isUnsigned || !a.isUnsigned)
	case a.layout != b.layout:
		return false
	case strings.HasPrefix(wide, "Decimal") && strings.HasPrefix(narrow, "Decimal"):
		return a.Scale >= b.Scale && a.Precision-a.Scale >= b.Precision-b.Scale
	case a.Kind == plugins.KindTimestamp:
		return a.size == b.size && a.digits >= b.digits && a.highest >= b.highest && a.zone.String() == b.zone.String()
	}
	return a.layout == floatLayout && a.size > b.size
}

// grown returns a larger type that keeps the sign or the zone of an owner's type, and has the size of another one. It returns
// "" unless the two are such integers, times or decimals.
func grown(own, other string) string {
	a, errA := parseType(own, time.Local)
	b, errB := parseType(other, time.Local)
	switch {
	case errA != nil || errB != nil:
	case integerName().MatchString(own) && integerName().MatchString(other) && a.isUnsigned && a.size < b.size:
		return fmt.Sprint("UInt", 8*b.size)
	case strings.HasPrefix(own, "DateTime") && strings.HasPrefix(other, "DateTime") && a.digits < b.digits:
		return withDigits(own, b.digits)
	case strings.HasPrefix(own, "Decimal") && strings.HasPrefix(other, "Decimal") && !holds(own, other):
		scale := max(a.Scale, b.Scale)
		if digits := scale + max(a.Precision-a.Scale, b.Precision-b.Scale); digits <= numberLimits.Digits {
			return fmt.Sprintf("Decimal(%d, %d)", digits, scale)
		}
	}
	return ""
}

// withDigits returns the DateTime64 that has the zone of another type of times.
func withDigits(typeName string, digits int) string {
	if zone := strings.IndexByte(typeName, '\''); zone >= 0 {
		return fmt.Sprintf("DateTime64(%d, %s", digits, typeName[zone:])
	}
	return fmt.Sprintf("DateTime64(%d)", digits)
}
