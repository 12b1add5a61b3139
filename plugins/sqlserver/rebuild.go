package sqlserver

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// A table is built anew in place, in one transaction. So it keeps even the permissions that the account cannot see, and
// the server refuses the change while an unknown object needs a column.

var rebuilder = &sqldb.Rebuilder{Run: rebuild, FindLoss: refuseProtected, KeyText: keyDigest, KeepsValues: keepsValues}

// withShortWaits is sqldb.System.WithShortWaits.
func withShortWaits(ctx context.Context, c sqldb.Conn, run func() error) error {
	usual, err := queryValue(ctx, c.Query, "SELECT @@LOCK_TIMEOUT")
	if err == nil {
		err = execAll(ctx, c, "SET LOCK_TIMEOUT 2000")
	}
	if err != nil {
		return err
	}
	err = run()
	return cmp.Or(err, execAll(ctx, c, "SET LOCK_TIMEOUT "+usual))
}

// refuseProtected refuses a table whose old values the account may not see. A changed column could also lose its mask.
func refuseProtected(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	const query = "SELECT 'a masked column' FROM sys.masked_columns WHERE object_id = OBJECT_ID(@p1) " +
		"UNION ALL SELECT 'a security policy' FROM sys.security_predicates WHERE target_object_id = OBJECT_ID(@p1)"
	part, err := queryValue(ctx, c.Query, query, t.Quoted(quotes))
	switch {
	case isTableMissing(err): // both came with SQL Server 2016
		return "", nil
	case part == "":
		return "", err
	}
	return "", sqlconn.Fatal("", plugins.ReasonSchema, "remove that for one run, or copy the rows into a new table",
		"weft cannot rebuild table %s: it has %s", t, part)
}

// refuseHiddenRows finds a security policy that the account may not see, because the catalog counts more rows than a
// query. TRUNCATE would remove these rows. The count of the catalog can be wrong, so it matters only for such an account.
func refuseHiddenRows(ctx context.Context, c sqldb.Conn, t sqlconn.Table, visible string) error {
	const query = "SELECT QUOTENAME(DB_NAME()) WHERE HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'VIEW DEFINITION') = 0"
	database, err := queryValue(ctx, c.Query, query)
	if err != nil || database == "" {
		return err
	}
	stored, err := rowCount(ctx, c, t)
	if err != nil || strconv.FormatInt(stored, 10) == visible {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonPermission, "let weft see the policies: GRANT VIEW DEFINITION ON DATABASE::"+database+" TO <user>",
		"weft cannot rebuild table %s: the account sees %s of its %d rows, so a security policy may hide some", t, visible, stored)
}

func rebuild(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	return r.Patiently(ctx, func() error {
		return sqldb.WithTransaction(ctx, s, func() error { return rebuildInTransaction(ctx, s, r) })
	})
}

func rebuildInTransaction(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	table, old := r.Have.Name.Quoted(quotes), r.Spare.Quoted(quotes)
	if err := r.Confirm(ctx); err != nil {
		return err
	}
	if err := execAll(ctx, s, refillLock); err != nil {
		return err
	}
	visible, err := queryValue(ctx, s.Query, "SELECT COUNT_BIG(*) FROM "+table+" WITH (TABLOCKX, HOLDLOCK)")
	if err != nil {
		return err
	}
	if err := refuseHiddenRows(ctx, s, r.Have.Name, visible); err != nil {
		return err
	}
	triggers, err := sqlconn.FirstColumn(s.Query(ctx, triggersQuery, table))
	if err != nil {
		return err
	}
	var before, after []string
	if r.NeedsOldRows() {
		before = append(before, "SELECT * INTO "+old+" FROM "+table)
		after = append(after, "DROP TABLE "+old)
	}
	for _, name := range triggers {
		before = append(before, "ALTER TABLE "+table+" DISABLE TRIGGER "+quotes.Quote(name))
		after = append(after, "ALTER TABLE "+table+" ENABLE TRIGGER "+quotes.Quote(name))
	}
	if err := execAll(ctx, s, before...); err != nil {
		return err
	}
	dropped, err := reshape(ctx, s, r)
	if err != nil {
		return err
	}
	if err := r.Fill(ctx, table, old); err != nil {
		return err
	}
	for _, index := range dropped {
		if err := index.restore(ctx, s, r); err != nil {
			return err
		}
	}
	if err := execAll(ctx, s, after...); err != nil {
		return err
	}
	return refreshViews(ctx, s, r.Have.Name, 0)
}

// reshape empties the table, and gives it its new columns and key. It returns the dropped indexes of the user. Those of
// weft come back from the design. Unlike DELETE, TRUNCATE cannot reach the rows of another table.
func reshape(ctx context.Context, c sqldb.Conn, r *sqldb.Rebuild) (dropped []index, _ error) {
	changes := columnChanges(r)
	if err := checkColumnPermissions(ctx, c, r, changes); err != nil {
		return nil, err
	}
	indexes, err := readIndexes(ctx, c.Query, r.Have.Name)
	if err != nil {
		return nil, err
	}
	changed := r.Touched()
	for _, change := range changes {
		changed = append(changed, change.New.Name)
	}
	statements := []string{"TRUNCATE TABLE " + r.Have.Name.Quoted(quotes)}
	key := index{Index: sqlcatalog.Index{IsPrimary: true}, clustered: !slices.ContainsFunc(indexes, func(x index) bool { return x.clustered || !x.isBTree })}
	for _, x := range indexes {
		switch {
		case x.IsPrimary && (r.ChangesKey || x.uses(changed)):
			key = x
		case !x.IsPrimary && r.IsOwn(x.Name):
		case !x.IsPrimary && (x.IsUnique || x.uses(changed)):
			dropped = append(dropped, x)
		default:
			continue
		}
		statements = append(statements, x.dropSQL(r.Have.Name))
	}
	statements = append(statements, ddl{sqlddl.Standard{Quotes: quotes}}.redefine(r.Have.Name, changes, r.Dropped)...)
	if r.ChangesKey {
		key.Columns = nil
		for _, name := range r.Design.Key {
			key.Columns = append(key.Columns, sqlcatalog.IndexColumn{Name: name})
		}
	}
	if len(key.Columns) > 0 {
		statements = append(statements, key.createSQL(r.Have.Name))
	}
	return dropped, explainObstacle("change the table", execAll(ctx, c, statements...))
}

// explainObstacle says what to do about an object of the user that the server names in its refusal.
func explainObstacle(op string, err error) error {
	if err == nil {
		return nil
	}
	wrapped := wrapError(op, err)
	if plugins.ClassOf(wrapped) == plugins.Transient || plugins.ReasonOf(wrapped) == plugins.ReasonPermission {
		return wrapped
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, "the table is as it was. Drop or change what is in the way, and run the job again",
		"the table must be rebuilt, but weft cannot %s: %w", op, oneLine{err})
}

// viewsAbove selects the views, as o, that use a table or a view. The function needs the schema.
func viewsAbove(t sqlconn.Table) string {
	name := textLiteral(t.Quoted(quotes))
	if t.Schema == "" {
		name = "QUOTENAME(SCHEMA_NAME()) + N'.' + " + name
	}
	return "sys.dm_sql_referencing_entities(" + name + ", N'OBJECT') e JOIN sys.objects o ON o.object_id = e.referencing_id " +
		"WHERE o.type = 'V' AND OBJECTPROPERTY(o.object_id, 'IsSchemaBound') = 0"
}

// refreshViews gives the views above a table its new columns. Otherwise one with SELECT * could show values under the
// name of another column.
func refreshViews(ctx context.Context, c sqldb.Conn, t sqlconn.Table, depth int) error {
	const deepestView = 32
	rows, err := c.Query(ctx, "SELECT SCHEMA_NAME(o.schema_id), o.name FROM "+viewsAbove(t))
	if err != nil || depth == deepestView {
		return err
	}
	for _, row := range rows {
		var view sqlconn.Table
		sqlconn.Scan(row, &view.Schema, &view.Name)
		if _, err := c.Exec(ctx, "EXEC sys.sp_refreshview @p1", view.Quoted(quotes)); err != nil {
			return explainObstacle(fmt.Sprint("refresh view ", view), err)
		}
		if err := refreshViews(ctx, c, view, depth+1); err != nil {
			return err
		}
	}
	return nil
}
