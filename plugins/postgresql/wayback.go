package postgresql

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// grantsForMirror returns what the account lacks to sync into those of some tables that exist. The account gets the role of
// an owner, unless that would make it a superuser.
func grantsForMirror(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, withoutJIT+`SELECT DISTINCT needed FROM `+namedTables(tables)+`
		JOIN pg_roles o ON o.oid = relowner JOIN pg_roles me ON me.rolname = current_user, LATERAL (VALUES
			(NOT has_schema_privilege(relnamespace, 'CREATE'), format('GRANT CREATE ON SCHEMA %s TO %I', relnamespace::regnamespace, me.rolname)),
			(NOT has_database_privilege(current_database(), 'TEMP'), format('GRANT TEMP ON DATABASE %I TO %I', current_database(), me.rolname)),
			(NOT pg_has_role(relowner, 'USAGE'), CASE WHEN o.rolsuper THEN format('ALTER TABLE %s.%I OWNER TO %I', relnamespace::regnamespace, relname, me.rolname)
				ELSE format('GRANT %I TO %I', o.rolname, me.rolname) END),
			(relrowsecurity AND relforcerowsecurity AND NOT (me.rolsuper OR me.rolbypassrls), format('ALTER ROLE %I BYPASSRLS', me.rolname)),
			(current_setting('transaction_read_only') = 'on',
				format('BEGIN READ WRITE; ALTER ROLE %I SET default_transaction_read_only = off; COMMIT', me.rolname))) need (islacked, needed)
		WHERE islacked ORDER BY 1 DESC`))
}

// planMirror is sqldb.System.PlanMirror.
func planMirror(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table, rehearses bool) (plan sqldb.MirrorPlan, err error) {
	plan.Grants, err = grantsForMirror(ctx, c.Query, tables)
	if len(plan.Grants) == 0 {
		plan.Grants = nil
	}
	if err != nil || plan.Grants != nil || !rehearses {
		return plan, err
	}
	scratch := sqlconn.Table{Schema: tables[0].Schema, Name: sqlschema.ScratchName}.Quoted(quotes)
	_, err = c.Exec(ctx, "BEGIN; CREATE TABLE "+scratch+" (id int PRIMARY KEY); INSERT INTO "+scratch+" VALUES (1); DROP TABLE "+scratch)
	return plan, cmp.Or(err, sqldb.ExecAll(ctx, c, "ROLLBACK"))
}
