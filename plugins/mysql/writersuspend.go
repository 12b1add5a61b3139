package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// suspender turns off the checks of the loading sessions, which any account may do.
var suspender = &sqldb.Suspender{
	Keys: func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([]sqldb.SuspendedKey, error) {
		return sqldb.ScanSuspendedKeys(c.Query(ctx, "SELECT DISTINCT constraint_name, CONCAT(referenced_table_schema, '.', referenced_table_name), "+
			"referenced_table_name = table_name AND referenced_table_schema = table_schema FROM information_schema.key_column_usage WHERE "+thisTable+
			" AND referenced_table_name IS NOT NULL AND @@foreign_key_checks", t.Schema, t.Name))
	},
	Uncheck: func(ctx context.Context, c sqldb.Conn) (bool, error) {
		_, err := c.Exec(ctx, parents.Unchecked)
		return err == nil, err
	},
	Followed: func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
		return c.Query(ctx, "SELECT k.referenced_column_name FROM information_schema.key_column_usage k "+
			"JOIN information_schema.referential_constraints r USING (constraint_schema, table_name, constraint_name) "+
			"WHERE k.referenced_table_schema = "+schemaOrDefault+" AND k.referenced_table_name = ? AND r.update_rule IN ('CASCADE', 'SET NULL')", t.Schema, t.Name)
	},
	Validate: func(ctx context.Context, c sqldb.Conn, t sqlconn.Table, _ []sqldb.SuspendedKey, skips func(sqlconn.Table) bool) error {
		return checkKeys(ctx, c, t, skips)
	},
}
