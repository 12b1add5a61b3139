package transform

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// condition is a call of dx_filter, which drops the rows that match.
type condition struct {
	operator, operand string
	pattern           *regexp.Regexp // of like and not like
}

// matchingOrders says for each comparison whether a value matches that is less than, equal to or greater than the operand.
var matchingOrders = map[string][3]bool{"<": {true, false, false}, "<=": {true, true, false}, "=": {false, true, false},
	"==": {false, true, false}, "!=": {true, false, true}, ">=": {false, true, true}, ">": {false, false, true}}

func parseCondition(args []string) (c condition, err error) {
	if len(args) != 2 {
		return c, fmt.Errorf("paras has %d values, but must have 2: operator; value", len(args))
	}
	c.operator, c.operand = strings.ToLower(args[0]), args[1]
	_, compares := matchingOrders[c.operator]
	switch {
	case c.operand == "":
		err = errors.New("the value must not be empty")
	case c.operator == "like" || c.operator == "not like":
		c.pattern, err = javaPattern(c.operand)
	case !compares:
		err = fmt.Errorf("%q is none of like, not like, <, <=, =, ==, !=, >= and >", args[0])
	}
	return c, err
}

func (c condition) matchesNull() bool {
	switch c.operator {
	case "=", "==":
		return strings.EqualFold(c.operand, "null")
	case "!=":
		return !strings.EqualFold(c.operand, "null")
	}
	return c.operator == "not like"
}

func newFilter(t *Transformer, column plugins.Column, zone *time.Location) (filter, error) {
	c, err := parseCondition(t.Arguments)
	if err != nil {
		return nil, err
	}
	kind := plugins.KindString
	if c.pattern == nil {
		kind = comparedKind(column)
	}
	values, err := newConverted(t.Column, column, kind, zone)
	if err != nil {
		return nil, err
	}
	matches, err := c.matcher(values, kind)
	if err != nil {
		return nil, fmt.Errorf("DataX compares column %q with a number, and %q is none; it makes every row with a value dirty", column.Name, c.operand)
	}
	matchesNull := c.matchesNull()
	return func(in []plugins.Vector, rows []int32, _ string, refused *plugins.Refusals) []int32 {
		v, kept := values.of(in, rows, refused), rows[:0]
		for n, row := range rows {
			if isNull := v.IsNull(n); !refused.Has(int(row)) && (isNull && !matchesNull || !isNull && !matches(n)) {
				kept = append(kept, row)
			}
		}
		return kept
	}, nil
}

// comparedKind returns the kind in which DataX compares a column. Dates and times are milliseconds since 1970.
func comparedKind(c plugins.Column) plugins.Kind {
	switch c.Kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDate, plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		if c.Bits == 0 {
			return plugins.KindInt64
		}
	case plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal:
		return plugins.KindFloat64
	}
	return plugins.KindString
}

// matcher returns the test of value n, which is not NULL. Its error says that the operand is no number.
func (c condition) matcher(values *converted, kind plugins.Kind) (func(n int) bool, error) {
	orders, v := matchingOrders[c.operator], &values.vector
	switch {
	case c.pattern != nil:
		return func(n int) bool { return c.pattern.Match(values.at(n)) == (c.operator == "like") }, nil
	case kind == plugins.KindInt64:
		operand, err := strconv.ParseInt(c.operand, 10, 64)
		return func(n int) bool { return orders[1+cmp.Compare(v.Ints[n], operand)] }, err
	case kind == plugins.KindFloat64:
		operand, err := strconv.ParseFloat(strings.TrimRight(strings.TrimSpace(c.operand), "dDfF"), 64)
		return func(n int) bool {
			if x := v.Floats[n]; !math.IsNaN(x) && !math.IsNaN(operand) {
				return orders[1+cmp.Compare(x, operand)]
			}
			return c.operator == "!="
		}, err
	}
	operand := []byte(c.operand)
	return func(n int) bool { return orders[1+compareUnits(values.at(n), operand)] }, nil
}

// compareUnits orders texts as Java does: by UTF-16 units.
func compareUnits(a, b []byte) int {
	for len(a) > 0 && len(b) > 0 {
		x, sizeOfX := utf8.DecodeRune(a)
		y, sizeOfY := utf8.DecodeRune(b)
		if x != y {
			return slices.Compare(utf16.AppendRune(make([]uint16, 0, 2), x), utf16.AppendRune(make([]uint16, 0, 2), y))
		}
		a, b = a[sizeOfX:], b[sizeOfY:]
	}
	return cmp.Compare(len(a), len(b))
}

// javaPattern compiles a regular expression of Java for whole texts. It refuses what RE2 lacks or reads in another way.
func javaPattern(text string) (*regexp.Regexp, error) {
	const unsupported = "weft cannot run the regular expression %q as Java does: %v"
	var translated strings.Builder
	inClass := false
	for rest := text; rest != ""; {
		token := rest[:1]
		if token == `\` && len(rest) > 1 {
			token = rest[:2]
		}
		if token == `\Q` { // a literal text
			literal, _, _ := strings.Cut(rest, `\E`)
			token = rest[:min(len(literal)+2, len(rest))]
		}
		rest = rest[len(token):]
		switch {
		case token == `\v`, token == `\b`, token == `\B`, inClass && (token == "[" || token == `\S` || token == "&" && strings.HasPrefix(rest, "&")):
			return nil, fmt.Errorf(unsupported, text, token+" has another meaning there")
		case token == `\s` && inClass:
			token = `\s\v`
		case token == `\s`, token == `\S`:
			token = map[string]string{`\s`: `[\s\v]`, `\S`: `[^\s\v]`}[token]
		case token == `\u` && len(rest) >= 4:
			token, rest = `\x{`+rest[:4]+`}`, rest[4:]
		case token == "[", token == "]":
			inClass = token == "["
		}
		translated.WriteString(token)
	}
	tree, err := syntax.Parse(translated.String(), syntax.Perl)
	if err != nil {
		return nil, fmt.Errorf(unsupported, text, err)
	}
	useJavaDot(tree)
	return regexp.Compile(`\A(?:` + tree.String() + `)\z`)
}

// useJavaDot lets a dot match no line end of Java.
func useJavaDot(tree *syntax.Regexp) {
	if tree.Op == syntax.OpAnyCharNotNL {
		tree.Op, tree.Rune = syntax.OpCharClass, []rune{0, '\n' - 1, '\n' + 1, '\r' - 1, '\r' + 1, 0x84, 0x86, 0x2027, 0x202a, utf8.MaxRune}
	}
	for _, sub := range tree.Sub {
		useJavaDot(sub)
	}
}
