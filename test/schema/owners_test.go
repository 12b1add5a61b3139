package schema

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// advisedSQL finds the statements in the hint of a run that has stopped at its error limit.
var advisedSQL = regexp.MustCompile(`run the job again: (ALTER TABLE .*?); weft dirty`)

// followHint runs a command that must stop at its error limit, and then the statements of its hint.
func followHint(t *testing.T, target *dbrig.Database, command ...string) {
	t.Helper()
	out := dbrig.NewUser(t, nil).Says(3, "ALTER TABLE", command...)
	found := advisedSQL.FindStringSubmatch(strings.Join(strings.Fields(out), " "))
	if found == nil {
		t.Fatalf("the hint has no statement:\n%s", out)
	}
	target.Exec(strings.Split(found[1], "; ")...)
}

func TestOwnersTypesGrowOnlyWithTheSource(t *testing.T) {
	for _, way := range []string{"--by=compare", "--by=log", "--partition=dt=2025-01-01"} {
		t.Run(way, func(t *testing.T) {
			source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, s varchar(40), n int, big bigint unsigned, tags json)",
				`INSERT INTO t VALUES (1, 'a', 1, 1, '{"b": 1,  "a": 2}')`)
			columns, types := "id integer PRIMARY KEY", []string{"integer"}
			if strings.Contains(way, "dt") {
				columns, types = "id integer, dt date, PRIMARY KEY (id, dt)", []string{"integer", "date"}
			}
			target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (" + columns + ", s varchar(5), n smallint, big integer, tags jsonb)")
			source.SyncSays(target, 0, "1 inserted", way)
			source.SyncSays(target, 0, "0 inserted, 0 updated", way)
			source.Exec("ALTER TABLE t MODIFY s varchar(30)").SyncSays(target, 0, "0 inserted, 0 updated", way)
			target.Expect(typesOfT, append(types, "character varying(5)", "smallint", "integer", "jsonb")...)

			source.Exec("ALTER TABLE t MODIFY s varchar(60), MODIFY n bigint", "INSERT INTO t VALUES (2, 'a longer text', 70000, 2, NULL)")
			source.SyncSays(target, 0, "inserted", strings.Replace(way, "01-01", "01-02", 1))
			target.Expect(typesOfT, append(types, "character varying(60)", "bigint", "integer", "jsonb")...)
			target.Expect("SELECT s, n FROM t WHERE id = 2", "a longer text|70000")
		})
	}
}

func TestHintHasTheAlterThatTakesAValue(t *testing.T) {
	for name, kinds := range map[string]string{"mariadb": "enum('a')", "postgresql": "char(1)"} {
		t.Run(name, func(t *testing.T) {
			source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, s text, n numeric(12,4), kind varchar(9), at timestamp, must int)")
			target := dbrig.Systems[name](t).Exec("CREATE TABLE t (id int PRIMARY KEY, s varchar(3) DEFAULT 'x', n int, kind "+kinds+", at date, must int NOT NULL)",
				"CREATE INDEX by_s ON t (s)")
			for _, row := range []string{"5000000000, 'a', 1, 'a', NULL, 1", "2, 'longer', 1, 'a', NULL, 1", "3, 'a', 1.5, 'a', NULL, 1", "4, 'a', 1, 'other', NULL, 1",
				"5, 'a', 1, 'a', '2025-01-01 12:00:00', 1", "6, 'a', 1, 'a', NULL, NULL"} {
				source.Exec("INSERT INTO t VALUES (" + row + ")")
				followHint(t, target, "sync", source.URL()+"/t", target.URL()+"/t")
				source.SyncSays(target, 0, "1 inserted")
			}
			target.Exec("INSERT INTO t (id) VALUES (7)").Expect("SELECT s FROM t WHERE id = 7", "x")

			file := rig.File(t, "t.csv", "id,n\n8,1.123456\n")
			followHint(t, target, "copy", file, target.URL()+"/t", "--append")
			dbrig.Says(t, []string{"copy", file, target.URL() + "/t", "--append"}, 0)
			target.Expect("SELECT count(*) FROM t WHERE id = 8 AND n = 1.123456", "1")
		})
	}
}

func TestTableStaysWeftsAfterAnAlterOfItsOwner(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 5)"), newDatabase(t)
		command := []string{"copy", source.URL() + "/t", target.URL() + "/t", "--incremental=id", "--state-dir=" + t.TempDir()}
		dbrig.Says(t, command, 0)
		target.Exec("CREATE INDEX by_n ON t (n)", "ALTER TABLE t ADD mine varchar(9) DEFAULT 'own'")
		source.Exec("ALTER TABLE t ADD channel varchar(20)", "INSERT INTO t VALUES (2, 6, 'web')")
		dbrig.Says(t, command, 0)
		target.Expect("SELECT * FROM t ORDER BY id", "1|5|own|NULL", "2|6|own|web")
	})
}

func TestOwnersNotNullAndDefaultStay(t *testing.T) {
	for name, statement := range map[string]string{
		"mariadb":    "ALTER TABLE t MODIFY n int NOT NULL DEFAULT 7, MODIFY s varchar(9) NOT NULL DEFAULT 'x'",
		"postgresql": "ALTER TABLE t ALTER n SET NOT NULL, ALTER n SET DEFAULT 7, ALTER s SET NOT NULL, ALTER s SET DEFAULT 'x'",
	} {
		t.Run(name, func(t *testing.T) {
			source, target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, s varchar(9))", "INSERT INTO t VALUES (1, 5, 'a')"), dbrig.Systems[name](t)
			source.SyncSays(target, 0, "1 inserted")
			target.Exec(statement)
			declared := target.Catalogue()
			source.SyncSays(target, 0, dbrig.NoChanges)
			dbrig.Same(t, "the table after a sync", declared, target.Catalogue())

			source.Exec("ALTER TABLE t MODIFY n smallint").SyncSays(target, 0, "rebuilt")
			target.Exec("INSERT INTO t (id) VALUES (2)").Expect("SELECT n, s FROM t WHERE id = 2", "7|x")
			if _, err := target.Query("INSERT INTO t (id, n) VALUES (3, NULL)"); err == nil {
				t.Error("the rebuilt column takes NULL")
			}

			source.Exec("ALTER TABLE t MODIFY n varchar(9)").SyncSays(target, 1, `cannot keep the default of column "n"`)
			target.Expect("SELECT n + 1 FROM t ORDER BY id", "6", "8")
			source.SyncSays(target, 0, `does not keep the default of column "n"`, "--rebuild=t")
			target.Expect("SELECT * FROM t", "1|5|a")
		})
	}
}

func TestHintOfARebuildNamesItsLosses(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code int NOT NULL)", "INSERT INTO t VALUES (1, 5)")
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code int NOT NULL)",
		"CREATE TABLE child (t int, CONSTRAINT to_t FOREIGN KEY (t) REFERENCES t (id))")
	source.SyncSays(target, 2, "A rebuild drops the foreign key to_t of child", "--key=code")
	source.SyncSays(target, 0, "does not keep the foreign key to_t of child", "--key=code", "--rebuild=t")
}

// Each row must arrive as PostgreSQL itself reads its texts.
func TestTableTakesWhatItsServerTakes(t *testing.T) {
	rows := [][]string{{"1", "20171201", "Y", "20171201"}, {"2", "20240229", "no", "20240229T010203"}, {"3", "19991231", "oN", "19991231 235959"}, {"4", "20000101", "F", "20000101"}}
	const columns = " (id integer PRIMARY KEY, d date, b boolean, at timestamp)"
	var lines string
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t"+columns, "CREATE TABLE expected"+columns)
	for _, row := range rows {
		lines += strings.Join(row, ",") + "\n"
		target.Exec("INSERT INTO expected VALUES ('" + strings.Join(row, "', '") + "')")
	}
	named, unnamed := rig.File(t, "named.csv", "id,d,b,at\n"+lines), rig.File(t, "unnamed.csv", lines)
	for _, command := range [][]string{
		{"copy", named}, {"copy", named, "--where=d > 19000000"},
		{"copy", unnamed, "--no-header"}, {"copy", unnamed, "--no-header", "--upsert"}, {"copy", unnamed, "--no-header", "--replace"},
		{"sync", unnamed, "--no-header", "--key=id"},
	} {
		target.Exec("TRUNCATE t")
		dbrig.Says(t, append([]string{command[0], command[1], target.URL() + "/t"}, command[2:]...), 0)
		target.Expect("SELECT * FROM t ORDER BY id", target.Rows("SELECT * FROM expected ORDER BY id")...)
	}
	dbrig.Says(t, []string{"copy", rig.File(t, "short.csv", "9,20171201\n"), target.URL() + "/t", "--no-header", "--append"}, 2,
		"the file has 2 fields without names", "has 4 columns", "--writer")
	target.Exec("CREATE TABLE places (name text, city text)")
	places := []string{"copy", rig.File(t, "places.csv", "Al,Berlin\nBo,Paris\n"), target.URL() + "/places"}
	dbrig.Says(t, places, 2, "If the first line of the file is a row, add")
	dbrig.Says(t, append(places, "--reader=header=false"), 0, "2 written")
}

func TestSyncObeysTheUniqueIndexOfAnOwner(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		for _, way := range []string{"--by=compare", "--by=log"} {
			source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, sku varchar(9))", "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd')")
			target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, sku varchar(9) UNIQUE, mine int)")
			source.SyncSays(target, 0, "4 inserted", way)
			target.Exec("UPDATE t SET mine = id")
			source.Exec("UPDATE t SET sku = CASE id WHEN 1 THEN 'b' WHEN 2 THEN 'a' ELSE 'e' END WHERE id <= 3", "DELETE FROM t WHERE id = 4", "INSERT INTO t VALUES (0, 'c'), (5, 'd')")
			source.SyncSays(target, 0, "2 inserted", way)
			target.Expect("SELECT * FROM t ORDER BY id", "0|c|NULL", "1|b|1", "2|a|2", "3|e|3", "5|d|NULL")
		}
	})
}

// These keys let a server replace a row that has another key, without an error.
func TestKeysOfAnOwnerLoseNoRow(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (k varchar(20) PRIMARY KEY, v int)", "INSERT INTO t VALUES ('abcd1', 1), ('abcd2', 1)")
	for _, c := range []struct {
		system, columns string
		modes           []string
	}{
		{"mariadb", "k varchar(20), v int, PRIMARY KEY (k(4))", []string{"--upsert"}},
		{"sqlite", "k text PRIMARY KEY, v int UNIQUE ON CONFLICT REPLACE", []string{"--append", "--upsert", "--replace"}},
	} {
		for _, mode := range c.modes {
			target := dbrig.Systems[c.system](t).Exec("CREATE TABLE t (" + c.columns + ")")
			dbrig.Says(t, []string{"copy", source.URL() + "/t", target.URL() + "/t", mode, "--error-limit=1"}, 0, "1 written, 1 dirty")
			target.Expect("SELECT k FROM t", "abcd1")
		}
	}
	wider := dbrig.NewPostgres(t).Exec("CREATE TABLE t (k text, v int, PRIMARY KEY (k, v))")
	upsert := []string{"copy", source.URL() + "/t", wider.URL() + "/t", "--upsert"}
	const addsVersions = "also has v, so a row whose value changes there is added beside its old version"
	dbrig.Says(t, upsert, 2, addsVersions)
	dbrig.Says(t, append(upsert, "--key=k,v", "--dry-run"), 0, addsVersions)
	dbrig.Says(t, append(upsert, "--key=k"), 2, "(k) is no unique key of table")
}

func TestViewOfAnOwnerHoldsAGrownColumn(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, s varchar(5), o text)", "INSERT INTO t VALUES (1, 'a', 'b')")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, s varchar(5) NOT NULL, o text NOT NULL)", "CREATE VIEW v AS SELECT s FROM t")
	source.SyncSays(target, 0, "1 inserted")
	source.Exec("ALTER TABLE t ALTER s TYPE varchar(30)").SyncSays(target, 0, dbrig.NoChanges)
	source.Exec("INSERT INTO t VALUES (2, 'a longer text', 'b')").SyncSays(target, 3, "view v uses a changed column: drop that first")
	source.SyncSays(target, 0, "rebuilt", "--rebuild=t")
	source.SyncSays(target, 0, dbrig.NoChanges)
	target.Expect("SELECT attnotnull FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 AND NOT attisdropped", "t", "t", "t")
	target.Expect("SELECT s FROM v ORDER BY s", "a", "a longer text")
}

func TestUnsignedColumnOfAnOwnerStaysUnsigned(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, price numeric(8,2))", "INSERT INTO t VALUES (1, 1, 1)")
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int unsigned, price decimal(4,2) unsigned)")
	source.SyncSays(target, 0, "1 inserted")
	source.Exec("ALTER TABLE t ALTER n TYPE bigint, ALTER price TYPE numeric(10,2)").SyncSays(target, 0, dbrig.NoChanges)
	target.Expect("SELECT column_type FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't' ORDER BY ordinal_position",
		"int(11)", "bigint(20) unsigned", "decimal(10,2) unsigned")
}
