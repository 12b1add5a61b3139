package binlog

import (
	"bytes"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The server does not log what a foreign key cascades. The sink may follow the cascade of a delete itself. Any other
// cascade is a gap of the child.

// deleteRule is what a foreign key does to a child whose parent is deleted.
type deleteRule struct {
	cdc.Cascade
	name          string
	parent, child *loggedTable
	// isUnclear says that weft has not found the action in the definition of the child.
	isUnclear bool
}

// addDeleteRule adds one column of a foreign key.
func addDeleteRule(rule deleteRule, column, reference string) {
	rules := &rule.parent.deleteRules
	at := slices.IndexFunc(*rules, func(r *deleteRule) bool { return r.child == rule.child && r.name == rule.name })
	if at < 0 {
		at = len(*rules)
		*rules = append(*rules, &rule)
	}
	(*rules)[at].Columns = append((*rules)[at].Columns, column)
	(*rules)[at].References = append((*rules)[at].References, reference)
}

// cascadesAmong returns cdc.TableState.Cascades for the tables of an Inspect.
func cascadesAmong(wanted []*loggedTable, names []cdc.Table) map[*loggedTable][]cdc.Cascade {
	found := map[*loggedTable][]cdc.Cascade{}
	for i, parent := range wanted {
		for _, rule := range parent.deleteRules {
			rule.Parent = names[i]
			found[rule.child] = append(found[rule.child], rule.Cascade)
		}
	}
	return found
}

// followsFrom reports whether the sink takes the deletes of a parent in place of the gaps of its children.
func (w *rangeReader) followsFrom(parent *loggedTable) bool {
	return slices.ContainsFunc(w.places[parent], func(i int) bool { return w.tables[i].FollowsCascades })
}

// followsInto reports whether the sink finds the rows of a child that a cascade has reached.
func (w *rangeReader) followsInto(child *loggedTable) bool {
	places := w.places[child]
	return len(places) > 0 && !slices.ContainsFunc(places, func(i int) bool { return !w.tables[i].FollowsCascades })
}

// gapInUnfollowed gives a gap to each descendant in which the sink cannot repeat a delete of a table. A gap lasts, so one
// call for each table is enough.
func (w *rangeReader) gapInUnfollowed(t *loggedTable) {
	if w.passed[t] {
		return
	}
	w.passed[t] = true
	for _, c := range t.children {
		if c.isEarlier && c.onDelete { // the sink does not know a foreign key that is gone
			w.gap(c.child, cascadeGap(t))
		}
	}
	for _, rule := range t.deleteRules {
		if rule.isUnclear || !w.followsInto(rule.child) || rule.SetsNull && rule.changesMore() {
			w.gap(rule.child, cascadeGap(t))
		} else if !rule.SetsNull {
			w.gapInUnfollowed(rule.child)
		}
	}
}

// gapInOtherPositions follows a cascade from a table on, while the tables of a read have different positions. A child gets a
// gap if only it or only its parent has this transaction already. The sink would miss its rows, or delete later ones.
func (w *rangeReader) gapInOtherPositions(t *loggedTable, isVisited map[*loggedTable]bool) {
	if isVisited[t] {
		return
	}
	isVisited[t] = true
	for _, rule := range t.deleteRules {
		if w.needsTransaction(t) != w.needsTransaction(rule.child) {
			w.gap(rule.child, cascadeGap(t))
		} else if !rule.SetsNull {
			w.gapInOtherPositions(rule.child, isVisited)
		}
	}
}

// needsTransaction reports whether the sink gets the changes of a table in the current transaction.
func (w *rangeReader) needsTransaction(t *loggedTable) bool {
	return slices.ContainsFunc(w.places[t], func(i int) bool { return !w.isBeforeStart[i] })
}

// changesMore reports whether a NULL in the columns may change a computed column, or cascade further.
func (r *deleteRule) changesMore() bool {
	isCleared := func(c cascade) bool {
		return c.onUpdate && slices.ContainsFunc(r.Columns, func(name string) bool { return strings.EqualFold(name, c.column) })
	}
	return slices.ContainsFunc(r.child.children, isCleared) || slices.ContainsFunc(r.child.traits, func(t columnTraits) bool { return !t.IsStored })
}

// followCascades finds the children that the last row of a map has changed. checksKeys is foreign_key_checks of its session.
func (w *rangeReader) followCascades(m *tableMap, checksKeys bool) {
	w.change.Cascades = false
	if w.change.Op == cdc.Delete && len(m.table.deleteRules) > 0 && w.followsFrom(m.table) {
		w.change.Cascades = checksKeys
		if checksKeys {
			w.gapInUnfollowed(m.table)
		}
		if checksKeys && slices.Contains(w.isBeforeStart, true) {
			w.gapInOtherPositions(m.table, map[*loggedTable]bool{})
		}
		return
	}
	for i, c := range m.table.children {
		cascades, at := w.change.Op == cdc.Delete && c.onDelete, m.referenced[i]
		if w.change.Op == cdc.Update && c.onUpdate {
			cascades = at < 0 || !bytes.Equal(m.before[at], m.after[at]) || m.before[at] != nil && m.after[at] == nil
		}
		if cascades && !w.hasGap[c.child] {
			w.gap(c.child, cascadeGap(m.table))
		}
	}
}

func cascadeGap(parent *loggedTable) string {
	return "a change of " + parent.name.Name + " may have cascaded through a foreign key, which the server does not log"
}
