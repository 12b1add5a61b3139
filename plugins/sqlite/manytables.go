package sqlite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// listSchema lists the tables of the file, which has no schemas and no estimates. Virtual tables count as views.
func listSchema(ctx context.Context, query sqldriver.QueryFunc, schema string) ([]plugins.Table, error) {
	if schema != "" && schema != "main" {
		return nil, nil
	}
	return sqlread.ScanTables(query(ctx, `SELECT '', name, -1, -1, type <> 'table' FROM pragma_table_list
		WHERE schema = 'main' AND type <> 'shadow' AND name NOT LIKE 'sqlite\_%' ESCAPE '\'`))
}
