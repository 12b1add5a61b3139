package sync

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestNumbersStayNumbers(t *testing.T) {
	for name, digits := range map[string]int{"mariadb": 65, "sqlite": 15} {
		t.Run(name, func(t *testing.T) {
			d := dbrig.Systems[name](t)
			target := syncrig.NumberTarget{Digits: digits, WidensInPlace: name == "mariadb",
				URL:   func(table string) string { return d.URL() + "/" + table },
				Table: func(table string) string { return table },
				Ask: func(queries []string) (rows []string) {
					for _, query := range queries {
						rows = append(rows, d.Rows(query)...)
					}
					return rows
				}}
			if name == "mariadb" {
				target.Password = cluster.DatabasePassword
			}
			syncrig.ProveNumbers(t, &dbrig.Program, &dbrig.Shared, target)
		})
	}
}

const typeOfAmount = "SELECT column_type FROM information_schema.columns WHERE table_schema = database() AND table_name = 't' AND column_name = 'amount'"

func TestAppendedNumbersAreNeitherDoubledNorLost(t *testing.T) {
	u, source, target := dbrig.NewUser(t, nil), dbrig.NewPostgres(t), dbrig.NewMariaDB(t)
	appends := func(value, text, typ string) {
		t.Helper()
		source.Exec("DROP TABLE IF EXISTS t", "CREATE TABLE t AS SELECT '"+value+"'::numeric AS amount")
		u.Says(0, text, "copy", source.URL()+"/t", target.URL()+"/t", "--append")
		target.Expect(typeOfAmount, typ)
	}
	appends("9.5", "", "decimal(38,10)")
	appends("1e-12", "", "decimal(65,30)")
	appends("1", "", "decimal(65,30)")
	appends("NaN", "the numbers become text, because the source has NaN", "longtext")
	target.Expect("SELECT trim(TRAILING '0' FROM amount) FROM t ORDER BY 1", "0.000000000001", "1.", "9.5", "NaN")
}

func TestQueryWithEffectsRunsOnce(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE calls (n int) ENGINE = MyISAM",
		"CREATE FUNCTION bill() RETURNS decimal(30,2) BEGIN INSERT INTO calls VALUES (1); RETURN 9.5; END")
	u.Says(0, "only by running the query twice", "copy", source.URL(), target.URL()+"/t", "--query", "SELECT bill() AS amount")
	source.Expect("SELECT count(*) FROM calls", "1")
	target.Expect("SELECT amount FROM t", "9.50")
}

func TestUsersTypeOfNumbersIsNotWidened(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewMariaDB(t)
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, amount numeric)", "INSERT INTO t VALUES (1, 9.5)")
	sync := []string{"sync", source.URL() + "/t", target.URL() + "/t"}
	u.Says(0, "", append(sync, "--type", "amount=decimal(6,2)")...)
	source.Exec("UPDATE t SET amount = 9.555")
	u.Says(3, "has more digits than decimal(6,2) keeps", sync...)
	u.Says(0, "", append(sync, "--type", "amount=auto")...)
	target.Expect(typeOfAmount, "decimal(38,10)")
	if said := u.Says(0, "1 unchanged", append(sync, "--type", "amount=auto")...); strings.Contains(said, "looking at the numbers") {
		t.Errorf("the sync has measured the source again: %s", said)
	}
}

func TestRebuildKeepsTheNumbersOfDeletedRows(t *testing.T) {
	for _, deletes := range []string{"--deletes=mark", "--deletes=keep"} {
		target := dbrig.NewMariaDB(t)
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id numeric PRIMARY KEY, amount numeric, special numeric)",
			"INSERT INTO t VALUES (10, 1 / 3.0, 'NaN'), (20, 2, 2), (30, 3, 3)")
		source.SyncSays(target, 0, "", deletes)
		source.Exec("DELETE FROM t WHERE id = 10", "INSERT INTO t VALUES (1e-12, 4, 4)") // the key gets another scale
		source.SyncSays(target, 0, "the marked or kept rows may have any value of longtext", deletes, "--rebuild=t")
		target.Expect("SELECT amount, special FROM t WHERE id = 10", "0.333333333333333333330000000000|NaN")
		target.Expect("SELECT count(*) FROM t", "4")
		source.SyncSays(target, 0, dbrig.NoChanges, deletes)
	}
}

func TestForeignKeyFollowsAWiderParent(t *testing.T) {
	const keys = "SELECT count(*) FROM information_schema.referential_constraints WHERE constraint_schema = database()"
	const leftOut, longKey = "its numbers have different types in the two tables", "INSERT INTO p VALUES (0.12345678901)"
	for _, isFirst := range []bool{true, false} {
		target := dbrig.NewMariaDB(t)
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE p (id numeric PRIMARY KEY)", "INSERT INTO p VALUES (1)",
			"CREATE TABLE t (id int PRIMARY KEY, amount numeric REFERENCES p, n int REFERENCES p)", "INSERT INTO t VALUES (1, 1, 1)")
		if !isFirst {
			source.SyncSays(target, 0, "", "--with=all")
			target.Expect(keys, "2")
		}
		source.Exec(longKey)
		source.SyncSays(target, 0, "", "--with=all") // the child may be planned before its parent is wider
		source.SyncSays(target, 0, "", "--with=all")
		target.Expect(keys, "2")
		target.Expect(typeOfAmount, "decimal(65,30)")
		target.Exec("INSERT INTO t VALUES (2, 0.12345678901, 1)")
		source.Exec("INSERT INTO p VALUES ('NaN')")
		source.SyncSays(target, 0, leftOut, "--with=all")
		target.Expect("SELECT count(*) FROM p", "3")
	}
}

func TestStreamNamesTheBetterType(t *testing.T) {
	target := dbrig.NewMariaDB(t)
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id numeric PRIMARY KEY)", "INSERT INTO t VALUES ('NaN')")
	flags := source.WithSlot(nil)
	source.SyncSays(target, 0, "", dbrig.ByLog(flags...)...)
	target.Exec(`UPDATE _weft_created SET mark = replace(mark, ',"measured":true', '')`) // as weft 0.5.0 has stored it
	source.Exec("INSERT INTO t VALUES (1)")
	source.Streams(target, `column "id" is varchar(768), but decimal(38,10) is better`, flags...)
}

func TestChosenDecimalTakesTheTextsOfMarkedRows(t *testing.T) {
	const mark = "--deletes=mark"
	target := dbrig.NewMariaDB(t)
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, amount numeric)", "INSERT INTO t VALUES (1, 19.999), (2, 2), (3, 3)")
	source.SyncSays(target, 0, "", mark, "--type=amount=longtext")
	source.Exec("DELETE FROM t WHERE id = 1")
	source.SyncSays(target, 0, "1 deleted", mark)
	source.SyncSays(target, 1, "the exact values of column", mark, "--type=amount=decimal(9,2)")
	source.SyncSays(target, 0, "", mark, "--type=amount=decimal(38,10)")
	target.Expect("SELECT amount FROM t WHERE id = 1", "19.9990000000")
}
