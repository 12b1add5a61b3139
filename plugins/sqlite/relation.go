package sqlite

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// findRelation is sqlconn.System.FindRelation. It does not know the tables of attached files.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, _ string) (r sqlconn.Relation, _ error) {
	if schema := name.Part(1, nil); schema != "" && !strings.EqualFold(schema, "main") {
		return r, nil
	}
	row, err := query(ctx, "SELECT name, CASE type WHEN 'view' THEN sql END FROM sqlite_master WHERE type IN ('table', 'view') AND name = "+
		sqltext.QuoteText(name.Part(0, nil))+" COLLATE NOCASE")
	if len(row) != 2 {
		return r, err
	}
	return sqlconn.Relation{ID: sqlconn.Text(row[0]), Query: sqlconn.Text(row[1])}, nil
}
