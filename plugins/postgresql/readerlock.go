package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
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
	return sqlconn.FirstValue(r.session.query(ctx, begin+further))
}

// lockSQL takes the lock that a query would take. With a condition it leaves out the partitions, of which the query may need few.
func (r *Reader) lockSQL(split sqlread.Split) string {
	e := r.Job.Endpoints[split.Endpoint]
	if r.cannotLock || len(e.Queries) > 0 || r.session.flavor.IsRelative() {
		return ""
	}
	only := pick.If(r.Job.Only || r.SelectsInSQL() || split.Increment != nil, "ONLY ", "")
	return "; LOCK TABLE " + only + e.Tables[split.Table].Quoted(quotes) + " IN ACCESS SHARE MODE"
}

// rewrittenSQL finds table %[1]s or a part of it, if that has got new files since the snapshot. pg_class has the files as of the snapshot.
const rewrittenSQL = `WITH RECURSIVE part (id) AS (SELECT %[1]s::oid UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id%[2]s)
SELECT id::regclass FROM part WHERE (SELECT relfilenode = coalesce(pg_relation_filenode(id), relfilenode) FROM pg_class WHERE oid = id) IS NOT TRUE`

// renamedSQL finds table %s if it or one of its columns had another name in the snapshot. pg_identify_object has the present names.
const renamedSQL = ` UNION ALL SELECT attrelid::regclass FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped
	AND (pg_identify_object('pg_class'::regclass, attrelid, attnum)).identity IS DISTINCT FROM format('%%I.%%I.%%I', nspname, relname, attname)`

// checkNotAltered refuses a table whose rows an older snapshot may not show. After VACUUM FULL it would show them in other blocks.
// The first statement locks the table, so that the answer stays true.
func (r *Reader) checkNotAltered(ctx context.Context, split sqlread.Split) error {
	tables := r.Job.Endpoints[split.Endpoint].Tables
	if r.snapshotToken == "" && !r.readsBlocks(split) || len(tables) == 0 {
		return nil
	}
	table := regclass(tables[split.Table])
	query := fmt.Sprintf(rewrittenSQL, table, pick.If(r.Job.Only, " AND false", ""))
	if !r.session.flavor.IsRelative() {
		query += fmt.Sprintf(renamedSQL, table)
	}
	changed, err := sqlconn.FirstValue(r.session.query(ctx, "SELECT FROM "+r.Job.FromItem(split)+" LIMIT 0; "+query+" LIMIT 1"))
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
