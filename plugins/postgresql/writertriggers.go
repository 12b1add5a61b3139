package postgresql

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// The owner of a table disables each trigger and rule by its name. session_replication_role would need a superuser, and
// would also turn off the foreign keys and the user's own triggers.
var triggerSuspender = &sqldb.TriggerSuspender{List: listTriggers, Suspend: disableTriggers, Resume: enableTriggers}

// firesInSession lists the states of a trigger or a rule in which it fires.
const firesInSession = `('A', CASE current_setting('session_replication_role') WHEN 'replica' THEN 'R' ELSE 'O' END::"char")`

// triggersSQL lists what fires in the tables that meet the condition %[1]s, and in their partitions. The row trigger of a
// partitioned table stands for its copies in the partitions. The server enables these with it, also in a partition that
// is added later. So the statement that brings it back then sets each copy that had another state.
// The triggers of TimescaleDB store the rows, and are left out.
const triggersSQL = `WITH RECURSIVE
	tree (id) AS (SELECT oid FROM pg_class WHERE %[1]s
		UNION SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = id JOIN pg_class p ON p.oid = id AND p.relkind = 'p'),
	below (top, parent, id, depth) AS (SELECT inhparent, inhparent, inhrelid, 1 FROM tree JOIN pg_inherits ON inhparent = id JOIN pg_class p ON p.oid = id AND p.relkind = 'p'
		UNION ALL SELECT top, inhparent, inhrelid, depth + 1 FROM below JOIN pg_inherits ON inhparent = id),
	part AS (SELECT *, state IN ` + firesInSession + ` AS fires,
			CASE state WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE' END AS verb
		FROM (SELECT 'trigger'::text AS kind, id, tgname AS name, tgenabled AS state, tgtype & 4 = 0 AS ignores_inserts, tgtype & 1 = 1 AS for_rows
			FROM tree JOIN pg_trigger ON tgrelid = id WHERE NOT tgisinternal
			AND NOT EXISTS (SELECT FROM pg_proc f JOIN pg_namespace n ON n.oid = pronamespace WHERE f.oid = tgfoid AND nspname ~ '^_timescaledb')
		UNION ALL SELECT 'rule', id, rulename, ev_enabled, ev_type <> '3', false FROM tree JOIN pg_rewrite ON ev_class = id WHERE rulename <> '_RETURN') AS parts)
SELECT kind, nspname, relname, name, ignores_inserts, concat_ws('; ', format('ALTER TABLE %%I.%%I %%s %%s %%I', nspname, relname, verb, upper(kind), name),
		(SELECT string_agg(format('ALTER TABLE IF EXISTS %%s.%%I %%s TRIGGER %%I', k.relnamespace::regnamespace, k.relname, own.verb, own.name), '; ' ORDER BY depth)
		FROM below JOIN part own ON own.id = below.id JOIN part above ON above.id = below.parent JOIN pg_class k ON k.oid = below.id
		WHERE below.top = a.id AND a.for_rows AND own.for_rows AND above.for_rows AND own.name = a.name AND above.name = a.name AND own.state <> above.state)),
	pg_has_role(relowner, 'USAGE'), current_user
FROM part a JOIN pg_class c ON c.oid = a.id JOIN pg_namespace n ON n.oid = relnamespace
WHERE fires AND NOT (for_rows AND (id, name) IN (SELECT below.id, above.name FROM below JOIN part above ON above.id = below.parent WHERE above.for_rows AND above.fires))
ORDER BY 2, 3, 4`

// listTriggers is sqldb.TriggerSuspender.List. The triggers of a table with child tables pass its rows on to these, so a
// run leaves them alone.
func listTriggers(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.Trigger, mayHide bool, _ error) {
	tables := "oid = " + regclass(t) + " AND (relkind = 'p' OR relkind = 'r' AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = pg_class.oid))"
	switch {
	case t.Name != "":
		// Most tables have nothing, and this query is much cheaper to plan.
		mayHave, err := sqlconn.FirstValue(c.Query(ctx, "SELECT 1 FROM pg_class WHERE oid = "+regclass(t)+
			" AND (relhasrules OR relkind = 'p' OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = pg_class.oid AND NOT tgisinternal AND tgenabled <> 'D'))"))
		if mayHave == "" {
			return nil, false, err
		}
	case t.Schema != "":
		tables = "relkind IN ('r', 'p') AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = " + sqltext.QuoteText(t.Schema) + ")"
	default:
		tables = "relkind IN ('r', 'p') AND relnamespace IN (" + userSchemas + ") AND pg_table_is_visible(oid)"
	}
	rows, err := c.Query(ctx, withoutJIT+fmt.Sprintf(triggersSQL, tables))
	for _, row := range rows {
		var trigger sqldb.Trigger
		var isOwner bool
		var account string
		sqlconn.Scan(row, &trigger.Kind, &trigger.Schema, &trigger.Table, &trigger.Name, &trigger.IgnoresInserts, &trigger.SQL, &isOwner, &account)
		if trigger.Name == "" { // the row of withoutJIT
			continue
		}
		if !isOwner {
			hint := fmt.Sprintf("let an administrator run ALTER TABLE %s OWNER TO %s. For a copy it is enough if the owner runs %s", tableOfTrigger(trigger), quote(account), disableSQL(trigger))
			trigger.Obstacle = sqldb.RefuseTrigger(trigger, hint, errors.New("the account does not own the table"))
		}
		list = append(list, trigger)
	}
	return list, false, err
}

func tableOfTrigger(t sqldb.Trigger) string {
	return sqlconn.Table{Schema: t.Schema, Name: t.Table}.Quoted(quotes)
}

func disableSQL(t sqldb.Trigger) string {
	return "ALTER TABLE " + tableOfTrigger(t) + " DISABLE " + strings.ToUpper(t.Kind) + " " + quote(t.Name)
}

// disableTriggers is sqldb.TriggerSuspender.Suspend. The statements of one text are one transaction.
func disableTriggers(ctx context.Context, c sqldb.Conn, list []sqldb.Trigger) error {
	var statements []string
	for _, t := range list {
		statements = append(statements, disableSQL(t))
	}
	_, err := c.Exec(ctx, strings.Join(statements, "; "))
	return err
}

// enableTriggers is sqldb.TriggerSuspender.Resume.
func enableTriggers(ctx context.Context, c sqldb.Conn, list []sqldb.Trigger) error {
	var statements []string
	for _, t := range list {
		statements = append(statements, t.SQL)
	}
	_, err := c.Exec(ctx, strings.Join(statements, "; "))
	if state := sqlState(err); len(list) == 1 && (state == undefinedTable || state == undefinedObject) && isTriggerGone(ctx, c, list[0]) {
		return sqldb.ErrTriggerGone
	}
	return err
}

// isTriggerGone looks at the trigger itself, because the statement may have failed for one of its partitions.
func isTriggerGone(ctx context.Context, c sqldb.Conn, t sqldb.Trigger) bool {
	table, name := regclass(sqlconn.Table{Schema: t.Schema, Name: t.Table}), sqltext.QuoteText(t.Name)
	rows, err := c.Query(ctx, "SELECT 1 FROM pg_trigger WHERE tgrelid = "+table+" AND tgname = "+name+
		" UNION ALL SELECT 1 FROM pg_rewrite WHERE ev_class = "+table+" AND rulename = "+name)
	return err == nil && len(rows) == 0
}

// triggerOf is sqldb.System.FindTrigger. A disabled trigger changes no rows.
func triggerOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT tgname FROM pg_trigger WHERE NOT tgisinternal AND tgenabled IN "+firesInSession+" AND tgrelid = "+regclass(t)+" LIMIT 1"))
}
