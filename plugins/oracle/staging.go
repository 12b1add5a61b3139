package oracle

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// defaults returns the SQL of defaults and virtual columns, by column.
func (o object) defaults(ctx context.Context) (map[string]string, error) {
	rows, err := o.query(ctx, "SELECT column_name, data_default FROM all_tab_cols WHERE owner = :b1 AND table_name = :b2 AND default_length > 0")
	found := make(map[string]string)
	for _, row := range rows {
		found[sqlconn.Text(row[0])] = sqlconn.Text(row[1]) + "\n" // it may end with a comment
	}
	return found, err
}

// isIdentity says that a default is the sequence of an identity column.
func isIdentity(sql string) bool { return strings.Contains(sql, "ISEQ$$") }

// createLike makes the staging table in one statement. CREATE TABLE AS SELECT would lose defaults, keys
// and checks, so that a bad row would fail the commit instead of becoming dirty.
func createLike(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	o, err := resolve(ctx, c.Query, target)
	if err != nil {
		return err
	}
	parts, err := o.definitions(ctx)
	if err != nil {
		return err
	}
	if _, err = c.Exec(ctx, "CREATE TABLE "+staging.Quoted(quotes)+" ("+strings.Join(parts, ", ")+")"); hasCode(err, oraNameInUse) {
		return nil
	}
	return err
}

// definitions returns the columns, unique keys and checks of a table for CREATE TABLE.
func (o object) definitions(ctx context.Context) (parts []string, err error) {
	table, err := describeTable(ctx, o.queryFunc, o.Table)
	if err != nil {
		return nil, err
	}
	defaults, err := o.defaults(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range table.Write.Columns {
		parts = append(parts, columnDefinition(c, defaults[c.Name], new(plugins.Identity)))
	}
	for _, key := range table.Write.Keys {
		parts = append(parts, "UNIQUE ("+quotes.QuoteAll(key)+")")
	}
	checks, err := o.query(ctx, "SELECT search_condition FROM all_constraints WHERE owner = :b1 AND table_name = :b2 AND constraint_type = 'C' AND status = 'ENABLED'")
	for _, row := range checks {
		parts = append(parts, "CHECK ("+sqlconn.Text(row[0])+"\n)")
	}
	return parts, err
}

// columnDefinition declares a column like a stored one. sql is its default or its expression. An identity gets a
// sequence of its own, which starts as counter says.
func columnDefinition(c sqldb.TargetColumn, sql string, counter *plugins.Identity) string {
	part := quotes.Quote(c.Name) + " " + c.SourceType
	switch {
	case c.Generated:
		part += " AS (" + sql + ")"
	case isIdentity(sql):
		part += " " + numbering(counter, counter.Next)
	case c.NullReplacement != "" && !c.Nullable:
		part += " DEFAULT ON NULL " + sql
	case sql != "":
		part += " DEFAULT " + sql
	}
	if !c.Nullable {
		part += " NOT NULL"
	}
	return part
}

// refuseStaging returns an error if DELETE and INSERT ... SELECT cannot replace the rows of the table.
func refuseStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	o, err := resolve(ctx, c.Query, target)
	if err == nil {
		err = o.refuseForeignChildren(ctx)
	}
	if err == nil {
		err = o.refuseUncopyable(ctx)
	}
	return wrapError("prepare the staging of "+target.String(), err)
}

// findPolicy is sqldb.System.FindPolicy. Few accounts see the redaction policies.
func findPolicy(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	o, err := resolve(ctx, c.Query, t)
	if err != nil {
		return "", err
	}
	const isActive = " WHERE object_owner = :b1 AND object_name = :b2 AND enable = 'YES'"
	for _, query := range []string{
		"SELECT DISTINCT 'a security policy' FROM all_policies" + isActive + " AND sel = 'YES'",
		"SELECT DISTINCT 'a redaction policy' FROM redaction_policies" + isActive,
	} {
		if policy, err := o.findAll(ctx, query); policy != "" || err != nil && !hasCode(err, oraPrivileges) {
			return policy, err
		}
	}
	return "", nil
}

// mayAlterQuery has a row if the account may alter a table. ALL_TAB_PRIVS also lists what the account has granted to others.
const mayAlterQuery = "SELECT 1 FROM dual WHERE :b1 = SYS_CONTEXT('USERENV', 'SESSION_USER') " +
	"OR EXISTS (SELECT 1 FROM session_privs WHERE privilege = 'ALTER ANY TABLE') " +
	"OR EXISTS (SELECT 1 FROM all_tab_privs WHERE table_schema = :b2 AND table_name = :b3 AND privilege = 'ALTER')"

// refuseForeignChildren returns an error if an enabled foreign key points to the table, and the account cannot turn off all
// keys of that table.
func (o object) refuseForeignChildren(ctx context.Context) error {
	children, err := readForeignKeys(ctx, o.queryFunc, sqlcatalog.KeysTo(o.Table, 0))
	if err != nil || len(children.Enabled()) == 0 {
		return err
	}
	keys, err := readForeignKeys(ctx, o.queryFunc, sqlcatalog.KeysTouching(o.Table, 0))
	if err != nil {
		return err
	}
	for _, k := range keys.Enabled() {
		rows, err := o.queryFunc(ctx, mayAlterQuery, k.Child.Schema, k.Child.Schema, k.Child.Name)
		if err != nil {
			return err
		}
		if len(rows) == 0 {
			return misconfigured("grant the account ALTER on "+k.Child.Quoted(quotes),
				"table %s has the foreign key %s, and the account may not turn it off while the rows are replaced", k.Child.Name, k.Name)
		}
	}
	return nil
}

// refuseUncopyable returns an error if a column cannot take the values of the staging table.
func (o object) refuseUncopyable(ctx context.Context) error {
	long, identity, err := o.findUncopyable(ctx)
	if long != "" {
		return misconfigured("change it to a LOB", "column %s is a LONG, which Oracle cannot copy between tables", long)
	}
	if err != nil || identity == "" { // Oracle 11 lacks the view below
		return err
	}
	always, err := o.query(ctx, "SELECT 1 FROM all_tab_identity_cols WHERE owner = :b1 AND table_name = :b2 AND generation_type = 'ALWAYS'")
	if len(always) > 0 {
		return misconfigured("run ALTER TABLE "+o.Quoted(quotes)+" MODIFY ("+quotes.Quote(identity)+" GENERATED BY DEFAULT AS IDENTITY)",
			"column %s is GENERATED ALWAYS, so it takes no values", identity)
	}
	return err
}

// findUncopyable names the LONG and the identity column. A table has at most one of each.
func (o object) findUncopyable(ctx context.Context) (long, identity string, _ error) {
	rows, err := o.query(ctx, "SELECT column_name, data_type, data_default FROM all_tab_cols WHERE owner = :b1 AND table_name = :b2")
	for _, row := range rows {
		if strings.HasPrefix(sqlconn.Text(row[1]), "LONG") {
			long = sqlconn.Text(row[0])
		} else if isIdentity(sqlconn.Text(row[2])) {
			identity = sqlconn.Text(row[0])
		}
	}
	return long, identity, err
}
