//go:build long

package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// refuses checks that the server refuses each statement.
func refuses(d *dbrig.Database, statements ...string) {
	d.T.Helper()
	for _, statement := range statements {
		if _, err := d.Query(statement); err == nil {
			d.T.Errorf("%s has accepted %s", d.Plugin, statement)
		}
	}
}

func TestEnumsOfMySQLFollowTheirMembers(t *testing.T) {
	source, target := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, size enum('s','it''s l') DEFAULT 's', CHECK (size <> 's' OR id < 9))", "INSERT INTO t VALUES (1, 'it''s l'), (2, 's')",
		"CREATE TABLE keyed (size enum('b','a') PRIMARY KEY)").SyncSays(target, 0, "enums (--with schema translates the simple ones)", "--with", "all")
	for _, step := range [][2]string{{"'s','it''s l'", `{s,"it's l"}`}, {"'xs','s','m','n','it''s l','xl'", `{xs,s,m,n,"it's l",xl}`}, {"'it''s l','m','s'", `{"it's l",m,s}`}} {
		source.Exec("ALTER TABLE t MODIFY size enum("+step[0]+") DEFAULT 's'", "REPLACE INTO t VALUES (3, 2)").SyncSays(target, 0, "it is part of a key", "--with", "schema")
		target.Expect("SELECT enum_range(size) FROM t WHERE id = 1", step[1])
		source.Equals(target, "SELECT id, size FROM t ORDER BY size, id")
	}
	source.SyncSays(target, 0, dbrig.NoChanges)
	target.Expect("INSERT INTO t (id) VALUES (4) RETURNING size", "s")
	refuses(target, "INSERT INTO t VALUES (5, 'xl')", "INSERT INTO t VALUES (9, 's')")
}

func TestEnumsOfPostgreSQLFollowTheirMembers(t *testing.T) {
	source, target := dbrig.NewPostgres(t), dbrig.NewMariaDB(t)
	source.Exec("CREATE TYPE mood AS ENUM ('b', 'B', '1', '')", "CREATE TYPE spaced AS ENUM ('a', 'a ')", "CREATE TABLE t (id int PRIMARY KEY, m mood DEFAULT 'B', s spaced)",
		"INSERT INTO t VALUES (1, '1', 'a '), (2, 'B', 'a'), (3, '', NULL), (4, 'b', NULL)")
	for _, change := range [][]string{nil, {"ALTER TYPE mood ADD VALUE 'z'", "INSERT INTO t VALUES (5, 'z')"}, {"ALTER TYPE mood ADD VALUE 'it''s' BEFORE 'B'", "INSERT INTO t VALUES (6, 'it''s')"}} {
		source.Exec(change...).SyncSays(target, 0, "the enum of column s is not translated: the target removes the spaces", "--with", "schema")
		source.Equals(target, "SELECT id, m, s FROM t ORDER BY m")
	}
	source.SyncSays(target, 0, dbrig.NoChanges, "--with", "schema")
	target.Expect("INSERT INTO t (id) VALUES (7) RETURNING m", "B")
	refuses(target, "INSERT INTO t (id, m) VALUES (8, 'Z')")
}

func TestIndexesAndDefaultsAreTranslated(t *testing.T) {
	source, middle, target := dbrig.NewPostgres(t), dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, cluster.MySQL84)), dbrig.NewPostgres(t)
	source.Exec(`CREATE TABLE t (id int PRIMARY KEY, mail varchar(40), code text, gone timestamptz, token uuid DEFAULT gen_random_uuid(),
		made timestamp DEFAULT (now() AT TIME ZONE 'utc'), ends timestamp DEFAULT now() + interval '7 days', CHECK (id / 2 >= 0))`,
		"CREATE UNIQUE INDEX t_mail ON t (lower(mail))", "CREATE UNIQUE INDEX t_code ON t (code) WHERE gone IS NULL", "CREATE INDEX t_upper ON t (upper(mail)) WHERE id > 0",
		"CREATE UNIQUE INDEX t_ascii ON t (lower(mail COLLATE \"C\"))",
		"INSERT INTO t (id, mail, code, gone) VALUES (1, 'e', 'a', NULL), (2, 'é', 'A', NULL), (3, 'e ', 'a ', NULL), (4, NULL, 'a', now()), (-1, 'ȺȺa', NULL, NULL), (0, 'ȺȺb', NULL, NULL)")
	file := missingSQL(source, middle, "--with", "schema")
	wantTexts(t, file, "checks: t.t_id_check\n-- -- reason: the systems round the result of a division", "keys: t.t_ascii\n-- -- reason: ")
	copyLacks(source, middle, []string{"keys: t.t_ascii", "checks: t.t_id_check"}, "--with", "schema", "--replace")
	middle.CopyTo(target, 0, "--with", "schema")
	refuses(middle, "INSERT INTO t (id, code) VALUES (5, 'a')")
	middle.Exec("INSERT INTO t (id, code, gone) VALUES (5, 'a', now())")
	for _, d := range []*dbrig.Database{middle, target} {
		refuses(d, "INSERT INTO t (id, mail) VALUES (6, 'E')")
		d.Exec("INSERT INTO t (id) VALUES (7)").Expect("SELECT length(token) FROM t WHERE id = 7 AND made IS NOT NULL AND ends > made + INTERVAL '6' DAY", "36")
	}
	source.Exec("DROP INDEX t_code", "ALTER TABLE t ADD n int CHECK (n > 0)").SyncSays(middle, 0, "index t_code is dropped", "--with", "schema", "--take-over", "--allow-mass-delete")
	middle.Exec("INSERT INTO t (id, code) VALUES (8, 'a')")
	refuses(middle, "INSERT INTO t (id, n) VALUES (9, 0)")
}

func TestServerWithABinaryLogTakesNewUUIDs(t *testing.T) {
	source, target := dbrig.NewPostgres(t), dbrig.NewMySQL(t, dbrig.Shared.LoggedMySQL(t))
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int, a varchar(36) DEFAULT gen_random_uuid())", "INSERT INTO t VALUES (1)").SyncSays(target, 0, "1 inserted", "--with", "schema")
	source.Exec("ALTER TABLE t ALTER a TYPE varchar(99), ADD b int").SyncSays(target, 0, "altered")
	source.Exec("ALTER TABLE t ALTER n TYPE date USING NULL, ADD c uuid DEFAULT gen_random_uuid()").SyncSays(target, 0, "rebuilt")
	target.Expect("SELECT @@log_bin", "1")
	target.Exec("INSERT INTO t (id) VALUES (2)").Expect("SELECT length(a), length(c) FROM t", "36|36", "36|36")
}
