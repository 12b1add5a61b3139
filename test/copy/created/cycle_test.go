package created

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// newStores returns a source without foreign keys. The boss of all staff comes last, many batches after the first.
func newStores(t *testing.T) *dbrig.Database {
	return hire(dbrig.NewSQLite(t).Exec(storeTables...), 1)
}

var storeTables = []string{"CREATE TABLE store (id int PRIMARY KEY, manager int NOT NULL)", "CREATE TABLE staff (id int PRIMARY KEY, store int NOT NULL, boss int)"}

// hire adds a store with 9,000 staff.
func hire(source *dbrig.Database, store int) *dbrig.Database {
	return source.Exec(fmt.Sprintf("INSERT INTO store VALUES (%d, %[1]d9000)", store),
		fmt.Sprintf("WITH RECURSIVE n (i) AS (SELECT %d0001 UNION ALL SELECT i + 1 FROM n LIMIT 9000) INSERT INTO staff SELECT i, %[1]d, %[1]d9000 FROM n", store))
}

// withCycles gives a target the empty tables, which refer to each other and to themselves.
func withCycles(d *dbrig.Database) *dbrig.Database {
	if d.Plugin == "sqlite" {
		return d.Exec("CREATE TABLE store (id int PRIMARY KEY, manager int NOT NULL REFERENCES staff ON UPDATE CASCADE)",
			"CREATE TABLE staff (id int PRIMARY KEY, store int NOT NULL REFERENCES store, boss int REFERENCES staff)")
	}
	d.AsOwner().Exec(storeTables...).Exec("ALTER TABLE store ADD CONSTRAINT led FOREIGN KEY (manager) REFERENCES staff (id) ON UPDATE CASCADE",
		"ALTER TABLE staff ADD CONSTRAINT works FOREIGN KEY (store) REFERENCES store (id) ON UPDATE CASCADE",
		"ALTER TABLE staff ADD CONSTRAINT reports FOREIGN KEY (boss) REFERENCES staff (id) ON DELETE SET NULL")
	if d.Plugin == "postgresql" {
		d.Exec("ALTER TABLE store OWNER TO "+d.User, "ALTER TABLE staff OWNER TO "+d.User,
			"COMMENT ON CONSTRAINT led ON store IS 'it''s led'", `ALTER TABLE store RENAME CONSTRAINT led TO "Led ""by"`)
	}
	return d
}

// eachCycle runs a test for each target, with the flags of a copy. At its end the target must have the rows of the
// source, and its keys as before.
func eachCycle(t *testing.T, names []string, test func(t *testing.T, source, target *dbrig.Database, flags func(...string) []string)) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			var session []string
			if name == "checking sqlite" {
				name, session = "sqlite", []string{"--writer", "session=PRAGMA foreign_keys = ON"}
			}
			source, target := newStores(t), withCycles(dbrig.Systems[name](t))
			before := target.Catalogue()
			test(t, source, target, func(more ...string) []string { return slices.Concat(session, more) })
			dbrig.Same(t, "catalogue", before, target.Catalogue())
			for _, query := range []string{"SELECT * FROM store ORDER BY id", "SELECT count(*), sum(id), sum(store), sum(boss) FROM staff"} {
				dbrig.Same(t, query, source.Rows(query), target.Rows(query))
			}
			target.Expect("SELECT count(*) FROM _weft_suspended", "0")
			if name == "postgresql" {
				target.Expect("SELECT obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conname LIKE 'Led%'", "it's led")
			}
		})
	}
}

var cycleTargets = []string{"mariadb", "postgresql", "checking sqlite", "sqlite"}

func TestCyclesAreLoadedInEveryMode(t *testing.T) {
	eachCycle(t, cycleTargets, func(_ *testing.T, source, target *dbrig.Database, flags func(...string) []string) {
		source.CopyTo(target, 0, flags()...)
		hire(source, 2).CopyTo(target, 0, flags("--append", "--where", "id = 2 OR id > 20000")...)
		hire(source, 3).Exec("UPDATE store SET manager = 39000").CopyTo(target, 0, flags("--upsert")...)
		hire(source, 4).CopyTo(target, 0, flags("--upsert", "--incremental=id")...)
	})
}

func TestOrphanInACycleFailsEveryRunUntilItIsCorrected(t *testing.T) {
	eachCycle(t, cycleTargets, func(_ *testing.T, source, target *dbrig.Database, flags func(...string) []string) {
		source.Exec("INSERT INTO store VALUES (7, 7)").CopySays(target, 1, "violates", flags()...)
		source.CopySays(target, 1, "violates", flags("--upsert", "--where", "id = 1")...)
		source.Exec("UPDATE store SET manager = 19000").CopySays(target, 0, "an earlier run has suspended", flags("--upsert")...)
	})
}

func TestOneTableWithACycleIsValidatedAndResumed(t *testing.T) {
	eachCycle(t, cycleTargets[:2], func(t *testing.T, source, target *dbrig.Database, _ func(...string) []string) {
		source.CopyTo(target, 0)
		source.Exec("UPDATE staff SET boss = 99999 WHERE id = 10001")
		j := dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "staff"}), "writer": target.Side(dbrig.Settings{"table": "staff", "create": "missing", "writeMode": "update"})})
		j.Weft(false, []string{"run", "--run-id", "one", j.Path}, "reports", "weft resume one")
		for _, d := range []*dbrig.Database{source, target} {
			d.Exec("INSERT INTO staff VALUES (99999, 1, NULL)")
		}
		j.Weft(true, []string{"resume", "one"})
	})
}

func TestFailedRunRestoresTheKeysOfACycle(t *testing.T) {
	eachCycle(t, cycleTargets[:2], func(t *testing.T, source, target *dbrig.Database, _ func(...string) []string) {
		source.CopySays(target.Exec("ALTER TABLE store ADD CONSTRAINT stop CHECK (id > 1)"), 3, "are not validated yet")
		if _, err := target.Query("INSERT INTO store VALUES (7, 7)"); err == nil {
			t.Fatal("the target takes an orphan after the run")
		}
		target.Exec("ALTER TABLE store DROP CONSTRAINT stop")
		source.CopyTo(target, 0, "--upsert")
	})
}

// killWhileSuspended kills the run with the id killed, when it is about to commit its first unit.
func killWhileSuspended(t *testing.T, source, target *dbrig.Database) dbrig.Job {
	proxied, p := dbrig.BehindProxy(target)
	j := allTables(source, proxied, nil)
	cmd, out := j.Command("run", "--run-id", "killed", j.Path)
	started, ended := make(chan *os.Process, 1), make(chan struct{})
	kill := sync.OnceFunc(func() {
		if err := (<-started).Kill(); err != nil {
			t.Error(err)
		}
		<-ended
	})
	p.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte("rows_written")) {
			kill()
		}
	})
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	started <- cmd.Process
	err := cmd.Wait()
	if close(ended); cmd.ProcessState.Exited() {
		t.Fatalf("the run was not killed, and ended with %v:\n%s", err, out)
	}
	target.Expect("SELECT name FROM _weft_suspended", "store")
	return j
}

func TestNextRunRestoresTheCycleOfAKilledOne(t *testing.T) {
	for name, writer := range map[string]dbrig.Settings{"resume": nil, "upsert": {"writeMode": "update"}, "replace": {"mode": "staging"}} {
		t.Run(name, func(t *testing.T) {
			eachCycle(t, cycleTargets[:2], func(t *testing.T, source, target *dbrig.Database, _ func(...string) []string) {
				if killed := killWhileSuspended(t, source, target); writer == nil {
					killed.Weft(true, []string{"resume", "killed"})
				} else {
					allTables(source, target, writer).Run("an earlier run has suspended")
				}
			})
		})
	}
}

func TestKeysOfACycleThatStayOnAreExplained(t *testing.T) {
	source := newStores(t)
	source.CopySays(withCycles(dbrig.NewMariaDB(t)), 3, "is not suspended", "--writer", "suspendKeys=false")
	source.CopySays(withCycles(dbrig.NewPostgres(t)).Exec("ALTER TABLE store OWNER TO test", "GRANT ALL ON store TO PUBLIC"), 3, "does not own")
	source.CopySays(withCycles(dbrig.NewPostgres(t)).Exec("ALTER TABLE store ADD FOREIGN KEY (manager) REFERENCES staff NOT VALID"), 3, "is NOT VALID")
	source.CopySays(withCycles(dbrig.NewSQLite(t)).Exec("INSERT INTO store VALUES (7, 7)"), 0, "before the run", "--append")
}

func TestUpsertIntoACycleKeepsItsCascades(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code int, up int)", "INSERT INTO t VALUES (1, 6, 1)")
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, up int, FOREIGN KEY (up) REFERENCES t (id))", "INSERT INTO t VALUES (1, 5, 1)",
		"CREATE TABLE c (code int, FOREIGN KEY (code) REFERENCES t (code) ON UPDATE CASCADE)", "INSERT INTO c VALUES (5)")
	source.CopySays(target, 0, "may change column code", "--upsert")
	target.Expect("SELECT code FROM c", "6")
}
