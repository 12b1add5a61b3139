package sync

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncSuspendsTheKeysOfPartitionedTables(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE c (id int PRIMARY KEY, n int)", "CREATE TABLE keyless (n int)",
		"INSERT INTO t VALUES (1), (2)", "INSERT INTO c VALUES "+dbrig.Numbers(2), "INSERT INTO keyless VALUES (2)")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t DEFAULT",
		"CREATE TABLE c (id int PRIMARY KEY, n int REFERENCES t ON DELETE CASCADE) PARTITION BY RANGE (id)", "CREATE TABLE c0 PARTITION OF c DEFAULT",
		"CREATE TABLE keyless (n int REFERENCES t0 ON DELETE CASCADE REFERENCES t)", "COMMENT ON CONSTRAINT c_n_fkey ON c IS 'stays'")
	const keys = "SELECT conrelid::regclass::text, pg_get_constraintdef(oid), obj_description(oid) FROM pg_constraint WHERE contype = 'f' ORDER BY 1, 2"
	before := target.Rows(keys)
	source.SyncSays(target, 0, "5 inserted")
	target.Expect(keys, before...)

	source.Exec("UPDATE t SET id = 3 WHERE id = 2")
	dbrig.Says(t, []string{"sync", source.URL() + "/t", target.URL() + "/t"}, 1, "the table has its old rows")
	target.Expect(keys, before...)
	source.SyncSays(target, 1, "c_n_fkey", "--table", "t")
	target.Expect("SELECT n FROM c UNION ALL TABLE keyless ORDER BY 1", "1", "2", "2")
	source.Exec("UPDATE c SET n = 3 WHERE n = 2", "UPDATE keyless SET n = 3").SyncSays(target, 0, "1 updated")
	target.Expect(keys, before...)
	target.Expect("SELECT to_regclass('_weft_suspended')", "NULL")

	source.Exec("INSERT INTO t VALUES (4)", "CREATE TABLE taken (n int)")
	source.SyncSays(target.Exec("CREATE TABLE taken AS SELECT 1 AS n"), 1, "--take-over")
	target.Expect("SELECT count(*) FROM t UNION ALL SELECT count(*) FROM pg_constraint WHERE conrelid = 'c0'::regclass AND contype = 'f'", "3", "1")
}

func TestCleanDropsTheStagingTableOfAFailedSync(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, n int)"
	source := dbrig.NewSQLite(t).Exec(table, "INSERT INTO t VALUES (1, 1)")
	target := dbrig.NewSQLite(t).Exec(table, "CREATE TRIGGER closed BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'closed today'); END")
	user := dbrig.Job{T: t, Home: t.TempDir()}
	user.Weft(false, []string{"sync", source.URL(), target.URL()}, "closed today")
	const staged = "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name NOT IN ('t', '_weft_synced', '_weft_checkpoint')"
	target.Expect(staged, "1")
	user.Weft(true, []string{"clean", "--yes", "--state-dir", user.Home + "/.weft", "-D", "clean.runs=0s"})
	target.Expect(staged, "0")
}

func TestSyncNamesTheRunThatHasTakenItsTable(t *testing.T) {
	source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1)"), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "1 inserted")
	source.Exec("UPDATE t SET n = 2") // an unchanged table needs no checkpoint
	target.Exec("CREATE TRIGGER later AFTER INSERT ON _weft_checkpoint WHEN NEW.split >= 0 BEGIN DELETE FROM _weft_checkpoint; END")
	source.SyncSays(target, 1, "a later run has taken the table over")
}

func TestSyncExplainsItself(t *testing.T) {
	const table = "CREATE TABLE t (id int unsigned PRIMARY KEY, n tinyint unsigned)"
	source, target := dbrig.NewMariaDB(t).Exec(table, "INSERT INTO t VALUES (1, 255)"), dbrig.NewMariaDB(t).Exec(table)
	if cmd, out := source.SyncCommand(target); cmd.Run() != nil || strings.Contains(out.String(), "refuses") {
		t.Errorf("equal types need no warning:\n%s", out)
	}
	source.SyncSays(target, 2, "--> --deletes", "--deletes", "hide")
	state := "--state-dir=" + t.TempDir()
	source.SyncSays(target, 0, "SUCCEEDED", "--deletes", "keep", "--column", "n=n + 1", "--writer", "schemaChange=ignore", "--setting", "errorLimit.record=1", "--run-id", "r", state)
	dbrig.Says(t, []string{"dirty", "r", "--replay", state}, 2, "would undo a repair job")
}
