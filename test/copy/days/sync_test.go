package days

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// syncer is loader for weft sync.
func syncer(t *testing.T, source, target string) func(code int, text, day string, flags ...string) string {
	user := dbrig.NewUser(t, nil)
	return func(code int, text, day string, flags ...string) string {
		t.Helper()
		return user.Says(code, text, append([]string{"sync", source, target, "--partition=dt=" + day}, flags...)...)
	}
}

func TestSyncChangesOnlyTheRowsThatDifferInItsPart(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newOrders(t)
		target := newDatabase(t).Exec("CREATE TABLE t (id int, dt varchar(9), note varchar(9), own int, PRIMARY KEY (id, dt))",
			"INSERT INTO t VALUES (1, 'x', 'foreign', 7), (2, 'x', 'foreign', 7)")
		sync := syncer(t, source.URL()+"/orders", target.URL()+"/t")
		sync(1, "--take-over", "x")
		sync(0, "2 inserted", "y")
		target.Exec("UPDATE t SET own = 8 WHERE dt = 'y'")
		source.Exec("DELETE FROM orders WHERE id = 1", "UPDATE orders SET note = 'c'", "INSERT INTO orders VALUES (3, 'd')")
		sync(0, "1 inserted, 1 updated, 1 deleted", "y")
		sync(2, "compares all its rows", "y", "--by=id")
		target.Expect("SELECT dt, id, note, coalesce(own, 0) FROM t ORDER BY dt, id", "x|1|foreign|7", "x|2|foreign|7", "y|2|c|8", "y|3|d|0")
	})
}

func TestSyncMarksOnlyTheDeletedRowsOfItsPart(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newOrders(t), newDatabase(t)
		sync := syncer(t, source.URL()+"/orders", target.URL()+"/t")
		for _, day := range []string{"x", "y"} {
			sync(0, "2 inserted", day, "--deletes=mark")
		}
		source.Exec("DELETE FROM orders WHERE id = 1")
		sync(0, "", "y", "--deletes=mark")
		target.Expect("SELECT dt, id FROM t WHERE deleted_at IS NULL ORDER BY dt, id", "x|1", "x|2", "y|2")
		target.Expect("SELECT count(*) FROM t", "4")
	})
}

func TestRowThatMovesToAnotherDayFollowsItsHint(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, dt date)",
			"INSERT INTO t VALUES (1, '2026-03-01'), (2, '2026-03-01'), (3, '2026-03-02')")
		for _, command := range [][]string{{"sync"}, {"copy", "--replace"}} {
			target, user := newDatabase(t), dbrig.NewUser(t, nil)
			load := func(code int, text, day string, flags ...string) {
				t.Helper()
				user.Says(code, text, slices.Concat(command, flags, []string{source.URL() + "/t", target.URL() + "/t", "--partition=dt=" + day, "--where=dt = '" + day + "'"})...)
			}
			source.Exec("UPDATE t SET dt = '2026-03-01' WHERE id = 2")
			load(0, "", "2026-03-01")
			load(0, "", "2026-03-02")
			source.Exec("UPDATE t SET dt = '2026-03-02' WHERE id = 2")
			load(1, "has the key of a row in another partition", "2026-03-02", "--run-id=moved")
			target.Expect("SELECT id FROM t WHERE dt = '2026-03-01' ORDER BY id", "1", "2")
			load(0, "", "2026-03-01")
			if command[0] == "sync" {
				load(0, "", "2026-03-02")
			} else {
				user.Says(0, "", "resume", "moved")
			}
			source.Equals(target, "SELECT id FROM t WHERE dt = '2026-03-01'", "SELECT id FROM t WHERE dt = '2026-03-02' ORDER BY id")
		}
	})
}

func TestNewDayWithFewRowsIsNotPublished(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t SELECT generate_series(1, 1200)")
	target := dbrig.NewPostgres(t)
	sync := syncer(t, source.URL(), target.URL())
	for _, day := range []string{"2026-03-01", "2026-03-02", "2026-03-02"} {
		if out := sync(0, "", day); strings.Contains(strings.ToLower(out), "warn") {
			t.Errorf("a good night has a warning:\n%s", out)
		}
	}
	source.Exec("DELETE FROM t WHERE id > 5")
	sync(2, "would delete 1195 of the 1200 rows", "2026-03-02")
	sync(2, "would get only 5 rows", "2026-03-03")
	sync(0, "", "2026-03-03", "--allow-mass-delete")
	target.Expect("SELECT count(*) FROM t GROUP BY dt ORDER BY dt", "1200", "1200", "5")
}

func TestSyncTakesTheDayOfItsOwnCopy(t *testing.T) {
	source, target, user := newOrders(t).URL()+"/orders", dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
	table := target.URL() + "/t"
	user.Says(0, "", "copy", source, table, "--replace", "--partition=dt=x")
	user.Says(1, "loaded one by one", "sync", source, table)
	user.Says(0, "2 unchanged", "sync", source, table, "--partition=dt=x")
	other := newOrders(t).Exec("UPDATE orders SET id = id + 5, note = 'other'").URL() + "/orders"
	user.Says(1, "another source", "sync", other, table, "--partition=dt=x")
	user.Says(1, "another source", "copy", other, table, "--replace", "--partition=dt=x")
	target.Expect("SELECT id FROM t ORDER BY id", "1", "2")
}

func TestSyncFollowsTheHintForAKeyWithoutTheDay(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		target := newDatabase(t).Exec("CREATE TABLE t (id int, note varchar(9), dt varchar(9), PRIMARY KEY (id, dt))", "CREATE UNIQUE INDEX u ON t (note)")
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, note varchar(9), old int)", "INSERT INTO t VALUES (1, 'a', 7)")
		sync := syncer(t, source.URL()+"/t", target.URL()+"/t")
		sync(0, "", "x")
		sync(1, "add the columns of the partition to the unique keys", "y")
		if strings.HasPrefix(target.URL(), "mysql") {
			target.Exec("DROP INDEX u ON t")
		} else {
			target.Exec("DROP INDEX u")
		}
		source.Exec("ALTER TABLE t DROP old")
		if out := sync(0, "", "y"); strings.Contains(out, "--prune") {
			t.Errorf("the summary advises a flag that the job refuses:\n%s", out)
		}
		target.Expect("SELECT dt, coalesce(old, 0) FROM t ORDER BY dt", "x|7", "y|0")
	})
}

func TestNamedKeyHoldsWithinEachDay(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		target := newDatabase(t)
		sync := syncer(t, rig.File(t, "t.csv", "id,note\n1,a\n"), target.URL()+"/t")
		sync(0, "1 inserted", "2026-03-01", "--key=id")
		sync(0, "1 inserted", "2026-03-02", "--key=id")
		sync(0, "1 unchanged", "2026-03-02", "--key=id")
		loader(t, rig.File(t, "t.csv", "id,note\n1,b\n"), target.URL()+"/t")(0, "", "2026-03-03", "--replace", "--key=id")
		target.Expect("SELECT note FROM t ORDER BY dt", "a", "a", "b")
	})
}
