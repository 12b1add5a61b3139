package sqlserver

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

var targetNames = sqlconfig.TargetNames{MaxCharacters: 128}

// listSchema leaves out the server's own tables. sys.partitions needs no privilege beside that to see the table.
func listSchema(ctx context.Context, run sqldriver.QueryFunc, schema string) ([]plugins.Table, error) {
	return sqlread.ScanTables(run(ctx, `SELECT SCHEMA_NAME(o.schema_id), o.name, p.row_count, -1, CASE o.type WHEN 'V' THEN 1 ELSE 0 END
		FROM sys.objects o LEFT JOIN (SELECT object_id, SUM(rows) AS row_count FROM sys.partitions WHERE index_id < 2 GROUP BY object_id) p ON p.object_id = o.object_id
		WHERE o.type IN ('U', 'V') AND o.is_ms_shipped = 0 AND o.schema_id = SCHEMA_ID(`+schemaOrDefault+`)`, schema))
}
