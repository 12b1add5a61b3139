package binlog

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// A MERGE table has the rows of some MyISAM tables. The log shows a change through it only under its own name.

// mergeTables is what a rangeReader knows of such tables.
type mergeTables struct {
	// parts are the MyISAM tables of the log range. Without any, the rest stays empty.
	parts []*loggedTable
	// mapped has the number of columns of each table in the current transaction.
	mapped map[sqlconn.Table]int
	// engines has "" for a table that the account does not see.
	engines map[sqlconn.Table]string
}

const partEngine = "myisam"

func (w *rangeReader) engineOf(ctx context.Context, name sqlconn.Table) (string, error) {
	engine, ok := w.merges.engines[name]
	if ok {
		return engine, nil
	}
	rows, err := w.log.rowsAbout(ctx, name, "COALESCE(engine, table_type)", "tables", "table_schema", "table_name")
	if len(rows) > 0 {
		engine = strings.ToLower(sqlconn.Text(rows[0][0]))
	}
	if err == nil && len(w.merges.engines) < maxAnswers {
		w.merges.engines[name] = engine
	}
	return engine, err
}

func mergeGap(name sqlconn.Table) string {
	return "it may have changed through " + name.String() + ", which is a MERGE table, or which the account does not see"
}

// noteMapped follows each table map. The server maps a MERGE table, and then its parts, which have as many columns.
func (w *rangeReader) noteMapped(ctx context.Context, name sqlconn.Table, columns int) error {
	if len(w.merges.parts) == 0 {
		return nil
	}
	w.merges.mapped[name] = columns
	t := w.log.tables[name]
	if t == nil || t.engine != partEngine {
		return nil
	}
	for other, count := range w.merges.mapped {
		if other == name || count != columns {
			continue
		}
		engine, err := w.engineOf(ctx, other)
		if err != nil {
			return err
		}
		if engine == serverfacts.MergeEngine || engine == "" {
			w.gap(t, mergeGap(other))
		}
	}
	return nil
}

// noteTruncated follows each TRUNCATE, which empties all parts of a MERGE table. An unknown table counts only in its own
// database, because the account rarely sees the others.
func (w *rangeReader) noteTruncated(ctx context.Context, name sqlconn.Table) error {
	if len(w.merges.parts) == 0 {
		return nil
	}
	engine, err := w.engineOf(ctx, name)
	if err != nil {
		return err
	}
	for _, t := range w.merges.parts {
		if engine == serverfacts.MergeEngine || engine == "" && t.name.Schema == name.Schema {
			w.gap(t, mergeGap(name))
		}
	}
	return nil
}
