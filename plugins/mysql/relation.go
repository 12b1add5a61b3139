package mysql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// findRelation is sqlconn.System.FindRelation. The name is the id, because the account may not see the tables of a view.
// The server writes each name in a view with its database.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, _ string) (r sqlconn.Relation, _ error) {
	schema, table := "DATABASE()", literal(plugins.KindString, name.Part(0, nil))
	if len(name) > 1 {
		schema = literal(plugins.KindString, name.Part(1, nil))
	}
	where := " WHERE table_schema = " + schema + " AND table_name = " + table + " LIMIT 1"
	row, err := query(ctx, fmt.Sprintf("SELECT IF(@@lower_case_table_names = 0, CONCAT(%[1]s, '/', %[2]s), LOWER(CONCAT(%[1]s, '/', %[2]s))), "+
		"(SELECT IF(table_type LIKE '%%VIEW', 'view', LOWER(engine)) FROM information_schema.tables%[3]s)", schema, table, where))
	if len(row) != 2 {
		return r, wire.WrapError("look for views", err)
	}
	r.ID = sqlconn.Text(row[0])
	switch sqlconn.Text(row[1]) {
	case "view": // MariaDB makes a temporary table on disk for each query of the views
		row, err = query(ctx, "SELECT view_definition FROM information_schema.views"+where)
		if len(row) == 1 {
			r.Query = sqlconn.Text(row[0])
			r.IsHidden = r.Query == "" // the account lacks SHOW VIEW
		}
		return r, wire.WrapError("look for views", err)
	case serverfacts.MergeEngine:
		r.Query, err = queryOfMergeTable(ctx, query, r.ID)
	}
	return r, wire.WrapError("look for the members of a MERGE table", err)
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
