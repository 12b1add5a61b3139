package mysql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// findRelation is sqlconn.System.FindRelation. The name is the id, because the account may not see the tables of a view.
// The server writes each name in a view with its database.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, _ string) (r sqlconn.Relation, _ error) {
	schema, table := "DATABASE()", literal(plugins.KindString, name.Part(0, nil))
	if len(name) > 1 {
		schema = literal(plugins.KindString, name.Part(1, nil))
	}
	row, err := query(ctx, fmt.Sprintf("SELECT IF(@@lower_case_table_names = 0, CONCAT(%[1]s, '/', %[2]s), LOWER(CONCAT(%[1]s, '/', %[2]s))), "+
		"(SELECT COALESCE(view_definition, '') FROM information_schema.views WHERE table_schema = %[1]s AND table_name = %[2]s LIMIT 1)", schema, table))
	if len(row) != 2 {
		return r, wrapError("look for views", err)
	}
	r = sqlconn.Relation{ID: sqlconn.Text(row[0]), Query: sqlconn.Text(row[1])}
	r.IsHidden = row[1] != nil && r.Query == "" // the account lacks SHOW VIEW
	return r, nil
}
