package everyday

import (
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSkipExisting(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		u := dbrig.NewUser(t, nil)
		target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code varchar(9) NOT NULL UNIQUE)", "INSERT INTO t VALUES (1, 'old'), (9, 'taken')",
			"CREATE TABLE keyless (id int, code varchar(9))")
		file := write(u, "t.csv", "id,code\n1,new\n2,b\n3,taken\n2,again\n")
		u.Says(0, "4 read, 1 written, 0 dirty, 3 filtered", "copy", file, target.URL()+"/t", "--skip-existing")
		u.Says(0, "4 read, 0 written, 0 dirty, 4 filtered", "copy", file, target.URL()+"/t", "--skip-existing")
		target.Expect("SELECT code FROM t ORDER BY id", "old", "b", "taken")
		u.Says(2, "no row would be skipped", "copy", file, target.URL()+"/keyless", "--skip-existing")
		u.Says(2, "--key", "copy", file, target.URL()+"/made", "--skip-existing")
		u.Says(0, "3 written", "copy", file, target.URL()+"/made", "--skip-existing", "--key", "id")
		target.Exec("CREATE TABLE nullable (id int, code varchar(9) UNIQUE)", "INSERT INTO nullable VALUES (9, 'taken')")
		u.Says(0, "3 written, 0 dirty, 1 filtered", "copy", file, target.URL()+"/nullable", "--skip-existing")
		u.Says(3, "the key is NULL", "copy", write(u, "null.csv", "id,code\n5,\n6,x\n"), target.URL()+"/nullable", "--skip-existing")
		u.Says(3, "1 dirty", "copy", write(u, "bad.csv", "id,code\n5,\n6,x\n"), target.URL()+"/t", "--skip-existing")
	})
}

func TestMistakeIsFoundBeforeTheFirstTable(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		u, target := dbrig.NewUser(t, nil), newDatabase(t)
		source := newDatabase(t).Exec("CREATE TABLE people (id int PRIMARY KEY, email text)", "CREATE TABLE notes (id int PRIMARY KEY, note text)",
			"INSERT INTO people VALUES (1, 'ann@example.org')", "INSERT INTO notes VALUES (1, 'Ask Ann@example.org, please')")
		u.Says(2, "write '*.email'", "copy", source.URL(), target.URL(), "--mask", "email")
		u.Says(2, "--table-where", "copy", source.URL(), target.URL(), "--where", "email <> ''")
		u.Says(2, "it copies no rows", "copy", source.URL(), target.URL(), "--schema-only", "--replace")
		u.Says(0, "", "copy", source.URL(), target.URL(), "--schema-only")
		target.Expect("SELECT count(*) FROM people", "0")
		if said := u.Says(2, "--mask notes.note", "copy", source.URL(), target.URL(), "--mask", "*.email"); strings.Contains(said, "example.org") {
			t.Errorf("the refusal shows a value:\n%s", said)
		}
		target.Expect("SELECT count(*) FROM people", "0")
		u.Says(0, "", "copy", source.URL(), target.URL(), "--mask", "*.email", "--mask", "notes.note")
	})
}

func TestListShowsKindsAndNoUnknownCount(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE log (n int) PARTITION BY RANGE (n)", "CREATE TABLE low PARTITION OF log DEFAULT", "CREATE VIEW seen AS SELECT 1")
	listed := strings.Join(strings.Fields(dbrig.NewUser(t, nil).Says(0, "", "ls", source.URL())), " ")
	if !strings.Contains(listed, "low partition seen view") || strings.Contains(listed, "view 0") {
		t.Errorf("the list is %s", listed)
	}
}

// MySQL does not notice that the client of a busy statement has gone.
func TestStoppedRunEndsItsPreSQL(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (n int)")
	target := dbrig.NewMariaDB(t)
	const isRunning = "EXISTS (SELECT 1 FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE 'DO BENCHMARK%')"
	run := dbrig.NewUser(t, nil).Start("copy", source.URL()+"/t", target.URL()+"/t", `--writer=preSql=["DO BENCHMARK(2000000000, MD5(RAND()))"]`)
	target.AwaitTrue(isRunning)
	run.Signal(t, syscall.SIGTERM)
	run.Wait(t)
	target.AwaitTrue("NOT " + isRunning)
}
