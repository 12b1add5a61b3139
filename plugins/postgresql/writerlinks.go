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

var linker = &sqldb.Linker{Keys: allKeys, Relatives: partitionRelatives, KeysOff: keysOff, KeysOffBlocks: true,
	Analyze: "ANALYZE", Text: sqldb.BytesAsHex("encode(%s, 'hex')")}

// allKeysSQL takes uncheckedNote. It leaves out the keys that the server derives for partitions. A query also finds the rows
// of inheriting tables, to which no key applies, so such a key is opaque.
const allKeysSQL = `SELECT cs.nspname, child.relname, conname, ps.nspname, parent.relname,
	(SELECT attname FROM pg_attribute WHERE attrelid = conrelid AND attnum = conkey[i]),
	(SELECT attname FROM pg_attribute WHERE attrelid = confrelid AND attnum = confkey[i]),
	convalidated OR is_noted, is_noted, false,
	EXISTS (SELECT FROM pg_inherits WHERE inhrelid IN (conrelid, confrelid)) OR 'p' IN (child.relkind, parent.relkind),
	row_security_active(conrelid) OR row_security_active(confrelid) OR
		child.relkind = 'r' AND child.relhassubclass OR parent.relkind = 'r' AND parent.relhassubclass,
	false, true
	FROM (SELECT conname, conrelid, confrelid, conkey, confkey, convalidated, generate_series(1, array_length(conkey, 1)) AS i,
		NOT convalidated AND coalesce(strpos(obj_description(oid, 'pg_constraint'), %s) = 1, false) AS is_noted
		FROM pg_constraint WHERE contype = 'f' AND coninhcount = 0) k
	JOIN pg_class child ON child.oid = conrelid JOIN pg_namespace cs ON cs.oid = child.relnamespace
	JOIN pg_class parent ON parent.oid = confrelid JOIN pg_namespace ps ON ps.oid = parent.relnamespace
	ORDER BY 1, 2, 3, i`

func allKeys(ctx context.Context, c sqldb.Conn) ([][]*string, error) {
	return c.Query(ctx, fmt.Sprintf(allKeysSQL, sqltext.QuoteText(uncheckedNote)))
}

func partitionRelatives(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
	const query = withRelatedSQL + `SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
		WHERE c.oid IN (TABLE related) AND c.oid <> %[1]s::oid`
	return c.Query(ctx, fmt.Sprintf(query, "("+regclass(t)+")"))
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
		oids = append(oids, regclass(t))
	}
	const query = `SELECT DISTINCT format('process %%s (user %%s, application %%L)', pid, usename, application_name)
		FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE granted AND pid <> pg_backend_pid() AND datname = current_database()
		AND (relation IN (%[1]s) OR relation IN (SELECT unnest(ARRAY[conrelid, confrelid]) FROM pg_constraint
			WHERE conrelid IN (%[1]s) OR confrelid IN (%[1]s))) ORDER BY 1`
	holders, err := sqlconn.FirstColumn(c.Query(ctx, fmt.Sprintf(query, strings.Join(oids, ", "))))
	return cmp.Or(sqlconn.ShortList(holders), "another session"), err
}
