package jobfile

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// difference is a case in which weft does not give the result of FlinkX or DataX. docs/reference/differences.md
// has a row for each.
type difference struct {
	name string
	// tool is the one that has it; "" for both.
	tool  plugins.Dialect
	meets func(c conversion) bool
}

var differences = []difference{
	{"fractions", "", func(c conversion) bool { return c.hasTime() }},
	{"shifted-times", "", func(c conversion) bool { return c.hasTime() || c.from.Rules == plugins.DataXField }}, // "*" hides the types
	{"wrong-dates", "", func(c conversion) bool { return c.hasTime() }},
	{"dirty-rows", "", func(c conversion) bool {
		return c.from.Kind != c.to.Kind || !c.isFrom("mysql", "postgresql") || c.isTo("text")
	}},
	{"null-boolean", plugins.DialectDataX, func(c conversion) bool {
		return c.isFrom("mysql", "postgresql") && (c.from.Kind == plugins.KindBool || c.from.Bits != 0)
	}},
	{"null-year", plugins.DialectDataX, func(c conversion) bool { return strings.HasPrefix(c.from.SourceType, "year") }},
	{"bits", "", func(c conversion) bool { return c.from.Bits > 1 }},
	{"tinyint", plugins.DialectFlinkX, func(c conversion) bool { return strings.HasPrefix(c.from.SourceType, "tinyint(1)") }},
	{"false-boolean", "", func(c conversion) bool {
		if strings.HasPrefix(string(c.to.Rules), "datax/") {
			return c.isTo("text") && c.to.Kind == plugins.KindBool
		}
		return c.to.Kind == plugins.KindBool || c.from.Kind == plugins.KindBool
	}},
	{"float-digits", "", func(c conversion) bool {
		return c.from.Kind == plugins.KindFloat32 || c.isFrom("text", "field") && isFloat(c.from)
	}},
	{"nan", "", func(c conversion) bool {
		return c.to.Kind == plugins.KindDecimal && (c.from.Kind == plugins.KindString || isFloat(c.from))
	}},
	{"bytes", "", func(c conversion) bool { return c.from.Kind == plugins.KindBytes && c.to.Kind == plugins.KindString }},
	{"text-after-quote", plugins.DialectDataX, func(c conversion) bool { return c.isFrom("field") }},
	{"byte-order-mark", plugins.DialectDataX, func(c conversion) bool { return c.isFrom("field") }},
	{"null-format", plugins.DialectDataX, func(c conversion) bool { return c.isTo("text") }},
	{"orc-date", plugins.DialectDataX, func(c conversion) bool { return c.isTo("text") && c.to.Kind == plugins.KindDate }},
	{"decimal-places", plugins.DialectFlinkX, func(c conversion) bool { return c.isTo("text") && c.to.Kind == plugins.KindDecimal }},
	{"parquet-null", plugins.DialectFlinkX, func(c conversion) bool { return c.isFrom("text", "field") }},
	{"java-digits", "", func(c conversion) bool { return c.isTo("text") && (isFloat(c.from) || isFloat(c.to)) }},
	{"parquet-millis", plugins.DialectDataX, func(c conversion) bool { return c.isTo("text") && c.hasTime() && c.to.Kind == plugins.KindString }},
	{"other-text", plugins.DialectFlinkX, func(c conversion) bool {
		return c.isTo("ftp") && c.from.Kind == plugins.KindString || c.to.Rules == c.from.Rules && c.isFrom("field") && c.from.Kind != plugins.KindString
	}},
}

// conversion is a column of the source with its column in the target.
type conversion struct{ from, to plugins.Column }

func systemOf(c plugins.Column) string {
	_, system, _ := strings.Cut(string(c.Rules), "/")
	return system
}

func (c conversion) isFrom(systems ...string) bool { return slices.Contains(systems, systemOf(c.from)) }

func (c conversion) isTo(system string) bool { return systemOf(c.to) == system }

func isFloat(c plugins.Column) bool {
	return c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64
}

func (c conversion) hasTime() bool {
	kinds := []plugins.Kind{plugins.KindDate, plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp}
	return slices.Contains(kinds, c.from.Kind) || slices.Contains(kinds, c.to.Kind)
}

// Differences returns the names of the differences that a job with these columns can meet.
func Differences(d plugins.Dialect, from, to []plugins.Column) (names []string) {
	if plugins.RulesOf(d, "") == "" {
		return nil
	}
	for _, known := range differences {
		for i := range min(len(from), len(to)) {
			if (known.tool == "" || known.tool == d) && known.meets(conversion{from[i].Typed(), to[i]}) {
				names = append(names, known.name)
				break
			}
		}
	}
	return names
}
