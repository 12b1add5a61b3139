package sqlserver

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
)

// listObjects is an inventory.Func. The server shows only the objects on which the account has a permission.
func listObjects(ctx context.Context, query inventory.Query, r inventory.Request) ([]inventory.Object, error) {
	const (
		objects  = ` FROM sys.objects o `
		columnOf = `JOIN sys.columns c ON c.object_id = o.object_id `
		indexes  = `JOIN sys.indexes i ON i.object_id = o.object_id AND i.type > 0 `
		kind     = `SELECT CASE WHEN i.is_unique = 1 THEN 'keys' ELSE 'indexes' END, o.name, i.name`
		where    = `WHERE o.is_ms_shipped = 0 AND o.schema_id = SCHEMA_ID(` + schemaOrDefault + `) AND (@p2 = N'' OR o.name = @p2)`
	)
	switch r.Part {
	case inventory.AllSchemas:
		return inventory.Collect(ctx, query, []string{`SELECT DISTINCT 'schemas', '', SCHEMA_NAME(o.schema_id), CASE WHEN SCHEMA_NAME(o.schema_id) = SCHEMA_NAME() THEN '` + inventory.Current + `' END` +
			objects + `WHERE o.type = 'U' AND o.is_ms_shipped = 0`})
	case inventory.Definitions:
		return nil, nil
	case inventory.Derivations:
		views, err := inventory.Collect(ctx, query, []string{
			`SELECT 'views', o.name, '', OBJECT_DEFINITION(o.object_id), SCHEMA_NAME(o.schema_id)` + objects + `WHERE o.type = 'V' AND o.is_ms_shipped = 0`})
		if err != nil {
			return nil, err
		}
		keys, err := readForeignKeys(ctx, query, sqlcatalog.AllKeys(sqlcatalog.WithReferences))
		return append(views, inventory.DerivationsOf(keys)...), err
	}
	list, err := inventory.Collect(ctx, query, []string{
		`SELECT CASE WHEN o.type = 'U' THEN 'tables' ELSE 'views' END, o.name` + objects + where + ` AND o.type IN ('U', 'V')`,
		`SELECT CASE WHEN o.type = 'SO' THEN 'sequences' ELSE 'routines' END, '', o.name` + objects + where + ` AND o.type IN ('SO', 'P', 'FN', 'IF', 'TF')`,
		`SELECT 'columns', o.name, c.name` + objects + columnOf + where,
		`SELECT CASE WHEN c.is_identity = 1 THEN 'sequences' ELSE 'defaults' END, o.name, c.name` + objects + columnOf + where + ` AND (c.is_identity = 1 OR c.default_object_id <> 0)`,
		`SELECT 'collations of keys', o.name, c.name` + objects + columnOf + where + ` AND c.collation_name LIKE '%!_CI!_%' ESCAPE '!'`,
		`SELECT 'generated columns', o.name, c.name, c.definition` + objects + `JOIN sys.computed_columns c ON c.object_id = o.object_id ` + where,
		kind + `, c.name` + objects + indexes + `JOIN sys.index_columns k ON k.object_id = o.object_id AND k.index_id = i.index_id AND k.key_ordinal > 0 ` +
			columnOf + `AND c.column_id = k.column_id ` + where,
		kind + objects + indexes + where + ` AND i.has_filter = 1`,
		`SELECT CASE WHEN x.type = 'C' THEN 'checks' ELSE 'triggers' END, o.name, x.name` + objects +
			`JOIN sys.objects x ON x.parent_object_id = o.object_id AND x.type IN ('C', 'TR') ` + where,
	}, r.Schema, r.Table)
	if err != nil {
		return nil, err
	}
	keys, err := readForeignKeys(ctx, query, sqlcatalog.KeysInSchema(r.Schema, r.Table, sqlcatalog.WithColumns))
	return append(list, inventory.ContentsOf(keys)...), err
}
