package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// Only its owner may read a staging table. It lacks the policies of its target, and it would miss a later REVOKE there.
// The swap gives it the privileges that the target has at that moment.

// granteeName is the role in a row of aclexplode, as GRANT and REVOKE name it.
const granteeName = "CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END"

// revokePrivileges takes all privileges on a table from all but its owner. A new table has the default privileges of its schema.
func revokePrivileges(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	statements, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT DISTINCT format('REVOKE ALL ON %s FROM %s CASCADE', "+sqltext.QuoteText(t.Quoted(quotes))+", "+granteeName+") "+
		"FROM pg_class c, aclexplode(relacl) WHERE c.oid = "+regclass(t)+" AND grantee <> relowner"))
	if err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, statements...)
}

// grantStatements returns those that give a table the privileges of a model.
func grantStatements(ctx context.Context, c sqldb.Conn, model, t sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(c.Query(ctx, "SELECT format('GRANT %s ON %s TO %s%s', privilege_type, "+sqltext.QuoteText(t.Quoted(quotes))+", "+granteeName+", "+
		"CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END) FROM pg_class c, aclexplode(relacl) WHERE c.oid = "+regclass(model)+" AND grantee <> relowner"))
}

// copyPrivileges gives a table the privileges of a model, in the place of its own.
func copyPrivileges(ctx context.Context, c sqldb.Conn, model, t sqlconn.Table) error {
	if err := revokePrivileges(ctx, c, t); err != nil {
		return err
	}
	grants, err := grantStatements(ctx, c, model, t)
	if err != nil {
		return err
	}
	return sqldb.ExecAll(ctx, c, grants...)
}

// ownerStatements returns those that give a table the owner and the comment of a model.
func ownerStatements(ctx context.Context, c sqldb.Conn, model, t sqlconn.Table) ([]string, error) {
	into, from := sqltext.QuoteText(t.Quoted(quotes)), regclass(model)
	return sqlconn.FirstColumn(c.Query(ctx, "SELECT format('ALTER TABLE %s OWNER TO %I', "+into+", r.rolname) "+
		"FROM pg_class c JOIN pg_roles r ON r.oid = c.relowner WHERE c.oid = "+from+" AND r.rolname <> current_user "+
		"UNION ALL SELECT format('COMMENT ON TABLE %s IS %L', "+into+", d) FROM obj_description("+from+", 'pg_class') d WHERE d IS NOT NULL"))
}
