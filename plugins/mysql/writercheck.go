package mysql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// ServerVersion implements sqldb.Session. It also names the load method.
func (s *writeSession) ServerVersion(ctx context.Context) (string, error) {
	rows, err := s.Query(ctx, versionQuery)
	if err != nil || len(rows) != 1 {
		return "", err
	}
	way := pick.If(s.family.needsTextInserts, "rows go by INSERT", "rows go by prepared INSERT")
	if s.canLoad {
		way = "rows go by LOAD DATA LOCAL"
	}
	return fmt.Sprintf("%s, version %s; %s", s.address, sqlconn.Text(rows[0][0]), way), nil
}

// check looks at the server and the privileges of the account. Nothing is written:
// statements are explained, not run.
func (s *writeSession) check(ctx context.Context, db *sqldb.Database, key string, table *tableInfo) []plugins.Finding {
	var found []plugins.Finding
	if s.ReadOnly(ctx) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonPermission, Key: key,
			Text: "the server is read-only", Hint: "name the server that takes writes"})
	}
	found = append(found, s.checkPrivileges(ctx, db, key, table)...)
	return append(found, s.checkMode(table)...)
}

// checkPrivileges tests permissions with EXPLAIN.
func (s *writeSession) checkPrivileges(ctx context.Context, db *sqldb.Database, key string, table *tableInfo) []plugins.Finding {
	name := quote(table.columns[0].Name) // without a column list MySQL requires INSERT on all columns
	into := " INTO " + db.Target.Quoted(quotes) + " (" + name + ") VALUES (DEFAULT)"
	statement := "INSERT" + into
	switch s.config.statementMode(s.config.Writes()) {
	case sqlconfig.Replace:
		statement = "REPLACE" + into
	case sqlconfig.Upsert:
		statement += " ON DUPLICATE KEY UPDATE " + name + " = VALUES(" + name + ")"
	}
	// Error 1143 is about one column, which the job may not write at all.
	if _, err := s.Query(ctx, "EXPLAIN "+statement); wire.IsServerError(err, wire.ErrDatabaseDenied, wire.ErrTableDenied, wire.ErrPrivilegeNeeded) {
		return []plugins.Finding{plugins.FindingOf(key, wrapWriteError("write to "+table.table.String(), err))}
	}
	ok := plugins.Finding{Severity: plugins.OK, Key: key, Text: fmt.Sprintf("table %s: %d columns, engine %s, can be written", table.table, len(table.columns), table.engine)}
	if !s.config.ExactlyOnce {
		return []plugins.Finding{ok}
	}
	c := db.Checkpoints()
	for _, statement := range []string{"INSERT INTO " + c.Table + " () VALUES ()", "UPDATE " + c.Table + " SET split = 0 WHERE split = -9",
		"DELETE FROM " + c.Table + " WHERE split = -9"} {
		_, err := s.Query(ctx, "EXPLAIN "+statement)
		switch {
		case wire.IsServerError(err, wire.ErrNoSuchTable):
			return append([]plugins.Finding{ok}, s.checkCreate(ctx, c.Table, table)...)
		case wire.IsServerError(err, wire.ErrDatabaseDenied, wire.ErrTableDenied, wire.ErrColumnDenied, wire.ErrPrivilegeNeeded):
			return []plugins.Finding{ok, plugins.FindingOf("checkpointTable", sqlconn.Fatal("write to "+c.Table, plugins.ReasonPermission,
				"grant the account SELECT, INSERT, UPDATE and DELETE on it", "%w", err))}
		}
	}
	return []plugins.Finding{ok}
}

// checkColumns implements sqldb.Table.CheckColumns. An upsert also updates the key columns.
func (s *writeSession) checkColumns(ctx context.Context, t sqlconn.Table, columns []string) error {
	var names, values, updates []string
	for _, c := range columns {
		names, values, updates = append(names, quote(c)), append(values, "NULL"), append(updates, quote(c)+" = NULL")
	}
	statement := "EXPLAIN INSERT INTO " + t.Quoted(quotes) + " (" + strings.Join(names, ", ") + ") VALUES (" + strings.Join(values, ", ") + ")"
	if s.config.statementMode(s.config.Writes()) == sqlconfig.Upsert {
		statement += " ON DUPLICATE KEY UPDATE " + strings.Join(updates, ", ")
	}
	if _, err := s.Query(ctx, statement); wire.IsServerError(err, wire.ErrColumnDenied) {
		return sqlconn.Fatal("write to "+t.String(), plugins.ReasonPermission, "grant the account that permission on the column", "%w", err)
	}
	return nil
}

// checkCreate checks that the account may create the checkpoint table. It only warns, because a proxy
// may refuse the question.
func (s *writeSession) checkCreate(ctx context.Context, checkpoints string, table *tableInfo) []plugins.Finding {
	const grantee = isOwnGrant + "'CREATE'"
	rows, err := s.Query(ctx, "SELECT 1 FROM information_schema.user_privileges WHERE "+grantee+
		" UNION SELECT 1 FROM information_schema.schema_privileges WHERE ? LIKE table_schema AND "+grantee, table.table.Schema)
	if err != nil || len(rows) > 0 {
		return nil
	}
	if _, err := s.Exec(ctx, "PREPARE weft_check FROM ?", createCheckpoints(checkpoints)); err == nil { // a role has the privilege
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Reason: plugins.ReasonPermission, Key: "checkpointTable",
		Text: fmt.Sprintf("there is no table %s, and the account seems to have no privilege to create it", checkpoints),
		Hint: "grant CREATE on the database, or create it: " + createCheckpoints(checkpoints)}}
}

// checkMode says what the write mode means for this table.
func (s *writeSession) checkMode(table *tableInfo) []plugins.Finding {
	warn := func(text, hint string) []plugins.Finding {
		return []plugins.Finding{{Severity: plugins.Warn, OnlyInChecks: true, Key: "writeMode", Text: fmt.Sprintf("table %s %s", table.table, text), Hint: hint}}
	}
	switch {
	case s.config.Writes() == sqlconfig.Insert:
		return nil
	case len(table.keys) > 1 && s.config.Writes() == sqlconfig.Upsert:
		return warn(fmt.Sprintf("has %d unique keys: a row that matches two existing rows updates only one", len(table.keys)), "")
	}
	return nil
}
