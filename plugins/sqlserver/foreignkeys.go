package sqlserver

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// This file has all SQL that reads foreign keys. The other files derive their views from readForeignKeys.

// mayHideRows says that row-level security may apply to a table of a key. An account without VIEW DEFINITION sees no
// policies. That matters only if the key has an action, which would reach the hidden rows.
const mayHideRows = `CASE
	WHEN EXISTS (SELECT 1 FROM sys.security_predicates y WHERE y.target_object_id IN (c.object_id, p.object_id)) THEN 1
	WHEN f.delete_referential_action_desc = 'NO_ACTION' AND f.update_referential_action_desc = 'NO_ACTION' THEN 0
	WHEN HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'VIEW DEFINITION') = 1 THEN 0 ELSE 1 END`

// foreignKeysQuery returns the query for the keys of a scope, and its arguments. isOpaque is the SQL of that field.
func foreignKeysQuery(scope sqlcatalog.KeyScope, isOpaque string) (query string, args []any) {
	fields := `SCHEMA_NAME(c.schema_id), c.name, f.name, SCHEMA_NAME(p.schema_id), p.name, f.is_disabled, f.is_not_trusted,
	f.delete_referential_action_desc, f.update_referential_action_desc, ` + isOpaque
	tables := `sys.foreign_keys f
JOIN sys.objects c ON c.object_id = f.parent_object_id
LEFT JOIN sys.objects p ON p.object_id = f.referenced_object_id`
	where, order, args := "", "f.object_id", []any{scope.Table.Quoted(quotes)}
	switch scope.Reach {
	case sqlcatalog.All:
		args = nil
	case sqlcatalog.From:
		where, order = "WHERE f.parent_object_id = OBJECT_ID(@p1)", "f.name"
	case sqlcatalog.To:
		where = "WHERE f.referenced_object_id = OBJECT_ID(@p1)"
	case sqlcatalog.Touching:
		where = "WHERE OBJECT_ID(@p1) IN (f.parent_object_id, f.referenced_object_id)"
	case sqlcatalog.InSchema:
		where = "WHERE c.is_ms_shipped = 0 AND c.schema_id = SCHEMA_ID(" + schemaOrDefault + ") AND (@p2 = N'' OR c.name = @p2)"
		args = []any{scope.Table.Schema, scope.Table.Name}
	}
	if scope.Has(sqlcatalog.WithColumns) {
		fields += ", cc.name, pc.name"
		tables += `
JOIN sys.foreign_key_columns k ON k.constraint_object_id = f.object_id
JOIN sys.columns cc ON cc.object_id = f.parent_object_id AND cc.column_id = k.parent_column_id
LEFT JOIN sys.columns pc ON pc.object_id = f.referenced_object_id AND pc.column_id = k.referenced_column_id`
		order += ", k.constraint_column_id"
	}
	return "SELECT " + fields + "\nFROM " + tables + "\n" + where + " ORDER BY " + order, args
}

// readForeignKeys returns the keys of a scope, also the disabled ones.
func readForeignKeys(ctx context.Context, run sqlcatalog.Query, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	readsPolicies := scope.Has(sqlcatalog.WithEnforcement)
	query, args := foreignKeysQuery(scope, pick.If(readsPolicies, mayHideRows, "0"))
	rows, err := run(ctx, query, args...)
	if readsPolicies && isTableMissing(err) { // policies came with SQL Server 2016
		query, args = foreignKeysQuery(scope, "0")
		rows, err = run(ctx, query, args...)
	}
	keys := make(sqlcatalog.ForeignKeys, len(rows))
	for i, row := range rows {
		k := &keys[i]
		var onDelete, onUpdate, column, reference string
		var isUntrusted bool
		sqlconn.Scan(row, &k.Child.Schema, &k.Child.Name, &k.Name, &k.Parent.Schema, &k.Parent.Name, &k.IsDisabled, &isUntrusted,
			&onDelete, &onUpdate, &k.IsOpaque, &column, &reference)
		if scope.Has(sqlcatalog.WithColumns) {
			k.Columns, k.References = []string{column}, []string{reference}
		}
		k.OnDelete, k.OnUpdate = sqlcatalog.ActionOf(onDelete), sqlcatalog.ActionOf(onUpdate)
		k.IsValid, k.MayBeViolated = !isUntrusted, isUntrusted
		k.IsChecked, k.IsEnforced = !k.IsDisabled, !k.IsDisabled
	}
	return sqlcatalog.MergeColumns(keys), err
}

// targetForeignKeys implements sqldb.System.ForeignKeys. It leaves out the disabled keys, because weft disables a key only
// inside a transaction, and never restores one of the user's.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	keys, err := readForeignKeys(ctx, c.Query, scope)
	return keys.Enabled(), err
}
