package catalogues

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// ways are those by which the values of one table are in another. weft does not resolve the names in the query of a view.
// It assumes that a view shows each table and each column that it names.
type ways struct {
	parents, children map[sqlconn.Table][]sqlconn.Table
	referrers         map[sqlconn.Table][]inventory.Object
	// views has the views by each word of their queries, and under "" those whose query is unknown. named has them by their names.
	views, named map[string][]*view
	known        map[inventory.Object]bool
}

type view struct {
	key   sqlconn.Table
	words []string
}

func newWays() *ways {
	return &ways{parents: map[sqlconn.Table][]sqlconn.Table{}, children: map[sqlconn.Table][]sqlconn.Table{}, referrers: map[sqlconn.Table][]inventory.Object{},
		views: map[string][]*view{}, named: map[string][]*view{}, known: map[inventory.Object]bool{}}
}

// add takes the derivations of a catalogue. The tables of a job with several servers are named without their schemas.
func (w *ways) add(derivations []inventory.Object, withoutSchemas bool) {
	for _, o := range derivations {
		if withoutSchemas {
			o.Schema, o.Other.Schema = "", ""
		}
		if w.known[o] {
			continue
		}
		w.known[o] = true
		own, other := keyOf(o.Schema, o.Table), keyOf(o.Other.Schema, o.Other.Name)
		switch o.Kind {
		case inventory.Partitions:
			w.parents[own], w.children[other] = append(w.parents[own], other), append(w.children[other], own)
		case inventory.ForeignKeys:
			w.referrers[other] = append(w.referrers[other], o)
		case inventory.Views:
			v := &view{key: own, words: wordsOf(o.Detail)}
			if w.named[own.Name] = append(w.named[own.Name], v); v.words == nil {
				w.views[""] = append(w.views[""], v)
			}
			for _, word := range slices.Compact(slices.Sorted(slices.Values(v.words))) {
				w.views[word] = append(w.views[word], v)
			}
		}
	}
}

// wordsOf returns the tokens of an expression or a query, in lower case and without quotes. A bracket begins a name in
// some systems and an array in others, so it gives the words of both meanings.
func wordsOf(text string) (words []string) {
	for t := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(strings.ToLower(text)) {
		switch t.Kind {
		case sqltext.Comment:
		case sqltext.Unterminated:
			words = append(words, wordsOf(t.Text[1:])...)
		case sqltext.Quoted:
			inner, quote := t.Text[1:len(t.Text)-1], t.Text[len(t.Text)-1:]
			if words = append(words, strings.ReplaceAll(inner, quote+quote, quote)); quote == "]" && len(wordsOf(inner)) > 1 {
				words = append(words, wordsOf(inner)...)
			}
		default:
			words = append(words, t.Text)
		}
	}
	return words
}

// reach returns all that the edges lead to from start.
func reach[T comparable](start T, edges func(T) []T) []T {
	list, isSeen := []T{start}, map[T]bool{start: true}
	for i := 0; i < len(list); i++ {
		for _, next := range edges(list[i]) {
			if !isSeen[next] {
				list, isSeen[next] = append(list, next), true
			}
		}
	}
	return list[1:]
}

// family returns the ancestors and the descendants of a table.
func (w *ways) family(table sqlconn.Table) (above, below []sqlconn.Table) {
	return reach(table, func(t sqlconn.Table) []sqlconn.Table { return w.parents[t] }),
		reach(table, func(t sqlconn.Table) []sqlconn.Table { return w.children[t] })
}

// viewsOn returns the views that may read one of the tables directly.
func (w *ways) viewsOn(tables []sqlconn.Table) []*view {
	list := slices.Clone(w.views[""])
	for _, t := range tables {
		list = append(list, w.views[t.Name]...)
	}
	return slices.DeleteFunc(list, func(v *view) bool { return v.key == tables[0] })
}

// viewsAbove returns the views that name a view, or one of these.
func (w *ways) viewsAbove(v *view) []*view {
	return reach(v, func(below *view) []*view { return w.views[below.key.Name] })
}

// uses counts how often a view may read a column: by its name, by a star, or in a query that is unknown.
func (v *view) uses(column string) (n int) {
	if v.words == nil {
		return 1
	}
	column = strings.ToLower(column)
	for i, word := range v.words[1:] {
		if before := v.words[i]; word == column && before != "as" || word == "*" && slices.Contains([]string{"select", "distinct", "all", ",", "."}, before) {
			n++
		}
	}
	return n
}

// originsOf returns the words of a view and of the views below it, and the names that one of its columns may have there.
// A table has no words.
func (w *ways) originsOf(key sqlconn.Table, column string) (words map[string]bool, names []string) {
	words, names = map[string]bool{}, []string{strings.ToLower(column)}
	views := slices.DeleteFunc(slices.Clone(w.named[key.Name]), func(v *view) bool { return v.key != key })
	for i := 0; i < len(views); i++ {
		list := views[i].words
		for n, word := range list {
			if n > 0 && n+1 < len(list) && word == "as" && slices.Contains(names, list[n+1]) {
				names = append(names, list[n-1])
			}
			if !words[word] {
				words[word], views = true, append(views, w.named[word]...)
			}
		}
	}
	return words, names
}
