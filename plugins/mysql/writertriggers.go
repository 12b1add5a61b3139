package mysql

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// The server cannot disable a trigger. So weft stores its statement, drops it, and creates it again as mysqldump would. An
// event is disabled. ALTER EVENT also gives it the account and the character set of the session, so both are repeated.
var triggerSuspender = &sqldb.TriggerSuspender{List: listTriggers, Prepare: prepareTrigger, Suspend: suspendTriggers, Resume: resumeTriggers,
	Lookup: newTriggerLookup}

// Numbers of the server's errors about triggers and events.
const (
	errTriggerExists    = 1359
	errNoSuchTrigger    = 1360
	errLogNeedsSuper    = 1419
	errNoSuchEvent      = 1539
	errNoSuchOtherMySQL = 3011
	errNoSuchOtherMaria = 4031
)

// listTriggers is sqldb.TriggerSuspender.List.
func listTriggers(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.Trigger, mayHide bool, _ error) {
	query, args := "SELECT event_object_schema, event_object_table, trigger_name, event_manipulation <> 'INSERT' FROM information_schema.triggers "+
		"WHERE event_object_schema = "+schemaOrDefault, []any{t.Schema}
	if t.Name != "" {
		query += " AND event_object_table = ?"
		args = append(args, t.Name)
	}
	rows, err := c.Query(ctx, query, args...)
	for _, row := range rows {
		trigger := sqldb.Trigger{Kind: sqldb.KindTrigger}
		sqlconn.Scan(row, &trigger.Schema, &trigger.Table, &trigger.Name, &trigger.IgnoresInserts)
		list = append(list, trigger)
	}
	if s, ok := c.(*writeSession); err != nil || ok && s.family.Name != "" { // a relative has other tables of privileges
		return list, false, err
	}
	isGranted, err := sqlconn.FirstValue(c.Query(ctx, "SELECT EXISTS (SELECT 1 FROM information_schema.user_privileges WHERE "+isOwnGrant+"'TRIGGER') OR "+
		"EXISTS (SELECT 1 FROM information_schema.schema_privileges WHERE "+schemaOrDefault+" LIKE table_schema AND "+isOwnGrant+"'TRIGGER')", t.Schema))
	if err != nil || isGranted == "1" || t.Name != "" {
		return list, isGranted != "1", err
	}
	isShown, err := roleShowsTriggers(ctx, c, t.Schema)
	return list, !isShown, err
}

// roleShowsTriggers reports whether an active role of the account has the privilege TRIGGER for a whole database.
func roleShowsTriggers(ctx context.Context, c sqldb.Conn, schema string) (bool, error) {
	schema, err := sqlconn.FirstValue(c.Query(ctx, "SELECT "+schemaOrDefault, schema))
	if err != nil {
		return false, err
	}
	grants, err := sqlconn.FirstColumn(c.Query(ctx, "SHOW GRANTS"))
	return serverfacts.ShowsTriggers(grants, sqlconn.Table{Schema: schema, Name: "*"}, true), err
}

// prepareTrigger is sqldb.TriggerSuspender.Prepare.
func prepareTrigger(ctx context.Context, c sqldb.Conn, t *sqldb.Trigger) error {
	if t.Kind == sqldb.KindEvent {
		return refuseDeniedTrigger(*t, prepareEvent(ctx, c, t))
	}
	rows, err := c.Query(ctx, "SELECT trigger_name, action_timing, event_manipulation, definer FROM information_schema.triggers "+
		"WHERE event_object_schema = ? AND event_object_table = ? ORDER BY action_order", t.Schema, t.Table)
	if err != nil {
		return err
	}
	own := slices.IndexFunc(rows, func(row []*string) bool { return sqlconn.Text(row[0]) == t.Name })
	if own < 0 {
		return errDroppedMeanwhile
	}
	var timing, change, definer string
	sqlconn.Scan(rows[own][1:], &timing, &change, &definer)
	t.Later = nil
	for _, row := range rows[own+1:] {
		if sqlconn.Text(row[1]) == timing && sqlconn.Text(row[2]) == change {
			t.Later = append(t.Later, sqlconn.Text(row[0]))
		}
	}
	if err := readTrigger(ctx, c, t); err != nil {
		return refuseDeniedTrigger(*t, err)
	}
	// The server checks all privileges before it notices that the trigger in FOLLOWS is missing.
	_, err = c.Exec(ctx, "CREATE"+definerClause(definer)+" TRIGGER "+quote(t.Schema)+"._weft_trial "+timing+" "+change+" ON "+
		quote(t.Schema)+"."+quote(t.Table)+" FOR EACH ROW FOLLOWS _weft_missing DO 0")
	if wire.IsServerError(err, errNoSuchOtherMySQL, errNoSuchOtherMaria) {
		return nil
	}
	return refuseDeniedTrigger(*t, err)
}

// readTrigger reads the statement of a trigger, in the bytes that its creator has sent.
func readTrigger(ctx context.Context, c sqldb.Conn, t *sqldb.Trigger) error {
	return withVariable(ctx, c, "character_set_results", "binary", func() error {
		row, err := sqlconn.FirstRow(c.Query(ctx, "SHOW CREATE TRIGGER "+quote(t.Schema)+"."+quote(t.Name)))
		if err != nil {
			return err
		}
		var name, mode, statement, collation string
		sqlconn.Scan(row, &name, &mode, &statement, &t.Charset, &collation)
		if statement == "" {
			return errors.New("the server does not show its statement")
		}
		t.SQL, t.Statement = sessionOfTrigger(mode, t.Charset, collation), []byte(statement)
		return nil
	})
}

// prepareEvent makes the statement that enables an event. The trial names an event that does not exist.
func prepareEvent(ctx context.Context, c sqldb.Conn, t *sqldb.Trigger) error {
	row, err := sqlconn.FirstRow(c.Query(ctx, "SELECT definer, sql_mode, character_set_client, collation_connection FROM information_schema.events "+
		"WHERE event_schema = ? AND event_name = ?", t.Schema, t.Name))
	if err != nil {
		return err
	}
	if row == nil {
		return errDroppedMeanwhile
	}
	var definer, mode, collation string
	sqlconn.Scan(row, &definer, &mode, &t.Charset, &collation)
	alter := "ALTER" + definerClause(definer) + " EVENT " + quote(t.Schema) + "."
	if _, err := c.Exec(ctx, alter+"_weft_missing ENABLE"); !wire.IsServerError(err, errNoSuchEvent) {
		return err
	}
	t.SQL = sessionOfTrigger(mode, t.Charset, collation)
	t.Statement, err = encodeFor(ctx, c, *t, alter+quote(t.Name)+enableEvent)
	return err
}

const enableEvent = " ENABLE"

// errDroppedMeanwhile lets the run look for triggers and events again.
var errDroppedMeanwhile = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Err: errors.New("another session has just dropped it")}

// refuseDeniedTrigger gives the error of a missing privilege its hint. It returns any other error as it is.
func refuseDeniedTrigger(t sqldb.Trigger, err error) error {
	otherwise := ". Or " + pick.If(t.Kind == sqldb.KindEvent, "disable", "drop") + " the " + t.Kind + " in the target"
	switch {
	case wire.IsServerError(err, errLogNeedsSuper):
		return sqldb.RefuseTrigger(t, "set log_bin_trust_function_creators = 1 in the target, or grant the account SUPER"+otherwise, err)
	case wire.IsServerError(err, wire.ErrPrivilegeNeeded, wire.ErrTableDenied, wire.ErrDatabaseDenied):
		return sqldb.RefuseTrigger(t, "grant the account the privilege that the server names"+otherwise, err)
	}
	return err
}

// definerClause takes user@host as the catalog has it. A role of MariaDB has no host.
func definerClause(definer string) string {
	user, host, ok := strings.CutLast(definer, "@")
	switch {
	case !ok:
		return ""
	case host == "":
		return " DEFINER=" + quote(user)
	}
	return " DEFINER=" + quote(user) + "@" + quote(host)
}

func sessionOfTrigger(mode, charset, collation string) string {
	return fmt.Sprintf("SET sql_mode = '%s', character_set_client = '%s', collation_connection = '%s'", mode, charset, collation)
}

// encodeFor returns a text in the character set of a trigger's statement.
func encodeFor(ctx context.Context, c sqldb.Conn, t sqldb.Trigger, text string) ([]byte, error) {
	digits, err := sqlconn.FirstValue(c.Query(ctx, "SELECT HEX(CONVERT(? USING "+quote(t.Charset)+"))", text))
	if err != nil {
		return nil, err
	}
	return hex.DecodeString(digits)
}

// execAsCreator runs a statement in the database and with the settings of the session that has created a trigger.
func execAsCreator(ctx context.Context, c sqldb.Conn, t sqldb.Trigger, statement string) error {
	row, err := sqlconn.FirstRow(c.Query(ctx, "SELECT @@sql_mode, @@character_set_client, @@collation_connection, DATABASE()"))
	if err != nil {
		return err
	}
	var mode, charset, collation, database string
	sqlconn.Scan(row, &mode, &charset, &collation, &database)
	before, after := []string{t.SQL, statement}, []string{sessionOfTrigger(mode, charset, collation)}
	if database != t.Schema {
		before = slices.Insert(before, 0, "USE "+quote(t.Schema))
		after = append(after, "USE "+quote(cmp.Or(database, t.Schema)))
	}
	err = sqldb.ExecAll(ctx, c, before...)
	return cmp.Or(err, sqldb.ExecAll(ctx, c, after...))
}

// suspendTriggers is sqldb.TriggerSuspender.Suspend.
func suspendTriggers(ctx context.Context, c sqldb.Conn, list []sqldb.Trigger) (err error) {
	for _, t := range list {
		if t.Kind == sqldb.KindEvent {
			err = execAsCreator(ctx, c, t, strings.TrimSuffix(string(t.Statement), enableEvent)+" DISABLE")
		} else {
			_, err = c.Exec(ctx, "DROP TRIGGER IF EXISTS "+quote(t.Schema)+"."+quote(t.Name))
		}
		if err != nil && !wire.IsServerError(err, errNoSuchEvent) {
			return err
		}
	}
	return nil
}

// resumeTriggers is sqldb.TriggerSuspender.Resume.
func resumeTriggers(ctx context.Context, c sqldb.Conn, list []sqldb.Trigger) error {
	for _, t := range list {
		statement, err := withOrder(ctx, c, t)
		if err == nil {
			err = execAsCreator(ctx, c, t, statement)
		}
		switch {
		case err == nil, wire.IsServerError(err, errTriggerExists):
		case wire.IsServerError(err, errNoSuchEvent), wire.IsServerError(err, wire.ErrNoSuchTable) && isTableGone(ctx, c, t):
			return sqldb.ErrTriggerGone
		default:
			return err
		}
	}
	return nil
}

// isTableGone looks again, because the answer makes weft forget the only copy of a trigger.
func isTableGone(ctx context.Context, c sqldb.Conn, t sqldb.Trigger) bool {
	rows, err := c.Query(ctx, "SELECT 1 FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Table)
	return err == nil && len(rows) == 0
}

var forEachRow = lazyregexp.New(`(?i)\bFOR\s+EACH\s+ROW\b`)

// withOrder returns the statement of a trigger. It adds PRECEDES if the table has a trigger that must fire later.
func withOrder(ctx context.Context, c sqldb.Conn, t sqldb.Trigger) (string, error) {
	statement := string(t.Statement)
	place := forEachRow().FindStringIndex(statement)
	if len(t.Later) == 0 || place == nil {
		return statement, nil
	}
	present, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema = ? AND event_object_table = ?", t.Schema, t.Table))
	next := slices.IndexFunc(t.Later, func(name string) bool { return slices.Contains(present, name) })
	if err != nil || next < 0 {
		return statement, err
	}
	clause, err := encodeFor(ctx, c, t, " PRECEDES "+quote(t.Later[next]))
	return statement[:place[1]] + string(clause) + statement[place[1]:], err
}
