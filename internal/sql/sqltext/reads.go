package sqltext

import (
	"maps"
	"slices"
	"strings"
)

// Use says what a query does with the rows of a table.
type Use int

// The uses, from the weakest on.
const (
	// Consulted: the table only selects or completes other rows, as in a condition or a join.
	Consulted Use = iota + 1
	// Computed: the query makes new rows from its rows.
	Computed
	// Copied: the query delivers columns of its rows as they are.
	Copied
)

// Read is one place at which a query names a table.
type Read struct {
	Name Name
	Use  Use
	// IsWhole says that each row of the table gives a row of the result.
	IsWhole bool
	// IsAggregated says that the query takes a maximum, a count or the like of the rows.
	IsAggregated bool
	// IsOnly says that the query leaves out the tables that inherit from this one.
	IsOnly bool
}

// Name has the parts of a qualified name, as they are written.
type Name []string

// Part returns a part without its quotes, counted from the end; "" if the name has fewer. fold changes the case of a part
// that has no quotes, and may be nil.
func (n Name) Part(fromEnd int, fold func(string) string) string {
	if fromEnd >= len(n) {
		return ""
	}
	part := n[len(n)-1-fromEnd]
	switch {
	case strings.ContainsAny(part[:1], "\"`["):
		return unquoted(part)
	case fold != nil:
		return fold(part)
	}
	return part
}

// Reads returns the tables that a query or a CREATE VIEW names. It does not see into functions.
func (s Syntax) Reads(query string) []Read {
	list := nodesOf(slices.Collect(s.Scan(query)))
	if len(list) > 0 && list[0].is("create") {
		list = list[slices.IndexFunc(list, func(n node) bool { return n.is("as") })+1:]
	}
	return commonTables(nil).query(list)
}

// node is a token, or all that stands in a pair of parentheses.
type node struct {
	Token
	inner []node
}

func nodesOf(tokens []Token) []node {
	open := [][]node{nil}
	for _, t := range tokens {
		last := len(open) - 1
		switch {
		case t.Kind == Comment, t.Text == ";":
		case t.Text == "(":
			open = append(open, nil)
		case t.Text == ")" && last > 0:
			open[last-1] = append(open[last-1], node{Token{Kind: Symbol, Text: "("}, open[last]})
			open = open[:last]
		default:
			open[last] = append(open[last], node{Token: t})
		}
	}
	return open[0]
}

func (n node) isName() bool {
	return n.Kind == Quoted && !n.isString() || n.Kind == Word && (n.Text[0] < '0' || n.Text[0] > '9')
}

func (n node) isQuery() bool {
	if len(n.inner) == 0 {
		return false
	}
	return n.inner[0].is("select", "with", "table") || n.inner[0].isQuery() && (len(n.inner) == 1 || n.inner[1].is(setOperators...))
}

// nodeAt returns an empty node outside of the list.
func nodeAt(list []node, i int) node {
	if i < 0 || i >= len(list) {
		return node{Token: Token{Kind: Symbol}}
	}
	return list[i]
}

// cutName reads the qualified name with which a list begins.
func cutName(list []node) (name Name, rest []node) {
	for nodeAt(list, 0).isName() {
		name, list = append(name, list[0].Text), list[1:]
		if !nodeAt(list, 0).is(".") {
			break
		}
		for nodeAt(list, 0).is(".") {
			list = list[1:]
		}
	}
	return name, list
}

var (
	setOperators = []string{"union", "intersect", "except", "minus"}
	// filterClauses may leave rows out. They follow the tables of a query, as otherClauses do.
	filterClauses = []string{"where", "prewhere", "group", "having", "limit", "offset", "fetch", "qualify", "connect"}
	otherClauses  = []string{"order", "window", "for", "option", "settings"}
	joinWords     = []string{"join", "straight_join", "apply", "left", "right", "full", "inner", "outer", "cross", "natural", "on", "using"}
	aggregates    = []string{"max", "min", "count", "sum", "avg"}
	valueWords    = []string{"null", "true", "false", "current_date", "current_timestamp", "sysdate"}
)

// commonTables has what each name of a WITH clause reads.
type commonTables map[string][]Read

func (c commonTables) query(list []node) (reads []Read) {
	if nodeAt(list, 0).is("with") {
		c, reads, list = c.with(list[1:])
	}
	var result []Read
	isFilter := false // the branch follows EXCEPT or INTERSECT
	for len(list) > 0 {
		end := 0
		for end < len(list) && (!list[end].is(setOperators...) || nodeAt(list, end-1).is("*")) {
			end++
		}
		branch := c.branch(list[:end])
		if isFilter {
			result, branch = limited(result, Copied, false), limited(branch, Consulted, false)
		}
		result = append(result, branch...)
		isFilter = !nodeAt(list, end).is("union")
		list = list[min(end+1, len(list)):]
	}
	return append(reads, result...)
}

// with reads a WITH clause. It returns the names in force after it, what its other expressions read, and the rest.
func (c commonTables) with(list []node) (_ commonTables, reads []Read, rest []node) {
	known := commonTables{}
	maps.Copy(known, c)
	isRecursive := nodeAt(list, 0).is("recursive")
	if isRecursive {
		list = list[1:]
	}
	name := LooseName(nodeAt(list, 0).Text)
	for i, n := range list {
		switch {
		case n.is("select"):
			return known, reads, list[i:]
		case n.is(","):
			name = LooseName(nodeAt(list, i+1).Text)
		case n.is("(") && nodeAt(list, i-1).is("as", "materialized"):
			if isRecursive {
				known[name] = nil
			}
			known[name] = known.query(n.inner)
			if !nodeAt(list, i+1).is(",") {
				return known, reads, list[i+1:]
			}
		default:
			reads = append(reads, known.subqueries(list[i:i+1])...)
		}
	}
	return known, reads, nil
}

// limited returns the reads of an inner query as an outer one sees them.
func limited(reads []Read, most Use, isWhole bool) []Read {
	reads = slices.Clone(reads)
	for i, r := range reads {
		reads[i].Use, reads[i].IsWhole = min(r.Use, most), r.IsWhole && isWhole
	}
	return reads
}

// subqueries returns what the queries within some expressions read.
func (c commonTables) subqueries(list []node) (reads []Read) {
	for _, n := range list {
		if n.isQuery() {
			reads = append(reads, limited(c.query(n.inner), Consulted, false)...)
		} else {
			reads = append(reads, c.subqueries(n.inner)...)
		}
	}
	return reads
}

// branch takes a query without set operators.
func (c commonTables) branch(list []node) []Read {
	if nodeAt(list, 0).is("all", "distinct") {
		list = list[1:]
	}
	isFiltered := slices.ContainsFunc(list, func(n node) bool { return n.is(filterClauses...) || n.is("top") })
	switch first := nodeAt(list, 0); {
	case first.is("("):
		return limited(c.query(first.inner), Copied, !isFiltered)
	case first.is("table"):
		list = append([]node{first, {Token: Token{Kind: Symbol, Text: "*"}}, {Token: Token{Text: "from"}}}, list[1:]...)
	case !first.is("select"):
		return c.subqueries(list)
	}
	from := 0
	for from < len(list) && (!list[from].is("from") || nodeAt(list, from-1).is("distinct")) {
		from++
	}
	end := from
	for end < len(list) && (!list[end].is(filterClauses...) && !list[end].is(otherClauses...) || list[end-1].is(".")) {
		end++
	}
	columns := list[1:from]
	items, reads := c.fromItems(list[min(from+1, end):end])
	reads = slices.Concat(reads, c.subqueries(columns), c.subqueries(list[end:]))

	use, isAggregated := Computed, hasAggregate(columns)
	if arePlain(columns) {
		use = Copied
	}
	giver := giverOf(items, columns)
	isWhole := !isFiltered && !isAggregated && giver == 0 && !slices.ContainsFunc(items[1:], func(i fromItem) bool { return !i.join.is("left", "full") })
	for i, item := range items {
		own := limited(item.reads, Consulted, false)
		if i == giver || item.join.is("full") {
			own = limited(item.reads, use, isWhole)
		}
		for _, r := range own {
			r.IsAggregated = r.IsAggregated || isAggregated
			reads = append(reads, r)
		}
	}
	return reads
}

// fromItem is a table or a subquery in a FROM clause.
type fromItem struct {
	alias string
	join  node // LEFT, RIGHT or FULL; empty for other joins
	reads []Read
}

// fromItems also returns what the conditions of the joins read.
func (c commonTables) fromItems(list []node) (items []fromItem, reads []Read) {
	var join node
	isExpected, isOnly := true, false
	for len(list) > 0 {
		n, rest := list[0], list[1:]
		item := fromItem{join: join}
		switch {
		case n.is("left", "right", "full") && !nodeAt(rest, 0).is("("):
			join, list = n, rest
			continue
		case !isExpected || n.is("lateral", "only"):
			isExpected = isExpected || n.is(",", "join", "straight_join", "apply")
			isOnly, reads, list = n.is("only"), append(reads, c.subqueries(list[:1])...), rest
			continue
		case n.isQuery():
			item.reads = c.query(n.inner)
		case n.is("("):
			nested, conditions := c.fromItems(n.inner)
			if len(nested) > 0 {
				nested[0].join = join
			}
			items, reads = append(items, nested...), append(reads, conditions...)
			isExpected, join, list = false, node{}, rest
			continue
		case n.isName():
			var name Name
			name, rest = cutName(list)
			item.alias = LooseName(name[len(name)-1])
			item.reads = c.table(name, nodeAt(rest, 0), isOnly)
		}
		if nodeAt(rest, 0).is("as") {
			rest = rest[1:]
		}
		if alias := nodeAt(rest, 0); alias.isName() && !alias.is(joinWords...) {
			item.alias = LooseName(alias.Text)
		}
		items, isExpected, join, list = append(items, item), false, node{}, rest
	}
	return items, reads
}

// table returns what a name in a FROM clause reads. next is the node after it.
func (c commonTables) table(name Name, next node, isOnly bool) []Read {
	if common, found := c[LooseName(name[0])]; found && len(name) == 1 {
		return common
	}
	isHint := len(next.inner) == 1 && next.inner[0].is("nolock")
	if isFunction, isRemote := next.is("(") && !isHint, strings.HasPrefix(next.Text, "@"); isFunction || isRemote {
		return nil
	}
	return []Read{{Name: name, Use: Copied, IsWhole: true, IsOnly: isOnly}}
}

// giverOf returns the item whose rows a join delivers; -1 if there is none. That is the first one from which the select
// list takes columns. Summaries, and the optional side of an outer join, count only if the list has no other.
func giverOf(items []fromItem, columns []node) int {
	named := map[string]bool{}
	noteQualifiers(columns, named)
	hasNames := slices.ContainsFunc(items, func(item fromItem) bool { return named[item.alias] })
	giver := -1
	for i, item := range items {
		if hasNames && !named[item.alias] {
			continue
		}
		isOptional := item.join.is("left") || i+1 < len(items) && items[i+1].join.is("right")
		if !isOptional && slices.ContainsFunc(item.reads, func(r Read) bool { return r.Use > Consulted && !r.IsAggregated }) {
			return i
		}
		if giver < 0 {
			giver = i
		}
	}
	return giver
}

// noteQualifiers adds the names that stand before the columns in some expressions.
func noteQualifiers(list []node, names map[string]bool) {
	for i, n := range list {
		if n.is(".") && !nodeAt(list, i+2).is(".") {
			names[LooseName(nodeAt(list, i-1).Text)] = true
		} else if !n.isQuery() {
			noteQualifiers(n.inner, names)
		}
	}
}

func hasAggregate(list []node) bool {
	for i, n := range list {
		if n.is(aggregates...) && nodeAt(list, i+1).is("(") && !nodeAt(list, i+2).is("over") || !n.isQuery() && hasAggregate(n.inner) {
			return true
		}
	}
	return false
}

// arePlain reports whether a select list has only columns and their aliases.
func arePlain(columns []node) bool {
	if nodeAt(columns, 0).is("top") {
		columns = columns[min(2, len(columns)):]
	}
	for i, n := range columns {
		isStar := n.is("*") && (i+1 == len(columns) || columns[i+1].is(","))
		if !isStar && !n.is(".", ",") && (!n.isName() || n.is(valueWords...) || n.is("case")) {
			return false
		}
	}
	return true
}
