package mysql

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// writerSystem describes MySQL to package sqlwrite.
var writerSystem = sqlwrite.System{
	Dialect: sqlwrite.Dialect{Quotes: quotes, Placeholder: func(int) string { return "?" }, NameLimit: 64, LockRows: " FOR UPDATE", CreateCheckpoints: createCheckpoints},
	Marker:  writerSQL{}, Stager: writerSQL{}, Watcher: writerSQL{}, Trigger: triggerOf,
	Faults: sqlwrite.Faults{Contended: contended, Clashed: contended, Row: rowError, Class: writeFault,
		Missing: func(err error) bool { return isServerError(err, errNoSuchTable) },
		Unsure:  func(err error) bool { return isServerError(err, errShutdown, errConnectionKilled) },
	},
}

func createCheckpoints(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + table + " (`run` varchar(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL, `split` int NOT NULL, " +
		"`generation` bigint NOT NULL, `attempt` int NOT NULL, `sequence` int NOT NULL, `manifest` longtext CHARACTER SET utf8mb4 NOT NULL, " +
		"`changed` timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (`run`, `split`)) ENGINE = InnoDB " +
		"COMMENT 'weft: how far runs have come; rows of runs that have ended may be deleted'"
}

// writerSQL is the SQL of writers.
type writerSQL struct{}

// lockName is the user lock by which a session is marked.
func lockName(number uint64) string { return fmt.Sprintf("weft.%016x", number) }

// Mark implements sqlwrite.Marker. It waits briefly for an evicted session to end.
func (writerSQL) Mark(ctx context.Context, c sqlwrite.Conn, number uint64) {
	_, _ = c.Exec(ctx, "DO GET_LOCK(?, 3)", lockName(number)) // best effort
}

// Unmark implements sqlwrite.Marker.
func (writerSQL) Unmark(ctx context.Context, c sqlwrite.Conn, number uint64) {
	_, _ = c.Exec(ctx, "DO RELEASE_LOCK(?)", lockName(number)) // best effort: it ends with the session, too
}

// Evict implements sqlwrite.Marker.
func (writerSQL) Evict(ctx context.Context, c sqlwrite.Conn, number uint64) string {
	session := markedBy(ctx, c, number)
	if session == "" {
		return ""
	}
	if _, err := c.Exec(ctx, "KILL "+session); err != nil {
		return ""
	}
	return session
}

// Marked implements sqlwrite.Marker.
func (writerSQL) Marked(ctx context.Context, c sqlwrite.Conn, number uint64) bool {
	return markedBy(ctx, c, number) != ""
}

// markedBy returns the other session that has a mark, "" if there is none.
func markedBy(ctx context.Context, c sqlwrite.Conn, number uint64) string {
	rows, err := c.Query(ctx, "SELECT NULLIF(IS_USED_LOCK(?), CONNECTION_ID())", lockName(number))
	if err != nil || len(rows) != 1 {
		return ""
	}
	return sqlconn.Text(rows[0][0])
}

// lostBySwap lists the properties of a table that a swap would lose.
var lostBySwap = []struct{ what, query string }{
	{"triggers", "SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema = " + itsSchema + " AND event_object_table = ? LIMIT 1"},
	{"foreign keys", "SELECT constraint_name FROM information_schema.referential_constraints WHERE constraint_schema = " + itsSchema + " AND table_name = ? LIMIT 1"},
	{"foreign keys of other tables that point to it",
		"SELECT constraint_name FROM information_schema.referential_constraints WHERE unique_constraint_schema = " + itsSchema + " AND referenced_table_name = ? LIMIT 1"},
}

// Refuse implements sqlwrite.Stager.
func (writerSQL) Refuse(ctx context.Context, c sqlwrite.Conn, target sqlconn.Table) error {
	for _, q := range lostBySwap {
		rows, err := c.Query(ctx, q.query, target.Schema, target.Name)
		if err != nil {
			return writeFault("look up "+q.what+" of "+target.String(), err)
		}
		if len(rows) > 0 {
			return sqlconn.Fatal("prepare the staging of "+target.String(), plugins.ReasonConfig, "use mode direct, with a preSql that empties the table",
				"it has %s (%s), which a swap of tables would lose", q.what, sqlconn.Text(rows[0][0]))
		}
	}
	return nil
}

func triggerOf(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, lostBySwap[0].query, t.Schema, t.Name))
}

// Create implements sqlwrite.Stager.
func (writerSQL) Create(ctx context.Context, c sqlwrite.Conn, target, staging sqlconn.Table) error {
	_, err := c.Exec(ctx, "CREATE TABLE IF NOT EXISTS "+staging.Quoted(quotes)+" LIKE "+target.Quoted(quotes))
	return err
}

// Swap implements sqlwrite.Stager, by one RENAME.
func (writerSQL) Swap(ctx context.Context, c sqlwrite.Conn, target, staging, replaced sqlconn.Table) error {
	_, err := c.Exec(ctx, "RENAME TABLE "+target.Quoted(quotes)+" TO "+replaced.Quoted(quotes)+", "+staging.Quoted(quotes)+" TO "+target.Quoted(quotes))
	if err == nil {
		return nil
	}
	rows, qerr := c.Query(ctx, "SELECT 1 FROM information_schema.tables WHERE "+thisTable, staging.Schema, staging.Name)
	if qerr == nil && len(rows) == 0 {
		return nil
	}
	return errors.Join(err, qerr)
}

// Identity implements sqlwrite.Watcher. It uses the InnoDB ids of the table and its partitions,
// which need the PROCESS privilege. Otherwise it uses the creation time. TRUNCATE does not change
// that, so it adds the server's TRUNCATE count.
func (writerSQL) Identity(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) string {
	for _, catalogue := range []struct{ table, name string }{
		{"innodb_sys_tables", "CONVERT(CONVERT(%s USING filename) USING binary)"}, // MariaDB
		{"innodb_tables", "%s"}, // MySQL has no function that encodes special characters in names
	} {
		rows, err := c.Query(ctx, "SELECT CONCAT(COUNT(*), '.', SUM(table_id)) FROM information_schema."+catalogue.table+
			" WHERE SUBSTRING_INDEX(SUBSTRING_INDEX(name, '#P#', 1), '#p#', 1) = CONCAT("+
			fmt.Sprintf(catalogue.name, itsSchema)+", '/', "+fmt.Sprintf(catalogue.name, "?")+")", t.Schema, t.Name)
		if err == nil && len(rows) == 1 && rows[0][0] != nil {
			return "table " + sqlconn.Text(rows[0][0])
		}
	}
	rows, err := c.Query(ctx, "SELECT create_time FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Name)
	if err != nil || len(rows) != 1 || rows[0][0] == nil {
		return ""
	}
	identity := "created " + sqlconn.Text(rows[0][0])
	if rows, err := c.Query(ctx, "SHOW GLOBAL STATUS LIKE 'Com_truncate'"); err == nil && len(rows) == 1 {
		identity += ", truncations " + sqlconn.Text(rows[0][1])
	}
	return identity
}

// Limit implements sqlwrite.Watcher.
func (writerSQL) Limit(ctx context.Context, c sqlwrite.Conn, seconds int) {
	const limits = "SET SESSION wait_timeout = 28800 /*M!100101 , max_statement_time = %d */ /*!50708 , max_execution_time = %d */"
	_, _ = c.Exec(ctx, fmt.Sprintf(limits, seconds, 1000*seconds)) // best effort
}

// Bytes implements sqlwrite.Watcher.
func (writerSQL) Bytes(digits string) string { return "x'" + digits + "'" }
