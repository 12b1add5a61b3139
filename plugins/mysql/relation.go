package mysql

import (
	"context"
	"fmt"
	"strings"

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
		"(SELECT COALESCE(view_definition, '') FROM information_schema.views WHERE table_schema = %[1]s AND table_name = %[2]s LIMIT 1), "+
		"(SELECT LOWER(engine) FROM information_schema.tables WHERE table_schema = %[1]s AND table_name = %[2]s LIMIT 1)", schema, table))
	if len(row) != 3 {
		return r, wrapError("look for views", err)
	}
	r = sqlconn.Relation{ID: sqlconn.Text(row[0]), Query: sqlconn.Text(row[1])}
	r.IsHidden = row[1] != nil && r.Query == "" // the account lacks SHOW VIEW
	if sqlconn.Text(row[2]) == mergeEngine {
		r.Query, err = queryOfMergeTable(ctx, query, r.ID)
	}
	return r, wrapError("look for the members of a MERGE table", err)
}

// queryOfMergeTable returns a query that reads the members of a MERGE table, as if that were a view.
func queryOfMergeTable(ctx context.Context, query sqlconn.RowQuery, id string) (string, error) {
	schema, table, _ := strings.Cut(id, "/")
	row, err := query(ctx, "SHOW CREATE TABLE "+quotes.Quote(schema)+"."+quotes.Quote(table))
	if len(row) != 2 {
		return "", err
	}
	_, members, hasMembers := strings.Cut(sqlconn.Text(row[1]), " UNION=(")
	if !hasMembers {
		return "", nil
	}
	var selects []string
	for _, member := range syntax.SplitList(strings.TrimSuffix(members, ")")) {
		if _, length := quotes.CutName(member); length == len(member) { // a member in the same database
			member = quotes.Quote(schema) + "." + member
		}
		selects = append(selects, "SELECT * FROM "+member)
	}
	return strings.Join(selects, " UNION ALL "), nil
}
