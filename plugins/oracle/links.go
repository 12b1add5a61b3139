package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// linker locks a child table, because a row that is locked FOR UPDATE can still get children. No lock stops a query.
var linker = &sqldb.Linker{Resolve: resolveName, KeysOffBlocks: true, Text: keyText,
	LockChild:  "LOCK TABLE %s IN EXCLUSIVE MODE",
	Savepoints: sqldb.Savepoints{Set: "SAVEPOINT", Undo: "ROLLBACK TO SAVEPOINT"}}

// resolveName is sqldb.Linker.Resolve. The job may name a synonym, or leave the owner out.
func resolveName(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlconn.Table, error) {
	o, err := resolve(ctx, c.Query, t)
	return o.Table, err
}
