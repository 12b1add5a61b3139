package created

import (
	"strings"
	"testing"
)

func TestSyncSuspendsTheKeysOfPartitionedTables(t *testing.T) {
	source := newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE c (id int PRIMARY KEY, n int)", "CREATE TABLE keyless (n int)",
		"INSERT INTO t VALUES (1), (2)", "INSERT INTO c VALUES "+numbers(2), "INSERT INTO keyless VALUES (2)")
	target := newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t DEFAULT",
		"CREATE TABLE c (id int PRIMARY KEY, n int REFERENCES t ON DELETE CASCADE) PARTITION BY RANGE (id)", "CREATE TABLE c0 PARTITION OF c DEFAULT",
		"CREATE TABLE keyless (n int REFERENCES t0 ON DELETE CASCADE REFERENCES t)", "COMMENT ON CONSTRAINT c_n_fkey ON c IS 'stays'")
	const keys = "SELECT conrelid::regclass::text, pg_get_constraintdef(oid), obj_description(oid) FROM pg_constraint WHERE contype = 'f' ORDER BY 1, 2"
	before := target.rows(keys)
	source.syncSays(target, 0, "5 inserted")
	target.expect(keys, before...)

	source.exec("UPDATE t SET id = 3 WHERE id = 2")
	says(t, []string{"sync", source.url() + "/t", target.url() + "/t"}, 1, "the table has its old rows")
	target.expect(keys, before...)
	source.syncSays(target, 1, "c_n_fkey", "--table", "t")
	target.expect("SELECT n FROM c UNION ALL TABLE keyless ORDER BY 1", "1", "2", "2")
	source.exec("UPDATE c SET n = 3 WHERE n = 2", "UPDATE keyless SET n = 3").syncSays(target, 0, "1 updated")
	target.expect(keys, before...)
	target.expect("SELECT to_regclass('_weft_suspended')", "NULL")

	source.exec("INSERT INTO t VALUES (4)", "CREATE TABLE taken (n int)")
	source.syncSays(target.exec("CREATE TABLE taken AS SELECT 1 AS n"), 1, "--take-over")
	target.expect("SELECT count(*) FROM t UNION ALL SELECT count(*) FROM pg_constraint WHERE conrelid = 'c0'::regclass AND contype = 'f'", "3", "1")
}

func TestCleanDropsTheStagingTableOfAFailedSync(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, n int)"
	source := newSQLite(t).exec(table, "INSERT INTO t VALUES (1, 1)")
	target := newSQLite(t).exec(table, "CREATE TRIGGER closed BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'closed today'); END")
	user := job{t: t, home: t.TempDir()}
	user.weft(false, []string{"sync", source.url(), target.url()}, "closed today")
	const staged = "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name NOT IN ('t', '_weft_synced', '_weft_checkpoint')"
	target.expect(staged, "1")
	user.weft(true, []string{"clean", "--yes", "--state-dir", user.home + "/.weft", "-D", "clean.runs=0s"})
	target.expect(staged, "0")
}

func TestSyncNamesTheRunThatHasTakenItsTable(t *testing.T) {
	source, target := newSQLite(t).exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1)"), newSQLite(t)
	source.syncSays(target, 0, "1 inserted")
	source.exec("UPDATE t SET n = 2") // an unchanged table needs no checkpoint
	target.exec("CREATE TRIGGER later AFTER INSERT ON _weft_checkpoint WHEN NEW.split >= 0 BEGIN DELETE FROM _weft_checkpoint; END")
	source.syncSays(target, 1, "a later run has taken the table over")
}

func TestSyncExplainsItself(t *testing.T) {
	const table = "CREATE TABLE t (id int unsigned PRIMARY KEY, n tinyint unsigned)"
	source, target := newMariaDB(t).exec(table, "INSERT INTO t VALUES (1, 255)"), newMariaDB(t).exec(table)
	if cmd, out := source.syncCommand(target); cmd.Run() != nil || strings.Contains(out.String(), "refuses") {
		t.Errorf("equal types need no warning:\n%s", out)
	}
	source.syncSays(target, 2, "job of weft sync", "--deletes", "hide")
	state := "--state-dir=" + t.TempDir()
	source.syncSays(target, 0, "SUCCEEDED", "--deletes", "keep", "--column", "n=n + 1", "--writer", "schemaChange=ignore", "--setting", "errorLimit.record=1", "--run-id", "r", state)
	says(t, []string{"dirty", "r", "--replay", state}, 2, "would undo a repair job")
}
