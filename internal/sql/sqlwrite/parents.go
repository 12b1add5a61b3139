package sqlwrite

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Parents finds the foreign keys that tie the load of a table to that of others.
type Parents struct {
	// Query returns a row for each foreign key from a table to another one: its name, the other table, whether a DELETE
	// there changes rows here, and whether the session checks the key.
	Query func(ctx context.Context, c Conn, t sqlconn.Table) ([][]*string, error)
	// Unchecked is the statement after which a session checks no foreign keys, and Empty the preSql that empties a table then.
	Unchecked, Empty string
}

// replaceHint says how to replace the rows of tables with foreign keys.
func (p Parents) replaceHint() string {
	if p.Unchecked == "" {
		return `turn the foreign keys off, and use mode direct with a preSql that empties the table. For weft copy, add --writer mode=direct --writer 'preSql=DELETE FROM @table'`
	}
	return fmt.Sprintf(`to replace the rows of such tables, give the writer "mode": "direct", "session": [%q] and "preSql": [%q]. `+
		`For weft copy, add --writer mode=direct --writer 'session=%[1]s' --writer 'preSql=%[2]s'`, p.Unchecked, p.Empty)
}

var truncatesCascade = lazyregexp.New(`(?is)^\s*truncate\s.*\scascade\b`)

// checkParents looks at the foreign keys of an existing table in a run with many tables, which are loaded in no fixed order.
// If the run deleted the rows of a parent after it had loaded this table, a cascade would remove rows unnoticed.
func (w *Writer) checkParents(ctx context.Context) ([]plugins.Finding, error) {
	parents := w.System.Parents
	if w.Setup.Table == "" || parents.Query == nil || w.plan != nil && w.plan.Creates {
		return nil, nil
	}
	rows, err := parents.Query(ctx, w.session, w.Target)
	if err != nil {
		return nil, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
	}
	deletes := w.deletesFirst() || w.Config.Writes() == Replace && !w.System.NeedsWholeKey
	hint := parents.replaceHint()
	var found []plugins.Finding
	for _, row := range rows {
		var key, parent string
		var cascades, isChecked bool
		sqlconn.Scan(row, &key, &parent, &cascades, &isChecked)
		switch {
		case slices.ContainsFunc(w.Config.PreSQL, truncatesCascade().MatchString), deletes && cascades && isChecked:
			return []plugins.Finding{sqlddl.Failure(hint, "table %s has the foreign key %s: if the run removed the rows of %s later, those of %[1]s would be lost", w.Target, key, parent)}, nil
		case w.Config.Staging():
			return []plugins.Finding{sqlddl.Failure(hint, "table %s has the foreign key %s, which a swap of tables would lose", w.Target, key)}, nil
		case isChecked && found == nil:
			found = append(found, sqlddl.Warning(fmt.Sprintf(`"session": [%q] loads them unchecked`, parents.Unchecked),
				"the table has foreign keys, and tables are loaded in no fixed order: a row is dirty if its parent is not there yet"))
		}
	}
	return found, nil
}
