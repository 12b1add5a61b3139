package hive

import (
	"cmp"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// A partition filter is evaluated here, on the names of the partitions. The metastore's own filters
// differ between its versions and know only some types.
//
//	or     and {OR and}
//	and    term {AND term}
//	term   NOT term | ( or ) | key IS [NOT] NULL | key operator value |
//	       key [NOT] (IN ( value {, value} ) | BETWEEN value AND value | LIKE value)

const filterHint = "compare partition columns with values: dt >= '2026-03-01' and region in ('cn','us')"

// The limits of a filter.
const (
	maxFilterBytes = 64 << 10
	maxFilterDepth = 100
)

// truth is a value of SQL's logic. AND is the minimum, OR the maximum, and NOT the negative.
type truth int8

const no, unknown, yes truth = -1, 0, 1

func truthOf(b bool) truth {
	if b {
		return yes
	}
	return no
}

// filter tests the values of a partition.
type filter func(values []string) truth

func (f filter) negated(isNegated bool) filter {
	if !isNegated {
		return f
	}
	return func(values []string) truth { return -f(values) }
}

// findKey returns the place and the type of a partition key.
type findKey func(name string) (int, plugins.Column, error)

// spellKey returns the expression of a key, in a comparison or before IS.
type spellKey func(at int, isNullTest bool) string

// anyKey lets the syntax be checked before the table is known.
func anyKey(string) (int, plugins.Column, error) {
	return 0, plugins.Column{Kind: plugins.KindString}, nil
}

// filterParser keeps its first error, and reads nothing after it.
type filterParser struct {
	rest  string
	find  findKey
	depth int
	err   error
	// hiveQL has what was read, in Hive's words. spell returns the expression of a key; it may be nil.
	hiveQL []string
	spell  spellKey
}

func parseFilter(condition string, find findKey) (filter, error) {
	return (&filterParser{find: find}).parse(condition)
}

// filterInHiveQL returns a filter for a WHERE clause. No text of the user gets there unquoted.
func filterInHiveQL(condition string, spell spellKey, find findKey) (string, error) {
	p := &filterParser{find: find, spell: spell}
	_, err := p.parse(condition)
	return strings.Join(p.hiveQL, " "), err
}

func (p *filterParser) parse(condition string) (filter, error) {
	if p.rest = strings.TrimSpace(condition); p.rest == "" {
		return func([]string) truth { return yes }, nil
	}
	if len(p.rest) > maxFilterBytes {
		return nil, fmt.Errorf("the filter has %d bytes; the limit is %d", len(p.rest), maxFilterBytes)
	}
	f := p.or()
	if p.rest != "" {
		p.expected("AND or OR")
	}
	return f, p.err
}

func (p *filterParser) fail(err error) {
	if err != nil {
		p.err, p.rest = cmp.Or(p.err, err), ""
	}
}

func (p *filterParser) expected(what string) {
	if p.rest == "" {
		p.fail(fmt.Errorf("the filter needs %s at its end", what))
	}
	p.fail(fmt.Errorf("the filter needs %s at %.30q", what, p.rest))
}

func (p *filterParser) skip(n int) { p.rest = strings.TrimSpace(p.rest[n:]) }

// next returns the first token of the rest. Its text is empty at the end. A filter has no comments, so none is skipped.
func (p *filterParser) next() sqltext.Token {
	for t := range hiveQL.Scan(p.rest) {
		if end := strings.IndexFunc(t.Text, unicode.IsSpace); t.Kind == sqltext.Word && end >= 0 { // a wide space
			t.Text = t.Text[:end]
		}
		return t
	}
	return sqltext.Token{}
}

// pass moves past the result of next.
func (p *filterParser) pass(t sqltext.Token) { p.skip(t.Offset + len(t.Text)) }

// take reads a keyword or a sign if it comes next.
func (p *filterParser) take(token string) bool {
	found := p.drop(token)
	if found {
		p.hiveQL = append(p.hiveQL, token)
	}
	return found
}

// drop is take for a token that Hive does not get as it stands.
func (p *filterParser) drop(token string) bool {
	t := p.next()
	if !strings.EqualFold(t.Text, token) {
		return false
	}
	p.pass(t)
	return true
}

func (p *filterParser) need(token string) {
	if !p.take(token) {
		p.expected(token)
	}
}

func (p *filterParser) or() filter  { return p.list("OR", yes, p.and) }
func (p *filterParser) and() filter { return p.list("AND", no, p.term) }

// list reads operands. One operand with the decisive value decides the result.
func (p *filterParser) list(separator string, decisive truth, operand func() filter) filter {
	operands := []filter{operand()}
	for p.take(separator) {
		operands = append(operands, operand())
	}
	return func(values []string) truth {
		result := -decisive
		for _, f := range operands {
			switch f(values) {
			case decisive:
				return decisive
			case unknown:
				result = unknown
			}
		}
		return result
	}
}

func (p *filterParser) term() filter {
	if p.depth++; p.depth > maxFilterDepth {
		p.fail(fmt.Errorf("the filter is nested more than %d deep", maxFilterDepth))
	}
	defer func() { p.depth-- }()
	if p.take("NOT") {
		return p.term().negated(true)
	}
	if p.take("(") {
		f := p.or()
		p.need(")")
		return f
	}
	at, key := p.key()
	isNullTest := p.drop("IS")
	if p.spell != nil && p.err == nil {
		p.hiveQL = append(p.hiveQL, p.spell(at, isNullTest))
	}
	if isNullTest {
		p.hiveQL = append(p.hiveQL, "IS")
		isNegated := p.take("NOT")
		p.need("NULL")
		return filter(func(values []string) truth { return truthOf(values[at] == metastore.DefaultPartition) }).negated(isNegated)
	}
	if strings.HasPrefix(p.rest, "==") { // Hive's other spelling of =
		p.skip(1)
	}
	for _, operator := range []string{"<=", ">=", "<>", "!=", "=", "<", ">"} {
		if p.take(operator) {
			return p.comparison(at, key, strings.Replace(operator, "!=", "<>", 1))
		}
	}
	isNegated := p.take("NOT")
	return p.predicate(at, key).negated(isNegated)
}

func (p *filterParser) key() (int, plugins.Column) {
	t := p.next()
	name, _ := sqltext.Quotes('`').Unquote(t.Text)
	if isPlainName(name) {
		p.pass(t)
	} else {
		p.expected("a partition column")
	}
	at, key, err := p.find(strings.ToLower(name))
	p.fail(err)
	return at, key
}

func (p *filterParser) predicate(at int, key plugins.Column) filter {
	switch {
	case p.take("IN"):
		p.need("(")
		f := p.list(",", yes, func() filter { return p.comparison(at, key, "=") })
		p.need(")")
		return f
	case p.take("BETWEEN"):
		low := p.comparison(at, key, ">=")
		p.need("AND")
		high := p.comparison(at, key, "<=")
		return func(values []string) truth { return min(low(values), high(values)) }
	case p.take("LIKE"):
		pattern, _ := p.value()
		p.hiveQL = append(p.hiveQL, quoteText(pattern))
		wildcards := strings.NewReplacer(`\\%`, "%", `\\_`, "_", "%", ".*", "_", ".")
		like, err := regexp.Compile("(?s)^" + wildcards.Replace(regexp.QuoteMeta(pattern)) + "$")
		p.fail(err)
		return func(values []string) truth {
			if values[at] == metastore.DefaultPartition {
				return unknown
			}
			return truthOf(like.MatchString(values[at]))
		}
	}
	p.expected("a comparison, IN, BETWEEN, LIKE or IS NULL")
	return nil
}

// comparison parses a value and returns a filter that compares the key with it. accepted
// lists the results (<, =, >) that pass. As in Hive, both sides are numbers if one of them
// is.
func (p *filterParser) comparison(at int, key plugins.Column, accepted string) filter {
	value, isNumber := p.value()
	if p.err != nil {
		return nil
	}
	var number *big.Rat
	switch key.Kind {
	case plugins.KindInt64, plugins.KindDecimal, plugins.KindFloat32, plugins.KindFloat64:
		if number = numberOf(value); number == nil {
			p.fail(fmt.Errorf("partition column %q is a number, and %q is none", key.Name, value))
		}
	case plugins.KindString:
		if isNumber {
			number = numberOf(value)
		} else if hivetype.IsChar(key) {
			value = strings.TrimRight(value, " ")
		}
	default:
		var err error
		value, err = canonical(key, value)
		p.fail(err)
	}
	p.hiveQL = append(p.hiveQL, literalOf(key, value, number))
	return func(values []string) truth {
		if values[at] == metastore.DefaultPartition {
			return unknown
		}
		order := strings.Compare(values[at], value)
		if number != nil {
			own := numberOf(values[at])
			if own == nil {
				return unknown
			}
			order = own.Cmp(number)
		}
		return truthOf(strings.IndexByte(accepted, "<=>"[order+1]) >= 0)
	}
}

// literalOf returns a value in HiveQL. number is not nil if it is compared as a number.
func literalOf(key plugins.Column, value string, number *big.Rat) string {
	switch {
	case number != nil:
		digits, _ := number.FloatPrec()
		if text := number.FloatString(digits); key.Kind != plugins.KindFloat32 {
			return text
		}
	case key.Kind == plugins.KindString:
		return quoteText(value)
	case key.Kind == plugins.KindBool && (value == "true" || value == "false"):
		return value
	case key.Kind == plugins.KindTimestamp:
		value += " UTC"
	}
	return "CAST(" + quoteText(value) + " AS " + key.SourceType + ")"
}

const numberChars = "+-.0123456789"

// numberOf returns nil if the text is no decimal number.
func numberOf(digits string) *big.Rat {
	if strings.Trim(digits, numberChars) != "" {
		return nil
	}
	number, _ := new(big.Rat).SetString(digits)
	return number
}

// value reads a number, a truth value or a text in quotes.
func (p *filterParser) value() (value string, isNumber bool) {
	for _, word := range []string{"true", "false"} {
		if p.drop(word) {
			return word, false
		}
	}
	if digits := strings.TrimSuffix(p.rest, strings.TrimLeft(p.rest, numberChars)); numberOf(digits) != nil {
		p.skip(len(digits))
		return digits, true
	}
	if !p.drop("DATE") {
		p.drop("TIMESTAMP")
	}
	return p.text(), false
}

// filterEscapes resolves the escapes of a text. Any other backslash stays, as that of LIKE's \% must.
var filterEscapes = strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\"`, `"`)

// text reads a text in single or double quotes.
func (p *filterParser) text() string {
	t := p.next()
	switch {
	case !strings.HasPrefix(t.Text, "'") && !strings.HasPrefix(t.Text, `"`):
		p.expected("a number or a text in quotes")
		return ""
	case t.Kind == sqltext.Unterminated:
		p.expected("a closing quote")
		return ""
	}
	quote, inner := t.Text[:1], t.Text[1:len(t.Text)-1]
	if strings.Contains(strings.NewReplacer(`\\`, "", `\`+quote, "").Replace(inner), quote) { // Hive reads 'a''b' as ab, other servers as a'b
		p.expected("a backslash before a quote in a text")
		return ""
	}
	p.pass(t)
	return filterEscapes.Replace(inner)
}
