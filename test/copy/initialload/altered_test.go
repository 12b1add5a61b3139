package initialload

import (
	"bytes"
	"database/sql"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// A transaction of the source changes the table. It begins after the plan, and commits while a split waits for its lock.
func TestSplitThatWaitsForALockSeesTheNewRows(t *testing.T) {
	changes := map[string]string{
		"a column is replaced":      replaceColumn,
		"the rows are loaded again": "CREATE TEMP TABLE kept AS TABLE t; TRUNCATE t; INSERT INTO t OVERRIDING SYSTEM VALUE SELECT * FROM kept",
	}
	for name, change := range changes {
		for way, c := range map[string]struct{ prepare, begin string }{
			"in the order of the key": {"SELECT", "REPEATABLE READ"},
			"without a key":           {"ALTER TABLE t DROP CONSTRAINT t_pkey", "BEGIN READ ONLY"},
		} {
			t.Run(name+", "+way, func(t *testing.T) {
				l := newLoad(dbrig.NewPostgres(t))
				db := l.source.Exec(c.prepare).Connections()
				begun := make(chan *sql.Tx, 1)
				var once sync.Once
				l.toSource.BeforeRequest(func(piece []byte) {
					if bytes.Contains(piece, []byte(c.begin)) {
						once.Do(func() {
							tx := dbrig.Must(db.Begin())(t)
							dbrig.Must(tx.Exec(change))(t)
							begun <- tx
						})
					}
				})
				running := l.Start("copy", l.sourceURL, l.targetURL, "--where", "id > 0", "--slots", "1", "--setting", "consistency=split") // the split has its own snapshot
				l.source.AwaitTrue("EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = 't'::regclass)")
				if err := (<-begun).Commit(); err != nil {
					t.Fatal(err)
				}
				running.Wait(t).Want(t, 0)
				l.target.Expect(changesOfRows, firstRows)
				l.target.Expect("SELECT count(*) FROM t WHERE n IS NULL", "0")
			})
		}
	}
}

func TestSourceThatTheServerDoesNotLockIsRead(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.source.Exec("CREATE MATERIALIZED VIEW m AS TABLE t", "CREATE UNIQUE INDEX ON m (id)")
	l.Says(0, "SUCCEEDED", l.copyArgs("--table", "m")...)
	l.target.Expect("SELECT count(*), count(DISTINCT id), sum(n - id) FROM m", firstRows)
}

func TestSnapshotOfTheRunRefusesAReplacedColumn(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	var once sync.Once
	l.toSource.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte("pg_relation_filenode")) {
			once.Do(func() { l.source.Exec(replaceColumn) })
		}
	})
	ran := l.Start(l.copyArgs("--setting", "consistency=snapshot")...).Wait(t)
	ran.Want(t, 2, "or has lost a column", "weft resume first --consistency split")
	l.Says(0, "SUCCEEDED", "resume", "first", "--consistency", "split")
	l.source.Equals(l.target, sumOfRows)
}
