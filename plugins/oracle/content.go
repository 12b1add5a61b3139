package oracle

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// partsPerHash keeps a joined text below 4,000 bytes. The longest part is the DUMP of a NUMBER, with about 100.
const partsPerHash = 30

func hashOf(expression string) string { return "RAWTOHEX(STANDARD_HASH(" + expression + ", 'SHA256'))" }

// valueContent returns a short text for the stored bytes of a column, so that no format or collation of the session counts.
// It is "" for a type that has none, such as a LOB.
func valueContent(c sqldb.TargetColumn) string {
	family, _, _ := strings.Cut(typeName(c.SourceType), " ")
	switch family {
	case "VARCHAR2", "CHAR", "NVARCHAR2", "NCHAR", "RAW":
		return hashOf(quotes.Quote(c.Name))
	case "NUMBER", "FLOAT", "BINARY_FLOAT", "BINARY_DOUBLE", "DATE", "TIMESTAMP", "INTERVAL":
		return "DUMP(" + quotes.Quote(c.Name) + ")"
	}
	return ""
}

// rowContent is sqldb.Merger.Content.
func rowContent(columns []sqldb.TargetColumn) string {
	var parts []string
	for _, c := range columns {
		parts = append(parts, "NVL("+valueContent(c)+", '-')")
	}
	return sqldb.HashInGroups(parts, partsPerHash, func(some []string) string {
		return hashOf(strings.Join(some, " || '/' || "))
	})
}

// hasContent is sqldb.Merger.HasContent. Oracle 11 lacks STANDARD_HASH.
func hasContent(ctx context.Context, c sqldb.Conn, columns []sqldb.TargetColumn) (bool, error) {
	if slices.ContainsFunc(columns, func(c sqldb.TargetColumn) bool { return valueContent(c) == "" }) {
		return false, nil
	}
	hash, err := sqlconn.FirstValue(c.Query(ctx, "SELECT "+hashOf("dummy")+" FROM dual"))
	if hasCode(err, oraIdentifier) {
		return false, nil
	}
	return hash != "", err
}
