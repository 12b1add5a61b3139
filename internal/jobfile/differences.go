package jobfile

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// difference is a case in which weft does not give the result of FlinkX or DataX. docs/reference/differences.md
// is generated from these, and from testdata/differences.tmpl, which has the cases that do not depend on a column.
type difference struct {
	name string
	// tool is the one that has it; "" for both.
	tool plugins.Dialect
	// inTool and inWeft say in Markdown what each of the two does.
	inTool, inWeft string
	// meets reports whether a column can have the difference.
	meets func(c conversion) bool
}

var differences = []difference{
	{
		name:   "fractions",
		inTool: "cuts times to milliseconds or seconds",
		inWeft: "keeps the microseconds",
		meets:  func(c conversion) bool { return c.hasTime() },
	},
	{
		name:   "shifted-times",
		inTool: "moves times by the zone of its machine, by summer time or by old offsets; DataX's hdfswriter moves every `timestamp` by 8 hours",
		inWeft: "keeps the wall-clock time",
		meets:  func(c conversion) bool { return c.hasTime() || c.from.Rules == plugins.DataXField }, // "*" hides the types
	},
	{
		name:   "wrong-dates",
		inTool: "takes `2020-13-45` for a date, and also a string that only begins like the format. It drops the time of `2024-01-02T03:04:05`, and puts 1970-01-01 before a TIME",
		inWeft: "reads the whole text, or the row is dirty. It puts 1970-01-01 before a TIME only for a `dateFormat`",
		meets:  func(c conversion) bool { return c.hasTime() },
	},
	{
		name:   "dirty-rows",
		inTool: "refuses rows whose meaning is clear: an empty number or date, `1` for true, `5.0` for a whole number",
		inWeft: "writes the row; an empty number or date is NULL",
		meets: func(c conversion) bool {
			return c.from.Kind != c.to.Kind || !c.isFrom("mysql", "postgresql") || c.isTo("text")
		},
	},
	{
		name:   "null-boolean",
		tool:   plugins.DialectDataX,
		inTool: "turns NULL in a BOOLEAN or BIT column into false",
		inWeft: "keeps NULL",
		meets: func(c conversion) bool {
			return c.isFrom("mysql", "postgresql") && (c.from.Kind == plugins.KindBool || c.from.Bits != 0)
		},
	},
	{
		name:   "null-year",
		tool:   plugins.DialectDataX,
		inTool: "turns NULL in a YEAR column into 0",
		inWeft: "keeps NULL",
		meets:  func(c conversion) bool { return strings.HasPrefix(c.from.SourceType, "year") },
	},
	{
		name:   "bits",
		inTool: "turns a BIT(8) into a boolean or into bytes",
		inWeft: "writes the number",
		meets:  func(c conversion) bool { return c.from.Bits > 1 },
	},
	{
		name:   "tinyint",
		tool:   plugins.DialectFlinkX,
		inTool: "turns 5 in a TINYINT(1) into 1",
		inWeft: "keeps 5",
		meets:  func(c conversion) bool { return strings.HasPrefix(c.from.SourceType, "tinyint(1)") },
	},
	{
		name:   "false-boolean",
		inTool: "turns every number, and every string except `true`, into false. DataX does so only in Parquet files",
		inWeft: "takes 0 for false and other numbers for true. Other strings make dirty rows",
		meets: func(c conversion) bool {
			if strings.HasPrefix(string(c.to.Rules), "datax/") {
				return c.isTo("text") && c.to.Kind == plugins.KindBool
			}
			return c.to.Kind == plugins.KindBool || c.from.Kind == plugins.KindBool
		},
	},
	{
		name:   "float-digits",
		inTool: "keeps six digits of MySQL's FLOAT (1234570 for 1234567.8); FlinkX adds digits in databases (19.989999771118164)",
		inWeft: "writes the shortest text of the float",
		meets: func(c conversion) bool {
			return c.from.Kind == plugins.KindFloat32 || c.isFrom("text", "field") && isFloat(c.from)
		},
	},
	{
		name:   "nan",
		inTool: "writes NaN into a NUMERIC of PostgreSQL",
		inWeft: "reports a dirty row",
		meets: func(c conversion) bool {
			return c.to.Kind == plugins.KindDecimal && (c.from.Kind == plugins.KindString || isFloat(c.from))
		},
	},
	{
		name:   "bytes",
		inTool: "writes bytes into a string as `[B@1b2c3d` (FlinkX; DataX in Parquet files) or `\\x61` (FlinkX), or replaces those that are not UTF-8 (DataX)",
		inWeft: "writes their text, or reports a dirty row",
		meets:  func(c conversion) bool { return c.from.Kind == plugins.KindBytes && c.to.Kind == plugins.KindString },
	},
	{
		name:   "text-after-quote",
		tool:   plugins.DialectDataX,
		inTool: "drops what follows a closing quote: `\"a\"b` becomes `a`",
		inWeft: "reports a dirty row. Its hdfsreader keeps the whole field",
		meets:  func(c conversion) bool { return c.isFrom("field") },
	},
	{
		name:   "byte-order-mark",
		tool:   plugins.DialectDataX,
		inTool: "keeps the mark in the first value of a file",
		inWeft: "drops it",
		meets:  func(c conversion) bool { return c.isFrom("field") },
	},
	{
		name:   "null-format",
		tool:   plugins.DialectDataX,
		inTool: "ignores `nullFormat` in hdfswriter",
		inWeft: "writes NULL as the job says",
		meets:  func(c conversion) bool { return c.isTo("text") },
	},
	{
		name:   "orc-date",
		tool:   plugins.DialectDataX,
		inTool: "loses the values of a `date` in ORC files",
		inWeft: "writes a DATE with its value",
		meets:  func(c conversion) bool { return c.isTo("text") && c.to.Kind == plugins.KindDate },
	},
	{
		name:   "decimal-places",
		tool:   plugins.DialectFlinkX,
		inTool: "loses the type of a `decimal` in ORC files: the values are equal, but every column is DECIMAL(38,18). It writes numbers into text files that are too large for the type, and Hive reads them as NULL",
		inWeft: "writes the type that the job names. A number that is too large makes the row dirty",
		meets:  func(c conversion) bool { return c.isTo("text") && c.to.Kind == plugins.KindDecimal },
	},
	{
		name:   "parquet-null",
		tool:   plugins.DialectFlinkX,
		inTool: "turns a Parquet value into NULL or raw bytes if the job names another type for it",
		inWeft: "converts the value",
		meets:  func(c conversion) bool { return c.isFrom("text", "field") },
	},
	{
		name:   "java-digits",
		inTool: "adds wrong digits to some floats above 9.2E18 in text files: `9.070000000000001E21`",
		inWeft: "writes the shortest text of the float: `9.07E21`",
		meets:  func(c conversion) bool { return c.isTo("text") && (isFloat(c.from) || isFloat(c.to)) },
	},
	{
		name:   "parquet-millis",
		tool:   plugins.DialectDataX,
		inTool: "writes a date or time into a `string` of a Parquet file as milliseconds since 1970, so the text is lost",
		inWeft: "writes its text",
		meets:  func(c conversion) bool { return c.isTo("text") && c.hasTime() && c.to.Kind == plugins.KindString },
	},
	{
		name:   "other-text",
		tool:   plugins.DialectFlinkX,
		inTool: "writes the string `1e3` as `1E+3` into a `decimal` of ftpwriter; its streamwriter prints nothing for an empty number or date",
		inWeft: "writes `1000`, and prints `null`",
		meets: func(c conversion) bool {
			return c.isTo("ftp") && c.from.Kind == plugins.KindString || c.to.Rules == c.from.Rules && c.isFrom("field") && c.from.Kind != plugins.KindString
		},
	},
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
