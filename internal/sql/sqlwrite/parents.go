package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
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
	isCreated := w.Migrator.Plan != nil && w.Migrator.Plan.Creates
	isRefilledWithoutKeys := w.MayRefill() && len(w.Config.PreSQL) == 0
	if w.Setup.Table == "" || parents.Unchecked == "" || isCreated || isRefilledWithoutKeys {
		return nil, nil
	}
	const details = sqlcatalog.WithParent | sqlcatalog.WithActions | sqlcatalog.WithSession
	keys, err := w.System.ForeignKeys(ctx, w.DB.Session(), sqlcatalog.KeysFrom(w.Target, details))
	if err != nil {
		return nil, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
	}
	truncatesChildren := slices.ContainsFunc(w.Config.PreSQL, truncatesCascade().MatchString)
	var found []plugins.Finding
	for _, k := range keys.ToOtherTables() {
		checksDeletes := k.IsChecked && w.deletesRows()
		switch {
		case truncatesChildren, checksDeletes && k.OnDelete.ChangesChildren():
			return []plugins.Finding{sqlddl.Failure(parents.ReplaceHint(), "table %s has the foreign key %s: if the run removed the rows of %s later, those of %[1]s would be lost",
				w.Target, k.Name, cmp.Or(k.PrintedParent, k.Parent.Name))}, nil
		case checksDeletes && found == nil:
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
	lineage, err := w.lineage(ctx)
	if err != nil || lineage.ID == "" {
		return "", nil, err
	}
	notes, err := w.DB.Suspensions(ctx)
	if err != nil {
		return "", nil, err
	}
	for _, n := range notes {
		if n.Key.Definition != "" && n.Key.Parent != lineage.ID { // the catalog may lack it until Prepare
			lineage.Parents = append(lineage.Parents, n.Key.Parent)
		}
	}
	earlier := lineage.Ancestors
	if losesRows := w.deletesRows() || w.Config.ReplacesTable(); !losesRows {
		earlier = append(earlier, lineage.Parents...)
	}
	for _, id := range earlier {
		parents = append(parents, w.withDatabase(id))
	}
	return w.withDatabase(lineage.ID), parents, nil
}

func (w *Writer) lineage(ctx context.Context) (sqlcatalog.Lineage, error) {
	lineage, err := w.DB.ListedLineage(ctx)
	if err != nil || lineage.ID != "" {
		return lineage, err
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return lineage, err
	}
	readLineage := w.System.Parents.Lineage
	if readLineage == nil {
		readLineage = w.lineageInSchema
	}
	lineage, err = readLineage(ctx, s, w.Target)
	return lineage, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
}

// withDatabase makes a name of sqlcatalog.Lineage unique among the databases of a server.
func (w *Writer) withDatabase(name string) string { return w.Endpoint.Targets[0].Database + "/" + name }

// lineageInSchema serves a system without Parents.Lineage. It takes each parent for a table in the schema of its child.
func (w *Writer) lineageInSchema(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlcatalog.Lineage, error) {
	if w.System.DDL == nil || w.System.ForeignKeys == nil {
		return sqlcatalog.Lineage{}, nil
	}
	d, err := w.DB.ConnectDDL(ctx)
	if err != nil {
		return sqlcatalog.Lineage{}, err
	}
	if place, err := d.Dialect.Locate(ctx, d.Conn.Query, t); err != nil || place.Identity == "" {
		return sqlcatalog.Lineage{}, err
	}
	keys, err := w.System.ForeignKeys(ctx, c, sqlcatalog.KeysFrom(t, sqlcatalog.WithParent|sqlcatalog.WithSession))
	idOf := func(other sqlconn.Table) string { return strings.ToLower(t.Schema + "." + other.Name) }
	return sqlcatalog.LineageOf(idOf(t), keys, idOf), err
}
