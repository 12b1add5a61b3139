package sqltranslate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// class is a kind of values that both systems compare alike.
type class int

const (
	other class = iota // it can only be tested for NULL
	null
	boolean
	number // an integer or a decimal
	float
	text
	enum
	uuid
	date
	clock
	datetime
	instant
)

// equality says which texts the source takes for equal.
type equality int

const (
	adopted  equality = iota // a constant has the collation of the text that it meets
	exact                    // only the same texts
	padded                   // also those that differ in spaces at the end
	caseless                 // also those that differ in case or accents. Only spaces equal the empty text
	loose                    // any others
)

// value is a translated expression.
type value struct {
	// sql needs no further parentheses.
	sql   string
	class class
	// name stands for the value in a refusal.
	name string
	// column is set if the value is a whole column, and constant if it is a number or a text.
	column   *Column
	constant *string

	// whole and scale are the most digits of a number before and after its point. isDecimal says that the target does not
	// compute it as an integer.
	whole, scale int
	isDecimal    bool

	equality equality
	// length is the most characters of a text; 0 if there is no limit.
	length  int
	members []string
	// isPadded says that it is a character(n) of PostgreSQL, which sql has without its padding.
	isPadded bool
	// hasOtherBytes says that the source does not store it in UTF-8.
	hasOtherBytes bool
	// hasPlainCase says that the source's lower() changes at least the letters that the translation changes.
	hasPlainCase bool
	// isFolded says that it is a result of lower() or upper(), which differs between the systems for some letters.
	isFolded bool

	// mayBeNulled says that it may be NULL in the target and not in the source, because zero dates become NULL.
	// acceptsNulled says that a condition may be true in the target for that reason. A check can bear both.
	mayBeNulled, acceptsNulled bool
}

func (v value) String() string { return cmp.Or(v.name, "a value") }

// derive returns a value that is NULL if one of its operands is.
func derive(c class, sql string, operands ...value) value {
	v := value{sql: sql, class: c}
	for _, operand := range operands {
		if operand.acceptsNulled {
			refuseNulled(operand)
		}
		v.mayBeNulled, v.name = v.mayBeNulled || operand.mayBeNulled, cmp.Or(v.name, operand.name)
	}
	return v
}

// refuseNulled refuses operands for which it matters whether they are NULL.
func refuseNulled(operands ...value) {
	for _, v := range operands {
		if v.mayBeNulled || v.acceptsNulled {
			refuse("it tests a date for NULL, and the zero dates of MySQL become NULL")
		}
	}
}

var plainNumber = lazyregexp.New(`^-?(\d{1,35})(?:\.(\d{1,30}))?$`)

func numberOf(digits string) value {
	found := plainNumber().FindStringSubmatch(digits)
	if found == nil {
		refuse("weft translates only numbers without an exponent, and with at most 35 digits")
	}
	return value{sql: pick.If(digits[0] == '-', "("+digits+")", digits), class: number, constant: &digits,
		whole: len(found[1]), scale: len(found[2]), isDecimal: found[2] != ""}
}

// isPlain reports whether both servers store and print a text in a definition as it is.
func isPlain(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r == '\\' || r >= unicode.ReplacementChar || unicode.IsControl(r) })
}

func textOf(s string) value {
	if !isPlain(s) {
		refuse("a text in it has a backslash, a control character or a character of four bytes")
	}
	return value{sql: sqltext.QuoteText(s), class: text, constant: &s, length: max(len(s), 1), hasPlainCase: true}
}

// timeOf reads a constant of a class of dates or times.
func timeOf(c class, s string) value {
	word, layouts := "TIMESTAMP", []string{time.DateTime, time.DateOnly}
	switch c {
	case date:
		word, layouts = "DATE", []string{time.DateOnly}
	case clock:
		word, layouts = "TIME", []string{time.TimeOnly}
	case instant:
		layouts = []string{time.DateTime + "+00"}
	}
	for _, layout := range layouts {
		if t, err := time.Parse(layout, s); err == nil && t.Format(layout) == s && (c == clock || t.Year() > 0) {
			return value{sql: word + " '" + t.Format(strings.TrimSuffix(layouts[0], "+00")) + "'", class: c}
		}
	}
	refuse("weft translates only valid dates and times in the usual form, without fractions of a second")
	return value{}
}

// boolean converts a value to a condition. In MySQL each number but 0 is true.
func (p *parser) boolean(v value) value {
	switch v.class {
	case boolean:
		return v
	case number:
		return derive(boolean, "("+v.sql+" <> 0)", v)
	}
	refuse("it takes %s for a condition", v)
	return v
}

// number converts a value to an exact number. A condition is 0 or 1.
func (p *parser) number(v value) value {
	switch v.class {
	case number:
		return v
	case boolean:
		n := derive(number, v.sql+pick.If(p.toMySQL(), "", "::integer"), v)
		n.whole = 1
		return n
	}
	refuse("weft computes only with integers and decimals, and not with %s", v)
	return v
}

// text returns a value that a function of texts can take.
func (p *parser) text(v value) value {
	if v.class != text {
		refuse("it takes %s for a text", v)
	}
	return v
}

// trimmed returns a text without the spaces at its end.
func trimmed(v value) value {
	if v.constant != nil {
		return textOf(strings.TrimRight(*v.constant, " "))
	}
	v.sql, v.column = "rtrim("+v.sql+")", nil
	return v
}

// unify converts values to one class, as a comparison or CASE does. The result describes any of them, without its sql.
func (p *parser) unify(list []value) value {
	lead := value{class: null}
	for _, v := range list { // a constant adapts to the others
		isAdaptable := lead.class == null || lead.constant != nil && v.constant == nil || lead.class == boolean && v.class == number
		if v.class != null && isAdaptable {
			lead = v
		}
	}
	if lead.class == other || lead.class == null {
		refuse("it needs the values of %s", lead)
	}
	if lead.class == boolean && slices.ContainsFunc(list, func(v value) bool { return v.class == number }) {
		lead.class = number
	}
	all := derive(lead.class, "", list...)
	all.members, all.length, all.hasPlainCase = lead.members, 1, true
	for i, v := range list {
		if v.class == null {
			continue
		}
		v = p.convert(v, lead)
		if v.equality != adopted && all.equality != adopted && v.equality != all.equality {
			refuse("it mixes texts of two collations")
		}
		all.whole, all.scale, all.isDecimal = max(all.whole, v.whole), max(all.scale, v.scale), all.isDecimal || v.isDecimal
		all.equality, all.length = max(all.equality, v.equality), pick.If(all.length == 0 || v.length == 0, 0, max(all.length, v.length))
		all.isPadded, all.isFolded = all.isPadded || v.isPadded, all.isFolded || v.isFolded
		all.hasOtherBytes, all.hasPlainCase = all.hasOtherBytes || v.hasOtherBytes, all.hasPlainCase && v.hasPlainCase
		list[i] = v
	}
	checkDigits(all)
	return all
}

// convert gives a value the class of another one.
func (p *parser) convert(v, to value) value {
	isText := v.class == text && v.constant != nil
	switch {
	case v.class == enum && to.class == enum && v.sql != to.sql:
		refuse("it compares two enums")
	case v.class == to.class:
	case v.class == boolean && to.class == number:
		return p.number(v)
	case v.class == number && v.constant != nil && to.class == float:
	case isText && to.class == enum && slices.Contains(to.members, *v.constant):
	case isText && to.class == enum:
		refuse("it compares %s with a text that is not exactly one of its members", to)
	case isText && to.class >= date:
		return timeOf(to.class, *v.constant)
	case v.class == other:
		refuse("it needs the values of %s", v)
	default:
		refuse("it mixes %s with a value of another type", pick.If(v.name == "", to, v))
	}
	return v
}

// The limits of exact numbers in MySQL. Beyond them it rounds.
const maxDigits, maxScale, maxIntegerDigits = 65, 30, 18

func checkDigits(v value) {
	if v.whole+v.scale > maxDigits || v.scale > maxScale {
		refuse("its numbers may have more digits than MySQL computes exactly")
	}
}

// widened returns the SQL of a number in a type in which no result of some digits overflows.
func (p *parser) widened(v value, digits int) (sql string, isDecimal bool) {
	switch {
	case v.isDecimal, p.toMySQL() && digits <= maxIntegerDigits:
		return v.sql, v.isDecimal
	case p.toMySQL():
		return fmt.Sprintf("CAST(%s AS DECIMAL(%d,%d))", v.sql, v.whole+v.scale, v.scale), true
	}
	return v.sql + pick.If(digits <= maxIntegerDigits, "::bigint", "::numeric"), digits > maxIntegerDigits
}
