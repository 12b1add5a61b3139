package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestNewMaskIsRefusedBesideRowsThatStay(t *testing.T) {
	for deletes, removal := range map[string][]string{"mark": {"--column", "deleted_at=cast(null as timestamp)"}, "keep": nil} {
		source, target := newPeople(t), dbrig.NewSQLite(t)
		stays := "--deletes=" + deletes
		source.SyncSays(target, 0, "3 inserted", stays)
		source.Exec("DELETE FROM t WHERE id = 3") // the target does not know that yet
		source.SyncSays(target, 2, "may keep clear values in the rows that the source has deleted", stays, "--mask=name")
		source.SyncSays(target, 2, "may keep clear values", stays, "--mask=name", "--dry-run")
		source.SyncSays(target, 0, "1 deleted", append(removal, "--deletes=apply", "--mask=name")...)
		source.Exec("DELETE FROM t WHERE id = 2").SyncSays(target, 0, "SUCCEEDED", stays, "--mask=name")
		target.Expect("SELECT name FROM t ORDER BY id", "xxx", "xxx")
	}
}

func TestNewMaskPassesWhenTheUserHasErasedTheValues(t *testing.T) {
	source, target := newPeople(t), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "3 inserted", "--deletes=keep")
	source.Exec("DELETE FROM t WHERE id = 3", "ALTER TABLE t ADD pin text")
	source.SyncSays(target, 0, "SUCCEEDED", "--deletes=keep", "--mask=pin") // the target has never had that column
	source.SyncSays(target, 2, "the job now hides name, but", "--deletes=keep", "--mask=pin,name")
	target.Exec("UPDATE t SET name = NULL")
	source.SyncSays(target, 0, "2 updated", "--deletes=keep", "--mask=pin,name", "--take-over")
	source.SyncSays(target, 0, dbrig.NoChanges, "--deletes=keep", "--mask=pin,name")
	target.Expect("SELECT name FROM t ORDER BY id", "xxx", "xxx", "NULL")
}

func TestNewMaskOfAFailedSyncStaysNew(t *testing.T) {
	source, target := newPeople(t), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "3 inserted", "--deletes=keep")
	source.Exec("DELETE FROM t WHERE id = 3")
	target.Exec("CREATE TRIGGER veto BEFORE DELETE ON t BEGIN SELECT raise(ABORT, 'vetoed'); END")
	source.SyncSays(target, 1, "vetoed", "--mask=name")
	source.SyncSays(target, 2, "may keep clear values", "--mask=name", "--deletes=keep")
}

func TestNewlyDroppedColumnMustBePruned(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newPeople(t), newDatabase(t)
		source.SyncSays(target, 0, "3 inserted", "--deletes=keep")
		source.Exec("DELETE FROM t WHERE id = 3")
		source.SyncSays(target, 2, "sync once with --prune", "--drop=name")
		source.SyncSays(target, 2, "sync once with --prune", "--drop=name", "--deletes=keep")
		source.SyncSays(target, 0, "SUCCEEDED", "--drop=name", "--deletes=keep", "--prune")
		source.SyncSays(target, 0, dbrig.NoChanges, "--drop=name", "--deletes=keep")
		target.Expect("SELECT * FROM t ORDER BY id", "1", "2", "3")
	})
}

func TestNewMaskIsRefusedInAHistory(t *testing.T) {
	source, u := dbrig.NewLoggedMariaDB(t), dbrig.NewUser(t, nil)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, mail varchar(9))", "INSERT INTO t VALUES (1, 'a')")
	run := u.HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())
	run(0, "SUCCEEDED")
	source.Exec("ALTER TABLE t ADD pin text", "INSERT INTO t VALUES (2, 'b', 'c')")
	run(0, "SUCCEEDED", "--mask=t.pin")
	source.Exec("DELETE FROM t WHERE id = 1")
	run(2, "the job now hides mail, but the earlier rows of its history", "--mask=t.pin,t.mail")
	run(2, "the job now hides mail", "--mask=t.pin", "--drop=t.mail")
	run(0, "1 change", "--mask=t.pin")

	target := dbrig.NewSQLite(t)
	run = u.HistoryOf(source.URL(), target.URL(), "--name=masked", "--mask=t.pin,t.mail")
	run(0, "SUCCEEDED")
	source.Exec("DELETE FROM t")
	run(0, "1 change", "--table=t")
	target.Expect("SELECT mail FROM t", "x", "x")
}
