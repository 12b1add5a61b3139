package catalogues

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// selectList is what stands between a SELECT and its FROM.
type selectList struct {
	depth int // in parentheses
	items []selectItem
}

// selectItem is the words of an expression, and the name of its column.
type selectItem struct {
	words []string
	name  string
	from  []string // the words that may name the tables of its query
}

// reference is a column in a query. Its table is empty if the query does not say it.
type reference struct{ table, column string }

// wholeRow is the column of a reference that packs all columns of its table into one value.
const wholeRow = ".*"

// rowFunctions of PostgreSQL take the name of a table for its whole row.
var rowFunctions = []string{"row_to_json", "to_json", "to_jsonb", "json_agg", "jsonb_agg", "array_agg", "hstore"}

// selectListsOf returns all those in the words of a query.
func selectListsOf(words []string) (lists []selectList) {
	depth := 0
	for i, word := range words {
		if depth += nesting[word]; word == "select" {
			lists = append(lists, selectList{depth, selectItemsOf(words[i+1:])})
		}
	}
	return lists
}

var nesting = map[string]int{"(": 1, ")": -1}

// selectItemsOf returns the items with which the words begin.
func selectItemsOf(words []string) (items []selectItem) {
	if len(words) > 0 && words[0] == "distinct" {
		words = words[1:]
	}
	depth, start := 0, 0
	for i, word := range append(slices.Clip(words), ")") {
		depth += nesting[word]
		isLast := depth < 0 || depth == 0 && (word == "union" || word == "from" && (i == 0 || words[i-1] != "distinct"))
		if (isLast || depth == 0 && word == ",") && i > start {
			items, start = append(items, selectItemOf(words[start:i])), i+1
		}
		if isLast {
			from := tablesOf(words[i:])
			for j := range items {
				items[j].from = from
			}
			break
		}
	}
	return items
}

// tablesOf returns the words of the FROM clause with which the words begin, without conditions and subqueries.
func tablesOf(words []string) (tables []string) {
	depth, isCondition := 0, false
	for _, word := range words {
		depth += nesting[word]
		switch {
		case depth > 0:
		case depth < 0, word == "where", word == "group", word == "order", word == "union":
			return tables
		case word == "on", word == "join", word == ",":
			isCondition = word == "on"
		case !isCondition:
			tables = append(tables, word)
		}
	}
	return tables
}

func selectItemOf(words []string) selectItem {
	last := len(words) - 1
	item := selectItem{words: words, name: words[last]}
	switch {
	case last > 1 && words[last-1] == "as":
		item.words = words[:last-1]
	case last > 0 && words[last-1] == ")", last%2 == 1 && (selectItem{words: words[:last]}).isColumn():
		item.words = words[:last]
	}
	return item
}

// isColumn reports whether the expression is only a name, with dots in it or not.
func (item selectItem) isColumn() bool {
	for i := 1; i < len(item.words); i += 2 {
		if item.words[i] != "." {
			return false
		}
	}
	return len(item.words)%2 == 1
}

// references returns each word that may be a column.
func (item selectItem) references() (list []reference) {
	for i, word := range item.words {
		switch {
		case word == ".", i+1 < len(item.words) && (item.words[i+1] == "." || item.words[i+1] == "("):
		case word == "*" && i > 1 && item.words[i-1] == "." && !item.isStar() && item.words[0] != "count":
			list = append(list, reference{item.words[i-2], wholeRow})
		case i > 1 && item.words[i-1] == "(" && slices.Contains(rowFunctions, item.words[i-2]) && slices.Contains(item.from, word):
			list = append(list, reference{word, wholeRow}, reference{"", word})
		case i > 1 && item.words[i-1] == ".":
			list = append(list, reference{item.words[i-2], word})
		default:
			list = append(list, reference{"", word})
		}
	}
	return list
}

// reads reports whether the expression may read one of the columns.
func (item selectItem) reads(columns []reference) bool {
	return slices.ContainsFunc(item.references(), func(r reference) bool {
		return slices.ContainsFunc(columns, func(c reference) bool {
			return (r.column == c.column || r.column == wholeRow) && (r.table == c.table || r.table == "" || c.table == "")
		})
	})
}

// originsOf returns the columns that the list reads to give one of that name.
func (l selectList) originsOf(name string) []reference {
	at := slices.IndexFunc(l.items, func(item selectItem) bool { return item.name == name })
	if at >= 0 && l.items[at].isColumn() && l.items[at].words[0] != "null" {
		return l.items[at].references()
	}
	return []reference{{"", name}}
}

// nameItems gives the items the names of the result's columns. Items between two stars keep theirs.
func (l selectList) nameItems(columns []string) {
	surplus := len(columns) - len(l.items)
	if surplus < 0 || surplus > 0 && !slices.ContainsFunc(l.items, selectItem.isStar) {
		return
	}
	for i := 0; i < len(l.items) && !l.items[i].isStar(); i++ {
		l.items[i].name = strings.ToLower(columns[i])
	}
	for i := len(l.items) - 1; i >= 0 && !l.items[i].isStar(); i-- {
		l.items[i].name = strings.ToLower(columns[i+surplus])
	}
}

func (item selectItem) isStar() bool { return item.words[len(item.words)-1] == "*" }

// listsOf returns the select lists of a view, and then those of the views below it. The first outer ones give its columns.
func (w *ways) listsOf(key sqlconn.Table) (lists []selectList, outer int) {
	views := slices.DeleteFunc(slices.Clone(w.named[key.Name]), func(v *view) bool { return v.key != key })
	for i := 0; i < len(views); i++ {
		own := selectListsOf(views[i].words)
		slices.SortStableFunc(own, func(a, b selectList) int { return a.depth - b.depth })
		for i == 0 && outer < len(own) && own[outer].depth == own[0].depth {
			outer++
		}
		lists = append(lists, own...)
		for _, word := range views[i].words {
			for _, below := range w.named[word] {
				if !slices.Contains(views, below) {
					views = append(views, below)
				}
			}
		}
	}
	return lists, outer
}

// computedFrom returns the other columns of a view that may be computed from the values of one. isWhole says that columns
// are all, in their order.
func (w *ways) computedFrom(key sqlconn.Table, column string, columns []string, isWhole bool) []string {
	column = strings.ToLower(column)
	if !slices.ContainsFunc(columns, func(name string) bool { return strings.ToLower(name) == column }) {
		return nil
	}
	lists, outer := w.listsOf(key)
	for i := 0; isWhole && i < outer; i++ {
		lists[i].nameItems(columns)
	}
	// Downwards, follow the column through its aliases. Then mark what reads it, until nothing is new.
	aliases, origins := map[string]bool{column: true}, make([][]reference, len(lists))
	for i, l := range lists {
		names := []string{column}
		if i >= outer {
			names = slices.Sorted(maps.Keys(aliases))
		}
		for _, name := range names {
			origins[i] = append(origins[i], l.originsOf(name)...)
		}
		for _, origin := range origins[i] {
			aliases[origin.column] = true
		}
	}
	var computed []reference
	shown := map[string]bool{}
	for known := -1; known < len(computed); {
		known = len(computed)
		for i, l := range lists {
			for _, item := range l.items {
				switch r := (reference{"", item.name}); {
				case !item.reads(origins[i]) && !item.reads(computed):
				case i < outer:
					shown[item.name] = true
				case !aliases[item.name] && !slices.Contains(computed, r):
					computed = append(computed, r)
				}
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(columns), func(name string) bool {
		name = strings.ToLower(name)
		return name == column || !shown[name] && !slices.Contains(computed, reference{"", name})
	})
}
