package sqltext

import (
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Relate compares the rows of two conditions, using only their text. It returns Unclear unless it
// is certain:
//
//	region = 'us'          and  region = 'cn'          Apart
//	dt >= '2026-03-02'     and  dt >= '2026-03-01'     Within
//	id > 5 and region = 1  and  region = 1             Within
//
// quotes are those of names.
func Relate(condition, other string, quotes Quotes) plugins.Relation {
	if sameSQL(condition, other, quotes) {
		return plugins.Same
	}
	if strings.TrimSpace(other) == "" {
		return plugins.Within
	}
	x, ok1 := normalize(condition, quotes)
	y, ok2 := normalize(other, quotes)
	if !ok1 || !ok2 {
		return plugins.Unclear
	}
	these, those := termsOf(x), termsOf(y)
	within := true
	for _, b := range those {
		implied := false
		for _, a := range these {
			if a.excludes(b) {
				return plugins.Apart
			}
			implied = implied || a.implies(b)
		}
		within = within && implied
	}
	if within {
		return plugins.Within
	}
	return plugins.Unclear
}

// DifferInUpperBound reports whether two conditions are equal apart from one upper bound. One of them then has all rows
// of the other, whatever the values of the bounds are.
func DifferInUpperBound(condition, other string, quotes Quotes) bool {
	x, ok1 := normalize(condition, quotes)
	y, ok2 := normalize(other, quotes)
	if !ok1 || !ok2 || volatileWords().MatchString(format(x)) {
		return false
	}
	differences := 0
	areAlike := slices.EqualFunc(termsOf(x), termsOf(y), func(a, b term) bool {
		if a.text == b.text {
			return true
		}
		differences++
		return a.beforeUpperBound != "" && a.beforeUpperBound == b.beforeUpperBound
	})
	return areAlike && differences == 1
}

// term is one operand of AND. text is its whole SQL. The other fields are set if it compares an
// expression with constants.
type term struct {
	text       string
	expression string
	values     []constant // it is one of these
	low, high  *bound     // or lies between these; nil for an open end
	// beforeUpperBound is the start of a term that ends with an upper bound, also with one that is no constant.
	beforeUpperBound string
}

// constant is a string or a number.
type constant struct {
	text     string // without quotes
	isNumber bool
	wrapper  string // the expression that it stands in, such as DATE ?
}

type bound struct {
	constant
	inclusive bool
}

// termsOf splits a condition at AND. Anything else is one term.
func termsOf(list []Token) []term {
	list = trimParentheses(list)
	var terms []term
	begin, depth, between := 0, 0, false
	for i, t := range list {
		switch {
		case t.is("(", "case"):
			depth++
		case t.is(")", "end"):
			depth--
		case depth > 0:
		case t.is("or", "xor", "||", "&&"):
			return []term{{text: format(list)}}
		case t.is("between"):
			between = true
		case t.is("and") && between:
			between = false
		case t.is("and"):
			terms = append(terms, termsOf(list[begin:i])...)
			begin = i + 1
		}
	}
	if begin > 0 {
		return append(terms, termsOf(list[begin:])...)
	}
	return []term{termOf(list)}
}

// volatileWords matches NOT, variables and functions whose value changes over time.
var volatileWords = lazyregexp.New(`\b(now|cur[a-z]*|current_[a-z]+|sysdate|local[a-z]*|utc_[a-z]+|rand|random|uuid[a-z_]*|clock_[a-z]+|statement_timestamp|transaction_timestamp|unix_timestamp \( \)|not)\b|@`)

// termOf reads "expression = constant" and its like.
func termOf(list []Token) term {
	whole := term{text: format(list)}
	if volatileWords().MatchString(whole.text) {
		return whole
	}
	at, depth := -1, 0
	for i, t := range list {
		switch {
		case t.is("(", "case"):
			depth++
		case t.is(")", "end"):
			depth--
		case depth == 0 && t.is("=", "<", "<=", ">", ">=", "in", "between"):
			if at >= 0 {
				return whole
			}
			at = i
		case t.is("<>", "!=", "<=>", "is", "like", "rlike", "regexp", "similar", "escape", "collate", "select"):
			return whole
		}
	}
	if at < 1 {
		return whole
	}
	left, right, by := list[:at], list[at+1:], list[at].Text
	switch {
	case by == "<" || by == "<=":
		whole.beforeUpperBound = format(left)
	case by == "between" && len(splitAt(right, "and")) == 2:
		whole.beforeUpperBound = format(list[:at+1]) + " " + format(splitAt(right, "and")[0])
	}
	if _, ok := constantOf(left); ok { // 5 < id
		turned := map[string]string{"=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}[by]
		if turned == "" {
			return whole
		}
		left, right, by = right, left, turned
	}
	compared := whole
	compared.expression = format(trimParentheses(left))
	if !compared.compare(by, right) {
		return whole
	}
	return compared
}

// compare fills in the constants after an operator.
func (t *term) compare(by string, right []Token) bool {
	switch by {
	case "in":
		for _, part := range splitAt(trimParentheses(right), ",") {
			c, ok := constantOf(part)
			if !ok {
				return false
			}
			t.values = append(t.values, c)
		}
		return true
	case "between":
		parts := splitAt(right, "and")
		if len(parts) != 2 {
			return false
		}
		low, ok1 := constantOf(parts[0])
		high, ok2 := constantOf(parts[1])
		t.low, t.high = &bound{low, true}, &bound{high, true}
		return ok1 && ok2
	}
	c, ok := constantOf(right)
	switch by {
	case "=":
		t.values = []constant{c}
	case ">", ">=":
		t.low = &bound{c, by == ">="}
	case "<", "<=":
		t.high = &bound{c, by == "<="}
	}
	return ok
}

// monotonicWords are the words of expressions that grow with the constant in them.
var monotonicWords = []string{"(", ")", ",", "::", "date", "timestamp", "datetime", "time", "to_date", "to_timestamp", "str_to_date", "cast", "as",
	"date_sub", "date_add", "interval", "day", "days", "hour", "minute", "second", "week"}

// constantOf reads a literal, alone or in an expression that grows with it.
func constantOf(list []Token) (constant, bool) {
	list = trimParentheses(list)
	if len(list) == 2 && list[0].is("-") && list[1].Kind == number {
		return constant{text: "-" + list[1].Text, isNumber: true}, true
	}
	var c constant
	found := false
	around := slices.Clone(list)
	for i, t := range list {
		switch {
		case t.isString() || t.Kind == number:
			if !found {
				found, c, around[i] = true, constant{text: t.value(), isNumber: t.Kind == number}, Token{Kind: Symbol, Text: "?"}
			}
		case t.is(monotonicWords...), found && t.is("-", "+"):
		default:
			return c, false
		}
	}
	if len(list) > 1 {
		c.wrapper = format(around)
	}
	return c, found
}

// implies reports whether every row that satisfies t satisfies o.
func (t term) implies(o term) bool {
	if t.text == o.text {
		return true
	}
	if t.expression == "" || t.expression != o.expression {
		return false
	}
	if len(o.values) > 0 {
		return len(t.values) > 0 && !slices.ContainsFunc(t.values, func(c constant) bool { return !slices.Contains(o.values, c) })
	}
	for _, c := range t.values {
		if !isAsTight(&bound{c, true}, o.low, upwards) || !isAsTight(&bound{c, true}, o.high, downwards) {
			return false
		}
	}
	return len(t.values) > 0 || isAsTight(t.low, o.low, upwards) && isAsTight(t.high, o.high, downwards)
}

// The directions in which a lower and an upper bound exclude more rows.
const upwards, downwards = 1, -1

// isAsTight reports whether bound a excludes all that b excludes. A nil bound excludes nothing.
func isAsTight(a, b *bound, direction int) bool {
	if a == nil || b == nil {
		return b == nil
	}
	n, ok := compareOperands(a.constant, b.constant)
	return ok && (n*direction > 0 || n == 0 && (b.inclusive || !a.inclusive))
}

// excludes reports whether no row satisfies both.
func (t term) excludes(o term) bool {
	if t.expression == "" || t.expression != o.expression {
		return false
	}
	for _, pair := range [][2]term{{t, o}, {o, t}} {
		a, b := pair[0], pair[1]
		if len(a.values) == 0 || len(b.values) > 0 {
			continue
		}
		return !slices.ContainsFunc(a.values, func(c constant) bool {
			return !endsBefore(&bound{c, true}, b.low) && !endsBefore(b.high, &bound{c, true})
		})
	}
	if len(t.values) > 0 {
		for _, a := range t.values {
			if slices.ContainsFunc(o.values, func(b constant) bool { return !areDistinct(a, b) }) {
				return false
			}
		}
		return true
	}
	return endsBefore(t.high, o.low) || endsBefore(o.high, t.low)
}

// endsBefore reports whether a range that ends at high lies before one that starts at low.
func endsBefore(high, low *bound) bool {
	if high == nil || low == nil {
		return false
	}
	n, ok := compareOperands(high.constant, low.constant)
	return ok && (n < 0 || n == 0 && !(high.inclusive && low.inclusive))
}

// datetimeText matches dates and times that are ordered as their texts are.
var datetimeText = lazyregexp.New(`^(19|20|21)\d\d([-/]?)(0[1-9]|1[0-2])([-/]?)(0[1-9]|[12]\d|3[01])([ T]?\d\d(:?\d\d(:?\d\d(\.\d+)?)?)?)?$`)

// compareOperands compares two constants whatever type the column has; ok is false where that
// depends on the type.
func compareOperands(a, b constant) (n int, ok bool) {
	if a.isNumber != b.isNumber || a.wrapper != b.wrapper {
		return 0, false
	}
	if a.text == b.text {
		return 0, true
	}
	n = strings.Compare(a.text, b.text)
	if a.isNumber {
		x, ok1 := new(big.Rat).SetString(a.text)
		y, ok2 := new(big.Rat).SetString(b.text)
		if !ok1 || !ok2 {
			return 0, false
		}
		n = x.Cmp(y)
	}
	isMoment := datetimeText().MatchString(a.text) && datetimeText().MatchString(b.text) && patternOf(a.text) == patternOf(b.text)
	day := len("20060102")
	if strings.ContainsAny(a.text, "-/") {
		day = len("2006-01-02")
	}
	otherDay := datetimeText().MatchString(a.text) && datetimeText().MatchString(b.text) && min(len(a.text), len(b.text)) >= day &&
		patternOf(a.text[:day]) == patternOf(b.text[:day]) && a.text[:day] != b.text[:day]
	if a.wrapper != "" { // which may cut the time off
		return n, isMoment && otherDay
	}
	return n, a.isNumber || otherDay && day == len("2006-01-02") || isMoment || isNumber(a.text) && isNumber(b.text) && len(a.text) == len(b.text)
}

// patternOf replaces digits with 0 and letters with a.
func patternOf(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= '0' && r <= '9':
			return '0'
		case r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z':
			return 'a'
		}
		return r
	}, text)
}

// typedWords lists words that can have equal values in a non-text column.
var typedWords = []string{"t", "true", "y", "yes", "on", "1", "f", "false", "n", "no", "off", "0",
	"today", "tomorrow", "yesterday", "now", "epoch", "infinity", "-infinity", "allballs"}

// areDistinct reports whether no value equals both constants, whatever type and collation the
// column has.
func areDistinct(a, b constant) bool {
	if n, ok := compareOperands(a, b); ok {
		return n != 0
	}
	if a.isNumber || b.isNumber || a.wrapper != "" || b.wrapper != "" {
		return false
	}
	x, y := strings.ToLower(strings.TrimSpace(a.text)), strings.ToLower(strings.TrimSpace(b.text))
	if x == y || slices.Contains(typedWords, x) && slices.Contains(typedWords, y) || !isCollationSafe(x) || !isCollationSafe(y) {
		return false
	}
	if isNumber(x) && isNumber(y) { // 6 and 8 digits may be the same date
		return x[0] != '0' && y[0] != '0' && len(x) < 6 && len(y) < 6
	}
	return !strings.ContainsAny(x+y, "0123456789") || patternOf(x) == patternOf(y)
}

// isCollationSafe reports whether a text has only characters that every collation tells apart.
func isCollationSafe(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool {
		return r < ' ' || r > '~' && (r < 0x4e00 || r > 0x9fff)
	})
}

func isNumber(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
