package sqltext

import "strings"

// Select is a query whose rows depend only on its WHERE clause.
type Select struct {
	From      string // what it reads, in the normal form
	Head      string // as it is written, up to WHERE
	Condition string
}

// SplitSelect takes a query apart at WHERE. ok is false if another clause affects its rows.
func SplitSelect(query string, names Quotes) (_ Select, ok bool) {
	list, ok := normalize(query, names)
	if !ok {
		return Select{}, false
	}
	rest, where := restOf(list), -1
	for i, t := range topLevel(rest) {
		switch {
		case t.is("where") && where < 0:
			where = i
		case t.is("where", "with", "group", "having", "limit", "union", "except", "intersect", "window", "offset", "fetch", "order", ";"):
			return Select{}, false
		}
	}
	if where < 0 {
		return Select{From: spell(rest), Head: query}, len(rest) > 0
	}
	begin := rest[where].at
	return Select{From: spell(rest[:where]), Head: query[:begin], Condition: query[begin+len("where"):]}, true
}

// sameRest reports whether two queries differ in nothing but the columns that they select.
func sameRest(a, b string, names Quotes) bool {
	x, ok1 := normalize(a, names)
	y, ok2 := normalize(b, names)
	if !ok1 || !ok2 {
		return sameSQL(a, b, names)
	}
	return spell(restOf(x)) == spell(restOf(y))
}

// restOf returns a query from its FROM on. A query with WITH stays whole, because its rows depend on that clause.
func restOf(query []token) []token {
	for i, t := range topLevel(query) {
		if t.is("from") && !query[0].is("with") {
			return query[i:]
		}
	}
	return query
}

// HasAlias reports whether a query gives a name to an expression or to another column.
func HasAlias(sql, name string, names Quotes) bool {
	query, _ := normalize(sql, names)
	for i := 1; i+1 < len(query); i++ {
		if strings.EqualFold(query[i].text, name) && query[i+1].is(",", "from") && !query[i-1].is("select", "distinct", "by", ",", ".", "(") {
			return true
		}
	}
	return false
}

// HasCommaJoin reports whether the FROM clause of a query is a list of tables.
func HasCommaJoin(query string, names Quotes) bool {
	tokens, _ := normalize(query, names)
	from := restOf(tokens)
	for _, clause := range []string{"where", "group", "order", "limit"} {
		from = cut(from, clause)[0]
	}
	return len(cut(from, ",")) > 1
}

// SelectedLiterals returns the strings and numbers before the FROM of a query or select list. For a
// text that it does not understand, it returns the text itself.
func SelectedLiterals(sql string, names Quotes) (literals []string) {
	tokens, ok := normalize(sql, names)
	if !ok {
		return []string{sql}
	}
	for _, t := range cut(tokens, "from")[0] {
		if t.kind == textKind || t.kind == numberKind {
			literals = append(literals, t.text)
		}
	}
	return literals
}
