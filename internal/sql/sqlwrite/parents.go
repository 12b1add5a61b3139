package sqlwrite

import (
	"context"
	"fmt"
	"slices"
	"strings"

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
	// Names returns a row for a table, and then one for each table that it refers to or inherits from. Each has the server's
	// name for that table, and whether a foreign key leads to it. A missing table has no rows.
	Names func(ctx context.Context, c Conn, t sqlconn.Table) ([][]*string, error)
	// SelfKeys returns a row for each column of a foreign key from a table to itself: the key's name, the column, and the one
	// to which it refers. Only a server that checks each row of a statement at once needs it.
	SelfKeys func(ctx context.Context, c Conn, t sqlconn.Table) ([][]*string, error)
	// Orphans returns the tables with rows that refer to a row which a table lacks. Only a system that replaces rows without
	// checking foreign keys has it.
	Orphans func(ctx context.Context, c Conn, t sqlconn.Table) ([]string, error)
	// Unchecked is the statement after which a session checks no foreign keys, and Empty the preSql that empties a table then.
	Unchecked, Empty string
	// Unprivileged says what to do if the account may not run Unchecked. It is empty if every account may.
	Unprivileged string
}

// replaceHint says how to replace the rows of tables with foreign keys.
func (p Parents) replaceHint() string {
	if p.Unchecked == "" {
		return `turn the foreign keys off, and use mode direct with a preSql that empties the table. For weft copy, add --writer mode=direct --writer 'preSql=DELETE FROM @table'`
	}
	hint := fmt.Sprintf(`to replace the rows of such tables, give the writer "mode": "direct", "session": [%q] and "preSql": [%q]. `+
		`For weft copy, add --writer mode=direct --writer 'session=%[1]s' --writer 'preSql=%[2]s'`, p.Unchecked, p.Empty)
	if p.Unprivileged != "" {
		hint += ". " + p.Unprivileged
	}
	return hint
}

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
	if w.Setup.Table == "" || parents.Query == nil || w.plan != nil && w.plan.Creates || w.mayRefill() && len(w.Config.PreSQL) == 0 {
		return nil, nil
	}
	rows, err := parents.Query(ctx, w.session, w.Target)
	if err != nil {
		return nil, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
	}
	deletes, hint := w.deletesRows(), parents.replaceHint()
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
	return w.deletesFirst() || w.Config.Writes() == Replace && !w.System.NeedsWholeKey
}

var _ plugins.ParentFinder = (*Writer)(nil)

// FindParents lets a run with many tables load parents before their children. Foreign keys give no order to tables that lose
// their rows: a parent must not be emptied before checkParents has refused its child.
func (w *Writer) FindParents(ctx context.Context) (table string, parents []string, _ error) {
	s, err := w.Connect(ctx)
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
	notes, err := w.suspensions(ctx)
	if err != nil {
		return "", nil, err
	}
	for _, n := range notes {
		if n.key.Definition != "" && n.key.Parent != sqlconn.Text(rows[0][0]) { // the catalogue may lack it until Prepare
			rows = append(rows, []*string{&n.key.Parent, new("1")})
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
func (w *Writer) withDatabase(name string) string { return w.endpoint.Targets[0].Database + "/" + name }

// inspectedParents is Parents.Names for a system without one. It finds the parents in the table's own schema.
func (w *Writer) inspectedParents(ctx context.Context, _ Conn, t sqlconn.Table) ([][]*string, error) {
	if w.System.DDL == nil {
		return nil, nil
	}
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return nil, err
	}
	if place, err := cr.dialect.Locate(ctx, cr.conn.Query, t); err != nil || place.Identity == "" {
		return nil, err
	}
	have, err := cr.dialect.Inspect(ctx, cr.conn.Query, t)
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
