package binlog

import (
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// pt-online-schema-change and gh-ost create a shadow table like the original, alter it, fill it, and swap the two. The log
// shows what the ALTER does to a row. It cannot show that each row was copied, so weft relies on these two tools for
// that, and knows them by their triggers and by the comment in the swap.

// shadowTable is the copy of a table with a history. It is forgotten as soon as its rows may differ from the original's.
type shadowTable struct {
	Shape *tableShape `json:"shape"`
	// Triggers are those of pt-online-schema-change that fill it, by their names.
	Triggers map[string]bool `json:"triggers,omitempty"`
}

// perconaTriggers counts those for INSERT, UPDATE and DELETE.
const perconaTriggers = 3

// ghostSwap begins the statement with which gh-ost swaps the tables.
const ghostSwap = "rename /* gh-ost */ table "

// originalOf returns the table with a history for which a tool would choose this name, with this end.
func (w *rangeReader) originalOf(name sqlconn.Table, suffix string) *loggedTable {
	stem, ok := strings.CutSuffix(name.Name, suffix)
	for ok {
		stem, ok = strings.CutPrefix(stem, "_") // a tool adds underscores until the name is free
		t := w.log.tables[sqlconn.Table{Schema: name.Schema, Name: stem}]
		if ok && t != nil && w.followed(t).shape.hasNotes {
			return t
		}
	}
	return nil
}

// The ends of the names of shadow tables.
const perconaSuffix, ghostSuffix = "_new", "_gho"

// shadowAt returns the shadow table with a name, and the list that has it. Both are nil if there is none.
func (w *rangeReader) shadowAt(name sqlconn.Table) (*shadowTable, map[string]*shadowTable) {
	for _, suffix := range []string{perconaSuffix, ghostSuffix} {
		if t := w.originalOf(name, suffix); t != nil {
			shadows := w.followed(t).shadows
			return shadows[name.Name], shadows
		}
	}
	return nil, nil
}

func (w *rangeReader) forgetShadow(name sqlconn.Table) {
	_, shadows := w.shadowAt(name)
	delete(shadows, name.Name)
}

// addCreatedTable notices the first steps of a tool. pt-online-schema-change repeats the definition of the original.
func (w *rangeReader) addCreatedTable(database string, name sqlconn.Table, rest sqltext.Tokens) {
	w.forgetShadow(name)
	if t := w.originalOf(name, perconaSuffix); t != nil {
		f := w.followed(t)
		f.shadows[name.Name] = &shadowTable{Shape: f.shape.clone()}
	}
	if t := w.originalOf(name, ghostSuffix); t != nil && rest.Skip("LIKE") && w.log.tables[w.nameAt(&rest, database)] == t {
		f := w.followed(t)
		f.shadows[name.Name] = &shadowTable{Shape: f.shape.clone()}
	}
}

// alterShadow judges an ALTER TABLE as if the original got it.
func (w *rangeReader) alterShadow(origin statementOrigin, name sqlconn.Table, clauses sqltext.Tokens) {
	shadow, shadows := w.shadowAt(name)
	if shadow == nil {
		return
	}
	a := &alteration{shape: shadow.Shape.clone(), flavor: w.log.flavor, sqlMode: origin.sqlMode, dropsMisfits: true}
	shadow.Shape = a.shape
	if !a.keepsRows(clauses) {
		delete(shadows, name.Name)
	}
}

// addCreatedTrigger takes the statement from the name of the trigger on.
func (w *rangeReader) addCreatedTrigger(database string, s sqltext.Tokens) {
	_, trigger := s.ReadTable(database)
	if !strings.HasPrefix(trigger, "pt_osc_") || !s.Has("INTO", "FROM") {
		return
	}
	s = s[s.Index("INTO", "FROM")+1:]
	if shadow, _ := w.shadowAt(w.nameAt(&s, database)); shadow != nil {
		triggers := map[string]bool{trigger: true}
		maps.Copy(triggers, shadow.Triggers)
		shadow.Triggers = triggers
	}
}

// addDroppedTrigger forgets a shadow table that no longer gets the changes of its original.
func (w *rangeReader) addDroppedTrigger(database string, s sqltext.Tokens) {
	schema, trigger := s.ReadTable(database)
	for t := range w.places {
		if t.name.Schema == w.log.nameOf(schema, "").Schema {
			maps.DeleteFunc(w.followed(t).shadows, func(_ string, shadow *shadowTable) bool { return shadow.Triggers[trigger] })
		}
	}
}

// swap reports whether the names of RENAME TABLE put a shadow table in the place of its original. It trusts
// pt-online-schema-change and gh-ost to have copied each row, because only a comparison could check that.
func (w *rangeReader) swap(origin statementOrigin, names []sqlconn.Table) bool {
	if len(names) != 4 || names[0] != names[3] || names[0].Schema != names[2].Schema || w.log.tables[names[0]] == nil {
		return false
	}
	t := w.log.tables[names[0]]
	f := w.followed(t)
	shadow := f.shadows[names[2].Name]
	if shadow == nil || !origin.isGhostSwap && len(shadow.Triggers) != perconaTriggers || w.isStopped(t) {
		return false
	}
	shadow.Shape.hasNewCascade = f.shape.hasNewCascade
	w.reshape(t, shadow.Shape)
	return true
}
