package expr

import (
	"bytes"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/cases"

	"github.com/weft-hadoop/weft/plugins"
)

// builder compiles a call whose arguments have been converted as its parameters say.
type builder func(c *compiler, args []*node) *node

type function struct {
	// params lists what argument accepts. [x] is optional, and x... may be repeated.
	params string
	build  builder
}

// functions is made on first use, so that a run without expressions does not pay for it.
func functions() map[string]function {
	functionsOnce.Do(func() {
		functionsByName = map[string]function{}
		for names, f := range functionTable() {
			for name := range strings.FieldsSeq(names) {
				functionsByName[name] = f
			}
		}
	})
	return functionsByName
}

var (
	functionsOnce   sync.Once
	functionsByName map[string]function
)

func functionNames() []string { return slices.Sorted(maps.Keys(functions())) }

// functionTable has each function under all its names.
func functionTable() map[string]function {
	const maskWith = "[value], [value], [value], [value]"
	return map[string]function{
		"if":         {"value, value, value", (*compiler).choose},
		"coalesce":   {"value...", coalesce},
		"nvl ifnull": {"value, value", coalesce},
		"nullif":     {"value, value", nullIf},
		"isnull":     {"value", func(c *compiler, args []*node) *node { return c.isNull(args[0]) }},
		"isnotnull":  {"value", func(c *compiler, args []*node) *node { return c.not(c.isNull(args[0])) }},
		"greatest":   {"value, value...", extreme(1)},
		"least":      {"value, value...", extreme(-1)},

		"length char_length character_length": {"data", length},

		"octet_length":     {"data", octetLength},
		"concat":           {"data...", concat},
		"concat_ws":        {"text, text...", concatWith},
		"substr substring": {"data, integer, [integer]", substring},
		"substring_index":  {"text, text, integer", substringIndex},
		"split_part":       {"text, text, integer", splitPart},
		"upper ucase":      {"text", changeCase('a', unicode.ToUpper, cases.Upper)},
		"lower lcase":      {"text", changeCase('A', unicode.ToLower, cases.Lower)},
		"initcap":          {"text", initcap},
		"trim":             {"text, [text]", trim(true, true)},
		"ltrim":            {"text, [text]", trim(true, false)},
		"rtrim":            {"text, [text]", trim(false, true)},
		"lpad":             {"text, integer, text", pad(true)},
		"rpad":             {"text, integer, text", pad(false)},
		"repeat":           {"text, integer", repeat},
		"space":            {"integer", func(c *compiler, args []*node) *node { return repeat(c, []*node{c.text(" "), args[0]}) }},
		"reverse":          {"text", reverse},
		"replace":          {"text, text, text", replace},
		"translate":        {"text, text, text", translate},
		"instr":            {"text, text", func(c *compiler, args []*node) *node { return locate(c, []*node{args[1], args[0]}) }},
		"locate":           {"text, text, [integer]", locate},
		"ascii":            {"text", ascii},
		"chr":              {"integer", chr},
		"hex":              {"value", toHex},
		"unhex":            {"text", fromHex},
		"base64":           {"data", toBase64},
		"unbase64":         {"text", fromBase64},
		"regexp_extract":   {"text, text, [integer]", regexpExtract},
		"regexp_replace":   {"text, text, text", regexpReplace},
		"get_json_object":  {"text, text", getJSONObject},

		"abs":          {"number", absolute},
		"sign":         {"number", sign},
		"round":        {"number, [integer]", rounded(halfUp)},
		"bround":       {"number, [integer]", rounded(halfEven)},
		"floor":        {"number", whole(down, math.Floor)},
		"ceil ceiling": {"number", whole(up, math.Ceil)},
		"trunc":        {"value, [value]", truncate},
		"mod":          {"number, number", func(c *compiler, args []*node) *node { return c.arithmetic("%", args[0], args[1]) }},
		"pmod":         {"number, number", func(c *compiler, args []*node) *node { return c.arithmetic("pmod", args[0], args[1]) }},
		"pow power":    {"double, double", power},
		"sqrt":         {"double", realFunction(math.Sqrt, 0)},
		"exp":          {"double", realFunction(math.Exp, math.Inf(-1))},
		"ln":           {"double", realFunction(math.Log, math.SmallestNonzeroFloat64)},
		"log2":         {"double", realFunction(math.Log2, math.SmallestNonzeroFloat64)},
		"log10":        {"double", realFunction(log10, math.SmallestNonzeroFloat64)},

		"year":           {"date", dayField(func(days int64) int { y, _, _ := civilOf(days); return y })},
		"quarter":        {"date", dayField(func(days int64) int { _, m, _ := civilOf(days); return (m + 2) / 3 })},
		"month":          {"date", dayField(func(days int64) int { _, m, _ := civilOf(days); return m })},
		"day dayofmonth": {"date", dayField(func(days int64) int { _, _, d := civilOf(days); return d })},
		"dayofweek":      {"date", dayField(func(days int64) int { return int(weekday(days)) + 1 })},
		"weekofyear":     {"date", dayField(weekOfYear)},
		"hour":           {"value", clockField(3600, 24)},
		"minute":         {"value", clockField(60, 60)},
		"second":         {"value", clockField(1, 60)},
		"to_date":        {"value, [text]", toDate},
		"to_timestamp":   {"value, [text]", toTimestamp},
		"date_add":       {"date, integer", addDays(add64)},
		"date_sub":       {"date, integer", addDays(subtract64)},
		"datediff":       {"date, date", dateDifference},
		"add_months":     {"date, integer", addMonths},
		"months_between": {"datetime, datetime", monthsBetween},
		"last_day":       {"date", lastDay},
		"date_format":    {"datetime, text", dateFormat},
		"from_unixtime":  {"integer, [text]", fromUnixTime},

		"unix_timestamp to_unix_timestamp": {"[value], [text]", unixTimestamp},
		"to_java_millis":                   {"value, [text]", toJavaMillis},
		"from_java_millis":                 {"integer, [text]", fromJavaMillis},

		"interval_micros": {"text", intervalMicros},

		"from_utc_timestamp":    {"datetime, text", shiftZone(true)},
		"to_utc_timestamp":      {"datetime, text", shiftZone(false)},
		"now current_timestamp": {"", now},
		"current_date":          {"", func(c *compiler, _ []*node) *node { return c.cast(now(c, nil), typeDate) }},

		"md5":               {"data", digest("md5")},
		"sha1 sha":          {"data", digest("sha1")},
		"sha256":            {"data", digest("sha256")},
		"sha2":              {"data, integer", sha2},
		"crc32":             {"data", checksum},
		"hmac":              {"data, text, [text]", keyedDigest},
		"mask":              {"value, " + maskWith, maskAll},
		"mask_first_n":      {"value, [integer], " + maskWith, maskPart(func(_, n int64) (int64, int64) { return 0, n })},
		"mask_last_n":       {"value, [integer], " + maskWith, maskPart(func(size, n int64) (int64, int64) { return size - n, size })},
		"mask_show_first_n": {"value, [integer], " + maskWith, maskPart(func(size, n int64) (int64, int64) { return n, size })},
		"mask_show_last_n":  {"value, [integer], " + maskWith, maskPart(func(size, n int64) (int64, int64) { return 0, size - n })},
		UniqueMask:          {"value, text", maskUnique},
		"mask_hash":         {"data", digest("sha256")},

		"source_schema": {"", origin(func(env *Env) string { return env.Schema })},
		"source_table":  {"", origin(func(env *Env) string { return env.Table })},
		"source_file":   {"", origin(func(env *Env) string { return env.File })},
	}
}

func (f function) takes(args int) bool {
	all := len(strings.Fields(f.params))
	return args >= all-strings.Count(f.params, "[") && (args <= all || strings.HasSuffix(f.params, "..."))
}

func (f function) call(c *compiler, args []*node) *node {
	params := strings.Fields(f.params)
	for k, arg := range args {
		args[k] = c.argument(arg, strings.Trim(params[min(k, len(params)-1)], "[],."))
	}
	if c.err != nil {
		return c.nullOf(plugins.Column{})
	}
	return f.build(c, args)
}

// argument converts a node for a parameter. Every value can be a text, and a text can be a date.
// Only a literal text can be a number.
func (c *compiler) argument(a *node, param string) *node {
	switch param {
	case "data":
		if a.typ.Kind == plugins.KindBytes {
			return a
		}
		return c.asText(a)
	case "text":
		return c.asText(a)
	case "date":
		return c.cast(a, typeDate)
	case "datetime":
		return c.cast(a, typeDatetime)
	case "double":
		return c.cast(c.argument(a, "number"), typeDouble)
	case "integer":
		a = c.argument(a, "number")
		if fitsBigint(a.typ) {
			return a
		}
		if isFloat(a.typ.Kind) || a.typ.Scale > 0 {
			return c.wrongType(a, "an integer", typeInt)
		}
		return c.exactBigint(a)
	case "number":
		if a = c.adapt(a, plugins.KindInt64); a.typ.Kind == untyped {
			return c.nullOf(typeInt)
		}
		if !isNumber(a.typ.Kind) {
			return c.wrongType(a, "a number", typeInt)
		}
	}
	return a
}

// exactBigint converts a decimal or an unsigned integer, and refuses a fraction.
func (c *compiler) exactBigint(a *node) *node {
	read := decimalReader(a)
	return c.strict(typeBigint, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			d, _ := read(i)
			switch x := d.round(0, towardZero); {
			case x.large != nil:
				n.overflow(i)
			case x.compare(d) != 0:
				n.fail(i, plugins.RowPrecision, "the value is no integer")
			default:
				n.ints[i] = x.small
			}
		}
	})
}

func (c *compiler) wrongType(a *node, wanted string, instead plugins.Column) *node {
	c.refuse(a.at, "%s needs %s, but the type is %s: convert the value with CAST", c.what, wanted, typeName(a.typ))
	return c.nullOf(instead)
}

// fixed checks that an argument is the same for all rows, and is not NULL.
func (c *compiler) fixed(a *node, role string) bool {
	if !a.constant || a.null[0] {
		c.refuse(a.at, "the %s of %s must be a constant that is not NULL", role, c.what)
	}
	return c.err == nil
}

// fixedText returns the text argument k, or otherwise if the call lacks it.
func (c *compiler) fixedText(args []*node, k int, role, otherwise string) string {
	if k >= len(args) || !c.fixed(args[k], role) {
		return otherwise
	}
	return string(args[k].text(0))
}

// fixedInt returns the integer argument k, or otherwise if the call lacks it.
func (c *compiler) fixedInt(args []*node, k int, role string, otherwise int64) int64 {
	if k >= len(args) || !c.fixed(args[k], role) {
		return otherwise
	}
	return args[k].ints[0]
}

// origin compiles a text of the environment that may change between evaluations.
func origin(read func(*Env) string) builder {
	return func(c *compiler, _ []*node) *node {
		n, env := c.node(typeString), c.env
		n.run = func([]row) {
			n.reset()
			if n.data = append(n.data, read(env)...); !plugins.ValidUTF8(n.data) {
				n.data = bytes.ToValidUTF8(n.data, []byte("\uFFFD"))
			}
			if n.ends[0] != int32(len(n.data)) {
				n.ends[0] = int32(len(n.data))
				fill(n.ends)
			}
		}
		return n
	}
}
