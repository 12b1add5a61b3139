package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

var linker = &sqldb.Linker{Relatives: partitionRelatives, KeysOff: keysOff, KeysOffBlocks: true,
	Analyze: "ANALYZE", Text: sqldb.BytesAsHex("encode(%s, 'hex')")}

// relatedTables returns a query for the oids of a table, its partitions, and the tables above it.
func relatedTables(t sqlconn.Table) string {
	return fmt.Sprintf(`WITH RECURSIVE
	below (id) AS (SELECT %[1]s::oid UNION SELECT inhrelid FROM pg_inherits JOIN below ON inhparent = id),
	above (id) AS (SELECT %[1]s::oid UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = id JOIN pg_class p ON p.oid = inhparent AND p.relkind = 'p')
	TABLE below UNION TABLE above`, regclass(t))
}

// partitionRelatives implements sqldb.Linker.Relatives.
func partitionRelatives(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (relatives []sqlconn.Table, _ error) {
	rows, err := c.Query(ctx, "SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "+
		"WHERE c.oid IN ("+relatedTables(t)+") AND c.oid <> "+regclass(t)+"::oid")
	for _, row := range rows {
		relatives = append(relatives, sqlconn.Table{Schema: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])})
	}
	return relatives, err
}

// lockPauses lie between the tries for exclusive locks. Readers pass in them.
var lockPauses = retry.Backoff{First: 200 * time.Millisecond, Most: 3 * time.Second}

// triesBeforeNotice take about two seconds.
const triesBeforeNotice = 4

// keysOff is sqldb.Linker.KeysOff. A session that waits for an exclusive lock blocks all later readers. So each try
// waits only briefly, and a failed one frees the locks that it has got.
func keysOff(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table, waits func(holders string), change func() error) error {
	usual, err := sqlconn.FirstValue(c.Query(ctx, "SHOW lock_timeout"))
	if err != nil {
		return err
	}
	for try := 1; ; try++ {
		var dropped droppedKeys
		err := sqldb.WithSavepoint(ctx, c, "weft_locks", func() (err error) {
			if _, err := c.Exec(ctx, "SET LOCAL lock_timeout = '200ms'"); err != nil {
				return err
			}
			if dropped, err = dropKeysOf(ctx, c, tables); err != nil {
				return err
			}
			return sqldb.ExecAll(ctx, c, "SET LOCAL lock_timeout = "+sqltext.QuoteText(usual))
		})
		if err == nil {
			return dropped.addAfter(ctx, c, change)
		}
		if plugins.ReasonOf(wrapWriteError("", err)) == plugins.ReasonPermission {
			return sqlconn.Fatal("", plugins.ReasonPermission, "let the account own the tables on both sides of each key. "+
				"For most changes it is enough that it can read all their rows", "the changes need foreign keys to be off: %w", err)
		}
		if sqlState(err) != lockNotAvailable {
			return err
		}
		if _, err := c.Exec(ctx, "RELEASE SAVEPOINT weft_locks"); err != nil {
			return err
		}
		if try == triesBeforeNotice {
			holders, err := lockHolders(ctx, c, tables)
			if err != nil {
				return err
			}
			waits(holders)
		}
		if err := retry.Sleep(ctx, lockPauses.Pause(try)); err != nil {
			return err
		}
	}
}

// lockHolders names the other sessions with locks on some tables or their neighbours. Their queries may have secrets.
func lockHolders(ctx context.Context, c sqldb.Conn, tables []sqlconn.Table) (string, error) {
	var oids []string
	for _, t := range tables {
		keys, err := readForeignKeys(ctx, c.Query, keysTouching(t), 0)
		if err != nil {
			return "", err
		}
		oids = append(oids, regclass(t))
		for _, k := range keys {
			oids = append(oids, k.Child.ID+"::oid", k.Parent.ID+"::oid")
		}
	}
	const query = `SELECT DISTINCT format('process %%s (user %%s, application %%L)', pid, usename, application_name)
		FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE granted AND pid <> pg_backend_pid() AND datname = current_database()
		AND relation IN (%s) ORDER BY 1`
	holders, err := sqlconn.FirstColumn(c.Query(ctx, fmt.Sprintf(query, strings.Join(oids, ", "))))
	return cmp.Or(sqlconn.ShortList(holders), "another session"), err
}
