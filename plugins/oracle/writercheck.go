package oracle

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/plugins"
)

func isStandby(ctx context.Context, query sqldriver.QueryFunc) bool {
	rows, err := query(ctx, "SELECT SYS_CONTEXT('USERENV', 'DATABASE_ROLE') FROM DUAL")
	return err == nil && sqlconn.Text(rows[0][0]) == "PHYSICAL STANDBY"
}

// privilegeProbes are statements that need a privilege but change no row. They cover cases that are
// hard to see in the dictionary: nested roles, ANY privileges, read-only tables. Their
// arguments are the table, its columns, one NULL per column, and the last column.
var privilegeProbes = map[string]string{
	"INSERT": "INSERT INTO %[1]s (%[2]s) SELECT %[3]s FROM DUAL WHERE 1 = 0",
	"UPDATE": "UPDATE %[1]s SET %[4]s = NULL WHERE 1 = 0",
	"DELETE": "DELETE FROM %[1]s WHERE 1 = 0",
}

// checkPrivileges implements sqldriver.System.CheckPrivileges.
func checkPrivileges(ctx context.Context, c sqldb.Conn, db *sqldb.Database, t *sqldb.Table, key string) []plugins.Finding {
	needed := []string{"INSERT"}
	if db.Config.Staging() {
		needed = append(needed, "DELETE")
	}
	if db.Config.Syncs() || !db.Config.Staging() && db.Config.Writes() != sqlconfig.Insert {
		needed = append(needed, "UPDATE")
	}
	found := probePrivileges(ctx, c, key, t.Quoted(quotes), probeColumns(db, t), needed...)
	if !db.Config.ExactlyOnce {
		return found
	}
	checkpoints := db.Checkpoints().Table
	switch _, err := c.Query(ctx, "SELECT 1 FROM "+checkpoints+" WHERE 1 = 0"); {
	case isTableMissing(err):
		found = append(found, mayCreate(ctx, c, "checkpointTable", t.Schema, checkpoints,
			"have the owner run "+createCheckpoints(checkpoints)+" and grant SELECT, INSERT, UPDATE, DELETE on it")...)
	case err != nil:
		found = append(found, plugins.FindingOf("checkpointTable", wrapError("read "+checkpoints, err)))
	default:
		found = append(found, probePrivileges(ctx, c, "checkpointTable", checkpoints, []string{"run"}, "INSERT", "UPDATE", "DELETE")...)
	}
	if db.Config.Staging() {
		found = append(found, mayCreate(ctx, c, "mode", t.Schema, "the staging table", "use mode direct")...)
	}
	return found
}

// probeColumns returns the columns that the job lists. Without a list it returns one that has no
// default, and so is neither virtual nor an identity column.
func probeColumns(db *sqldb.Database, t *sqldb.Table) (names []string) {
	for _, spec := range db.Config.Column {
		name, _ := quotes.Unquote(spec.Name)
		if c, ok := t.Column(name); ok {
			names = append(names, c.Name)
		}
	}
	if len(names) > 0 {
		return names
	}
	at := slices.IndexFunc(t.Columns, func(c sqldb.TargetColumn) bool { return c.OmittedIsUnique || !c.Optional })
	return []string{t.Columns[max(at, 0)].Name}
}

// probePrivileges runs the trials of privileges, and rolls back what statement triggers may have done.
func probePrivileges(ctx context.Context, c sqldb.Conn, key, table string, columns []string, privileges ...string) (found []plugins.Finding) {
	for _, privilege := range privileges {
		_, err := c.Exec(ctx, begin)
		if err == nil {
			_, err = c.Exec(ctx, fmt.Sprintf(privilegeProbes[privilege], table, quotes.QuoteAll(columns), "NULL"+strings.Repeat(", NULL", len(columns)-1), quotes.Quote(columns[len(columns)-1])))
			_, _ = c.Exec(ctx, "ROLLBACK") // a session that is lost rolls back, too
		}
		if err == nil || classify(err).Reason != plugins.ReasonPermission && !hasCode(err, oraIdentity) {
			continue // other errors may be caused by the trial statement itself
		}
		f := plugins.FindingOf(key, wrapError("try "+privilege+" on "+table, err))
		if hasCode(err, oraPrivileges) {
			f.Hint = "GRANT " + privilege + " ON " + table + " to the account"
		}
		found = append(found, f)
	}
	return found
}

// mayCreate reports that the account cannot create a table in a schema.
func mayCreate(ctx context.Context, c sqldb.Conn, key, schema, table, otherwise string) []plugins.Finding {
	rows, err := c.Query(ctx, "SELECT privilege FROM session_privs WHERE privilege = 'CREATE ANY TABLE' "+
		"OR privilege = 'CREATE TABLE' AND "+ownerSQL+" = SYS_CONTEXT('USERENV', 'SESSION_USER')", schema)
	switch {
	case err != nil:
		return []plugins.Finding{plugins.FindingOf(key, wrapError("look up the privileges of the account", err))}
	case len(rows) > 0:
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: key, Text: "the account may not create " + table,
		Hint: "log in as the owner of the target, with CREATE TABLE; or " + otherwise}}
}
