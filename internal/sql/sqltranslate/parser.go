package sqltranslate

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// parser reads one expression as the source's server has printed it. MariaDB prints only the parentheses that its
// grammar needs, and the other servers print all. So the methods have MariaDB's precedence, the weakest first.
type parser struct {
	*Table
	tokens []sqltext.Token
	// computes says that the expression has arithmetic.
	computes bool
	// foldsUnder is the collation of the target under which lower() and upper() work; "" for that of their argument.
	foldsUnder string
}

var mysqlSyntax = sqltext.Syntax{Quotes: "'\"`", Escapes: func(sql string, start int) bool { return sql[start] == '\'' }, LineComment: func(string) bool { return false }}

func (t *Table) newParser(expression string) *parser {
	return &parser{Table: t, tokens: slices.Collect(pick.If(t.toMySQL(), sqltext.Syntax{Quotes: `'"`}, mysqlSyntax).Scan(expression))}
}

// take skips some words if they come next.
func (p *parser) take(words ...string) bool {
	isNext := len(p.tokens) >= len(words) &&
		slices.EqualFunc(p.tokens[:len(words)], words, func(t sqltext.Token, word string) bool { return strings.EqualFold(t.Text, word) })
	if isNext {
		p.tokens = p.tokens[len(words):]
	}
	return isNext
}

// takeAny skips and returns the next word if it is one of some; otherwise it returns "".
func (p *parser) takeAny(words ...string) string {
	for _, word := range words {
		if p.take(word) {
			return word
		}
	}
	return ""
}

func (p *parser) next() sqltext.Token {
	if len(p.tokens) == 0 {
		refuse("weft cannot read it")
	}
	t := p.tokens[0]
	p.tokens = p.tokens[1:]
	return t
}

func (p *parser) expect(words ...string) {
	if !p.take(words...) {
		refuseToken(p.next())
	}
}

func refuseToken(t sqltext.Token) {
	switch strings.ToLower(t.Text) {
	case "/", "div":
		refuse("the systems round the result of a division differently")
	case "~", "regexp":
		refuse("the systems have different rules for regular expressions and patterns")
	}
	refuse("weft does not translate %s here", pick.If(t.Kind == sqltext.Word || t.Kind == sqltext.Symbol, t.Text, "a quoted text"))
}

// whole reads an expression up to the end of the text.
func (p *parser) whole() value {
	v := p.or()
	if len(p.tokens) > 0 {
		refuseToken(p.next())
	}
	return v
}

func (p *parser) or() value {
	v := p.xor()
	for p.take("or") {
		v = p.connect(v, "OR", p.xor())
	}
	return v
}

func (p *parser) xor() value {
	v := p.and()
	for p.take("xor") {
		v = p.compare(p.boolean(v), "<>", p.boolean(p.and()))
	}
	return v
}

func (p *parser) and() value {
	v := p.not()
	for p.take("and") {
		v = p.connect(v, "AND", p.not())
	}
	return v
}

func (p *parser) not() value {
	if p.take("not") {
		return p.negate(p.not())
	}
	return p.comparison()
}

var comparisons = []string{"=", "<>", "<", "<=", ">", ">="}

func (p *parser) comparison() value {
	v := p.predicate()
	for {
		switch operator := p.takeAny(comparisons...); {
		case operator == "=" && p.take("any"):
			v = p.in(v, p.array())
		case operator == "<>" && p.take("all"):
			v = p.negate(p.in(v, p.array()))
		case operator != "":
			v = p.compare(v, operator, p.predicate())
		case p.take("<=>"):
			v = p.same(v, p.predicate())
		case p.take("is", "distinct", "from"):
			v = p.negate(p.same(v, p.predicate()))
		case p.take("is", "null"):
			v = p.isNull(v)
		case p.take("is", "not", "null"):
			v = p.negate(p.isNull(v))
		case p.take("is"):
			test := pick.If(p.take("not"), "NOT ", "") + pick.If(p.take("true"), "TRUE", "FALSE")
			if strings.HasSuffix(test, "FALSE") {
				p.expect("false")
			}
			refuseNulled(v)
			v = derive(boolean, "("+p.boolean(v).sql+" IS "+test+")", v)
		default:
			return v
		}
	}
}

func (p *parser) predicate() value {
	v := p.sum()
	isNegated := p.take("not") || p.take("!")
	switch {
	case p.take("in", "("):
		v = p.in(v, p.list(")"))
	case p.take("between"):
		low := p.sum()
		p.expect("and")
		v = p.connect(p.compare(v, ">=", low), "AND", p.compare(v, "<=", p.sum()))
	case p.take("~", "~", "*"):
		refuse("the systems differ in the case of some letters")
	case p.take("like"), p.take("~", "~"):
		v = p.like(v, p.sum())
	case isNegated:
		refuseToken(p.next())
	}
	if isNegated {
		return p.negate(v)
	}
	return v
}

// list reads values with commas between them, and the symbol after them.
func (p *parser) list(end string) []value {
	list := []value{p.or()}
	for p.take(",") {
		list = append(list, p.or())
	}
	p.expect(end)
	return list
}

// array reads the list of ANY or ALL, as PostgreSQL prints an IN.
func (p *parser) array() (list []value) {
	if p.take("(") {
		list = p.array()
		p.expect(")")
	} else {
		p.expect("array", "[")
		list = p.list("]")
	}
	for p.take("::") {
		name := p.typeName()
		p.expect("[", "]")
		for i, v := range list {
			list[i] = p.cast(v, name)
		}
	}
	return list
}

func (p *parser) sum() value {
	v := p.product()
	for operator := p.takeAny("+", "-"); operator != ""; operator = p.takeAny("+", "-") {
		v = p.compute(v, operator, p.product())
	}
	return v
}

func (p *parser) product() value {
	v := p.unary()
	for operator := p.takeAny("*", "%", "mod"); operator != ""; operator = p.takeAny("*", "%", "mod") {
		v = p.compute(v, pick.If(operator == "*", "*", "%"), p.unary())
	}
	return v
}

func (p *parser) unary() value {
	switch {
	case p.take("!"):
		return p.negate(p.unary())
	case p.take("-"):
		v := p.unary()
		if v.class == number && v.constant != nil {
			digits, isNegative := strings.CutPrefix(*v.constant, "-")
			return numberOf(pick.If(isNegative, "", "-") + digits)
		}
		return p.compute(numberOf("0"), "-", v)
	}
	v := p.primary()
	for p.take("::") {
		v = p.cast(v, p.typeName())
	}
	if !p.toMySQL() && p.take("collate") {
		v = p.text(v)
		if v.equality = equalityOfMySQL(p.next().Text); v.equality > padded {
			refuseCollation(v)
		}
	}
	return v
}

// typeName reads the type of a cast. It refuses one with a length, which could round or cut the value.
func (p *parser) typeName() string {
	name := p.next().Text
	if p.take(".") {
		name += "." + p.next().Text
	}
	for _, words := range []string{"varying", "precision", "with time zone", "without time zone"} {
		if p.take(strings.Fields(words)...) {
			name += " " + words
		}
	}
	if p.take("(") {
		refuse("its cast to %s may change a value", name)
	}
	return name
}

func (p *parser) primary() value {
	t := p.next()
	word := strings.ToLower(t.Text)
	isBeforeText := len(p.tokens) > 0 && p.tokens[0].Kind == sqltext.Quoted && p.tokens[0].Text[0] == '\''
	switch {
	case word == "(":
		v := p.or()
		p.expect(")")
		return v
	case t.Kind == sqltext.Quoted && word[0] == '\'':
		return textOf(p.unquote(t.Text))
	case t.Kind == sqltext.Quoted:
		name, _ := sqltext.Quotes(word[0]).Unquote(t.Text)
		return p.column(name)
	case t.Kind != sqltext.Word:
	case word[0] >= '0' && word[0] <= '9':
		return numberOf(word)
	case word == "null":
		return value{sql: "NULL", class: null}
	case word == "true", word == "false":
		return value{sql: strings.ToUpper(word), class: boolean}
	case word == "case":
		return p.cases()
	case isBeforeText && slices.Contains([]string{"_utf8mb4", "_utf8mb3", "_utf8", "_latin1", "_ascii"}, word):
		return p.primary()
	case isBeforeText && constantClasses[word] != other:
		return timeOf(constantClasses[word], p.unquote(p.next().Text))
	case p.take("("):
		return p.call(word)
	case p.toMySQL() && word == t.Text: // PostgreSQL prints its keywords in upper case, and quotes only some names
		return p.column(word)
	}
	refuseToken(t)
	return value{}
}

var constantClasses = map[string]class{"date": date, "time": clock, "timestamp": datetime}

// unquote returns the content of a string. Any backslash that stays in it is refused later.
func (p *parser) unquote(quoted string) string {
	content := quoted[1 : len(quoted)-1]
	if p.toMySQL() {
		return strings.ReplaceAll(content, "''", "'")
	}
	return strings.NewReplacer("''", "'", `\'`, "'", `\\`, `\`).Replace(content)
}

// cases reads what follows CASE.
func (p *parser) cases() value {
	var subject *value
	if !p.take("when") {
		subject = new(p.or())
		p.expect("when")
	}
	var conditions, results []value
	for isMore := true; isMore; isMore = p.take("when") {
		condition := p.or()
		if subject != nil {
			condition = p.compare(*subject, "=", condition)
		}
		p.expect("then")
		conditions, results = append(conditions, condition), append(results, p.or())
	}
	otherwise := value{sql: "NULL", class: null}
	if p.take("else") {
		otherwise = p.or()
	}
	p.expect("end")
	return p.choose(conditions, append(results, otherwise))
}
