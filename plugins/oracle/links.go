package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// linker locks a child table, because a row that is locked FOR UPDATE can still get children. No lock stops a query.
var linker = &sqldb.Linker{Keys: allKeys, Resolve: resolveName, KeysOffBlocks: true, Text: keyText,
	LockChild:  "LOCK TABLE %s IN EXCLUSIVE MODE",
	Savepoints: sqldb.Savepoints{Set: "SAVEPOINT", Undo: "ROLLBACK TO SAVEPOINT"}}

// allKeysSQL calls a key opaque if a policy may hide rows of one of its tables.
const allKeysSQL = `SELECT r.owner, r.table_name, r.constraint_name, p.owner, p.table_name, c.column_name, p.column_name,
	CASE r.validated WHEN 'VALIDATED' THEN 1 ELSE 0 END, 0, 0, 0,
	CASE WHEN EXISTS (SELECT 1 FROM all_policies y WHERE y.enable = 'YES' AND
		(y.object_owner = r.owner AND y.object_name = r.table_name OR y.object_owner = p.owner AND y.object_name = p.table_name))
		THEN 1 ELSE 0 END,
	CASE r.status WHEN 'ENABLED' THEN 0 ELSE 1 END
	FROM all_constraints r
	JOIN all_cons_columns c ON c.owner = r.owner AND c.table_name = r.table_name AND c.constraint_name = r.constraint_name
	JOIN all_cons_columns p ON p.owner = r.r_owner AND p.constraint_name = r.r_constraint_name AND p.position = c.position
	WHERE r.constraint_type = 'R' ORDER BY r.owner, r.table_name, r.constraint_name, c.position`

// allKeys is sqldb.Linker.Keys.
func allKeys(ctx context.Context, c sqldb.Conn) ([][]*string, error) {
	return c.Query(ctx, allKeysSQL)
}

// resolveName is sqldb.Linker.Resolve. The job may name a synonym, or leave the owner out.
func resolveName(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlconn.Table, error) {
	o, err := resolve(ctx, c.Query, t)
	return o.Table, err
}
