package sqlserver

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// linker takes a shared lock on a child table, because a row with an update lock can still get children.
var linker = &sqldb.Linker{Keys: allKeys, Resolve: resolveName, KeysOff: keysOff, KeysOffBlocks: true, Text: keyText,
	Spelling:   hashOf(cast("%s", shortBytes)),
	LockChild:  "SELECT TOP (1) 1 FROM %s WITH (TABLOCK, HOLDLOCK)",
	Savepoints: sqldb.Savepoints{Set: "SAVE TRANSACTION", Undo: "ROLLBACK TRANSACTION"}}

// allKeysQuery takes the expression that says whether a key is opaque.
const allKeysQuery = `SELECT SCHEMA_NAME(c.schema_id), c.name, f.name, SCHEMA_NAME(p.schema_id), p.name, cc.name, pc.name,
	1, f.is_not_trusted, 0, 0, %s
FROM sys.foreign_keys f
JOIN sys.objects c ON c.object_id = f.parent_object_id
JOIN sys.objects p ON p.object_id = f.referenced_object_id
JOIN sys.foreign_key_columns k ON k.constraint_object_id = f.object_id
JOIN sys.columns cc ON cc.object_id = c.object_id AND cc.column_id = k.parent_column_id
JOIN sys.columns pc ON pc.object_id = p.object_id AND pc.column_id = k.referenced_column_id
WHERE f.is_disabled = 0 ORDER BY f.object_id, k.constraint_column_id`

// mayHideRows says that row-level security may apply to a table of a key. An account without VIEW DEFINITION sees no
// policies. That matters only if the key has an action, which would reach the hidden rows.
const mayHideRows = `CASE
	WHEN EXISTS (SELECT 1 FROM sys.security_predicates y WHERE y.target_object_id IN (c.object_id, p.object_id)) THEN 1
	WHEN f.delete_referential_action_desc = 'NO_ACTION' AND f.update_referential_action_desc = 'NO_ACTION' THEN 0
	WHEN HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'VIEW DEFINITION') = 1 THEN 0 ELSE 1 END`

// allKeys is sqldb.Linker.Keys.
func allKeys(ctx context.Context, c sqldb.Conn) ([][]*string, error) {
	rows, err := c.Query(ctx, fmt.Sprintf(allKeysQuery, mayHideRows))
	if isTableMissing(err) { // policies came with SQL Server 2016
		return c.Query(ctx, fmt.Sprintf(allKeysQuery, "0"))
	}
	return rows, err
}

// resolveName is sqldb.Linker.Resolve. The job may use another case, or leave the schema out.
func resolveName(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlconn.Table, error) {
	const query = "SELECT SCHEMA_NAME(schema_id), name FROM sys.objects WHERE object_id = OBJECT_ID(@p1)"
	row, err := sqlconn.FirstRow(c.Query(ctx, query, t.Quoted(quotes)))
	sqlconn.Scan(row, &t.Schema, &t.Name)
	return t, err
}
