package sqlwrite

import (
	"context"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Removal says which old rows the run removes, by its mode or by its preSql.
func (w *Writer) Removal() plugins.Removal {
	if w.Config.Staging() {
		return plugins.Removal{Extent: plugins.RemovesAll, Key: "mode"}
	}
	return w.removalByPreSQL()
}

func (w *Writer) removalByPreSQL() plugins.Removal {
	r := sqltext.RemovalBy(w.Config.PreSQL.For(w.Quoted(w.Target)), sqltext.Table{Schema: w.Target.Schema, Name: w.Target.Name}, w.System.Quotes)
	if r.Extent != "" {
		r.Key = "preSql"
	}
	return r
}

// CountRemoved counts the old rows that the run removes, up to limit. It returns -1 if it cannot tell, as when the account may
// not read the table.
func (w *Writer) CountRemoved(ctx context.Context, limit int64) (int64, error) {
	query := "SELECT 1 AS one FROM " + w.Quoted(w.Target)
	switch r := w.Removal(); {
	case r.Extent == "":
		return 0, nil
	case r.Condition != "":
		query += " WHERE " + sqltext.Parenthesize(r.Condition)
	case r.Extent != plugins.RemovesAll:
		return -1, nil
	case w.Config.Staging():
		from, err := w.rowsOfPart(ctx)
		if from == "" || err != nil {
			return 0, err
		}
		query = "SELECT 1 AS one FROM " + from
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return 0, err
	}
	rows, err := w.Migrator.IfTargetExists(s).Query(ctx, "SELECT COUNT(*) FROM ("+w.System.Limit(query, int(limit))+") weft_removed")
	if w.System.IsTableMissing(err) { // the run creates it
		return 0, nil
	}
	switch err := w.System.WrapError("count the rows that the run removes from "+w.Target.String(), err); {
	case err != nil && plugins.ClassOf(err) == plugins.Transient:
		return 0, err
	case err != nil || len(rows) == 0 || rows[0][0] == nil:
		return -1, nil
	}
	return strconv.ParseInt(*rows[0][0], 10, 64)
}

// deletesFirst reports whether preSql deletes rows of the target. Jobs use it to load the same day again.
func (w *Writer) deletesFirst() bool {
	extent := w.removalByPreSQL().Extent
	return extent == plugins.RemovesAll || extent == plugins.RemovesSome
}

// DuplicateRows describes the rows that a repeated run would add again; "" if there are none. Inserted rows cannot be
// identified, so it assumes that they remain unless the table is empty or preSql deletes recent rows. A preSql that deletes
// only old rows must leave none.
func (w *Writer) DuplicateRows(ctx context.Context, ops []plugins.Op) (string, error) {
	same := func(op plugins.Op) bool { return op.Output == w.Target.String() }
	removal := w.removalByPreSQL()
	deletesThem := w.deletesFirst() && ledger.RemovesRecentRows(removal)
	if w.IrreversibleRows() == "" || deletesThem || !slices.ContainsFunc(ops, same) && len(ops) > 0 {
		return "", nil
	}
	query := "SELECT 1 FROM " + w.Quoted(w.Target)
	if removal.OnlyOld { // a row for which the condition is NULL stays too
		query += " WHERE CASE WHEN " + sqltext.Parenthesize(removal.Condition) + " THEN 1 ELSE 0 END = 0"
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	rows, err := s.Query(ctx, w.System.Limit(query, 1))
	if w.System.IsTableMissing(err) || err == nil && len(rows) == 0 {
		return "", nil
	}
	if err != nil {
		return "", w.System.WrapError("look for the rows of run "+w.Setup.Run, err)
	}
	return w.IrreversibleRows(), nil
}
