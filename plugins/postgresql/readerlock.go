package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A query takes the definition and the files of a table as they are now, but its rows as of the snapshot. So a snapshot from
// before a TRUNCATE sees no rows, and one from before a new column sees NULL there. A split avoids that in one of two ways:
// it locks the table before it takes its own snapshot, or it compares the table with an older snapshot.

// beginLocked begins a transaction, locks the table of a split, and then runs further statements. Each of those begins with a
// semicolon. It returns the first value of the last one.
func (r *Reader) beginLocked(ctx context.Context, split sqlread.Split, begin, further string) (string, error) {
	lock := r.lockSQL(split)
	value, err := sqlconn.FirstValue(r.session.query(ctx, begin+lock+further))
	if state := sqlState(err); lock == "" || state != insufficientPrivilege && state != wrongObjectType {
		return value, err
	}
	r.cannotLock = true // the account may read only some columns, or the server locks no such relation
	if _, err := r.session.query(ctx, "ROLLBACK"); err != nil {
		return "", err
	}
	return sqlconn.FirstValue(r.session.query(ctx, begin+"; "+r.touchSQL(split)+further))
}

// lockSQL takes the lock that a query would take. With a condition it leaves out the partitions, of which the query may need few.
func (r *Reader) lockSQL(split sqlread.Split) string {
	e := r.Job.Endpoints[split.Endpoint]
	if r.cannotLock || len(e.Queries) > 0 || r.session.flavor.IsRelative() {
		return ""
	}
	only := pick.If(r.Job.Only || r.hasCondition(split), "ONLY ", "")
	return "; LOCK TABLE " + only + e.Tables[split.Table].Quoted(quotes) + " IN ACCESS SHARE MODE"
}

func (r *Reader) hasCondition(split sqlread.Split) bool {
	return r.SelectsInSQL() || split.Increment != nil
}

func (r *Reader) isQuery(split sqlread.Split) bool {
	return len(r.Job.Endpoints[split.Endpoint].Queries) > 0
}

// longCondition is the length from which it costs less to lock all partitions than to send a list of keys twice.
const longCondition = 2000

// touchSQL reads no row, but locks all that the split reads: partitions, and the tables of views, queries and subqueries.
// Unlike LOCK TABLE, it takes a snapshot first.
func (r *Reader) touchSQL(split sqlread.Split) string {
	rows := r.Job.SelectFor(split, r.Setup.Columns)
	rows.List = []string{"1"}
	if len(rows.Where) > longCondition && !r.mayHaveSubquery() {
		rows.Where = ""
	}
	return r.Job.Query(rows, sqlread.Split{Increment: split.Increment}, nil) + " LIMIT 0"
}

// lockRestSQL locks what lockSQL leaves out. That is enough in a transaction whose next statement takes a new snapshot.
func (r *Reader) lockRestSQL(split sqlread.Split) string {
	leavesOut := r.cannotLock || r.isQuery(split) || r.hasCondition(split)
	if !leavesOut || r.session.flavor.IsRelative() {
		return ""
	}
	return "; " + r.touchSQL(split)
}

// snapshotTries is how often a split takes a new snapshot, because its table has changed just before it was locked.
const snapshotTries = 5

// beginOwnSnapshot begins the transaction of a split that is read in pages, or whose view is kept. If it cannot lock all tables before the
// snapshot, it compares them with the snapshot afterwards.
func (r *Reader) beginOwnSnapshot(ctx context.Context, split sqlread.Split) error {
	hasUnlocked := "false"
	switch {
	case r.session.flavor.IsRelative():
	case r.isQuery(split) || r.mayHaveSubquery():
		hasUnlocked = "true"
	case r.hasCondition(split):
		hasUnlocked = r.hasPartsSQL(split)
	}
	for try := 1; ; try++ {
		mustCompare, err := r.beginLocked(ctx, split, beginSnapshot, "; "+withoutJIT+"SELECT "+hasUnlocked+pick.If(split.Ordered, ", "+indexScanSettings, ""))
		if err != nil || mustCompare != "t" && !r.cannotLock {
			return err
		}
		altered, err := r.findAltered(ctx, split, true)
		if err != nil || altered == "" {
			return err
		}
		if try == snapshotTries {
			return &plugins.Error{Class: plugins.Transient, Err: fmt.Errorf("table %s is truncated or altered again and again", altered)}
		}
		if _, err := r.session.query(ctx, "ROLLBACK"); err != nil {
			return err
		}
	}
}

func (r *Reader) mayHaveSubquery() bool {
	return strings.Contains(strings.ToLower(r.Job.Where), "select")
}

// hasPartsSQL is true if the rows of a split's table may be in other tables.
func (r *Reader) hasPartsSQL(split sqlread.Split) string {
	return "(SELECT relhassubclass OR relkind IN ('v', 'p') FROM pg_class WHERE oid = " + regclass(r.Job.Endpoints[split.Endpoint].Tables[split.Table]) + ")"
}

// rewrittenSQL finds table %[1]s or a part of it, if that has got new files since the snapshot. pg_class has the files as of the snapshot.
const rewrittenSQL = `WITH RECURSIVE part (id) AS (SELECT %[1]s::oid UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id%[2]s)
SELECT id::regclass FROM part WHERE (SELECT relfilenode = coalesce(pg_relation_filenode(id), relfilenode) FROM pg_class WHERE oid = id) IS NOT TRUE`

// renamedSQL finds table %s if it or one of its columns had another name in the snapshot. pg_identify_object has the present names.
const renamedSQL = ` UNION ALL SELECT attrelid::regclass FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped
	AND (pg_identify_object('pg_class'::regclass, attrelid, attnum)).identity IS DISTINCT FROM format('%%I.%%I.%%I', nspname, relname, attname)`

// newColumnSQL finds a table if the split reads a column that it has got since the snapshot, and that would be NULL there.
func (r *Reader) newColumnSQL(split sqlread.Split, table string) string {
	var names []string
	for _, name := range r.Job.Origins(split, r.Setup.Columns) {
		if name != "" {
			names = append(names, sqltext.QuoteText(name))
		}
	}
	return " UNION ALL SELECT " + table + " WHERE NOT ARRAY[" + strings.Join(names, ", ") + "]::name[] <@ ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = " + table + ")"
}

// lockedSQL finds a table that this session has locked, and that has got new files since the snapshot. %t says whether a table
// counts that was created since.
const lockedSQL = `SELECT id::regclass FROM (SELECT relation AS id FROM pg_locks WHERE pid = pg_backend_pid() AND relation >= 16384 OFFSET 0) own
WHERE coalesce((SELECT relfilenode <> coalesce(pg_relation_filenode(id), relfilenode) FROM pg_class WHERE oid = id), %t)
	AND (pg_identify_object('pg_class'::regclass, id, 0)).type IN ('table', 'materialized view') LIMIT 1`

// lockedRenamedSQL finds a table that this session has locked, and of which a column had another name in the snapshot.
const lockedRenamedSQL = `SELECT attrelid::regclass FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE attrelid = ANY (ARRAY(SELECT relation FROM pg_locks WHERE pid = pg_backend_pid() AND relation >= 16384))
	AND relkind IN ('r', 'p', 'm') AND relpersistence <> 't' AND attnum > 0 AND NOT attisdropped
	AND (pg_identify_object('pg_class'::regclass, attrelid, attnum)).identity IS DISTINCT FROM format('%I.%I.%I', nspname, relname, attname) LIMIT 1`

// maySeeLocks is false on some hardened servers.
const maySeeLocks = "has_table_privilege('pg_locks', 'SELECT') AND has_function_privilege('pg_lock_status()', 'EXECUTE')"

// findAltered returns a table of a split whose rows the snapshot of the transaction may not show; "" if there is none.
// countsNew includes a new partition, which may have replaced another, and a replaced column behind a view or a query.
// The tables stay locked, so that the answer stays true.
func (r *Reader) findAltered(ctx context.Context, split sqlread.Split, countsNew bool) (string, error) {
	isRelative := r.session.flavor.IsRelative()
	ofTable := "SELECT NULL::text"
	readsOthers := pick.If(isRelative, "false", maySeeLocks)
	if !r.isQuery(split) {
		table := regclass(r.Job.Endpoints[split.Endpoint].Tables[split.Table])
		ofTable = fmt.Sprintf(rewrittenSQL, table, pick.If(r.Job.Only, " AND false", ""))
		ofTable += pick.If(isRelative, "", fmt.Sprintf(renamedSQL, table))
		ofTable += pick.If(countsNew && r.SplitSnapshot() != "", r.newColumnSQL(split, table), "")
		readsOthers += pick.If(r.mayHaveSubquery(), "", " AND "+r.hasPartsSQL(split))
	}
	row, err := sqlconn.FirstRow(r.session.query(ctx, r.touchSQL(split)+"; SELECT ("+ofTable+" LIMIT 1), "+readsOthers))
	if err != nil {
		return "", err
	}
	if altered := sqlconn.Text(row[0]); altered != "" || sqlconn.Text(row[1]) != "t" {
		return altered, nil
	}
	altered, err := sqlconn.FirstValue(r.session.query(ctx, fmt.Sprintf(lockedSQL, countsNew)))
	if altered != "" || err != nil || !countsNew {
		return altered, err
	}
	return sqlconn.FirstValue(r.session.query(ctx, lockedRenamedSQL))
}

// checkNotAltered refuses a table whose rows an older snapshot may not show. After VACUUM FULL it would show them in other blocks.
func (r *Reader) checkNotAltered(ctx context.Context, split sqlread.Split) error {
	if r.snapshotToken == "" && !r.readsBlocks(split) {
		return nil
	}
	changed, err := r.findAltered(ctx, split, false)
	switch {
	case err != nil:
		r.disconnect(split.Endpoint) // its transaction answers nothing more
		return err
	case changed == "":
		return nil
	case r.readsBlocks(split):
		return sqlread.LostBlockSnapshot(fmt.Errorf("table %s was truncated, rewritten or altered", changed))
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, remedy.Hint("%s reads it as it is now", remedy.Consistency.To("split").Of(r.Setup.Run)),
		"table %s was created, renamed, truncated or rewritten after the snapshot was taken, or has lost a column. So the snapshot may lack its rows or values", changed)
}
