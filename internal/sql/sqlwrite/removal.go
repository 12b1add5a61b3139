package sqlwrite

import (
	"context"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Removal is plugins.TargetInfo.Removal.
func (w *Writer) Removal() plugins.Removal {
	if w.Config.Staging() {
		return plugins.Removal{Extent: plugins.RemovesAll, Key: "mode"}
	}

	r := sqltext.RemovalBy(w.Config.PreSQL.For(w.quoted(w.Target)), sqltext.Table{Schema: w.Target.Schema, Name: w.Target.Name}, w.System.Quotes)
	if r.Extent != "" {
		r.Key = "preSql"
	}
	return r
}

// CountRemoved is plugins.TargetInfo.CountRemoved. The account of a writer may lack the permission to read.
func (w *Writer) CountRemoved(ctx context.Context, limit int64) (int64, error) {
	query := "SELECT 1 AS one FROM " + w.quoted(w.Target)
	switch r := w.Removal(); {
	case r.Extent == "":
		return 0, nil
	case r.Condition != "":
		query += " WHERE " + sqltext.Parenthesize(r.Condition)
	case r.Extent != plugins.RemovesAll:
		return -1, nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return 0, err
	}
	rows, err := w.ifTargetExists(s).Query(ctx, "SELECT COUNT(*) FROM ("+w.System.Limit(query, int(limit))+") weft_removed")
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
