package created

import (
	"strings"
	"syscall"
	"testing"
)

// newTickets returns a source with the row 1.
func newTickets(source *database) *database {
	id := map[string]string{"postgresql": "serial", "mysql": "int AUTO_INCREMENT"}[source.plugin]
	return source.exec("CREATE TABLE t (id "+id+" PRIMARY KEY, n int)", "INSERT INTO t (n) VALUES (1)")
}

// numbersNext inserts a row as an application would.
func (d *database) numbersNext(want string) {
	d.t.Helper()
	d.expect("INSERT INTO t (n) VALUES (0) RETURNING id", want)
}

// wasteID takes an id without a change in the log.
func (d *database) wasteID() *database {
	return d.exec("BEGIN; INSERT INTO t (n) VALUES (0); ROLLBACK")
}

// findsIdle syncs by log, and fails if the table has had a run.
func (d *database) findsIdle(target *database, want string) {
	target.t.Helper()
	out := newUser(target.t, nil).says(0, want, append([]string{"sync", d.url(), target.url()}, byLog("--with", "all")...)...)
	if !strings.Contains(out, "1 idle table") {
		target.t.Fatalf("the table is not idle:\n%s", out)
	}
}

func TestIdleSyncByLogSetsCounters(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *database) {
		newTickets(source).syncSays(target, 0, "1 inserted", byLog("--with", "all")...)
		source.wasteID().wasteID().findsIdle(target, noChanges)
		source.findsIdle(target, noChanges) // the position has survived
		target.numbersNext("4")
	})
}

func TestSequenceIsWidenedWithItsColumn(t *testing.T) {
	source := newTickets(newPostgres(t))
	created, own := newPostgres(t), newPostgres(t).exec("CREATE TABLE t (id bigint PRIMARY KEY, n int)", "CREATE SEQUENCE s AS int", "ALTER TABLE t ALTER id SET DEFAULT nextval('s')")
	for _, target := range []*database{created, own} {
		source.syncSays(target, 0, "1 inserted", "--with", "all")
	}
	own.expect("SELECT data_type FROM pg_sequences", "integer")
	source.exec("ALTER TABLE t ALTER id TYPE bigint", "ALTER SEQUENCE t_id_seq AS bigint", "SELECT setval('t_id_seq', 3000000000)", "INSERT INTO t (n) VALUES (2)")
	for _, target := range []*database{created, own} {
		source.syncSays(target, 0, "1 inserted", "--with", "all")
		target.numbersNext("3000000002")
	}
}

func TestStoppedFollowerSetsCounters(t *testing.T) {
	source, target := newTickets(newLoggedPostgres(t)), newPostgres(t)
	source.syncSays(target, 0, "1 inserted", byLog("--with", "all")...)
	f := source.follow(target, "--on-gap", "fail", "--with", "all")
	f.awaitStream()
	source.exec("INSERT INTO t (n) VALUES (2)").wasteID()
	eventually(t, "the new row", func() bool { return len(target.rows("TABLE t")) == 2 })
	f.stop()
	target.numbersNext("4")
}

func TestRunAfterAKilledFollowerSetsCounters(t *testing.T) {
	source, target := newTickets(newLoggedPostgres(t)), newPostgres(t)
	source.syncSays(target, 0, "1 inserted", byLog("--with", "all")...)
	f := source.follow(target, "--on-gap", "fail", "--with", "all")
	f.awaitStream()
	source.exec("INSERT INTO t VALUES (7, 2)") // only the row tells the number
	eventually(t, "the new row", func() bool { return len(target.rows("TABLE t")) == 2 })
	f.Signal(t, syscall.SIGKILL)
	f.Running.Wait(t)
	target.exec("SELECT setval('t_id_seq', 1)") // the stream may have moved it just before
	source.findsIdle(target, noChanges)
	target.numbersNext("8")
}

func TestSyncSetsTheCounterOfTheUsersTable(t *testing.T) {
	for _, newDatabase := range []func(*testing.T) *database{newPostgres, newMariaDB} {
		source, target := newTickets(newLoggedPostgres(t)).wasteID(), newTickets(newDatabase(t))
		source.syncSays(target, 0, noChanges, "--take-over")
		target.numbersNext("3")
	}
}

func TestUnreadableSequenceIsNamed(t *testing.T) {
	source := newTickets(newLoggedPostgres(t)).wasteID()
	source.user = "reader_" + source.name
	source.exec("CREATE ROLE "+source.user+" LOGIN REPLICATION PASSWORD 'test'", "GRANT SELECT ON t TO "+source.user)
	grant := "GRANT SELECT ON SEQUENCE public.t_id_seq TO " + source.user
	source.syncSays(newTickets(newMariaDB(t)), 0, grant, "--take-over")

	target := newPostgres(t)
	source.syncSays(target, 0, grant, byLog("--with", "all")...)
	source.findsIdle(target, grant)
	source.exec(grant).findsIdle(target, noChanges)
	target.numbersNext("3")
}
