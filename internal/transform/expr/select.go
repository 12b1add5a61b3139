package expr

import (
	"slices"
	"strings"
)

// Select is a statement of the form SELECT list FROM table [WHERE condition].
type Select struct {
	// Items are the elements of the list.
	Items []Item
	// From is the name of the table.
	From string
	// Where is nil if there is no condition.
	Where *Expr
}

// Item is an element of the list of a Select.
type Item struct {
	// Expr is nil for *.
	Expr *Expr
	// Name is the alias, or else the name of a bare column, or else empty.
	Name string
}

// ParseSelect parses a SELECT of one table without joins, groups, order or limit. The offsets
// of all errors, those of Compile too, count from the start of the statement.
func ParseSelect(text string) (*Select, error) {
	p := newParser(text)
	var s Select
	p.expect("select")
	if p.token.key == "distinct" {
		p.notPlain()
	}
	for more := true; more; more = p.accept(",") {
		s.Items = append(s.Items, p.item())
	}
	p.expect("from")
	if !p.atName() {
		p.unexpected("the name of a table")
	}
	s.From = p.next().text
	alias := p.alias()
	if p.accept("where") {
		s.Where = p.part()
	}
	if p.accept(";"); p.token.kind != tokenEnd {
		p.notPlain()
	}
	for _, q := range p.qualifiers {
		if !strings.EqualFold(q.text, s.From) && !strings.EqualFold(q.text, alias) {
			p.fail(errorAt(q.at, "%.40q is not the table of the statement", q.text))
		}
	}
	if p.err != nil {
		return nil, p.err
	}
	return &s, nil
}

func (p *parser) notPlain() {
	p.fail(errorAt(p.token.at, "only SELECT list FROM table WHERE condition is possible, without %.40q: put the rest into the reader's query", p.token.text))
}

func (p *parser) item() Item {
	if p.accept("*") || p.acceptTableStar() {
		return Item{}
	}
	item := Item{Expr: p.part()}
	if item.Name = p.alias(); item.Name == "" {
		item.Name, _ = item.Expr.Column()
	}
	return item
}

// acceptTableStar accepts table.*.
func (p *parser) acceptTableStar() bool {
	ahead := *p
	if table := ahead.next(); p.atName() && ahead.accept(".") && ahead.accept("*") {
		ahead.qualifiers = append(ahead.qualifiers, table)
		*p = ahead
		return true
	}
	return false
}

func (p *parser) atName() bool {
	clauses := []string{"join", "left", "right", "full", "inner", "cross", "group", "having", "order", "limit", "union", "over"}
	return p.token.kind == tokenQuoted || p.token.kind == tokenWord && !reserved(p.token.key) && !slices.Contains(clauses, p.token.key)
}

func (p *parser) alias() string {
	if p.accept("as") && !p.atName() {
		p.unexpected("a name")
	}
	if !p.atName() {
		return ""
	}
	return p.next().text
}

// part parses an expression of the statement. Its text lacks the tables in front of columns.
func (p *parser) part() *Expr {
	from, known := p.token.at, len(p.qualifiers)
	root := p.expression()
	if p.err != nil {
		return &Expr{root: root}
	}
	var text strings.Builder
	for _, q := range p.qualifiers[known:] {
		text.WriteString(p.source[from:q.at])
		if from = q.end; p.source[from] != '`' && p.source[from] != '"' {
			// Without its table, a name such as end would be a keyword.
			if name, _ := scan(p.source, from); reserved(name.key) || slices.Contains([]string{"null", "true", "false", "current_date", "current_timestamp"}, name.key) {
				text.WriteString(Quote(name.text))
				from = name.end
			}
		}
	}
	text.WriteString(p.source[from:p.last])
	return &Expr{text: text.String(), root: root}
}
