package sqlite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// This file has all SQL that reads foreign keys. The other files derive their views from readForeignKeys.

// asDeclared spells a parent and its columns as their own table does, and not as the key does. A reference is then empty if
// its column does not exist. The look-up of each parent goes through all tables.
const asDeclared = sqlcatalog.FirstOwnDetail

// readForeignKeys returns the keys of a scope, the newest of each table first. The catalog has no names, so the name of a
// key is its number in its table. A key without references refers to the primary key.
func readForeignKeys(ctx context.Context, query sqlcatalog.Query, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	const (
		allTables = "main.sqlite_schema s, "
		isTable   = "s.type = 'table'"
		isParent  = `lower(k."table") = lower(?1)`
		isChild   = "s.name = ?1 COLLATE NOCASE"
	)
	child, tables, condition, args := "s.name", allTables, isTable, []any{scope.Table.Name}
	switch scope.Reach {
	case sqlcatalog.All:
		args = nil
	case sqlcatalog.From:
		child, tables, condition = "?1", "", "true"
	case sqlcatalog.To:
		condition += " AND " + isParent
	case sqlcatalog.Touching:
		condition += " AND (" + isChild + " OR " + isParent + ")"
	case sqlcatalog.InSchema:
		condition += " AND (?1 = '' OR " + isChild + ")"
	}
	parent, reference, isChecked := `k."table"`, `k."to"`, "false"
	switch {
	case scope.Has(asDeclared):
		parent = `coalesce((SELECT name FROM pragma_table_list(k."table") WHERE schema = 'main'), k."table")`
		reference = `(SELECT name FROM pragma_table_info(k."table", 'main') WHERE coalesce(name = k."to" COLLATE NOCASE, pk = k.seq + 1))`
	case scope.Has(sqlcatalog.WithReferences):
		reference = `coalesce(k."to", (SELECT name FROM pragma_table_info(k."table", 'main') WHERE pk = k.seq + 1))`
	}
	if scope.Has(sqlcatalog.WithSession) {
		isChecked = "(SELECT foreign_keys FROM pragma_foreign_keys)"
	}
	rows, err := query(ctx, "SELECT "+child+", k.id, "+parent+`, k."from", `+reference+", k.on_delete, k.on_update, "+isChecked+
		" FROM "+tables+"pragma_foreign_key_list("+child+", 'main') k WHERE "+condition+" ORDER BY 1, k.id, k.seq", args...)
	keys := make(sqlcatalog.ForeignKeys, len(rows))
	for i, row := range rows {
		k := sqlcatalog.ForeignKey{Columns: make([]string, 1), References: make([]string, 1), IsValid: true, IgnoresCase: true}
		var onDelete, onUpdate string
		sqlconn.Scan(row, &k.Child.Name, &k.Name, &k.Parent.Name, &k.Columns[0], &k.References[0], &onDelete, &onUpdate, &k.IsChecked)
		k.OnDelete, k.OnUpdate = sqlcatalog.ActionOf(onDelete), sqlcatalog.ActionOf(onUpdate)
		keys[i] = k
	}
	return sqlcatalog.MergeColumns(keys), err
}

// targetForeignKeys implements sqldb.System.ForeignKeys. No key is enforced, because the session of a sync checks none.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	keys, err := readForeignKeys(ctx, c.Query, scope)
	for i := range keys {
		keys[i].Name = "number " + keys[i].Name
	}
	return keys, err
}

// suspendableKeys implements sqldb.Suspender.Keys, with one key for each parent. In a session without checks it follows the
// keys from table to table, to find those on a cycle. One recursive query does that, because readForeignKeys would need a
// statement for each table on the way.
func suspendableKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (keys []sqldb.SuspendedKey, _ error) {
	rows, err := c.Query(ctx, `WITH RECURSIVE way (parent, reached) AS (
			SELECT lower("table"), lower("table") FROM pragma_foreign_key_list(?1)
			UNION SELECT parent, lower(k."table") FROM way, pragma_foreign_key_list(reached) k, pragma_foreign_keys WHERE NOT foreign_keys)
		SELECT parent, max(reached = lower(?1)) FROM way GROUP BY parent`, t.Name)
	for _, row := range rows {
		var k sqldb.SuspendedKey
		sqlconn.Scan(row, &k.Parent, &k.ClosesCycle)
		k.Name = "to " + k.Parent
		keys = append(keys, k)
	}
	return keys, err
}
