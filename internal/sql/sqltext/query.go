package sqltext

import "strings"

// Select is a query whose rows depend only on its WHERE clause.
type Select struct {
	From      string // what it reads, in the normal form
	Head      string // as it is written, up to WHERE
	Condition string
}

// SplitSelect takes a query apart at WHERE. ok is false if another clause affects its rows.
func SplitSelect(query string, quotes Quotes) (_ Select, ok bool) {
	list, ok := normalize(query, quotes)
	if !ok {
		return Select{}, false
	}
	rest, where := fromClauseOn(list), -1
	for i, t := range topLevel(rest) {
		switch {
		case t.is("where") && where < 0:
			where = i
		case t.is("where", "with", "group", "having", "limit", "union", "except", "intersect", "window", "offset", "fetch", "order", ";"):
			return Select{}, false
		}
	}
	if where < 0 {
		return Select{From: format(rest), Head: query}, len(rest) > 0
	}
	begin := rest[where].Offset
	return Select{From: format(rest[:where]), Head: query[:begin], Condition: query[begin+len("where"):]}, true
}

// IsOrdered reports whether a query has an ORDER BY outside all parentheses.
func IsOrdered(query string) bool {
	depth, last := 0, ""
	for t := range (Syntax{Quotes: "'\"`"}).Scan(query) {
		switch {
		case t.Text == "(":
			depth++
		case t.Text == ")":
			depth--
		case depth == 0 && strings.EqualFold(last, "order") && strings.EqualFold(t.Text, "by"):
			return true
		}
		last = t.Text
	}
	return false
}

// sameRows reports whether two queries differ in nothing but the columns that they select.
func sameRows(a, b string, quotes Quotes) bool {
	x, ok1 := normalize(a, quotes)
	y, ok2 := normalize(b, quotes)
	if !ok1 || !ok2 {
		return sameSQL(a, b, quotes)
	}
	return format(fromClauseOn(x)) == format(fromClauseOn(y))
}

// fromClauseOn returns a query from its FROM on. A query with WITH stays whole, because its rows depend on that clause.
func fromClauseOn(query []Token) []Token {
	for i, t := range topLevel(query) {
		if t.is("from") && !query[0].is("with") {
			return query[i:]
		}
	}
	return query
}

// HasAlias reports whether a query gives a name to an expression or to another column.
func HasAlias(sql, name string, quotes Quotes) bool {
	query, _ := normalize(sql, quotes)
	for i := 1; i+1 < len(query); i++ {
		if strings.EqualFold(query[i].value(), name) && query[i+1].is(",", "from") && !query[i-1].is("select", "distinct", "by", ",", ".", "(") {
			return true
		}
	}
	return false
}

// HasCommaJoin reports whether the FROM clause of a query is a list of tables.
func HasCommaJoin(query string, quotes Quotes) bool {
	tokens, _ := normalize(query, quotes)
	from := fromClauseOn(tokens)
	for _, clause := range []string{"where", "group", "order", "limit"} {
		from = splitAt(from, clause)[0]
	}
	return len(splitAt(from, ",")) > 1
}

// SelectedLiterals returns the strings and numbers before the FROM of a query or select list. For a
// text that it does not understand, it returns the text itself.
func SelectedLiterals(sql string, quotes Quotes) (literals []string) {
	tokens, ok := normalize(sql, quotes)
	if !ok {
		return []string{sql}
	}
	for _, t := range splitAt(tokens, "from")[0] {
		if t.isString() || t.Kind == number {
			literals = append(literals, t.value())
		}
	}
	return literals
}
