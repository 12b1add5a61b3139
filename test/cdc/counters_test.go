package cdc

import (
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// newTickets returns a source with the row 1.
func newTickets(source *dbrig.Database) *dbrig.Database {
	id := map[string]string{"postgresql": "serial", "mysql": "int AUTO_INCREMENT"}[source.Plugin]
	return source.Exec("CREATE TABLE t (id "+id+" PRIMARY KEY, n int)", "INSERT INTO t (n) VALUES (1)")
}

// numbersNext inserts a row as an application would.
func numbersNext(d *dbrig.Database, want string) {
	d.T.Helper()
	d.Expect("INSERT INTO t (n) VALUES (0) RETURNING id", want)
}

// wasteID takes an id without a change in the log.
func wasteID(d *dbrig.Database) *dbrig.Database {
	return d.Exec("BEGIN; INSERT INTO t (n) VALUES (0); ROLLBACK")
}

// findsIdle syncs by log, and fails if the table has had a run.
func findsIdle(d *dbrig.Database, target *dbrig.Database, want string) {
	target.T.Helper()
	out := dbrig.NewUser(target.T, nil).Says(0, want, append([]string{"sync", d.URL(), target.URL()}, dbrig.ByLog("--with", "all")...)...)
	if !strings.Contains(out, "1 idle table") {
		target.T.Fatalf("the table is not idle:\n%s", out)
	}
}

func TestIdleSyncByLogSetsCounters(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *dbrig.Database) {
		newTickets(source).SyncSays(target, 0, "1 inserted", dbrig.ByLog("--with", "all")...)
		findsIdle(wasteID(wasteID(source)), target, dbrig.NoChanges)
		findsIdle(source, target, dbrig.NoChanges) // the position has survived
		numbersNext(target, "4")
	})
}

func TestSequenceIsWidenedWithItsColumn(t *testing.T) {
	source := newTickets(dbrig.NewPostgres(t))
	created, own := dbrig.NewPostgres(t), dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, n int)", "CREATE SEQUENCE s AS int", "ALTER TABLE t ALTER id SET DEFAULT nextval('s')")
	for _, target := range []*dbrig.Database{created, own} {
		source.SyncSays(target, 0, "1 inserted", "--with", "all")
	}
	own.Expect("SELECT data_type FROM pg_sequences", "integer")
	source.Exec("ALTER TABLE t ALTER id TYPE bigint", "ALTER SEQUENCE t_id_seq AS bigint", "SELECT setval('t_id_seq', 3000000000)", "INSERT INTO t (n) VALUES (2)")
	for _, target := range []*dbrig.Database{created, own} {
		source.SyncSays(target, 0, "1 inserted", "--with", "all")
		numbersNext(target, "3000000002")
	}
}

func TestStoppedFollowerSetsCounters(t *testing.T) {
	source, target := newTickets(dbrig.NewLoggedPostgres(t)), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "1 inserted", dbrig.ByLog("--with", "all")...)
	f := follow(source, target, "--on-gap", "fail", "--with", "all")
	f.awaitStream()
	wasteID(source.Exec("INSERT INTO t (n) VALUES (2)"))
	dbrig.Eventually(t, "the new row", func() bool { return len(target.Rows("TABLE t")) == 2 })
	f.stop()
	numbersNext(target, "4")
}

func TestRunAfterAKilledFollowerSetsCounters(t *testing.T) {
	source, target := newTickets(dbrig.NewLoggedPostgres(t)), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "1 inserted", dbrig.ByLog("--with", "all")...)
	f := follow(source, target, "--on-gap", "fail", "--with", "all")
	f.awaitStream()
	source.Exec("INSERT INTO t VALUES (7, 2)") // only the row tells the number
	dbrig.Eventually(t, "the new row", func() bool { return len(target.Rows("TABLE t")) == 2 })
	f.Signal(t, syscall.SIGKILL)
	f.Running.Wait(t)
	target.Exec("SELECT setval('t_id_seq', 1)") // the stream may have moved it just before
	findsIdle(source, target, dbrig.NoChanges)
	numbersNext(target, "8")
}

func TestSyncSetsTheCounterOfTheUsersTable(t *testing.T) {
	for _, newDatabase := range []func(*testing.T) *dbrig.Database{dbrig.NewPostgres, dbrig.NewMariaDB} {
		source, target := wasteID(newTickets(dbrig.NewLoggedPostgres(t))), newTickets(newDatabase(t))
		source.SyncSays(target, 0, dbrig.NoChanges, "--take-over")
		numbersNext(target, "3")
	}
}

func TestUnreadableSequenceIsNamed(t *testing.T) {
	source := wasteID(newTickets(dbrig.NewLoggedPostgres(t)))
	source.User = "reader_" + source.Name
	source.Exec("CREATE ROLE "+source.User+" LOGIN REPLICATION PASSWORD 'test'", "GRANT SELECT ON t TO "+source.User)
	grant := "GRANT SELECT ON ALL SEQUENCES IN SCHEMA public TO " + source.User
	source.SyncSays(newTickets(dbrig.NewMariaDB(t)), 0, grant, "--take-over")

	target := dbrig.NewPostgres(t)
	source.SyncSays(target, 0, grant, dbrig.ByLog("--with", "all")...)
	findsIdle(source, target, grant)
	findsIdle(source.Exec(grant), target, dbrig.NoChanges)
	numbersNext(target, "3")
}
