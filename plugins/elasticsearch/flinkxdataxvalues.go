package elasticsearch

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// The old tools do not look at the mapping. They send each value as the type in the job says.

// sentAsText are the types of numbers that FlinkX does not convert.
var sentAsText = []string{"integer", "short", "decimal"}

// fieldFor returns the field as which a column is sent. mapped has no type if the index lacks the field.
func (c *WriterConfig) fieldFor(spec Column, from plugins.Column, mapped field) field {
	f, isNew := mapped, mapped.typ == ""
	if isNew {
		f, _ = newField(spec, from)
	}
	if c.dialect == plugins.DialectNative {
		return f
	}
	typ, _ := fieldTypeNamed(spec.Type)
	name, _, _ := strings.Cut(strings.ToLower(spec.Type), "(")
	if typ == "byte" && c.dialect == plugins.DialectDataX || c.isFlinkX() && slices.Contains(sentAsText, name) {
		typ = "keyword"
	}
	declared := field{typ: typ}
	plain := func(f field) bool { return holdsText(f.typ) || isNumber(f.column().Kind) }
	if plain(f) && plain(declared) || holdsText(f.typ) && declared.isDate() {
		f, isNew = declared, true
	}
	if c.isFlinkX() && spec.Format == "" {
		formats, _ := parseDateFormats(f.format)
		_, takesDay := formats.parse("2024-01-02", time.UTC)
		f.day = spec.Type == "date" && f.isDate() && takesDay
		hasTime := from.Kind == plugins.KindDatetime || from.Kind == plugins.KindTimestamp
		f.sqlText = holdsText(f.typ) && typ != "" && hasTime || f.isDate() && isNew && c.Dynamic && (spec.Type == "timestamp" || spec.Type == "datetime")
	}
	return f
}

// dateOutput returns the formats in which dates are sent to a field. DataX sends ISO 8601 with
// milliseconds. If the field does not take that, DataX fails, and weft uses the format of the field.
func (c *WriterConfig) dateOutput(spec Column, f field) dateFormats {
	formats, _ := parseDateFormats(f.format)
	at := slices.IndexFunc(formats, func(f dateFormat) bool { return f.layout != "" && f.unit <= millisecond })
	switch {
	case f.sqlText:
		return dateFormats{{layout: "2006-01-02 15:04:05.0", unit: second}, {layout: "2006-01-02 15:04:05.999999", unit: 1}}
	case f.day:
		return dateFormats{{layout: time.DateOnly, unit: day}}
	case c.dialect != plugins.DialectDataX || spec.Origin || at < 0:
		return formats
	}
	return dateFormats{{layout: isoMillis, unit: millisecond}, formats[at]}
}

// oldColumn returns the form in which an old tool sends values, if it is not that of a native job.
func (c *WriterConfig) oldColumn(spec Column, from plugins.Column, f field) (to plugins.Column, ok bool) {
	datax, number := c.dialect == plugins.DialectDataX, isNumber(from.Kind)
	text := plugins.RulesOf(c.dialect, "text")
	switch {
	case c.dialect == plugins.DialectNative, spec.role() != "", spec.Array, spec.JSONArray, from.Kind == plugins.KindJSON:
	case f.sqlText:
		return plugins.Column{Kind: plugins.KindDatetime, Scale: plugins.AnyScale}, true
	case f.day:
		return plugins.Column{Kind: plugins.KindDate}, true
	case datax && f.isDate() && number:
		return plugins.Column{Kind: plugins.KindString}, true
	case c.isFlinkX() && f.isDate() && number && isDateType(spec.Type): // the number of digits tells the unit
		return plugins.Column{Kind: plugins.KindTimestamp, Scale: 3}, true
	case datax && f.column().Kind == plugins.KindInt64: // it cuts fractions; the server checks the range
		return plugins.Column{Kind: plugins.KindInt64, Rules: text}, true
	case c.isFlinkX() && holdsText(f.typ) && (from.Kind == plugins.KindFloat32 || from.Kind == plugins.KindFloat64 || from.Kind == plugins.KindDecimal):
		return plugins.Column{Kind: plugins.KindString, Rules: text}, true
	case f.isFloat() && (from.Kind == plugins.KindInt64 || from.Kind == plugins.KindUint64):
		return plugins.Column{Kind: plugins.KindDecimal, Precision: 20}, true
	}
	return to, false
}

// appendJavaNumber writes a number as Java's Double.toString does, such as 19.9, 7.0 and 1.0E21. It
// returns false if a double would not keep all its digits.
func appendJavaNumber(dst, text []byte, exact bool) ([]byte, bool) {
	x, err := strconv.ParseFloat(string(text), 64)
	digits := bytes.Trim(text, "-0.")
	if err != nil || !exact && len(digits)-bytes.Count(digits, []byte(".")) > doubleDigits {
		return dst, false
	}
	form, start := byte('E'), len(dst)
	if size := math.Abs(x); x == 0 || size >= 1e-3 && size < 1e7 {
		form = 'f'
	}
	dst = strconv.AppendFloat(dst, x, form, -1, 64)
	mantissa, exponent, _ := bytes.Cut(dst[start:], []byte("E"))
	power, _ := strconv.Atoi(string(exponent))
	if dst = dst[:start+len(mantissa)]; !bytes.Contains(mantissa, []byte(".")) {
		dst = append(dst, ".0"...)
	}
	if form == 'E' {
		dst = strconv.AppendInt(append(dst, 'E'), int64(power), 10)
	}
	return dst, true
}

// sendsDateText says that the tool sends the text of a column to a date field without reading it.
func (c *WriterConfig) sendsDateText(spec Column) bool {
	typ, _ := fieldTypeNamed(spec.Type)
	return c.dialect == plugins.DialectDataX && spec.Format == "" || c.dialect == plugins.DialectFlinkX && holdsText(typ)
}

// parseSQLTime reads a text that such a tool sends, and that the default format of a field refuses.
func parseSQLTime(text []byte, zone *time.Location) (time.Time, bool) {
	t, err := time.ParseInLocation(time.DateTime, string(text), zone)
	return t, err == nil
}

// itemSplitter returns the function that cuts the text of a list. For DataX splitter is a regular expression, and
// empty items at the end are dropped. A splitter such as | or . would leave it nothing useful, so that stays text.
func (c *WriterConfig) itemSplitter() func([]byte) [][]byte {
	split := func(text []byte) [][]byte { return bytes.Split(text, []byte(c.Splitter)) }
	if c.dialect != plugins.DialectDataX {
		return split
	}
	if pattern, err := regexp.Compile(c.Splitter); err == nil && len(c.Splitter) > 1 && !pattern.MatchString("") && regexp.QuoteMeta(c.Splitter) != c.Splitter {
		split = func(text []byte) (items [][]byte) {
			for _, item := range pattern.Split(string(text), -1) {
				items = append(items, []byte(item))
			}
			return items
		}
	}
	return func(text []byte) [][]byte {
		items := split(text)
		for len(text) > 0 && len(items) > 0 && len(items[len(items)-1]) == 0 {
			items = items[:len(items)-1]
		}
		return items
	}
}
