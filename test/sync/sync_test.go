package sync

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncWritesOnlyWhatDiffers(t *testing.T) { dbrig.EachSystem(t, checkSync) }

func checkSync(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
	source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(4))
	target := newDatabase(t).AsOwner()
	source.SyncSays(target, 0, "4 inserted, 0 updated, 0 deleted, 0 unchanged")
	target.Exec("ALTER TABLE t ADD own int", "UPDATE t SET own = id")
	source.Exec("DELETE FROM t WHERE id = 1", "UPDATE t SET n = NULL WHERE id = 2", "ALTER TABLE t ADD added int", "INSERT INTO t VALUES (5, 5, 5)")
	source.SyncSays(target, 0, "compares the rows of", "--dry-run")
	source.SyncSays(target, 0, "1 inserted, 1 updated, 1 deleted, 2 unchanged")
	target.Expect("SELECT id, n, added, own FROM t ORDER BY id", "2|NULL|NULL|2", "3|3|NULL|3", "4|4|NULL|4", "5|5|5|NULL")
	source.SyncSays(target, 0, "changes_unchanged=4", "-o", "properties")
	source.SyncSays(target, 0, "0 updated, 1 deleted", "--where", "id <> 3")
	target.Expect("SELECT id FROM t ORDER BY id", "2", "4", "5")
}

func TestSyncFollowsForeignKeysAndSwappedValues(t *testing.T) { dbrig.EachSystem(t, checkLinkedSync) }

func checkLinkedSync(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE users (id serial PRIMARY KEY, email varchar(9) NOT NULL UNIQUE, last_order int)",
		"CREATE TABLE orders (id int PRIMARY KEY, buyer int NOT NULL REFERENCES users ON DELETE CASCADE)",
		"INSERT INTO users (email, last_order) VALUES ('a', 1), ('b', 2), ('c', 3)", "INSERT INTO orders VALUES (1, 1), (2, 2), (3, 3)",
		"ALTER TABLE users ADD FOREIGN KEY (last_order) REFERENCES orders")
	target := newDatabase(t).AsOwner()
	source.SyncSays(target, 0, "6 inserted", "--with", "all")
	target.Exec("ALTER TABLE users ADD own int", "UPDATE users SET own = id")
	// Two users swap their addresses, and the third comes back under a new id.
	source.Exec("UPDATE users SET email = 'x' || email", "INSERT INTO users (email) VALUES ('c')", "UPDATE orders SET buyer = 4 WHERE id = 3",
		"DELETE FROM users WHERE id = 3", "UPDATE users SET email = CASE id WHEN 1 THEN 'b' ELSE 'a' END WHERE id < 3",
		"INSERT INTO orders VALUES (4, 4)", "UPDATE users SET last_order = 4 WHERE id = 4")
	source.SyncSays(target, 0, "2 inserted, 3 updated, 1 deleted, 2 unchanged", "--with", "all")
	target.Exec("INSERT INTO users (email) VALUES ('new')")
	target.Expect("SELECT id, email, last_order, own FROM users ORDER BY id", "1|b|1|1", "2|a|2|2", "4|c|4|NULL", "5|new|NULL|NULL")
	target.Expect("SELECT id, buyer FROM orders ORDER BY id", "1|1", "2|2", "3|4", "4|4")
	if target.Plugin == "postgresql" {
		target.Expect("SELECT count(*) FROM pg_constraint WHERE contype = 'f' AND convalidated", "2")
	}
}

func TestSyncLeavesNoCheckpointOfARefusedOne(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		const table = "CREATE TABLE t (id int, n int)"
		source := newDatabase(t).Exec(table, "INSERT INTO t VALUES (0, 0)")
		target := newDatabase(t).Exec(table, "INSERT INTO t VALUES "+dbrig.Numbers(1200))
		source.SyncSays(target, 1, "--take-over")
		source.SyncSays(target, 2, "would delete 1199 of the 1200 rows", "--take-over")
		source.SyncSays(target, 0, "1 inserted, 0 updated, 1200 deleted", "--take-over", "--allow-mass-delete")
		target.Expect("SELECT count(*) FROM _weft_checkpoint", "0")
	})
}

func TestSyncMarksOrKeepsDeletedRows(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(2))
	target := dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "2 inserted")
	source.SyncSays(target, 0, "0 inserted, 0 updated, 1 deleted", "--deletes", "mark", "--where", "id = 1")
	source.SyncSays(target, 2, "would keep its mark")
	source.SyncSays(target, 0, "1 inserted", "--deletes", "mark")
	source.SyncSays(target, 2, `has a column "n"`, "--deletes", "mark", "--deleted-column", "n")
	source.Exec("CREATE TABLE keyless (n int)").SyncSays(target, 1, "cannot keep the deleted rows", "--deletes", "keep")
}

func TestSyncRefusesWhatItCannotKeepEqual(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k text, n int)", "INSERT INTO t VALUES ('DE', 1)")
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (k varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY, n bigint)")
	flags := []string{"--writer", "schemaChange=ignore"}
	source.SyncSays(target, 0, "1 inserted", flags...)
	source.Exec("INSERT INTO t VALUES ('DE', 2)").SyncSays(target, 1, "several rows of the source have the key", flags...)
	source.Exec("UPDATE t SET k = 'de' WHERE n = 2").SyncSays(target, 4, "would have 1 rows instead of 2", flags...)
	target.Expect("SELECT k, n FROM t", "DE|1")
	source.Exec("DELETE FROM t WHERE n = 1").SyncSays(target, 0, "1 inserted, 0 updated, 1 deleted", flags...)
	target.Expect("SELECT k, n FROM t", "de|2")

	source.SyncSays(target, 2, "flag of weft copy", "--append")
}

// typedValues has two values for each type. Those before the first float can be keys.
var typedValues = map[string][][3]string{
	"postgresql": {{"bigint", "-9223372036854775808", "7"}, {"numeric(9,2)", "-1.5", "0"}, {"boolean", "true", "false"}, {"char(4)", "'a'", "'A'"},
		{"varchar(150)", `'?$1''\é' || repeat('x', 130)`, "''"}, {"date", "'1000-01-01'", "'2026-03-01'"}, {"time", "'00:00:00.5'", "'23:00'"},
		{"timestamp", "'2026-03-01 01:02:03'", "'2026-03-01 01:02:03.000001'"}, {"timestamptz", "'2026-03-01 01:02:03.5+08'", "'2026-03-01'"},
		{"uuid", "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'b0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"},
		{"float4", "0.1", "0.2"}, {"float8", "0.1", "1e300"}, {"bytea", `'\x00'`, `''`}, {"jsonb", `'{"b": 1, "a": [1.5]}'`, `'{"b": 2}'`},
		{"int[]", "'{1,NULL}'", "'{}'"}, {"interval", "'1 day'", "'24 hours'"}, {"inet", "'::1'", "'127.0.0.1'"}, {"bit(3)", "'101'", "'001'"},
		{"text", "'a '", "'a'"}, {"numeric", "1.25", "100"}},
	"mariadb": {{"bigint unsigned", "9223372036854775807", "0"}, {"binary(3)", "x'01'", "x'0002'"}, {"enum('b','a')", "'a'", "'b'"}, {"year", "1999", "2026"},
		{"timestamp(3)", "'2026-03-01 01:02:03.5'", "'2026-03-01'"}, {"tinyint(1)", "1", "2"},
		{"float", "0.1", "16777216"}, {"set('a','b')", "'a,b'", "''"}, {"bit(9)", "257", "1"}, {"json", `'{"a": 1}'`, "'[]'"}, {"text", "'a'", "'A'"}},
	"sqlite": {{"integer", "1", "2"}, {"datetime", "'2026-03-01T01:02:03'", "'2026-03-01 01:02:04.5'"}, {"decimal(9,2)", "1.5", "2"},
		{"float", "0.1", "2"}, {"blob", "x'00'", "x''"}, {"", "1", "'one'"}},
}

// pairTest gets a new source, the name of its system, and a function that makes targets.
type pairTest func(t *testing.T, from string, source *dbrig.Database, newTarget func(*testing.T) *dbrig.Database)

func eachPair(t *testing.T, test pairTest) { inPairs(t, dbrig.AllPairs(dbrig.Systems), test) }

func inPairs(t *testing.T, pairs []dbrig.Pair, test pairTest) {
	for _, p := range pairs {
		t.Run(p.String(), func(t *testing.T) { test(t, p.From, dbrig.Systems[p.From](t), dbrig.Systems[p.To]) })
	}
}

// Each value changes in a row of its own, and so does each column of the key. A fresh copy is the judge.
func TestSyncSeesAChangeOfEachType(t *testing.T) {
	eachPair(t, func(t *testing.T, from string, source *dbrig.Database, newTarget func(*testing.T) *dbrig.Database) {
		types := typedValues[from]
		keys := slices.IndexFunc(types, func(v [3]string) bool { return strings.HasPrefix(v[0], "float") })
		var names, columns, values []string
		for i, v := range types {
			names, values = append(names, fmt.Sprint("c", i)), append(values, v[1])
			columns = append(columns, names[i]+" "+v[0]+" NOT NULL")
		}
		source.Exec("CREATE TABLE v (id int PRIMARY KEY, "+strings.Join(columns, ", ")+")",
			"CREATE TABLE k (id int NOT NULL, "+strings.Join(columns, ", ")+", PRIMARY KEY ("+strings.Join(names[:keys], ", ")+", id))")
		for i := range types {
			source.Exec(fmt.Sprintf("INSERT INTO v VALUES (%d, %s)", i, strings.Join(values, ", ")))
		}
		target, fresh := newTarget(t), newTarget(t)
		source.Exec("INSERT INTO k SELECT * FROM v").SyncSays(target, 0, "SUCCEEDED")
		source.SyncSays(target, 0, dbrig.NoChanges)
		for i, v := range types {
			set := fmt.Sprintf(" SET c%d = %s WHERE id = %[1]d", i, v[2])
			source.Exec("UPDATE v"+set, "UPDATE k"+set)
		}
		source.SyncSays(target, 0, fmt.Sprintf(" %d inserted, %d updated, %[1]d deleted, 0 unchanged", keys, 2*len(types)-keys))
		source.SyncSays(target, 0, dbrig.NoChanges)
		source.CopyTo(fresh, 0)
		for _, query := range []string{"SELECT * FROM v ORDER BY id", "SELECT * FROM k ORDER BY id"} {
			dbrig.Same(t, query, fresh.Rows(query), target.Rows(query))
		}
	})
}

func TestSyncComparesSplitsAndUnorderedFiles(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, n bigint)", "INSERT INTO t SELECT i, i FROM generate_series(1, 300000) i", "ANALYZE t")
	target := dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "300000 inserted")
	target.Exec("INSERT INTO t VALUES (0, 0), (300001, 0)", "DELETE FROM t WHERE id % 1000 = 7", "UPDATE t SET n = 0 WHERE id % 1000 = 8")
	source.SyncSays(target, 0, "300 inserted, 300 updated, 2 deleted, 299400 unchanged", "--slots", "3")
	target.Expect("SELECT count(*), count(*) FILTER (WHERE n = id) FROM t", "300000|300000")

	lines := source.Rows("SELECT id || ',' || greatest(n, 11) FROM t WHERE id % 10 = 0 ORDER BY id > 10, id < 300000, md5(id::text)")
	file := rig.File(t, "t.csv", "id,n\n"+strings.Join(lines, "\n"))
	cmd, out := source.SyncCommand(target, "--take-over", "--allow-mass-delete", "--writer", "schemaChange=ignore")
	cmd.Args[2] = file
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), "0 inserted, 1 updated, 270000 deleted, 29999 unchanged") {
		t.Errorf("the sync of a file ended with %v:\n%s", err, out)
	}
}

func TestSyncReplacesATableWithViewsAndTriggers(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newDatabase(t).Exec("CREATE TABLE t (n int)", "INSERT INTO t VALUES (1)"), newDatabase(t)
		source.SyncSays(target, 0, "1 inserted")
		if target.Exec("CREATE VIEW v AS SELECT n FROM t"); target.Plugin == "mysql" {
			target.Exec("CREATE TRIGGER seen AFTER INSERT ON t FOR EACH ROW SET @seen = 1")
		}
		source.Exec("UPDATE t SET n = 2").SyncSays(target, 0, "1 inserted, 0 updated, 1 deleted")
		source.SyncSays(target, 2, "a sync sets mode by itself", "--writer", "mode=direct")
		target.Expect("SELECT n FROM v", "2")
	})
}

func TestSyncRefusesTargetsThatWouldStayWrong(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, n int)"
	source := dbrig.NewPostgres(t).Exec(table, "INSERT INTO t VALUES (1, 1)")
	family := dbrig.NewPostgres(t).Exec(table, "CREATE TABLE kid () INHERITS (t)", "INSERT INTO kid VALUES (2, 2)")
	source.SyncSays(family, 2, "other tables inherit from it, such as kid", "--take-over")
	family.Expect("SELECT id FROM t", "2")

	frozen := dbrig.NewPostgres(t).Exec(table, "INSERT INTO t VALUES (1, 0)", "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
		"CREATE TRIGGER skip BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION skip()")
	source.SyncSays(frozen, 1, "confirmed 0 of 1 rows", "--take-over")

	computed := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int GENERATED ALWAYS AS (2 * id) STORED)")
	source.SyncSays(computed, 2, `computes column "n"`)
	source.SyncSays(computed, 0, "1 inserted", "--drop", "n")
	computed.SyncSays(dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int AS (2 * id))"), 0, "1 inserted")

	const rename = `ALTER TABLE t RENAME TO "Album"`
	mixed := dbrig.NewPostgres(t).Exec(table, rename)
	source.Exec(rename).SyncSays(mixed, 2, "names=keep")
	source.CopySays(mixed, 0, "names=keep", "--dry-run")
	source.SyncSays(mixed, 0, "1 inserted", "--writer", "names=keep")
	mixed.Expect(`SELECT id FROM "Album"`, "1")
}

func TestSyncSetsAnIdentityOutsideTheKey(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, n int GENERATED ALWAYS AS IDENTITY)"
	source, target := dbrig.NewPostgres(t).Exec(table, "INSERT INTO t VALUES (7)"), dbrig.NewPostgres(t).Exec(table)
	source.SyncSays(target, 0, "1 inserted")
	source.Exec("UPDATE t SET n = DEFAULT").SyncSays(target, 0, "1 updated")
	target.Expect("SELECT id, n FROM t", "7|2")
}

func TestSyncByAColumnNoticesRepeatedKeys(t *testing.T) {
	shards := dbrig.NewSQLite(t).Exec("CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE b (id int PRIMARY KEY, n int)",
		"INSERT INTO a VALUES (1, 1)", "INSERT INTO b VALUES (2, 9000)")
	target, flags := dbrig.NewPostgres(t), []string{"--merge", "--as", "t", "--key", "id", "--by", "n"}
	shards.SyncSays(target, 0, "2 inserted", flags...)
	shards.Exec("INSERT INTO b VALUES (1, 9001)").SyncSays(target, 1, "several rows of the source have the key", flags...)
}
