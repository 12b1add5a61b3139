package sqlite

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// clause is the definition of a column or a constraint in CREATE TABLE. No pragma shows collations, checks, the
// expressions of generated columns, and whether a foreign key is deferred.
type clause struct {
	// column is empty for a constraint of the table.
	column, collation, expression string
	constraints                   []constraint
	// deferred has the columns of a foreign key that is checked at the commit.
	deferred []string
	// start and end are the offsets of the clause in its statement.
	start, end int
}

// constraint is a check or a key in a clause.
type constraint struct {
	// kind is the first word: CHECK, PRIMARY, UNIQUE or FOREIGN. name may be empty.
	kind, name string
	// columns are those of a key. condition is that of a check.
	columns   []string
	condition term
}

// constraintsOf returns those in the terms of a clause. column is that of the clause.
func constraintsOf(terms []term, column string) (list []constraint) {
	for i, t := range terms {
		c := constraint{kind: strings.ToUpper(t.text), columns: []string{column}}
		if t.is("REFERENCES") && column != "" {
			c.kind = "FOREIGN"
		}
		if !slices.Contains([]string{"CHECK", "PRIMARY", "UNIQUE", "FOREIGN"}, c.kind) {
			continue
		}
		if i > 1 && terms[i-2].is("CONSTRAINT") {
			c.name = terms[i-1].name()
		}
		if at := slices.IndexFunc(terms[i:], func(t term) bool { return t.inner != nil }); at >= 0 {
			c.condition = terms[i+at]
		}
		if column == "" {
			c.columns = firstNames(c.condition.inner)
		}
		list = append(list, c)
	}
	return list
}

// firstNames returns the first term of each entry in a list.
func firstNames(list []term) (names []string) {
	for i, t := range list {
		if i == 0 || list[i-1].is(",") {
			names = append(names, t.name())
		}
	}
	return names
}

// nameOfKey returns the name that a table gives one of its keys; "" if it gives none.
func nameOfKey(clauses []clause, kind string, columns []string) string {
	for _, clause := range clauses {
		for _, c := range clause.constraints {
			if c.kind == kind && slices.EqualFunc(c.columns, columns, strings.EqualFold) {
				return c.name
			}
		}
	}
	return ""
}

// checksOf returns the checks of a table. One without a name of its own is numbered, as in MySQL.
func checksOf(table string, clauses []clause) (checks []constraint) {
	for _, clause := range clauses {
		for _, c := range clause.constraints {
			if c.kind != "CHECK" {
				continue
			}
			if c.name == "" || slices.ContainsFunc(checks, func(other constraint) bool { return other.name == c.name }) {
				c.name = fmt.Sprint(table, "_chk_", len(checks)+1)
			}
			checks = append(checks, c)
		}
	}
	return checks
}

// mentions reports whether a term has a name, also in its groups.
func (t term) mentions(name string) bool {
	isIt := !strings.HasPrefix(t.text, "'") && strings.EqualFold(t.name(), name)
	return isIt || slices.ContainsFunc(t.inner, func(inner term) bool { return inner.mentions(name) })
}

// term is a word or a quoted name, or a whole group in parentheses.
type term struct {
	text string
	// inner are the terms of a group.
	inner []term
	// offset is the place of text in the statement.
	offset int
}

func (t term) is(word string) bool { return strings.EqualFold(t.text, word) }

// name returns the term without its quotes.
func (t term) name() string {
	if t.text == "" || !strings.Contains("'\"`[", t.text[:1]) {
		return t.text
	}
	quote := t.text[len(t.text)-1:]
	return strings.ReplaceAll(t.text[1:len(t.text)-1], quote+quote, quote)
}

// termsOf returns the terms of a statement that SQLite has accepted.
func termsOf(statement string) []term {
	open, starts := [][]term{nil}, []int{}
	for t := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(statement) {
		last := len(open) - 1
		switch {
		case t.Kind == sqltext.Comment || t.Kind == sqltext.Unterminated:
		case t.Text == "(":
			open, starts = append(open, nil), append(starts, t.Offset)
		case t.Text == ")" && last > 0:
			open[last-1] = append(open[last-1], term{statement[starts[last-1] : t.Offset+1], open[last], starts[last-1]})
			open, starts = open[:last], starts[:last-1]
		default:
			open[last] = append(open[last], term{text: t.Text, offset: t.Offset})
		}
	}
	return open[0]
}

// clausesOf returns the clauses of CREATE TABLE.
func clausesOf(statement string) (list []clause) {
	terms := termsOf(statement)
	at := slices.IndexFunc(terms, func(t term) bool { return t.inner != nil })
	if at < 0 {
		return nil
	}
	for rest := terms[at].inner; len(rest) > 0; {
		end := slices.IndexFunc(rest, func(t term) bool { return t.is(",") })
		if end < 0 {
			return append(list, clauseOf(rest))
		}
		list, rest = append(list, clauseOf(rest[:end])), rest[end+1:]
	}
	return list
}

func clauseOf(terms []term) (c clause) {
	var key []string
	for i, t := range terms {
		var next term
		if i+1 < len(terms) {
			next = terms[i+1]
		}
		c.start, c.end = terms[0].offset, t.offset+len(t.text)
		switch {
		case i == 0 && !slices.ContainsFunc([]string{"CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN"}, t.is):
			c.column, key = t.name(), []string{t.name()}
		case t.is("COLLATE"):
			c.collation = strings.ToUpper(next.name())
		case t.is("AS"):
			c.expression = next.text
		case t.is("KEY") && next.inner != nil:
			key = nil
			for _, column := range next.inner {
				if !column.is(",") {
					key = append(key, column.name())
				}
			}
		case t.is("DEFERRABLE") && !terms[i-1].is("NOT") && next.is("INITIALLY") && i+2 < len(terms) && terms[i+2].is("DEFERRED"):
			c.deferred = key
		}
	}
	c.constraints = constraintsOf(terms, c.column)
	return c
}
