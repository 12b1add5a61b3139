package created

import "testing"

func TestNewMaskIsRefusedBesideRowsThatStay(t *testing.T) {
	for deletes, removal := range map[string][]string{"mark": {"--column", "deleted_at=cast(null as timestamp)"}, "keep": nil} {
		source, target := newPeople(t), newSQLite(t)
		stays := "--deletes=" + deletes
		source.syncSays(target, 0, "3 inserted", stays)
		source.exec("DELETE FROM t WHERE id = 3") // the target does not know that yet
		source.syncSays(target, 2, "may keep clear values in the rows that the source has deleted", stays, "--mask=name")
		source.syncSays(target, 2, "may keep clear values", stays, "--mask=name", "--dry-run")
		source.syncSays(target, 0, "1 deleted", append(removal, "--deletes=apply", "--mask=name")...)
		source.exec("DELETE FROM t WHERE id = 2").syncSays(target, 0, "SUCCEEDED", stays, "--mask=name")
		target.expect("SELECT name FROM t ORDER BY id", "xxx", "xxx")
	}
}

func TestNewMaskPassesWhenTheUserHasErasedTheValues(t *testing.T) {
	source, target := newPeople(t), newSQLite(t)
	source.syncSays(target, 0, "3 inserted", "--deletes=keep")
	source.exec("DELETE FROM t WHERE id = 3", "ALTER TABLE t ADD pin text")
	source.syncSays(target, 0, "SUCCEEDED", "--deletes=keep", "--mask=pin") // the target has never had that column
	source.syncSays(target, 2, "the job now hides name, but", "--deletes=keep", "--mask=pin,name")
	target.exec("UPDATE t SET name = NULL")
	source.syncSays(target, 0, "2 updated", "--deletes=keep", "--mask=pin,name", "--take-over")
	source.syncSays(target, 0, noChanges, "--deletes=keep", "--mask=pin,name")
	target.expect("SELECT name FROM t ORDER BY id", "xxx", "xxx", "NULL")
}

func TestNewMaskOfAFailedSyncStaysNew(t *testing.T) {
	source, target := newPeople(t), newSQLite(t)
	source.syncSays(target, 0, "3 inserted", "--deletes=keep")
	source.exec("DELETE FROM t WHERE id = 3")
	target.exec("CREATE TRIGGER veto BEFORE DELETE ON t BEGIN SELECT raise(ABORT, 'vetoed'); END")
	source.syncSays(target, 1, "vetoed", "--mask=name")
	source.syncSays(target, 2, "may keep clear values", "--mask=name", "--deletes=keep")
}

func TestNewlyDroppedColumnMustBePruned(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		source, target := newPeople(t), newDatabase(t)
		source.syncSays(target, 0, "3 inserted", "--deletes=keep")
		source.exec("DELETE FROM t WHERE id = 3")
		source.syncSays(target, 2, "sync once with --prune", "--drop=name")
		source.syncSays(target, 2, "sync once with --prune", "--drop=name", "--deletes=keep")
		source.syncSays(target, 0, "SUCCEEDED", "--drop=name", "--deletes=keep", "--prune")
		source.syncSays(target, 0, noChanges, "--drop=name", "--deletes=keep")
		target.expect("SELECT * FROM t ORDER BY id", "1", "2", "3")
	})
}

func TestNewMaskIsRefusedInAHistory(t *testing.T) {
	source, u := newLoggedMariaDB(t), newUser(t, nil)
	source.exec("CREATE TABLE t (id int PRIMARY KEY, mail varchar(9))", "INSERT INTO t VALUES (1, 'a')")
	run := u.historyOf(source.url(), newSQLite(t).url())
	run(0, "SUCCEEDED")
	source.exec("ALTER TABLE t ADD pin text", "INSERT INTO t VALUES (2, 'b', 'c')")
	run(0, "SUCCEEDED", "--mask=t.pin")
	source.exec("DELETE FROM t WHERE id = 1")
	run(2, "the job now hides mail, but the earlier rows of its history", "--mask=t.pin,t.mail")
	run(2, "the job now hides mail", "--mask=t.pin", "--drop=t.mail")
	run(0, "1 change", "--mask=t.pin")

	target := newSQLite(t)
	run = u.historyOf(source.url(), target.url(), "--name=masked", "--mask=t.pin,t.mail")
	run(0, "SUCCEEDED")
	source.exec("DELETE FROM t")
	run(0, "1 change", "--table=t")
	target.expect("SELECT mail FROM t", "x", "x")
}
