package postgresql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// ownAccess implements sqlschema.Access.
type ownAccess struct{}

// schemaOrFirst is the SQL of the name of a schema. current_schema() skips a schema that the account may not use.
func schemaOrFirst(schema string) string {
	return "coalesce(nullif(" + sqltext.QuoteText(schema) + ", ''), current_schema(), 'public')"
}

// namedTables returns a FROM item with the index i of each table that exists, its row c, and the row n of its schema.
// to_regclass would fail in a schema that the account may not use.
func namedTables(tables []sqlconn.Table) string {
	var rows []string
	for i, t := range tables {
		rows = append(rows, fmt.Sprintf("(%d, %s, %s)", i, sqltext.QuoteText(t.Schema), sqltext.QuoteText(t.Name)))
	}
	return "(VALUES " + strings.Join(rows, ", ") + `) listed (i, schema, name) JOIN pg_class c ON relname = name::name
		JOIN pg_namespace n ON n.oid = relnamespace AND CASE schema WHEN '' THEN pg_table_is_visible(c.oid) ELSE nspname = schema::name END`
}

// withPartitions is the SQL of a list with the names of the table c and of all its partitions. pg_dump must lock them all.
const withPartitions = `(WITH RECURSIVE tree (id) AS (SELECT c.oid UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = id WHERE c.relkind = 'p')
	SELECT string_agg(format('%s.%I', p.relnamespace::regnamespace, p.relname), ', ' ORDER BY p.oid) FROM tree JOIN pg_class p ON p.oid = id)`

// tableAccess describes a table that the account may not use. All names are quoted, and name also lists the partitions.
type tableAccess struct {
	index                        int
	name, schema, owner, account string
	lacksSchema, lacksTable      bool
	lacksRows, lacksSequences    bool
}

// findDenied returns the tables in which the account lacks one of some privileges, or from which a policy hides rows.
func findDenied(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table, privileges ...string) (denied []tableAccess, _ error) {
	var conditions []string
	for _, privilege := range privileges {
		function := pick.If(privilege == "DELETE", "has_table_privilege", "has_any_column_privilege") // a job may use only some columns
		conditions = append(conditions, "NOT "+function+"(c.oid, '"+privilege+"')")
	}
	rows, err := query(ctx, withoutJIT+`SELECT i, `+withPartitions+`, quote_ident(nspname), quote_ident(pg_get_userbyid(relowner)), quote_ident(current_user),
		lacks.*, EXISTS (SELECT FROM pg_class s WHERE s.relnamespace = n.oid AND CASE s.relkind WHEN 'S' THEN NOT has_sequence_privilege(s.oid, 'SELECT') END)
		FROM `+namedTables(tables)+`, LATERAL (SELECT NOT has_schema_privilege(n.oid, 'USAGE'), `+strings.Join(conditions, " OR ")+`,
			current_setting('row_security') = 'off' AND row_security_active(c.oid)) lacks (usage, privilege, allrows)
		WHERE usage OR privilege OR allrows ORDER BY i`)
	for _, row := range rows {
		var t tableAccess
		sqlconn.Scan(row, &t.index, &t.name, &t.schema, &t.owner, &t.account, &t.lacksSchema, &t.lacksTable, &t.lacksRows, &t.lacksSequences)
		denied = append(denied, t)
	}
	return denied, err
}

// lackOf grants some privileges on all denied tables with one statement.
func lackOf(denied []tableAccess, privileges ...string) (lack sqlschema.Lack) {
	var names []string
	for _, t := range denied {
		lack.Tables = append(lack.Tables, t.index)
		if t.lacksSchema {
			lack.Statements = appendOnce(lack.Statements, "GRANT USAGE ON SCHEMA "+t.schema+" TO "+t.account)
		}
		if t.lacksRows {
			lack.Statements = appendOnce(lack.Statements, "ALTER ROLE "+t.account+" BYPASSRLS")
		}
		if t.lacksTable {
			names = append(names, t.name)
		}
	}
	if names != nil {
		lack.Statements = append(lack.Statements, "GRANT "+strings.Join(privileges, ", ")+" ON "+strings.Join(names, ", ")+" TO "+denied[0].account)
	}
	return lack
}

func appendOnce(statements []string, statement string) []string {
	if slices.Contains(statements, statement) {
		return statements
	}
	return append(statements, statement)
}

// ToRead also covers the sequences beside a denied table. Without USAGE on their schema no other check finds them.
func (ownAccess) ToRead(ctx context.Context, query sqlschema.Query, tables, _ []sqlconn.Table, withLater bool) (sqlschema.Lack, error) {
	denied, err := findDenied(ctx, query, tables, "SELECT")
	lack := lackOf(denied, "SELECT")
	for _, t := range denied {
		if t.lacksSequences {
			lack.Statements = appendOnce(lack.Statements, fmt.Sprintf(grantSequences, t.schema, t.account))
		}
		if !withLater || !t.lacksTable {
			continue
		}
		for _, kind := range []string{"TABLES", "SEQUENCES"} {
			lack.Statements = appendOnce(lack.Statements, "ALTER DEFAULT PRIVILEGES FOR ROLE "+t.owner+" IN SCHEMA "+t.schema+" GRANT SELECT ON "+kind+" TO "+t.account)
		}
	}
	return lack, err
}

// ToSeeTables has no statement, because each account may read the catalog.
func (ownAccess) ToSeeTables(context.Context, sqlschema.Query, string) (string, error) {
	return "", nil
}

// ToList has no statements, because each account may read the catalog.
func (ownAccess) ToList(context.Context, sqlschema.Query, string, bool) ([]string, error) {
	return nil, nil
}

func (ownAccess) ToWrite(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table) (sqlschema.Lack, error) {
	privileges := []string{"SELECT", "INSERT", "UPDATE", "DELETE"}
	denied, err := findDenied(ctx, query, tables, privileges...)
	return lackOf(denied, privileges...), err
}

func (ownAccess) ToLoad(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table) ([]string, error) {
	var schemas []string
	for _, t := range tables {
		schemas = appendOnce(schemas, schemaOrFirst(t.Schema))
	}
	statements, err := sqlconn.FirstColumn(query(ctx, `SELECT DISTINCT needed FROM unnest(ARRAY[`+strings.Join(schemas, ", ")+`]::text[]) name
		LEFT JOIN pg_namespace n ON nspname = name::name, LATERAL (VALUES
			(n.oid IS NULL AND NOT has_database_privilege(current_database(), 'CREATE'), format('CREATE SCHEMA %I AUTHORIZATION %I', name, current_user)),
			(NOT has_schema_privilege(n.oid, 'USAGE'), format('GRANT USAGE ON SCHEMA %I TO %I', name, current_user)),
			(NOT has_schema_privilege(n.oid, 'CREATE'), format('GRANT CREATE ON SCHEMA %I TO %I', name, current_user)),
			(NOT has_database_privilege(current_database(), 'TEMP'), format('GRANT TEMP ON DATABASE %I TO %I', current_database(), current_user))) need (islacked, needed)
		WHERE islacked ORDER BY 1`))
	if err != nil {
		return nil, err
	}
	onExisting, err := grantsForMirror(ctx, query, tables)
	for _, statement := range onExisting {
		statements = appendOnce(statements, statement)
	}
	return statements, err
}

// ToGrant never makes weft's account a member of a superuser.
func (ownAccess) ToGrant(ctx context.Context, query sqlschema.Query, account, schema string) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, `SELECT needed FROM (SELECT `+sqltext.QuoteText(account)+`::text, `+schemaOrFirst(schema)+`::text) given (account, schema)
		LEFT JOIN pg_roles app ON app.rolname = account::name LEFT JOIN pg_namespace n ON nspname = schema::name JOIN pg_roles me ON me.rolname = current_user, LATERAL (VALUES
			(1, NOT me.rolsuper AND (app.rolsuper OR pg_has_role(app.oid, 'USAGE')) IS NOT TRUE, format('GRANT %I TO %I', account, me.rolname)),
			(2, NOT has_database_privilege(app.oid, current_database(), 'CONNECT'), format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), account)),
			(3, NOT (has_schema_privilege(n.oid, 'CREATE WITH GRANT OPTION') AND has_schema_privilege(n.oid, 'USAGE WITH GRANT OPTION')),
				format('GRANT USAGE, CREATE ON SCHEMA %I TO %I WITH GRANT OPTION', schema, me.rolname))) need (place, islacked, needed)
		WHERE islacked ORDER BY place`))
}
