package sqlserver

import (
	"context"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// writes is what package sqlwrite has to know of SQL Server. Any error of COMMIT counts as
// unsure: the checkpoint says what happened.
var writes = sqldb.System{
	Dialect: sqldb.Dialect{Quotes: quotes, Paging: paging, Placeholder: func(n int) string { return "@p" + strconv.Itoa(n) }, NameLimit: 128,
		LockHint: " WITH (UPDLOCK, ROWLOCK)", NoLockHint: " WITH (READUNCOMMITTED)", NeedsWholeKey: true, AnyOrder: true,
		CreateCheckpoints: createCheckpoints, Equals: equals, DropFormat: "DROP TABLE %s"},
	SessionTagger: sessionTagger{}, Stager: stager{}, TableInspector: tableInspector{}, FindTrigger: triggerOf, FindPolicy: findPolicy, Inventory: listObjects, DDL: newDDL, RowCount: rowCount,
	Merger: merger, ForeignKeys: targetForeignKeys, Linker: linker, Refiller: refiller{}, Rebuilder: rebuilder, WithShortWaits: withShortWaits,
	ErrorClassifier: sqldb.ErrorClassifier{IsLockConflict: hasErrorNumber(errorDeadlock, errorLockTimeout), IsCreateConflict: hasErrorNumber(errorDeadlock, errorLockTimeout, errorExists),
		IsTableMissing: isTableMissing, IsCommitUnknown: func(error) bool { return true }, RowError: rowError, WrapError: wrapError},
}

// ifMissing begins a statement that runs only if there is no such table.
func ifMissing(table string) string { return "IF OBJECT_ID(" + textLiteral(table) + ") IS NULL " }

func createCheckpoints(table string) string {
	return ifMissing(table) + "CREATE TABLE " + table + " ([run] nvarchar(64) COLLATE Latin1_General_BIN2 NOT NULL, [split] int NOT NULL, " +
		"[generation] bigint NOT NULL, [attempt] int NOT NULL, [sequence] int NOT NULL, [manifest] nvarchar(max) NOT NULL, " +
		"[changed] datetime2(3) NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY ([run], [split]))"
}

const triggersQuery = "SELECT name FROM sys.triggers WHERE parent_id = OBJECT_ID(@p1) AND is_disabled = 0"

func triggerOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return queryValue(ctx, c.Query, triggersQuery, t.Quoted(quotes))
}

// sessionTagger tags sessions by application locks.
type sessionTagger struct{}

// lockName is shorter than the 32 characters that sys.dm_tran_locks shows.
func lockName(tag uint64) string { return fmt.Sprintf("weft%016x", tag) }

// Tag implements sqldb.SessionTagger. It waits a moment for a session that was just killed.
func (sessionTagger) Tag(ctx context.Context, c sqldb.Conn, tag uint64) {
	// The checkpoint row decides who may write, so an error does not matter.
	_, _ = c.Exec(ctx, "IF APPLOCK_MODE('public', @p1, 'Session') = 'NoLock' EXEC sys.sp_getapplock @p1, 'Exclusive', 'Session', 500", lockName(tag))
}

// Untag implements sqldb.SessionTagger.
func (sessionTagger) Untag(ctx context.Context, c sqldb.Conn, tag uint64) {
	_, _ = c.Exec(ctx, "EXEC sys.sp_releaseapplock @p1, 'Session'", lockName(tag)) // the lock also ends with the session
}

// FindTag implements sqldb.SessionTagger.
func (sessionTagger) FindTag(ctx context.Context, c sqldb.Conn, tag uint64) (bool, error) {
	free, err := queryValue(ctx, c.Query, "SELECT APPLOCK_TEST('public', @p1, 'Exclusive', 'Session')", lockName(tag))
	return free == "0", err
}

// FindsOwnTag implements sqldb.SessionTagger.
func (sessionTagger) FindsOwnTag(ctx context.Context, c sqldb.Conn, tag uint64) bool {
	mode, err := queryValue(ctx, c.Query, "SELECT APPLOCK_MODE('public', @p1, 'Session')", lockName(tag))
	return err == nil && mode == "Exclusive"
}

// ShowsTags implements sqldb.SessionTagger. Every account may test an application lock.
func (sessionTagger) ShowsTags(sqldb.Conn) bool { return true }

// KillTagged implements sqldb.SessionTagger. It needs VIEW SERVER STATE and ALTER ANY CONNECTION. The
// server reuses the ids of sessions at once, so the statement with KILL looks for the lock again.
func (m sessionTagger) KillTagged(ctx context.Context, c sqldb.Conn, tag uint64) string {
	if isFound, _ := m.FindTag(ctx, c, tag); !isFound { // best effort
		return ""
	}
	const holder = "SELECT request_session_id FROM sys.dm_tran_locks WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID() " +
		"AND request_status = 'GRANT' AND resource_description LIKE @p1"
	pattern := "%" + lockName(tag) + "%"
	session, err := queryValue(ctx, c.Query, holder, pattern)
	if err != nil || session == "" {
		return ""
	}
	if _, err := c.Exec(ctx, "IF EXISTS ("+holder+" AND request_session_id = "+session+") KILL "+session, pattern); err != nil {
		return ""
	}
	return session
}

// tableInspector looks whether a table is still the same.
type tableInspector struct{}

// TableIdentity implements sqldb.TableInspector. TRUNCATE TABLE does not change it.
func (tableInspector) TableIdentity(ctx context.Context, c sqldb.Conn, t sqlconn.Table) string {
	id, _ := objectID(ctx, c, t) // "" means unknown
	return id
}

// rowCount returns the number of rows in sys.partitions.
func rowCount(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (int64, error) {
	rows, err := queryValue(ctx, c.Query, "SELECT SUM(p.rows) FROM sys.partitions p WHERE p.object_id = OBJECT_ID(@p1) AND p.index_id IN (0, 1)", t.Quoted(quotes))
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(rows, 10, 64)
}

// objectID returns the number of a table; "" if it is not there.
func objectID(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return queryValue(ctx, c.Query, "SELECT OBJECT_ID(@p1)", t.Quoted(quotes))
}

// SetQueryTimeout implements sqldb.TableInspector. The server has no time limit for queries; queryTimeOut applies.
func (tableInspector) SetQueryTimeout(context.Context, sqldb.Conn, int) {}

// BytesLiteral implements sqldb.TableInspector.
func (tableInspector) BytesLiteral(digits string) string { return literal(plugins.KindBytes, digits) }
