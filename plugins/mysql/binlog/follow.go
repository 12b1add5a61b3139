package binlog

import (
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// followedTable is what the statements of a log range have done to a table.
type followedTable struct {
	shape *tableShape
	// shadows are found by their names. They are in the schema of the table.
	shadows map[string]*shadowTable
	// isAltered says that an ALTER TABLE has given it a gap, which has not reached its children.
	isAltered bool
	// isMisread says that its changes were spooled with wrong columns.
	isMisread bool
}

// followed returns the state of a table at the current place in the log.
func (w *rangeReader) followed(t *loggedTable) *followedTable {
	if f := w.statements.followed[t]; f != nil {
		return f
	}
	f := &followedTable{shape: t.shape(), shadows: map[string]*shadowTable{}}
	if len(w.places[t]) > 0 { // the mark of another table may be at another position
		f = t.recall()
		t.followed = f
	}
	if w.statements.followed == nil {
		w.statements.followed = map[*loggedTable]*followedTable{}
	}
	w.statements.followed[t] = f
	return f
}

// isStopped reports whether a table has a gap. Its shape then stays that of the spooled changes.
func (w *rangeReader) isStopped(t *loggedTable) bool { return w.hasGap[t] || w.followed(t).isAltered }

// reshape gives a table other columns, which its shadow tables lack.
func (w *rangeReader) reshape(t *loggedTable, shape *tableShape) {
	f := w.followed(t)
	f.shape = shape
	clear(f.shadows)
	delete(w.known, t)
}

// alter applies the clauses of ALTER TABLE to a table.
func (w *rangeReader) alter(t *loggedTable, origin statementOrigin, clauses sqltext.Tokens, why string) {
	f := w.followed(t)
	a := &alteration{shape: f.shape.clone(), flavor: w.log.flavor, sqlMode: origin.sqlMode}
	if t.mark.At == "" { // only a history has a position in its mark
		a.current = t.shape()
	}
	switch keepsRows := a.keepsRows(clauses); {
	case keepsRows && a.addsColumn && w.isStream:
		// The stream ends before this statement. The run of the table then reads it, and proves that it has kept all values.
		for _, place := range w.places[t] {
			w.sink.Gap(place, "the columns of the source have changed")
		}
	case keepsRows && w.isStopped(t) && !a.shape.hasNewCascade:
	case keepsRows && !w.isStopped(t):
		w.reshape(t, a.shape)
	case f.shape.hasNotes && !clauses.Has("FOREIGN", "CONSTRAINT", "REFERENCES"):
		// ALTER TABLE does not cascade, and the cascades of the rows before it are known.
		f.isAltered = true
		for _, place := range w.places[t] {
			w.sink.Gap(place, why)
		}
	default:
		w.gap(t, why)
	}
	f.isMisread = f.isMisread || a.hasMisread
	if a.addsUniqueKey {
		w.addUniqueKey(t)
	}
}

// gapInCascades takes the place of followCascades for the rows of a table whose columns are unknown.
func (w *rangeReader) gapInCascades(t *loggedTable, op cdc.Op) {
	for _, c := range t.children {
		if op == cdc.Delete && c.onDelete || op == cdc.Update && c.onUpdate {
			w.gap(c.child, cascadeGap(t))
		}
	}
}
