package sqlite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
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

// parentNames is sqldb.Parents.Names. A session checks foreign keys only after a pragma.
func parentNames(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
	return c.Query(ctx, `SELECT lower(?1), 0 UNION ALL SELECT DISTINCT lower("table"), 1 FROM pragma_foreign_key_list(?1), pragma_foreign_keys
		WHERE foreign_keys AND lower("table") <> lower(?1)`, t.Name)
}

// orphansOf is sqldb.Parents.Orphans.
func orphansOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(c.Query(ctx, `WITH child AS MATERIALIZED (SELECT DISTINCT s.name FROM main.sqlite_schema s, pragma_foreign_key_list(s.name) k
			WHERE s.type = 'table' AND s.name NOT LIKE '\_weft\_%' ESCAPE '\' AND lower(k."table") = lower(?1))
		SELECT name FROM child WHERE EXISTS (SELECT 1 FROM pragma_foreign_key_check(child.name) WHERE lower(parent) = lower(?1)) ORDER BY 1`, t.Name))
}
