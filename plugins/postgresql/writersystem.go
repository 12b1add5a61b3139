package postgresql

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// writerSystem describes PostgreSQL to package sqlwrite.
var writerSystem = sqldb.System{
	Dialect: sqldb.Dialect{Quotes: quotes, Placeholder: func(n int) string { return "$" + strconv.Itoa(n) }, NameLimit: 63, LockClause: " FOR UPDATE", NeedsWholeKey: true,
		CreateCheckpoints: createCheckpoints},
	SessionTagger: writerSQL{}, Stager: writerSQL{}, TableInspector: writerSQL{}, FindTrigger: triggerOf, DDL: newDDL, Inventory: listObjects, Parents: parents, Refiller: writerSQL{},
	ForeignKeys: targetForeignKeys, Linker: linker, Rebuilder: rebuilder, WithShortWaits: withShortWaits, Merger: merger, KeyBuilder: keyBuilder, FileStager: fileStager, WarnOfStaging: warnOfPublication,
	MatchCounters: matchCounters, PlanMirror: planMirror,
	Suspender: suspender, Triggers: triggerSuspender, ListCounters: listTargetCounters, FindTable: findTable, ListIdentities: listIdentities,
	ShowState: showTargetState, FindInterference: findInterference,
	IsPooled: isPooled, FindOlderSnapshot: findOlderSnapshot,
	ErrorClassifier: sqldb.ErrorClassifier{IsLockConflict: isLockConflict, IsCreateConflict: isCreateConflict, RowError: rowError, WrapError: wrapWriteError,
		IsTableMissing:  func(err error) bool { return sqlState(err) == undefinedTable },
		IsCommitUnknown: func(err error) bool { return sqlState(err) == completionUnknown },
	},
}

// isCreateConflict reports contention, or that two sessions created one table at once. The server may
// report that as a duplicate key in its catalog.
func isCreateConflict(err error) bool {
	state := sqlState(err)
	return isLockConflict(err) || state == uniqueViolation || state == duplicateTable || state == duplicateObject
}

// findTable is sqldb.System.FindTable. It resolves the name as a query does.
func findTable(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	name, err := sqlconn.FirstValue(c.Query(ctx, "SELECT "+regclass(t)+"::text WHERE NOT "+isIndexOrSequence(t)))
	return name != "", err
}

func createCheckpoints(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + table + ` ("run" varchar(64) COLLATE "C" NOT NULL, "split" int NOT NULL, "generation" bigint NOT NULL, ` +
		`"attempt" int NOT NULL, "sequence" int NOT NULL, "manifest" text NOT NULL, "changed" timestamptz NOT NULL DEFAULT now(), ` +
		`PRIMARY KEY ("run", "split"))`
}

// writerSQL is the SQL of writers.
type writerSQL struct{}

// Tag implements sqldb.SessionTagger with an advisory lock. It waits briefly for an evicted session
// to end.
func (writerSQL) Tag(ctx context.Context, c sqldb.Conn, tag uint64) {
	if isPooled(c) {
		return
	}
	soon := retry.Backoff{First: 10 * time.Millisecond, Most: 200 * time.Millisecond, Tries: 5}
	_ = soon.Do(ctx, func(err error) bool { return err == errLockHeld }, func() error { // best effort
		rows, err := c.Query(ctx, fmt.Sprintf("SELECT pg_try_advisory_lock(%d)", int64(tag)))
		if err == nil && sqlconn.Text(rows[0][0]) != "t" {
			err = errLockHeld
		}
		return err
	})
}

var errLockHeld = errors.New("another session has the lock")

// Untag implements sqldb.SessionTagger.
func (writerSQL) Untag(ctx context.Context, c sqldb.Conn, tag uint64) {
	if isPooled(c) {
		return
	}
	_, _ = c.Query(ctx, fmt.Sprintf("SELECT pg_advisory_unlock(%d)", int64(tag))) // best effort: it ends with the session, too
}

// KillTagged implements sqldb.SessionTagger.
func (writerSQL) KillTagged(ctx context.Context, c sqldb.Conn, tag uint64) string {
	rows, err := c.Query(ctx, "SELECT pid, pg_terminate_backend(pid)"+lockHolderSQL(tag)+" AND pid <> pg_backend_pid()")
	if err != nil || len(rows) == 0 {
		return ""
	}
	return sqlconn.Text(rows[0][0])
}

// FindTag implements sqldb.SessionTagger.
func (writerSQL) FindTag(ctx context.Context, c sqldb.Conn, tag uint64) (bool, error) {
	rows, err := c.Query(ctx, "SELECT 1"+lockHolderSQL(tag)+" AND pid <> pg_backend_pid()")
	return len(rows) > 0, err
}

// FindsOwnTag implements sqldb.SessionTagger.
func (writerSQL) FindsOwnTag(ctx context.Context, c sqldb.Conn, tag uint64) bool {
	rows, err := c.Query(ctx, "SELECT 1"+lockHolderSQL(tag)+" AND pid = pg_backend_pid()")
	return err == nil && len(rows) > 0
}

// ShowsTags implements sqldb.SessionTagger.
func (writerSQL) ShowsTags(c sqldb.Conn) bool { return !isPooled(c) }

// lockHolderSQL finds the session that has a tag.
func lockHolderSQL(tag uint64) string {
	return fmt.Sprintf(" FROM pg_locks WHERE locktype = 'advisory' AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) "+
		"AND classid = %d AND objid = %d AND objsubid = 1 AND granted", tag>>32, tag&0xffffffff)
}

// TableIdentity implements sqldb.TableInspector: the files of the table and of its partitions.
func (writerSQL) TableIdentity(ctx context.Context, c sqldb.Conn, t sqlconn.Table) string {
	rows, err := c.Query(ctx, "WITH RECURSIVE part (id) AS (SELECT "+regclass(t)+"::oid UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id) "+
		"SELECT count(*) || '.' || coalesce(sum(pg_relation_filenode(id)::bigint), 0) FROM part")
	if err != nil || len(rows) != 1 {
		return ""
	}
	return "files " + sqlconn.Text(rows[0][0])
}

// SetQueryTimeout implements sqldb.TableInspector.
func (writerSQL) SetQueryTimeout(ctx context.Context, c sqldb.Conn, seconds int) {
	_, _ = c.Exec(ctx, fmt.Sprintf("SET statement_timeout = '%ds'", seconds)) // best effort
}

// BytesLiteral implements sqldb.TableInspector.
func (writerSQL) BytesLiteral(digits string) string { return `'\x` + digits + `'::bytea` }

// listIdentities is sqldb.System.ListIdentities.
func listIdentities(ctx context.Context, c sqldb.Conn, schema string) (map[string]string, error) {
	rows, err := c.Query(ctx, "SELECT relname, c.oid FROM pg_class c WHERE "+isTableIn(schema))
	identities := map[string]string{}
	for _, row := range rows {
		identities[sqlconn.Text(row[0])] = sqlconn.Text(row[1])
	}
	return identities, err
}
