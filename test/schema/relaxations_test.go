//go:build long

package schema

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// noise returns a text that no server can compress to an entry of an index.
func noise(length int) string {
	var text strings.Builder
	for text.Len() < length {
		fmt.Fprintf(&text, "%x", sha256.Sum256([]byte(text.String())))
	}
	return text.String()[:length]
}

func eachMySQL(t *testing.T, test func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database)) {
	t.Run("mariadb", func(t *testing.T) { test(t, dbrig.NewMariaDB) })
	t.Run("mysql", func(t *testing.T) {
		test(t, func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, cluster.MySQL84)) })
	})
}

const (
	postgresIndexes = "SELECT indexname FROM pg_indexes WHERE tablename = 't' ORDER BY 1"
	mysqlIndexes    = "SELECT DISTINCT index_name, non_unique FROM information_schema.statistics WHERE table_schema = DATABASE() AND table_name = 't' ORDER BY 2, 1"
	linkRows        = "SELECT id, link FROM t ORDER BY id"
)

// staysAsItIs checks that the next sync neither changes a row nor brings a part back.
func staysAsItIs(source, target *dbrig.Database, flags ...string) {
	target.T.Helper()
	cmd, out := source.SyncCommand(target, flags...)
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), dbrig.NoChanges) || strings.Contains(out.String(), "altered") || strings.Contains(out.String(), "rebuilt ") {
		target.T.Errorf("the next sync has ended with %v:\n%s", err, out)
	}
}

func TestIndexOfBeginningsIsLeftOut(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link text, name varchar(300), KEY (link(100)), KEY (name(10)))")
	target := dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "index link is not copied", "--with", "all")
	target.Expect(postgresIndexes, "name", "t_pkey")
}

func TestIndexGivesWayToALongValue(t *testing.T) {
	// The server names the index only for the shorter value.
	for _, length := range []int{3200, 20_000} {
		for _, way := range []string{"first copy", "first sync", "sync", "rebuild", "replace", "append"} {
			t.Run(fmt.Sprint(way, " ", length), func(t *testing.T) {
				source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text, name text, n int)", "CREATE INDEX t_link ON t (link)",
					"CREATE UNIQUE INDEX t_once ON t (name, link)", "CREATE INDEX t_name ON t (name)", "INSERT INTO t VALUES (1, 'short', 'a', 1)")
				target := dbrig.NewPostgres(t)
				if !strings.HasPrefix(way, "first") {
					source.SyncSays(target, 0, "1 inserted", "--with", "all")
				}
				source.Exec("INSERT INTO t VALUES (2, '" + noise(length) + "', 'b', 2), (3, 'short', 'c', 3)")
				const warning = "index t_link is not copied: the source has a value that is too long"
				switch way {
				case "first copy":
					source.CopySays(target, 0, warning, "--with", "all")
				case "replace":
					source.CopySays(target, 0, warning, "--replace")
				case "append":
					source.CopySays(target, 0, warning, "--append", "--where", "id > 1", "--setting", "errorLimit.record=5")
				case "rebuild":
					source.Exec("ALTER TABLE t DROP n", "ALTER TABLE t ADD n blob").SyncSays(target, 0, warning)
				default:
					source.SyncSays(target, 0, warning, "--with", "all")
				}
				source.Equals(target, linkRows)
				staysAsItIs(source, target)
				target.Expect(postgresIndexes, "t_name", "t_pkey")
			})
		}
	}
}

func TestPartComesBackOnlyWithARebuild(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text UNIQUE)", "INSERT INTO t VALUES (1, '"+noise(3200)+"')")
	target := dbrig.NewPostgres(t)
	if out, lacks := source.CopyTo(target, 0, "--with", "all"); !slices.ContainsFunc(lacks, func(line string) bool { return strings.HasPrefix(line, "keys: t.") }) {
		t.Errorf("the copy does not list the index:\n%s", out)
	}
	source.Exec("UPDATE t SET link = 'short'").SyncSays(target, 0, "--rebuild brings it back")
	target.Expect(postgresIndexes, "t_pkey")
	source.SyncSays(target, 0, "SUCCEEDED", "--rebuild", "t")
	target.Expect(postgresIndexes, "t_link_key", "t_pkey")
}

func TestKeyAndPartsOfTheUserStay(t *testing.T) {
	const table = "CREATE TABLE t (id int NOT NULL, link text NOT NULL PRIMARY KEY)"
	for name, pair := range map[string][2]func(*testing.T) *dbrig.Database{
		"into mariadb": {dbrig.NewPostgres, dbrig.NewMariaDB}, "into postgresql": {dbrig.NewSQLite, dbrig.NewPostgres}} {
		t.Run(name, func(t *testing.T) {
			source, target := pair[0](t).Exec(table, "INSERT INTO t VALUES (1, 'short')"), pair[1](t)
			source.SyncSays(target, 0, "1 inserted")
			long := map[string]int{"postgresql": 1000, "sqlite": 3200}[source.Plugin]
			source.Exec("INSERT INTO t VALUES (2, '"+noise(long)+"')").SyncSays(target, 3, "The key (link) has no room for this value")
			source.SyncSays(target, 0, "1 dirty", "--setting", "errorLimit.record=1")
			source.SyncSays(target, 0, "SUCCEEDED", "--key", "id")
			source.Equals(target, linkRows)
		})
	}
	source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text UNIQUE)"), dbrig.NewPostgres(t)
	other := dbrig.NewMariaDB(t)
	for _, d := range []*dbrig.Database{target, other} {
		source.SyncSays(d, 0, "SUCCEEDED", "--with", "all")
		d.Exec("CREATE INDEX mine ON t (link)")
	}
	source.Exec("INSERT INTO t VALUES (1, '"+noise(3200)+"')").SyncSays(target, 3, "1 dirty row")
	target.Expect("SELECT count(*) FROM pg_indexes WHERE indexname = 'mine'", "1")
	source.SyncSays(other, 3, "your index mine has that column")
	other.Expect(mysqlIndexes, "PRIMARY|0", "t_link_key|0", "mine|1")
	other.Exec("DROP INDEX mine ON t")
	source.SyncSays(other, 0, "1 inserted")
}

func TestColumnOfAKeyGetsItsLengthBack(t *testing.T) {
	eachMySQL(t, func(t *testing.T, newTarget func(*testing.T) *dbrig.Database) {
		for _, way := range []string{"first copy", "first sync", "sync", "new index", "replace", "upsert"} {
			t.Run(way, func(t *testing.T) {
				source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link text NOT NULL DEFAULT 'none', name text CONSTRAINT named UNIQUE)",
					"INSERT INTO t VALUES (1, 'short', 'a')")
				keys := []string{"ALTER TABLE t ADD CONSTRAINT once UNIQUE (link)", "CREATE TABLE child (id int PRIMARY KEY, link text REFERENCES t (link))",
					"INSERT INTO child VALUES (1, 'short')"}
				if way != "new index" {
					source.Exec(keys...)
				}
				target := newTarget(t)
				if !strings.HasPrefix(way, "first") {
					source.SyncSays(target, 0, "SUCCEEDED", "--with", "all")
				}
				if way == "new index" {
					source.Exec(keys...)
				}
				source.Exec("INSERT INTO t VALUES (2, '"+noise(1000)+"a', 'b'), (3, '"+noise(1000)+"b', 'c')", "INSERT INTO child SELECT 2, link FROM t WHERE id = 2")
				const warning = "becomes longtext, without its unique and foreign keys"
				switch way {
				case "first copy":
					source.CopySays(target, 0, warning, "--with", "all")
				case "replace", "upsert":
					source.CopySays(target, 0, warning, "--"+way)
				default:
					source.SyncSays(target, 0, warning, "--with", "all")
				}
				source.Equals(target, linkRows, "SELECT id, link FROM child ORDER BY id")
				staysAsItIs(source, target)
				target.Expect(mysqlIndexes, "named|0", "PRIMARY|0", "once|1")
				target.Exec("INSERT INTO t (id) VALUES (4)").Expect("SELECT link FROM t WHERE id = 4", "none")
			})
		}
	})
}

func TestSlotsMeetLongValuesAtOnce(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link text UNIQUE)",
		"INSERT INTO t SELECT n, n || CASE WHEN n % 5000 = 0 THEN repeat('x', 800) ELSE '' END FROM generate_series(1, 40000) n", "ANALYZE t")
	target := dbrig.NewMariaDB(t)
	source.CopySays(target, 0, "becomes longtext", "--with", "all", "--setting", "speed.channel=4", "--setting", "unitBytes=20000")
	source.Equals(target, linkRows)
}

func TestUniqueIndexGivesWayWhereTheTargetIsStricter(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newTarget func(*testing.T) *dbrig.Database) {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link text UNIQUE, name varchar(9) UNIQUE)", "INSERT INTO t VALUES (1, 'x', 'a')",
			"CREATE TABLE child (id int PRIMARY KEY, t int REFERENCES t)", "INSERT INTO child VALUES (1, 1)")
		target, late := newTarget(t), newTarget(t)
		caseless := map[string]string{"mysql": "varchar(9) collate utf8mb4_general_ci", "postgresql": "citext", "sqlite": "TEXT COLLATE NOCASE"}[target.Plugin]
		if target.Plugin == "postgresql" {
			target.Exec("CREATE EXTENSION citext")
			late.Exec("CREATE EXTENSION citext")
		}
		flags := []string{"--with", "all", "--type", "link=" + caseless}
		source.SyncSays(target, 0, "2 inserted", flags...)
		source.Exec("INSERT INTO t VALUES (2, 'X', 'b')", "INSERT INTO child VALUES (2, 2)")
		for _, d := range []*dbrig.Database{target, late} {
			source.SyncSays(d, 0, "is not unique: the target takes values for equal", flags...)
			source.Equals(d, linkRows)
			staysAsItIs(source, d)
			if _, err := d.Connections().Exec("INSERT INTO t VALUES (3, 'y', 'a')"); err == nil {
				t.Error("the other index is not unique any more")
			}
		}
	})
}

func TestMarkedRowLeavesItsUniqueValueToANewOne(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newTarget func(*testing.T) *dbrig.Database) {
		source, target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link varchar(9) UNIQUE)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')"), newTarget(t)
		flags := []string{"--with", "all", "--deletes", "mark"}
		source.SyncSays(target, 0, "2 inserted", flags...)
		source.Exec("UPDATE t SET id = 3 WHERE id = 1").SyncSays(target, 0, "has the value of a marked or kept row", flags...)
		target.Expect(linkRows, "1|a", "2|b", "3|a")
		staysAsItIs(source, target, flags...)
	})
}

func TestChosenEnumGetsNoEmptyMember(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link enum('a', 'b'))", "INSERT INTO t VALUES (1, 'b')")
	target, flags := dbrig.NewMariaDB(t), []string{"--with", "schema", "--type", "link=enum('a','b','c')"}
	source.SyncSays(target, 0, "1 inserted", flags...)
	source.Exec("INSERT IGNORE INTO t VALUES (2, 'invalid')").SyncSays(target, 3, "because of --type", flags...)
	target.Expect("SELECT column_type FROM information_schema.columns WHERE table_schema = database() AND table_name = 't' AND column_name = 'link'", "enum('a','b','c')")
	target.Expect(linkRows, "1|b")
}

func TestRulesGiveWayToRowsThatMySQLHasNotChecked(t *testing.T) {
	eachMySQL(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link enum('a', 'b'))", "INSERT INTO t VALUES (1, 'b')")
		targets := []*dbrig.Database{dbrig.NewPostgres(t), newDatabase(t)}
		for _, target := range targets {
			source.SyncSays(target, 0, "1 inserted", "--with", "schema")
		}
		source.Exec("INSERT IGNORE INTO t VALUES (2, 'invalid')")
		for _, target := range targets {
			source.SyncSays(target, 0, "gets the member ''", "--with", "schema")
			source.Equals(target, linkRows)
			staysAsItIs(source, target, "--with", "schema")
		}
	})
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, link int, CONSTRAINT big CHECK (link > 0), CONSTRAINT small CHECK (link < 9))")
	targets := []*dbrig.Database{dbrig.NewPostgres(t), dbrig.NewMariaDB(t), dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, cluster.MySQL84))}
	for _, target := range targets {
		source.SyncSays(target, 0, "SUCCEEDED", "--with", "schema")
	}
	source.Exec("SET STATEMENT check_constraint_checks = 0 FOR INSERT INTO t VALUES (1, 10)")
	for _, target := range targets {
		source.SyncSays(target, 0, "small is not copied: a row of the source violates it", "--with", "schema")
		source.Equals(target, linkRows)
		staysAsItIs(source, target, "--with", "schema")
		if _, err := target.Connections().Exec("INSERT INTO t VALUES (2, 0)"); err == nil {
			t.Errorf("%s has lost the other check", target.Plugin)
		}
	}
}

func TestForeignKeyGivesWayToOrphansOfTheSource(t *testing.T) {
	const keys = "SELECT count(*) FROM information_schema.table_constraints WHERE constraint_type = 'FOREIGN KEY' AND table_name = 't' AND table_schema = "
	for schema, newTarget := range map[string]func(*testing.T) *dbrig.Database{"DATABASE()": dbrig.NewMariaDB, "'public'": dbrig.NewPostgres} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE p (id integer PRIMARY KEY)", "CREATE TABLE t (id integer PRIMARY KEY, link int REFERENCES p, good int REFERENCES p)",
			"INSERT INTO p VALUES (1)", "INSERT INTO t VALUES (1, 1, 1)")
		target, late, copied := newTarget(t), newTarget(t), newTarget(t)
		source.SyncSays(target, 0, "2 inserted", "--with", "all")
		source.Exec("INSERT INTO t VALUES (2, 7, 1)")
		for _, d := range []*dbrig.Database{target, late} {
			source.SyncSays(d, 0, "a row whose parent it does not find in the source", "--with", "all")
			source.Equals(d, linkRows)
			staysAsItIs(source, d)
			d.Expect(keys+schema, "1")
		}
		// A copy cannot tell orphans from rows that have changed while it has read them.
		source.CopySays(copied, 1, "--with key,notNull,indexes, and run it once with --rebuild t --replace", "--with", "all")
		source.CopyTo(copied, 0, "--replace", "--with", "key,notNull,indexes", "--rebuild", "t")
		source.Equals(copied, linkRows)
	}
}

func TestRelaxationSurvivesKills(t *testing.T) {
	for name, newTarget := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		for step := 1; ; step++ {
			source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text UNIQUE)", "INSERT INTO t VALUES (1, 'short')")
			target, steps := newTarget(t), 0
			source.SyncSays(target, 0, "1 inserted", "--with", "indexes")
			resume := source.Exec("INSERT INTO t VALUES (2, '"+noise(3200)+"')").KillSync(target, func(request []byte) bool {
				if bytes.Contains(request, []byte("ALTER TABLE")) || bytes.Contains(request, []byte("UPDATE")) && bytes.Contains(request, []byte("_weft_created")) {
					steps++
				}
				return steps == step
			})
			if resume == nil {
				if step < 4 {
					t.Errorf("%s: only %d steps were killed", name, step-1)
				}
				break
			}
			t.Logf("%s, killed at step %d", name, step)
			if step%2 == 1 {
				if out, err := resume(); err != nil {
					t.Fatalf("%v:\n%s", err, out)
				}
			}
			source.SyncSays(target, 0, "SUCCEEDED")
			source.Equals(target, linkRows)
			staysAsItIs(source, target)
			if name == "mariadb" {
				target.Expect(mysqlIndexes, "PRIMARY|0", "t_link_key|1")
			} else {
				target.Expect(postgresIndexes, "t_pkey")
			}
		}
	}
}
