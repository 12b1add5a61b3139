package postgresql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// ServerVersion implements sqldb.Session.
func (s *writeSession) ServerVersion(ctx context.Context) (string, error) {
	rows, err := s.Query(ctx, "SELECT current_setting('server_version')")
	if err != nil || len(rows) != 1 {
		return "", err
	}
	return fmt.Sprintf("%s, version %s", s.Address, sqlconn.Text(rows[0][0])), nil
}

// check looks at the server and the privileges of the account. Nothing is written.
func (s *writeSession) check(ctx context.Context, db *sqldb.Database, key string, table *tableInfo) []plugins.Finding {
	var found []plugins.Finding
	if s.ReadOnly(ctx) {
		found = append(found, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: key,
			Text: "the server only reads: it is a standby, or default_transaction_read_only is on", Hint: "name the server that takes writes"})
	}
	return append(found, s.checkPrivileges(ctx, db, key, table)...)
}

// checkPrivileges asks what the account may do.
func (s *writeSession) checkPrivileges(ctx context.Context, db *sqldb.Database, key string, table *tableInfo) []plugins.Finding {
	wanted := []string{"INSERT"}
	if s.config.Writes() != sqlconfig.Insert {
		wanted = append(wanted, "UPDATE", "SELECT")
	}
	found := s.missingPrivileges(ctx, key, table.table.String(), regclass(table.table), wanted)
	if len(found) == 0 {
		found = append(found, plugins.Finding{Severity: plugins.OK, Key: key, Text: fmt.Sprintf("table %s: %d columns, can be written", table.table, len(table.columns))})
	}
	if !s.config.ExactlyOnce {
		return found
	}
	checkpoints := sqlconn.Table{Schema: db.Target.Schema, Name: s.config.CheckpointTable}
	rows, err := s.Query(ctx, "SELECT "+regclass(checkpoints)+" IS NULL, has_schema_privilege("+
		pick.If(checkpoints.Schema == "", "current_schema()", sqltext.QuoteText(checkpoints.Schema))+", 'CREATE')")
	var isMissing, mayCreate bool
	if err == nil {
		sqlconn.Scan(rows[0], &isMissing, &mayCreate)
	}
	switch {
	case err != nil:
		return append(found, plugins.FindingOf("checkpointTable", wrapWriteError("look up the table of checkpoints", err)))
	case !isMissing:
		return append(found, s.missingPrivileges(ctx, "checkpointTable", checkpoints.String(), regclass(checkpoints), []string{"SELECT", "INSERT", "UPDATE", "DELETE"})...)
	case !mayCreate:
		return append(found, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: "checkpointTable",
			Text: fmt.Sprintf("there is no table %s, and the account may not create it", checkpoints),
			Hint: "grant CREATE on the schema, or create it: " + createCheckpoints(checkpoints.Quoted(quotes))})
	}
	return found
}

// checkColumns implements sqldb.Table.CheckColumns.
func (s *writeSession) checkColumns(ctx context.Context, t sqlconn.Table, inserted, updated []string) error {
	rows, err := s.Query(ctx, "SELECT p, attname, quote_ident(current_user) FROM pg_attribute, unnest(ARRAY['INSERT', 'UPDATE', 'SELECT']) AS p WHERE attrelid = "+regclass(t)+
		" AND attnum > 0 AND NOT has_column_privilege(attrelid, attnum, p) AND has_any_column_privilege(attrelid, p) ORDER BY attnum, p")
	if err != nil {
		return wrapWriteError("look up privileges on "+t.String(), err)
	}
	var missing []string
	for _, r := range rows {
		if privilege, name := sqlconn.Text(r[0]), sqlconn.Text(r[1]); slices.Contains(updated, name) || privilege == "INSERT" && slices.Contains(inserted, name) {
			missing = append(missing, privilege+" ("+quote(name)+")")
		}
	}
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, ", ")
	return sqlconn.Fatal("write to "+t.String(), plugins.ReasonPermission, "GRANT "+list+" ON "+t.String()+" TO "+sqlconn.Text(rows[0][2]), "the account lacks %s", list)
}

// missingPrivileges names the privileges that the account does not have on a table.
func (s *writeSession) missingPrivileges(ctx context.Context, key, name, regclass string, wanted []string) []plugins.Finding {
	var missing []string
	var account string
	for _, privilege := range wanted {
		rows, err := s.Query(ctx, "SELECT has_table_privilege("+regclass+"::oid, "+sqltext.QuoteText(privilege)+"), quote_ident(current_user)")
		if err != nil {
			return []plugins.Finding{plugins.FindingOf(key, wrapWriteError("look up privileges on "+name, err))}
		}
		account = sqlconn.Text(rows[0][1])
		if privilege != "DELETE" && sqlconn.Text(rows[0][0]) != "t" { // it may be granted for single columns
			rows, err = s.Query(ctx, "SELECT has_any_column_privilege("+regclass+"::oid, "+sqltext.QuoteText(privilege)+")")
		}
		if err != nil || sqlconn.Text(rows[0][0]) != "t" {
			missing = append(missing, privilege)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, ", ")
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: key,
		Text: fmt.Sprintf("the account lacks %s on %s", list, name), Hint: "GRANT " + list + " ON " + name + " TO " + account}}
}
