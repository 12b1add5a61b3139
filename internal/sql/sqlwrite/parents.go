package sqlwrite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

var truncatesCascade = lazyregexp.New(`(?is)^\s*truncate\s.*\scascade\b`)

// checkParents returns what the plan says about the table's foreign keys.
func (w *Writer) checkParents(ctx context.Context) ([]plugins.Finding, error) {
	found, err := w.warnOfSuspensions(ctx)
	if err != nil {
		return nil, err
	}
	more, err := w.checkCascades(ctx)
	return append(found, more...), err
}

// checkCascades looks at the foreign keys of an existing table in a run with many tables. If the run deleted the rows of a parent
// after it had loaded this table, a cascade would remove rows unnoticed.
func (w *Writer) checkCascades(ctx context.Context) ([]plugins.Finding, error) {
	parents := w.System.Parents
	if w.Setup.Table == "" || parents.Query == nil || w.Migrator.Plan != nil && w.Migrator.Plan.Creates || w.MayRefill() && len(w.Config.PreSQL) == 0 {
		return nil, nil
	}
	rows, err := parents.Query(ctx, w.DB.Session(), w.Target)
	if err != nil {
		return nil, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
	}
	deletes, hint := w.deletesRows(), parents.ReplaceHint()
	var found []plugins.Finding
	for _, row := range rows {
		var key, parent string
		var cascades, isChecked bool
		sqlconn.Scan(row, &key, &parent, &cascades, &isChecked)
		switch {
		case slices.ContainsFunc(w.Config.PreSQL, truncatesCascade().MatchString), deletes && cascades && isChecked:
			return []plugins.Finding{sqlddl.Failure(hint, "table %s has the foreign key %s: if the run removed the rows of %s later, those of %[1]s would be lost", w.Target, key, parent)}, nil
		case deletes && isChecked && found == nil:
			found = append(found, sqlddl.Warning(fmt.Sprintf(`"session": [%q] loads them unchecked`, parents.Unchecked),
				"the table has foreign keys, and tables that are emptied are loaded in no fixed order: a row is dirty if its parent is not there yet"))
		}
	}
	return found, nil
}

// deletesRows reports whether the load runs a DELETE, which foreign keys restrict or pass on.
func (w *Writer) deletesRows() bool {
	return w.deletesFirst() || w.Config.Writes() == sqlconfig.Replace && !w.System.NeedsWholeKey
}

// FindParents lets a run with many tables load parents before their children. Foreign keys give no order to tables that lose
// their rows: a parent must not be emptied before checkParents has refused its child.
func (w *Writer) FindParents(ctx context.Context) (table string, parents []string, _ error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", nil, err
	}
	names := w.System.Parents.Names
	if names == nil {
		names = w.inspectedParents
	}
	rows, err := names(ctx, s, w.Target)
	if err != nil || len(rows) == 0 {
		return "", nil, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
	}
	notes, err := w.DB.Suspensions(ctx)
	if err != nil {
		return "", nil, err
	}
	for _, n := range notes {
		if n.Key.Definition != "" && n.Key.Parent != sqlconn.Text(rows[0][0]) { // the catalog may lack it until Prepare
			rows = append(rows, []*string{&n.Key.Parent, new("1")})
		}
	}
	for i, row := range rows {
		var name string
		var isByKey bool
		sqlconn.Scan(row, &name, &isByKey)
		switch name = w.withDatabase(name); {
		case i == 0:
			table = name
		case !isByKey || !w.deletesRows() && !w.Config.Staging():
			parents = append(parents, name)
		}
	}
	return table, parents, nil
}

// withDatabase makes a name of Parents.Names unique among the databases of a server.
func (w *Writer) withDatabase(name string) string { return w.Endpoint.Targets[0].Database + "/" + name }

// inspectedParents names a table and its parents, for a system without Parents.Names. It finds the parents in the table's own
// schema.
func (w *Writer) inspectedParents(ctx context.Context, _ sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
	if w.System.DDL == nil {
		return nil, nil
	}
	d, err := w.DB.ConnectDDL(ctx)
	if err != nil {
		return nil, err
	}
	if place, err := d.Dialect.Locate(ctx, d.Conn.Query, t); err != nil || place.Identity == "" {
		return nil, err
	}
	have, err := d.Dialect.Inspect(ctx, d.Conn.Query, t)
	if err != nil {
		return nil, err
	}
	row := func(name string) []*string { return []*string{new(strings.ToLower(t.Schema + "." + name)), new("1")} }
	rows := [][]*string{row(t.Name)}
	for _, k := range have.ForeignKeys {
		if !strings.EqualFold(k.Table, t.Name) {
			rows = append(rows, row(k.Table))
		}
	}
	return rows, nil
}
