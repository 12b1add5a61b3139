package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ inventory.Lister = (*Reader)(nil)

// ListObjects implements inventory.Lister. The server hides triggers from an account without the privilege TRIGGER.
func (r *Reader) ListObjects(ctx context.Context, request inventory.Request) ([]inventory.Object, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	list, err := listObjects(ctx, conn.query, request)
	if err == nil && request.Part == inventory.Rules && request.Table == "" {
		hidden, err := listHidden(ctx, conn.query, request.Schema)
		return append(list, hidden...), wire.WrapError("list privileges", err)
	}
	if err != nil || request.Part != inventory.Contents {
		return list, wire.WrapError("list objects", err)
	}
	grants, err := sqlconn.FirstColumn(conn.query(ctx, "SHOW GRANTS"))
	if !slices.ContainsFunc(grants, grantsTriggers().MatchString) {
		list = append(list, inventory.Object{Kind: inventory.Unknown, Name: "the source shows its triggers only to an account with the privilege TRIGGER"})
	}
	return list, wire.WrapError("list privileges", err)
}

var grantsTriggers = lazyregexp.New("^GRANT [^`]*(ALL PRIVILEGES|TRIGGER)")

// listObjects is an inventory.Func. It joins no tables of the catalog, because old servers have no indexes there.
func listObjects(ctx context.Context, query inventory.Query, r inventory.Request) ([]inventory.Object, error) {
	if r.Part == inventory.AllSchemas {
		return inventory.Collect(ctx, query, []string{"SELECT 'schemas', '', schema_name, '" + inventory.Apart + "' FROM information_schema.schemata " +
			"WHERE schema_name NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')"})
	}
	if r.Part == inventory.Definitions {
		return listDefinitions(ctx, query, r)
	}
	args := []any{r.Schema}
	from := func(view, schema, table string) string {
		return " FROM information_schema." + view + " WHERE " + schema + " = " + schemaOrDefault + pick.If(r.Table == "", "", " AND "+table+" = ?")
	}
	if r.Table != "" {
		args = append(args, r.Table)
	}
	of := func(view string) string { return from(view, "table_schema", "table_name") }
	// withKeys runs some statements, and adds what the foreign keys of the request give.
	withKeys := func(statements []string, details sqlcatalog.Details, objectsOf func(sqlcatalog.ForeignKeys) []inventory.Object) ([]inventory.Object, error) {
		list, err := inventory.Collect(ctx, query, statements, args...)
		if err != nil {
			return nil, err
		}
		keys, err := readForeignKeys(ctx, query, serverfacts.Flavor{}, sqlcatalog.KeysInSchema(r.Schema, r.Table, details))
		return append(list, objectsOf(keys)...), err
	}
	if r.Part == inventory.Derivations {
		views := "SELECT 'views', table_name, '', view_definition, table_schema" + of("views")
		return withKeys([]string{views}, sqlcatalog.WithReferences, inventory.DerivationsOf)
	}
	version, err := sqlconn.FirstValue(query(ctx, "SELECT VERSION()"))
	if err != nil {
		return nil, err
	}
	server := serverfacts.FlavorOf(version)
	if r.Part == inventory.Rules {
		return withKeys(ruleQueries(server, from), sqlcatalog.WithActions, inventory.RulesOf)
	}
	checks := "SELECT 'checks', table_name, constraint_name" + of("table_constraints") + " AND constraint_type = 'CHECK'"
	if server.ShowsChecksByTable { // it stores the type json as a check
		checks = "SELECT 'checks', table_name, constraint_name" + from("check_constraints", "constraint_schema", "table_name") + notOfJSON
	}
	statements := []string{
		"SELECT IF(table_type = 'SEQUENCE', 'sequences', IF(table_type LIKE '%VIEW', 'views', 'tables')), IF(table_type = 'SEQUENCE', '', table_name), " +
			"IF(table_type = 'SEQUENCE', table_name, '')" + of("tables"),
		"SELECT IF(non_unique, 'indexes', 'keys'), table_name, index_name, column_name" + of("statistics"),
		"SELECT 'triggers', event_object_table, trigger_name" + from("triggers", "event_object_schema", "event_object_table"),
		"SELECT 'partitions', table_name" + of("tables") + " AND create_options LIKE '%partitioned%'",
		checks,
	}
	if server.HasSystemVersioning {
		statements = append(statements, "SELECT 'system versioning', table_name"+of("tables")+" AND table_type = 'SYSTEM VERSIONED'")
	}
	if r.Table == "" {
		statements = append(statements, "SELECT 'routines', '', routine_name"+from("routines", "routine_schema", ""))
	}
	list, err := withKeys(statements, sqlcatalog.WithColumns, inventory.ContentsOf)
	if err != nil {
		return nil, err
	}
	if r.Table == "" {
		events, err := inventory.Collect(ctx, query, []string{"SELECT 'events', '', event_name" + from("events", "event_schema", "")}, args...)
		if err != nil && wire.ServerErrorOf(err) == nil { // a server that refuses this has no scheduler that works
			return nil, err
		}
		list = append(list, events...)
	}
	rows, err := query(ctx, "SELECT table_name, column_name, column_default, extra, collation_name, data_type, "+pick.If(server.ShowsGeneration, "generation_expression", "''")+of("columns"), args...)
	for _, row := range rows {
		var table, name, value, extra, collation, dataType, expression string
		sqlconn.Scan(row, &table, &name, &value, &extra, &collation, &dataType, &expression)
		list = append(list, inventory.Object{Kind: inventory.Columns, Table: table, Name: name, Detail: pick.If(collation == "", inventory.NoText, "")})
		for kind, has := range map[inventory.Kind]bool{inventory.Generated: expression != "",
			inventory.Defaults:   row[2] != nil && !(server.ShowsNullAsWord && value == "NULL"),
			inventory.Sequences:  strings.Contains(extra, "auto_increment"),
			inventory.Enums:      dataType == "enum",
			inventory.Timestamps: strings.Contains(strings.ToLower(extra), "on update"),
			inventory.Collations: strings.HasSuffix(collation, "_ci")} {
			if has {
				list = append(list, inventory.Object{Kind: kind, Table: table, Name: name, Detail: expression})
			}
		}
	}
	return list, err
}
