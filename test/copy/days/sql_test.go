package days

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

// loader returns a function that copies a source into one day of a target, and checks the exit code and a printed text.
func loader(t *testing.T, source, target string) func(code int, text, day string, flags ...string) {
	user := dbrig.NewUser(t, nil)
	return func(code int, text, day string, flags ...string) {
		t.Helper()
		user.Says(code, text, append([]string{"copy", source, target, "--partition=dt=" + day}, flags...)...)
	}
}

func newOrders(t *testing.T) *dbrig.Database {
	return dbrig.NewSQLite(t).Exec("CREATE TABLE orders (id integer PRIMARY KEY, note varchar(9))", "INSERT INTO orders VALUES (1, 'a'), (2, 'b')")
}

func TestOwnersTableNumbersTheRowsOfEachDay(t *testing.T) {
	for name, c := range map[string]struct {
		newTarget  func(*testing.T) *dbrig.Database
		definition []string
	}{
		"mariadb": {dbrig.NewMariaDB, []string{`CREATE TABLE t (n int AUTO_INCREMENT, dt int, id int, note text, twice int AS (2 * id), PRIMARY KEY (n, dt))
			PARTITION BY HASH (dt) PARTITIONS 1`}},
		"postgresql": {dbrig.NewPostgres, []string{`CREATE TABLE t (n int GENERATED ALWAYS AS IDENTITY, dt int, id int, note text,
			twice int GENERATED ALWAYS AS (2 * id) STORED, PRIMARY KEY (n, dt)) PARTITION BY RANGE (dt)`,
			"CREATE TABLE march PARTITION OF t FOR VALUES FROM (20260301) TO (20260401)"}},
		"sqlite": {dbrig.NewSQLite, []string{"CREATE TABLE t (n integer PRIMARY KEY, dt int, id int, note text, twice int AS (2 * id))"}},
	} {
		t.Run(name, func(t *testing.T) {
			source, target := newOrders(t), c.newTarget(t).Exec(c.definition...)
			load := loader(t, source.URL()+"/orders", target.URL()+"/t")
			load(0, "2 written", "20260301", "--replace")
			load(0, "2 written", "20260302", "--replace")
			source.Exec("DELETE FROM orders WHERE id = 1")
			load(0, "1 written", "20260301", "--replace")
			load(2, "does not fit", "march", "--replace") // MySQL would take it for 0
			target.Expect("SELECT dt, twice FROM t ORDER BY dt, id", "20260301|4", "20260302|2", "20260302|4")
			target.Expect("SELECT count(DISTINCT n) FROM t", "3")
		})
	}
}

func TestNewColumnOfTheSourceKeepsTheOtherDays(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE orders (id int PRIMARY KEY, code varchar(2) UNIQUE, old int NOT NULL)", "INSERT INTO orders VALUES (1, 'a', 7)")
		target := newDatabase(t)
		load := loader(t, source.URL(), target.URL())
		load(0, "", "2026-03-01", "--replace", "--with=indexes")
		source.Exec("ALTER TABLE orders ADD grade int DEFAULT 5, ALTER code TYPE varchar(9)", "INSERT INTO orders VALUES (2, 'longer', 8)")
		load(0, "", "2026-03-02", "--replace", "--with=indexes")
		source.Exec("ALTER TABLE orders DROP old")
		load(0, "", "2026-03-02", "--replace", "--with=indexes")
		load(2, "rebuild", "2026-03-02", "--replace", "--rebuild=orders")
		target.Expect("SELECT code, coalesce(old, 0), coalesce(grade, 0) FROM orders ORDER BY dt, id", "a|7|0", "a|0|5", "longer|0|5")
	})
}

func TestGoodNightIsQuietAndVerifiesItsOwnDay(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE orders (id int PRIMARY KEY)", "INSERT INTO orders VALUES (1), (2)")
		target, user := newDatabase(t), dbrig.NewUser(t, nil)
		command := []string{"copy", source.URL() + "/orders", target.URL() + "/orders", "--replace"}
		for _, day := range []string{"2026-03-01", "2026-03-02"} {
			out := user.Says(0, "2 written", append(command, "--partition=dt="+day, "--run-id="+day)...)
			if strings.Contains(strings.ToLower(out), "warn") || strings.Contains(out, "lacks") {
				t.Errorf("a good night has a warning:\n%s", out)
			}
		}
		user.Says(0, "2 rows", "verify", "2026-03-01")
		target.Exec("DELETE FROM orders WHERE id = 1 AND dt = '2026-03-01'")
		user.Says(4, "2 rows written, 1 found", "verify", "2026-03-01")
	})
}

func TestFailedReplacementKeepsTheOldDay(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, note varchar(9), dt varchar(9))", "INSERT INTO t VALUES (1, 'other', 'x'), (5, 'old', 'y')")
		loader(t, newOrders(t).URL()+"/orders", target.URL()+"/t")(1, "", "y", "--replace") // another day has the id 1
		target.Expect("SELECT note FROM t ORDER BY id", "other", "old")
	})
}

func TestRunThatCouldChangeOtherRowsIsRefused(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newOrders(t).URL() + "/orders"
		target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, note varchar(9), dt varchar(9))", "INSERT INTO t VALUES (1, 'old', 'x')",
			"CREATE TABLE child (id int, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)", "INSERT INTO child VALUES (1)")
		load := loader(t, source, target.URL()+"/t")
		load(2, "could change other rows", "x", "--replace")
		load(2, `lacks the column "dt"`, "y", "--upsert")
		load(2, "has a quote", "x' OR 'a' = 'a", "--replace")
		load(2, "empty value", "", "--replace")
		dbrig.NewUser(t, nil).Says(2, "compares the whole table", "sync", source, target.URL()+"/t", "--partition=dt=y")
		target.Expect("SELECT note FROM t JOIN child ON child.id = t.id", "old")
		target.Expect("SELECT count(*) FROM t", "1")
	})
}

func TestRuleOfAJobFileNamesItsOwnPart(t *testing.T) {
	source, target := newOrders(t).Exec("CREATE TABLE users (id int)", "INSERT INTO users VALUES (7)"), dbrig.NewSQLite(t)
	job := rig.File(t, "job.json", `{"weft": 1, "job": {"content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "`+source.URL()+`"}},
		"writer": {"name": "sqlite", "parameter": {"url": "`+target.URL()+`", "mode": "staging", "partition": "dt=${dt}"}},
		"tables": [{"match": "orders", "transform": {"drop": ["note"]}}, {"match": "users", "writer": {"partition": ["dt=${dt}", "shop=a"]}}]}]}}`)
	user := dbrig.NewUser(t, nil)
	for _, day := range []string{"1", "2", "2"} {
		user.Says(0, "", "run", job, "-p", "dt="+day)
	}
	target.Expect("SELECT * FROM orders ORDER BY dt, id", "1|1", "2|1", "1|2", "2|2")
	target.Expect("SELECT * FROM users ORDER BY dt", "7|1|a", "7|2|a")
}
