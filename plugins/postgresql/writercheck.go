package postgresql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// Server implements sqlwrite.Session.
func (s *writeSession) Server(ctx context.Context) (string, error) {
	rows, err := s.Query(ctx, "SELECT current_setting('server_version')")
	if err != nil || len(rows) != 1 {
		return "", err
	}
	return fmt.Sprintf("%s, version %s", s.Address, sqlconn.Text(rows[0][0])), nil
}

// check looks at the server and the rights of the account. Nothing is written.
func (s *writeSession) check(ctx context.Context, w *sqlwrite.Writer, key string, g *tableInfo) []plugins.Finding {
	var found []plugins.Finding
	if s.ReadOnly(ctx) {
		found = append(found, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: key,
			Text: "the server only reads: it is a standby, or default_transaction_read_only is on", Hint: "name the server that takes writes"})
	}
	return append(found, s.checkRights(ctx, w, key, g)...)
}

// checkRights asks what the account may do.
func (s *writeSession) checkRights(ctx context.Context, w *sqlwrite.Writer, key string, g *tableInfo) []plugins.Finding {
	wanted := []string{"INSERT"}
	if s.config.Writes() != sqlwrite.Insert {
		wanted = append(wanted, "UPDATE", "SELECT")
	}
	found := s.lacking(ctx, key, g.table.String(), regclass(g.table), wanted)
	if len(found) == 0 {
		found = append(found, plugins.Finding{Severity: plugins.OK, Key: key, Text: fmt.Sprintf("table %s: %d columns, can be written", g.table, len(g.columns))})
	}
	if !s.config.ExactlyOnce {
		return found
	}
	checkpoints := sqlconn.Table{Schema: w.Target.Schema, Name: s.config.CheckpointTable}
	rows, err := s.Query(ctx, "SELECT "+regclass(checkpoints)+" IS NULL, has_schema_privilege("+
		pick(checkpoints.Schema == "", "current_schema()", sqltext.QuoteText(checkpoints.Schema))+", 'CREATE')")
	var isMissing, mayCreate bool
	if err == nil {
		sqlconn.Scan(rows[0], &isMissing, &mayCreate)
	}
	switch {
	case err != nil:
		return append(found, plugins.FindingOf("checkpointTable", writeFault("look up the table of checkpoints", err)))
	case !isMissing:
		return append(found, s.lacking(ctx, "checkpointTable", checkpoints.String(), regclass(checkpoints), []string{"SELECT", "INSERT", "UPDATE", "DELETE"})...)
	case !mayCreate:
		return append(found, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: "checkpointTable",
			Text: fmt.Sprintf("there is no table %s, and the account may not create it", checkpoints),
			Hint: "grant CREATE on the schema, or create it: " + createCheckpoints(checkpoints.Quoted(quotes))})
	}
	return found
}

// checkColumns implements sqlwrite.Table.CheckColumns.
func (s *writeSession) checkColumns(ctx context.Context, t sqlconn.Table, inserted, updated []string) error {
	rows, err := s.Query(ctx, "SELECT p, attname FROM pg_attribute, unnest(ARRAY['INSERT', 'UPDATE', 'SELECT']) AS p WHERE attrelid = "+regclass(t)+
		" AND attnum > 0 AND NOT has_column_privilege(attrelid, attnum, p) AND has_any_column_privilege(attrelid, p) ORDER BY attnum, p")
	if err != nil {
		return writeFault("look up rights on "+t.String(), err)
	}
	var missing []string
	for _, r := range rows {
		if right, name := sqlconn.Text(r[0]), sqlconn.Text(r[1]); slices.Contains(updated, name) || right == "INSERT" && slices.Contains(inserted, name) {
			missing = append(missing, right+" ("+quote(name)+")")
		}
	}
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, ", ")
	return sqlconn.Fatal("write to "+t.String(), plugins.ReasonPermission, "GRANT "+list+" ON "+t.String()+" TO it", "the account lacks %s", list)
}

// lacking names the rights that the account does not have on a table.
func (s *writeSession) lacking(ctx context.Context, key, name, regclass string, wanted []string) []plugins.Finding {
	var missing []string
	for _, right := range wanted {
		rows, err := s.Query(ctx, "SELECT has_table_privilege("+regclass+"::oid, "+sqltext.QuoteText(right)+")")
		if err != nil {
			return []plugins.Finding{plugins.FindingOf(key, writeFault("look up rights on "+name, err))}
		}
		if right != "DELETE" && sqlconn.Text(rows[0][0]) != "t" { // it may be granted for single columns
			rows, err = s.Query(ctx, "SELECT has_any_column_privilege("+regclass+"::oid, "+sqltext.QuoteText(right)+")")
		}
		if err != nil || sqlconn.Text(rows[0][0]) != "t" {
			missing = append(missing, right)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, ", ")
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: key,
		Text: fmt.Sprintf("the account lacks %s on %s", list, name), Hint: "GRANT " + list + " ON " + name + " TO it"}}
}
