package mysql

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// ruleQueries return inventory.Rules, without those of foreign keys. from returns the clauses FROM and WHERE for a view of the
// catalog, given its columns for the schema and the table.
func ruleQueries(server serverfacts.Flavor, from func(view, schema, table string) string) []string {
	const keyRules = "SELECT '" + string(inventory.KeyRules) + "', table_name, "
	columns, keys := from("columns", "table_schema", "table_name"), from("statistics", "table_schema", "table_name")
	statements := []string{
		"SELECT 'columns', table_name, column_name, column_type" + columns,
		"SELECT '" + string(inventory.NotNull) + "', table_name, column_name" + columns + " AND is_nullable = 'NO'",
		keyRules + "index_name, CONCAT('" + inventory.Prefix + "', sub_part, ' ', column_name)" + keys + " AND non_unique = 0 AND sub_part IS NOT NULL",
		// It names all columns that begin no index. Only those with AUTO_INCREMENT count.
		keyRules + "column_name, '" + inventory.CountsPerGroup + "'" + keys + " GROUP BY table_name, column_name HAVING MIN(seq_in_index) > 1",
	}
	switch {
	case server.ShowsChecksByTable:
		return append(statements, "SELECT 'checks', table_name, constraint_name, check_clause"+from("check_constraints", "constraint_schema", "table_name"))
	case server.EnforcesChecks && !server.JsonIsText:
		return append(statements, "SELECT 'checks', table_name, constraint_name, check_clause"+
			from("table_constraints JOIN information_schema.check_constraints USING (constraint_schema, constraint_name)", "table_schema", "table_name")+
			" AND constraint_type = 'CHECK' AND enforced = 'YES'")
	}
	return statements
}

// listHidden says which objects of a schema the server hides from the account.
func listHidden(ctx context.Context, query inventory.Query, schema string) (list []inventory.Object, _ error) {
	a, err := readAccount(ctx, query)
	if err == nil && schema == "" {
		schema, err = sqlconn.FirstValue(query(ctx, "SELECT DATABASE()"))
	}
	if err != nil {
		return nil, err
	}
	if !a.has("EVENT", schema, "") {
		list = append(list, inventory.Object{Kind: inventory.Unknown, Name: "the source shows its events only to an account with the privilege EVENT"})
	}
	isGranted := func(privilege string) bool { return a.has(privilege, schema, "") }
	if !slices.ContainsFunc([]string{"EXECUTE", "ALTER ROUTINE", "CREATE ROUTINE", "SHOW_ROUTINE"}, isGranted) && !a.has("SELECT", "", "") {
		list = append(list, inventory.Object{Kind: inventory.Unknown, Name: "the source shows its routines only to an account with the privilege EXECUTE"})
	}
	return list, nil
}
