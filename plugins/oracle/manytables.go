package oracle

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// targetNames have the limit of version 12.2. Older servers refuse more than 30 bytes themselves.
var targetNames = sqlconfig.TargetNames{Naming: sqlconn.Naming{FoldName: strings.ToUpper}, MaxBytes: 128}

// listSchema leaves out the recycle bin, temporary tables, and tables that are part of another object. Materialized
// views count as views.
func listSchema(ctx context.Context, query sqldriver.QueryFunc, schema string) ([]plugins.Table, error) {
	return sqlread.ScanTables(query(ctx, `WITH s AS (SELECT `+ownerSQL+` AS name FROM dual)
		SELECT t.owner, t.table_name, TO_CHAR(t.num_rows), TO_CHAR(t.num_rows * t.avg_row_len),
			(SELECT TO_CHAR(COUNT(*)) FROM all_mviews m WHERE m.owner = t.owner AND m.container_name = t.table_name)
		FROM all_tables t JOIN s ON t.owner = s.name
		WHERE t.dropped = 'NO' AND t.temporary = 'N' AND t.secondary = 'N' AND t.nested = 'NO' AND NVL(t.iot_type, 'IOT') = 'IOT'
			AND t.table_name NOT LIKE 'MLOG$%'
		UNION ALL SELECT v.owner, v.view_name, NULL, NULL, '1' FROM all_views v JOIN s ON v.owner = s.name`, schema))
}
