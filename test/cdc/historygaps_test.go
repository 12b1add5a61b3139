package cdc

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const changesOfT = "SELECT _op, id FROM t WHERE _op <> 'copy' ORDER BY _seq"

func TestGapStopsOnlyItsTableAfterTheChangesBeforeIt(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewSQLite(t)
		run := u.HistoryOf(source.Exec(dbrig.NumberedTable, "CREATE TABLE other (id int PRIMARY KEY)").URL(), target.URL())
		run(0, "SUCCEEDED")
		source.Exec("INSERT INTO t VALUES (1, 1)", "ALTER TABLE t ADD a int DEFAULT 7", "INSERT INTO t VALUES (2, 2, 2)")
		for id := range 3 {
			source.Exec(fmt.Sprintf("INSERT INTO other VALUES (%d)", id), "UPDATE t SET n = n + 1")
			written := ""
			if source.Plugin == "postgresql" {
				written = source.Rows("SELECT pg_current_wal_lsn()")[0]
			}
			run(1, "has stopped at a gap")
			if written != "" {
				source.Expect("SELECT confirmed_flush_lsn > '"+written+"'"+ownSlots, "t")
			}
		}
		target.Expect("SELECT _op, id, a FROM t", "insert|1|NULL")
		target.Expect("SELECT id FROM other ORDER BY _seq", "0", "1", "2")
		run(0, "has a gap", "--on-gap=restart")
		source.Exec("DELETE FROM t WHERE id = 2")
		run(0, "1 change")
		target.Expect(changesOfT, "insert|1", "truncate|NULL", "delete|2")
	})
}

func TestRestartAndSkipKeepTheChangesBeforeAGap(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewSQLite(t)
		run := u.HistoryOf(source.Exec(dbrig.NumberedTable, "ALTER TABLE t ADD a int").URL()+"/t", target.URL())
		run(0, "SUCCEEDED")
		source.Exec("INSERT INTO t VALUES (1, 1, 1)", "ALTER TABLE t DROP n", "INSERT INTO t VALUES (2, 2)")
		run(0, "has a gap", "--on-gap=skip")
		rewrite := map[string]string{"mysql": "MODIFY a smallint", "postgresql": "ALTER a TYPE int USING a * 1"}[source.Plugin]
		source.Exec("INSERT INTO t VALUES (3, -3)", "ALTER TABLE t "+rewrite, "DELETE FROM t WHERE id < 3")
		run(0, "has a gap", "--on-gap=restart")
		source.Exec("INSERT INTO t VALUES (4, 4)", "ALTER TABLE t RENAME COLUMN a TO b")
		run(2, "do not fit the new columns")
		target.Expect("SELECT _op, id, a FROM t ORDER BY _seq", "insert|1|1", "insert|3|-3", "truncate|NULL|NULL", "copy|3|-3")
	})
}

func TestMergeIgnoresTheChangesBeforeARestart(t *testing.T) {
	source, target, u, folder := dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable), dbrig.NewSQLite(t), dbrig.NewUser(t, nil), t.TempDir()+"/"
	run := u.HistoryOf(source.URL(), folder, "--history=mergeable", "--format=parquet")
	run(0, "SUCCEEDED")
	source.Exec("INSERT INTO t VALUES (1, 1)", inSession("binlog_format", "STATEMENT", "UPDATE t SET n = 2"))
	run(1, "has stopped at a gap")
	u.Says(2, "the history has stopped at a gap", "copy", folder, target.URL(), "--current")
	run(0, "has a gap", "--on-gap=restart")
	u.Says(0, "SUCCEEDED", "copy", folder, target.URL(), "--current")
	target.Expect("SELECT * FROM t", "1|2")
	source.Exec("INSERT INTO t VALUES (2, 2)", inSession("binlog_format", "STATEMENT", "DELETE FROM t WHERE id = 2"))
	run(0, "has a gap", "--on-gap=restart")
	u.Says(0, "SUCCEEDED", "copy", folder, target.URL(), "--current", "--replace")
	target.Expect("SELECT * FROM t", "1|2")
}

func TestGapTakesBackItsTransaction(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable, "CREATE TABLE plain (n int) ENGINE MyISAM"), dbrig.NewSQLite(t)
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL()+"/t", target.URL(), "--on-gap=skip")
	run(0, "SUCCEEDED")
	source.Exec("INSERT INTO t VALUES (1, 1)", "XA START 'h'; DELETE FROM t; XA END 'h'; XA PREPARE 'h'; XA ROLLBACK 'h'")
	run(0, "XA")
	source.Exec("INSERT INTO t VALUES (2, 2)",
		"BEGIN; UPDATE t SET n = 0; SAVEPOINT s; DELETE FROM t; INSERT INTO plain VALUES (1); ROLLBACK TO s; COMMIT")
	run(0, "rolled back")
	target.Expect(changesOfT, "insert|1", "insert|2")
}

func TestGapLeavesOutTheEarlierRowsOfAnotherTable(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable), dbrig.NewSQLite(t)
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL()+"/t", target.URL(), "--on-gap=skip")
	run(0, "SUCCEEDED")
	source.Exec("CREATE TABLE other (LIKE t INCLUDING ALL)", "INSERT INTO other VALUES (1, 1)", "DROP TABLE t; ALTER TABLE other RENAME TO t")
	run(0, "has a gap")
	target.Expect(changesOfT)
}

func TestRoundsGoOnBesideAStoppedTable(t *testing.T) {
	source, target, u := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "CREATE TABLE other (id int PRIMARY KEY)"), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
	running := u.Start("copy", source.URL(), target.URL(), "--history", "--every=200ms", "--run-id", u.Loop)
	u.AwaitRound("SUCCEEDED")
	source.Exec("INSERT INTO t VALUES (1, 1); ALTER TABLE t ADD a int DEFAULT 7")
	u.AwaitRound("FAILED")
	source.Exec("INSERT INTO other VALUES (1)")
	u.AwaitRound("FAILED")
	u.Says(7, "", "kill", u.Loop)
	running.Wait(t)
	target.Expect(changesOfT, "insert|1")
	target.Expect("SELECT id FROM other", "1")
}
