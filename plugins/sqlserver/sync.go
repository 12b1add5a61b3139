package sqlserver

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// merger is how a sync changes single rows. CURRENT_TIMESTAMP would lack the offset of the server.
var merger = &sqldb.Merger{Update: updateJoined, ChecksAfterStatement: true, Now: "SYSDATETIMEOFFSET()",
	KeyLiteral: typedLiteral, Identity: identityColumn, WithIdentity: identityInsert,
	LacksRowValues: true, Content: rowContent, HasContent: hasContent}

// updateJoined is sqldb.Merger.Update.
func updateJoined(t, s, condition string, columns []string) string {
	return countRows + "UPDATE t SET " + sqldb.JoinEach("%[1]s = s.%[1]s", columns, ", ") + " FROM " + t + " AS t JOIN " + s + " AS s ON " + condition
}

// identityColumn is sqldb.Merger.Identity.
func identityColumn(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	columns, err := readColumns(ctx, c.Query, t)
	for _, column := range columns {
		if column.identity {
			return quotes.Quote(column.Name), err
		}
	}
	return "", err
}
