package sqlserver

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// linker takes a shared lock on a child table, because a row with an update lock can still get children.
var linker = &sqldb.Linker{Resolve: resolveName, KeysOff: keysOff, KeysOffBlocks: true, Text: keyText,
	Spelling:   hashOf(cast("%s", shortBytes)),
	LockChild:  "SELECT TOP (1) 1 FROM %s WITH (TABLOCK, HOLDLOCK)",
	Savepoints: sqldb.Savepoints{Set: "SAVE TRANSACTION", Undo: "ROLLBACK TRANSACTION"}}

// resolveName is sqldb.Linker.Resolve. The job may use another case, or leave the schema out.
func resolveName(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlconn.Table, error) {
	const query = "SELECT SCHEMA_NAME(schema_id), name FROM sys.objects WHERE object_id = OBJECT_ID(@p1)"
	row, err := sqlconn.FirstRow(c.Query(ctx, query, t.Quoted(quotes)))
	sqlconn.Scan(row, &t.Schema, &t.Name)
	return t, err
}
