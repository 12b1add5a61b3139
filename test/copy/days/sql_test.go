package days

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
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
			load(0, "1 written", "20260301", "--replace", "--allow-older")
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
		loader(t, newOrders(t).URL()+"/orders", target.URL()+"/t")(1, "has the key of a row in another partition", "y", "--replace")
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
		dbrig.NewUser(t, nil).Says(2, "could change other rows", "sync", source, target.URL()+"/t", "--partition=dt=y")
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

func TestTableThatSkipsOrReplacesRowsKeepsItsOldOnes(t *testing.T) {
	const plain = "CREATE TABLE t (id int, note text, dt text)"
	for name, c := range map[string]struct {
		newTarget  func(*testing.T) *dbrig.Database
		definition []string
		code       int
		text       string
	}{
		"skipped insert": {dbrig.NewPostgres, []string{plain, "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
			"CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW WHEN (new.id = 2) EXECUTE FUNCTION f()"}, 4, "1 rows instead of 2"},
		"skipped delete":      {dbrig.NewSQLite, []string{plain, "CREATE TRIGGER g BEFORE DELETE ON t BEGIN SELECT raise(IGNORE); END"}, 4, "3 rows instead of 2"},
		"on conflict replace": {dbrig.NewSQLite, []string{"CREATE TABLE t (id int UNIQUE ON CONFLICT REPLACE, note text, dt text)"}, 1, "another partition"},
		"on conflict ignore":  {dbrig.NewSQLite, []string{"CREATE TABLE t (id int UNIQUE ON CONFLICT IGNORE, note text, dt text)"}, 1, "another partition"},
	} {
		t.Run(name, func(t *testing.T) {
			target := c.newTarget(t).Exec(c.definition...).Exec("INSERT INTO t VALUES (1, 'other', 'x'), (5, 'old', 'y')")
			loader(t, newOrders(t).URL()+"/orders", target.URL()+"/t")(c.code, c.text, "y", "--replace")
			target.Expect("SELECT note FROM t ORDER BY id", "other", "old")
		})
	}
}

func TestRowsOfTheDayInAnotherFormAreNotLeftBehind(t *testing.T) {
	for _, c := range []struct {
		newTarget                  func(*testing.T) *dbrig.Database
		column, day, stored, exact string
	}{
		{dbrig.NewPostgres, "timestamp", "2026-03-01", "'2026-03-01 10:00:00'", "'2026-03-01'"},
		{dbrig.NewMariaDB, "datetime", "2026-03-01", "'2026-03-01 10:00:00'", "'2026-03-01'"},
		{dbrig.NewSQLite, "timestamp", "2026-03-01", "'2026-03-01'", "'2026-03-01 00:00:00'"},
		{dbrig.NewSQLite, "date", "2026-03-01", "'2026-03-01T00:00:00'", "'2026-03-01'"},
		{dbrig.NewSQLite, "", "20260301", "20260301", "'20260301'"},
	} {
		t.Run(c.column, func(t *testing.T) {
			target := c.newTarget(t).Exec("CREATE TABLE t (id int, note text, dt "+c.column+")", "INSERT INTO t VALUES (5, 'old', "+c.stored+")")
			load := loader(t, newOrders(t).URL()+"/orders", target.URL()+"/t")
			load(2, "would miss them", c.day)
			load(2, "would miss them", c.day, "--replace")
			target.Exec("UPDATE t SET dt = " + c.exact)
			load(0, "2 written", c.day, "--replace")
			target.Expect("SELECT note FROM t ORDER BY id", "a", "b")
		})
	}
}

func TestHintForASourceWithTimesSelectsTheWholeDay(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int, dt timestamp)",
		"INSERT INTO t VALUES (1, '2026-03-01'), (2, '2026-03-01 23:59:59'), (3, '2026-03-02')")
	target := dbrig.NewSQLite(t)
	load := loader(t, source.URL()+"/t", target.URL()+"/t")
	const where, column = "dt >= '2026-03-01' AND dt < '2026-03-02'", "dt=cast(dt as date)"
	load(2, "--where "+job.ShellWord(where), "2026-03-01", "--replace")
	load(2, column, "2026-03-01", "--replace", "--where="+where)
	target.Exec("DROP TABLE IF EXISTS t")
	load(0, "2 written", "2026-03-01", "--replace", "--where="+where, "--column="+column)
	target.Expect("SELECT id FROM t WHERE dt = '2026-03-01' ORDER BY id", "1", "2")
}

func TestEachSpellingOfADayKeepsTheOrderOfItsLoads(t *testing.T) {
	target := dbrig.NewSQLite(t)
	load := loader(t, newOrders(t).URL()+"/orders", target.URL()+"/t")
	load(0, "2 written", "2026-03-02,shop=a", "--replace", "--logical-date=2026-03-02")
	load(2, "${yesterday:yyyy-MM-dd}", "2026-3-2,shop=a", "--replace")
	load(2, "${yesterday:yyyy-MM-dd}", "20260302,shop=a", "--replace")
	dbrig.NewUser(t, nil).Says(1, "E7009", "copy", newOrders(t).URL()+"/orders", target.URL()+"/t",
		"--partition=SHOP=a,dt=2026-03-02", "--replace", "--logical-date=2026-03-01")
}

func TestStoppedAppendHoldsUpOnlyItsOwnDay(t *testing.T) {
	source := newOrders(t).Exec("INSERT INTO orders VALUES (3, NULL)")
	target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int, note text, dt text, CHECK (note IS NOT NULL OR dt = 'y'))")
	load := loader(t, source.URL()+"/orders", target.URL()+"/t")
	load(3, "", "x", "--append", "--setting=unitBytes=1", "--writer=batchSize=1", "--setting=speed.record=2")
	target.Expect("SELECT count(*) > 0 FROM t", "1")
	load(0, "3 written", "y", "--append")
	load(1, "would be there twice", "x", "--append")
}
