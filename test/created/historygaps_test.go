package created

import (
	"fmt"
	"testing"
)

const changesOfT = "SELECT _op, id FROM t WHERE _op <> 'copy' ORDER BY _seq"

func TestGapStopsOnlyItsTableAfterTheChangesBeforeIt(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newSQLite(t)
		run := u.historyOf(source.exec(numberedTable, "CREATE TABLE other (id int PRIMARY KEY)").url(), target.url())
		run(0, "SUCCEEDED")
		source.exec("INSERT INTO t VALUES (1, 1)", "ALTER TABLE t ADD a int DEFAULT 7", "INSERT INTO t VALUES (2, 2, 2)")
		for id := range 3 {
			source.exec(fmt.Sprintf("INSERT INTO other VALUES (%d)", id), "UPDATE t SET n = n + 1")
			written := ""
			if source.plugin == "postgresql" {
				written = source.rows("SELECT pg_current_wal_lsn()")[0]
			}
			run(1, "has stopped at a gap")
			if written != "" {
				source.expect("SELECT confirmed_flush_lsn > '"+written+"'"+ownSlots, "t")
			}
		}
		target.expect("SELECT _op, id, a FROM t", "insert|1|NULL")
		target.expect("SELECT id FROM other ORDER BY _seq", "0", "1", "2")
		run(0, "has a gap", "--on-gap=restart")
		source.exec("DELETE FROM t WHERE id = 2")
		run(0, "1 change")
		target.expect(changesOfT, "insert|1", "truncate|NULL", "delete|2")
	})
}

func TestRestartAndSkipKeepTheChangesBeforeAGap(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newSQLite(t)
		run := u.historyOf(source.exec(numberedTable, "ALTER TABLE t ADD a int").url()+"/t", target.url())
		run(0, "SUCCEEDED")
		source.exec("INSERT INTO t VALUES (1, 1, 1)", "ALTER TABLE t DROP n", "INSERT INTO t VALUES (2, 2)")
		run(0, "has a gap", "--on-gap=skip")
		rewrite := map[string]string{"mysql": "MODIFY a smallint", "postgresql": "ALTER a TYPE int USING a * 1"}[source.plugin]
		source.exec("INSERT INTO t VALUES (3, -3)", "ALTER TABLE t "+rewrite, "DELETE FROM t WHERE id < 3")
		run(0, "has a gap", "--on-gap=restart")
		source.exec("INSERT INTO t VALUES (4, 4)", "ALTER TABLE t RENAME COLUMN a TO b")
		run(2, "do not fit the new columns")
		target.expect("SELECT _op, id, a FROM t ORDER BY _seq", "insert|1|1", "insert|3|-3", "truncate|NULL|NULL", "copy|3|-3")
	})
}

func TestMergeIgnoresTheChangesBeforeARestart(t *testing.T) {
	source, target, u, folder := newLoggedMariaDB(t).exec(numberedTable), newSQLite(t), newUser(t, nil), t.TempDir()+"/"
	run := u.historyOf(source.url(), folder, "--history=mergeable", "--format=parquet")
	run(0, "SUCCEEDED")
	source.exec("INSERT INTO t VALUES (1, 1)", inSession("binlog_format", "STATEMENT", "UPDATE t SET n = 2"))
	run(1, "has stopped at a gap")
	u.says(2, "the history has stopped at a gap", "copy", folder, target.url(), "--current")
	run(0, "has a gap", "--on-gap=restart")
	u.says(0, "SUCCEEDED", "copy", folder, target.url(), "--current")
	target.expect("SELECT * FROM t", "1|2")
	source.exec("INSERT INTO t VALUES (2, 2)", inSession("binlog_format", "STATEMENT", "DELETE FROM t WHERE id = 2"))
	run(0, "has a gap", "--on-gap=restart")
	u.says(0, "SUCCEEDED", "copy", folder, target.url(), "--current", "--replace")
	target.expect("SELECT * FROM t", "1|2")
}

func TestGapTakesBackItsTransaction(t *testing.T) {
	source, target := newLoggedMariaDB(t).exec(numberedTable, "CREATE TABLE plain (n int) ENGINE MyISAM"), newSQLite(t)
	run := newUser(t, nil).historyOf(source.url()+"/t", target.url(), "--on-gap=skip")
	run(0, "SUCCEEDED")
	source.exec("INSERT INTO t VALUES (1, 1)", "XA START 'h'; DELETE FROM t; XA END 'h'; XA PREPARE 'h'; XA ROLLBACK 'h'")
	run(0, "XA")
	source.exec("INSERT INTO t VALUES (2, 2)",
		"BEGIN; UPDATE t SET n = 0; SAVEPOINT s; DELETE FROM t; INSERT INTO plain VALUES (1); ROLLBACK TO s; COMMIT")
	run(0, "rolled back")
	target.expect(changesOfT, "insert|1", "insert|2")
}

func TestGapLeavesOutTheEarlierRowsOfAnotherTable(t *testing.T) {
	source, target := newLoggedPostgres(t).exec(numberedTable), newSQLite(t)
	run := newUser(t, nil).historyOf(source.url()+"/t", target.url(), "--on-gap=skip")
	run(0, "SUCCEEDED")
	source.exec("CREATE TABLE other (LIKE t INCLUDING ALL)", "INSERT INTO other VALUES (1, 1)", "DROP TABLE t; ALTER TABLE other RENAME TO t")
	run(0, "has a gap")
	target.expect(changesOfT)
}

func TestRoundsGoOnBesideAStoppedTable(t *testing.T) {
	source, target, u := newLoggedPostgres(t).exec(numberedTable, "CREATE TABLE other (id int PRIMARY KEY)"), newPostgres(t), newUser(t, nil)
	running := u.start("copy", source.url(), target.url(), "--history", "--every=200ms", "--run-id", u.loop)
	u.awaitRound("SUCCEEDED")
	source.exec("INSERT INTO t VALUES (1, 1); ALTER TABLE t ADD a int DEFAULT 7")
	u.awaitRound("FAILED")
	source.exec("INSERT INTO other VALUES (1)")
	u.awaitRound("FAILED")
	u.says(7, "", "kill", u.loop)
	running.Wait(t)
	target.expect(changesOfT, "insert|1")
	target.expect("SELECT id FROM other", "1")
}
