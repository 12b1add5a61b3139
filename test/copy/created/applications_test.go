package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const postgresTypes = "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum"

func TestChosenTypesNeedNoRepeating(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id bigint unsigned PRIMARY KEY, flag tinyint(1), n int)", "INSERT INTO t VALUES (1, 1, 1)")
	target := dbrig.NewPostgres(t)
	source.CopySays(target, 2, "and the new type", "--type", "boolean")
	source.CopyTo(target, 0, "--type", "tinyint(1)=boolean", "--type", "bigint unsigned=bigint", "--type", "n=numeric(5,2)")
	source.Exec("UPDATE t SET flag = 0").CopyTo(target, 0, "--replace", "--type", "n=numeric(7,2)")
	source.CopyTo(target, 0, "--upsert")
	target.Expect(postgresTypes, "bigint", "boolean", "numeric(7,2)")
	target.Expect("SELECT * FROM t", "1|f|1.00")
}

func TestJSONOfMariaDBStaysJSON(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, doc longtext)", `INSERT INTO t VALUES (1, '{"b": 1.0,  "a": 2}')`)
	older, target := dbrig.NewPostgres(t), dbrig.NewPostgres(t)
	source.CopyTo(older, 0)
	source.Exec("ALTER TABLE t MODIFY doc json")
	for range 2 {
		for want, d := range map[string]*dbrig.Database{"text": older, "json": target} {
			source.CopyTo(d, 0, "--upsert")
			d.Expect(postgresTypes, "integer", want)
			d.Expect("SELECT doc FROM t", `{"b": 1.0,  "a": 2}`)
		}
	}
	source.CopyTo(dbrig.NewPostgres(t), 0, "--mask", "doc")
}

func TestUnsignedKeysAreNumbered(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id bigint unsigned AUTO_INCREMENT PRIMARY KEY)", "INSERT INTO t VALUES (7)")
	copyLacks(source, dbrig.NewPostgres(t), nil, "--with", "all")
	older, target, large := dbrig.NewSQLite(t), dbrig.NewSQLite(t), dbrig.NewSQLite(t)
	source.CopyTo(older, 0)
	source.CopyTo(older, 0, "--replace", "--with", "all")
	older.Expect("SELECT id, typeof(id) FROM t", "7|text")
	copyLacks(source, target, nil, "--with", "all")
	source.CopyTo(target, 0, "--replace")
	target.Exec("INSERT INTO t DEFAULT VALUES").Expect("SELECT id FROM t", "7", "8")
	source.Exec("INSERT INTO t VALUES (9223372036854775808)").CopyTo(large, 0, "--with", "all")
	large.Expect("SELECT max(id) FROM t", "9223372036854775808")
}

func TestZeroDatesAreKeptWithinMySQL(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, day date, at datetime(3) NOT NULL DEFAULT 0, instant timestamp NOT NULL DEFAULT 0)",
		"INSERT INTO t (id, day) SELECT seq, '2020-00-00' FROM seq_1_to_100", "INSERT INTO t VALUES (0, NULL, '2020-01-02 03:04:05.060', '2020-01-02 03:04:05')")
	target := dbrig.NewMariaDB(t)
	for _, mode := range []string{"--append", "--upsert", "--replace"} {
		source.CopyTo(target, 0, mode, "--with", "all", "--reader", "zeroDate=keep", "--setting", "timezone=Asia/Shanghai")
		const query = "SELECT concat_ws('|', id, day, at, instant) FROM t ORDER BY id"
		dbrig.Same(t, "rows", source.Rows(query), target.Rows(query))
		dbrig.Same(t, "catalogue", source.Catalogue(), target.Catalogue())
		source.Exec("UPDATE t SET day = 0 WHERE day <> 0 LIMIT 1")
	}
}

func TestDefinitionsComeFirstAndViewsSurviveReplace(t *testing.T) {
	source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY)", "INSERT INTO t VALUES (1)"), dbrig.NewPostgres(t)
	source.CopyTo(target, 0, "--where", "1=0")
	target.Exec("CREATE VIEW v AS SELECT id FROM t", "INSERT INTO t VALUES (5)").Expect("SELECT id FROM v", "5")
	source.CopyTo(target, 0, "--replace")
	target.Expect("SELECT id FROM v", "1")
}

func TestFailuresCostOnlyTheirOwnForeignKeys(t *testing.T) {
	for schema, target := range map[string]*dbrig.Database{"database()": dbrig.NewMariaDB(t), "'public'": dbrig.NewPostgres(t)} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE good (id integer PRIMARY KEY)", "CREATE TABLE bad (id integer PRIMARY KEY, n int)",
			"CREATE TABLE t (a integer REFERENCES good, orphan integer REFERENCES good, b integer REFERENCES bad, c integer REFERENCES good)",
			"INSERT INTO good VALUES (1)", "INSERT INTO bad VALUES (1, 'x')", "INSERT INTO t VALUES (1, 2, NULL, 1)")
		keys := "SELECT column_name FROM information_schema.key_column_usage WHERE table_name = 't' AND table_schema = " + schema + " ORDER BY 1"
		j := allTables(source, target, everything)
		j.Weft(false, []string{"run", j.Path, "--run-id", "r"}, "1 of 3 tables failed", "a foreign key is missing")
		target.Expect(keys, "a", "c")
		target.Exec("INSERT INTO good VALUES (2)")
		j.Weft(true, []string{"resume", "r", "--error-limit", "1"})
		target.Expect(keys, "a", "b", "c", "orphan")
	}
}

func TestTimesWithOffsetZeroAreCopied(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int, at datetime)", "INSERT INTO t VALUES (1, '2020-01-01 10:00:00+00:00'), (2, '2020-01-01 10:00:00.5+00:00')")
	target := dbrig.NewSQLite(t)
	source.CopySays(target, 0, "another spelling")
	target.Expect("SELECT strftime('%H:%M:%f', at) FROM t ORDER BY id", "10:00:00.000", "10:00:00.500")
}
