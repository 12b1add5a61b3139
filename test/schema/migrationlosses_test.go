package schema

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestNewColumnDoesNotOverwriteThatOfTheUser(t *testing.T) {
	source, target := newPlainSource(t), dbrig.Systems["sqlite"](t)
	source.SyncSays(target, 0, "3 inserted")
	target.Exec("ALTER TABLE t ADD note text", "ALTER TABLE t ADD ahead int", "UPDATE t SET note = 'mine'")
	source.Exec("ALTER TABLE t ADD ahead int DEFAULT 1, ADD note text").SyncSays(target, 2, "rename your column")
	source.SyncSays(target.Exec("ALTER TABLE t RENAME note TO own"), 0, "3 updated")
	target.Expect("SELECT DISTINCT own, note, ahead FROM t", "mine|NULL|1")
}

func TestRebuildChangesNoMarkedValueUnasked(t *testing.T) {
	for _, system := range []string{"mariadb", "postgresql"} {
		source, target := dbrig.NewPostgres(t), dbrig.Systems[system](t)
		source.Exec("CREATE TABLE t (id int PRIMARY KEY, day timestamp, at timestamp, n text, v text NOT NULL)",
			"INSERT INTO t VALUES (1, '2020-01-02 03:00', NULL, '01', '1'), (2, '2020-01-02', '2020-01-02 03:00', '2', 'n/a')")
		sync := func(code int, text string, flags ...string) {
			t.Helper()
			source.SyncSays(target, code, text, append(flags, "--deletes=mark")...)
		}
		sync(0, "2 inserted")
		source.Exec("DELETE FROM t WHERE id = 2", "ALTER TABLE t ALTER day TYPE date, ALTER n TYPE int USING n::int")
		sync(0, "1 deleted")
		source.Exec("ALTER TABLE t ALTER at TYPE date")
		sync(1, `the exact values of column "at"`)
		sync(0, "changes 1 of them", "--rebuild=t")
		source.Exec("ALTER TABLE t ALTER v TYPE int USING v::int")
		sync(1, "the values of v in")
		sync(0, "(1 in all)", "--rebuild=t")
		target.Expect("SELECT id, n, v FROM t WHERE at = day AND deleted_at IS NOT NULL", "2|2|NULL")
	}
}

func TestRebuildAsksBeforeADirtyRowLosesAValueOfTheUser(t *testing.T) {
	source, target := dbrig.Systems["mariadb"](t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(3)).SyncSays(target, 0, "3 inserted")
	target.Exec("ALTER TABLE t ADD own int", "UPDATE t SET own = id")
	source.Exec("ALTER TABLE t MODIFY n varchar(9)", "UPDATE t SET n = CHAR(0) WHERE id = 2")
	source.SyncSays(target, 1, `"own" in dirty rows`, "--setting=errorLimit.record=1")
	source.Exec("UPDATE t SET n = 'x'").SyncSays(target, 0, "3 updated")
	target.Expect("SELECT sum(own) FROM t", "6")
}

func TestMarkedRowsDoNotStopAMigration(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE p (id int PRIMARY KEY)", "CREATE TABLE c (id int PRIMARY KEY, p int, v int)",
			"INSERT INTO p VALUES (1)", "INSERT INTO c VALUES (1, 1, 1), (2, 9, 1)")
		source.SyncSays(target, 0, "3 inserted", "--deletes=mark", "--with=all")
		source.Exec("DELETE FROM c WHERE id = 2", "CREATE UNIQUE INDEX once ON c (v)", "ALTER TABLE c ADD CONSTRAINT up FOREIGN KEY (p) REFERENCES p (id)")
		source.SyncSays(target, 0, "key once is not copied", "--deletes=mark")
		source.Exec("ALTER TABLE p ADD deleted_at int").SyncSays(target, 1, "First give it that name", "--deletes=mark")
		target.Exec("ALTER TABLE p RENAME COLUMN deleted_at TO gone", "ALTER TABLE c RENAME COLUMN deleted_at TO gone")
		flags := []string{"--deletes=mark", "--deleted-column=gone", "--with=all"}
		source.SyncSays(target, 0, "key up is not copied", flags...)
		target.Expect("SELECT id FROM c WHERE gone IS NOT NULL", "2")
		source.SyncSays(target.Exec("DELETE FROM c WHERE id = 2"), 0, dbrig.NoChanges, flags...)
		if design := strings.Join(design(target), "\n"); !strings.Contains(design, "once") || !strings.Contains(design, "REFERENCES") {
			t.Errorf("a key is still missing:\n%s", design)
		}
	})
}

func TestSimilarSourceIsAnotherOne(t *testing.T) {
	const create = "CREATE TABLE t (id int PRIMARY KEY, v text)"
	first := dbrig.NewPostgres(t).Exec(create, "INSERT INTO t VALUES (1, 'x'), (2, 'y'), (3, 'eu')")
	second := dbrig.NewPostgres(t).Exec(create, "INSERT INTO t VALUES (1, 'x'), (2, 'y'), (3, 'us')")
	for _, flags := range [][]string{nil, {"--mask=t.v"}} {
		target := dbrig.Systems["sqlite"](t)
		first.SyncSays(target, 0, "3 inserted", flags...)
		second.SyncSays(target, 1, "another source", flags...)
	}
}

func TestSyncFollowsATableThatSharesOnlyItsNameWithTheOldOne(t *testing.T) {
	source, target := newPlainSource(t), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "3 inserted")
	source.Exec("DROP TABLE t", "CREATE TABLE t (code text PRIMARY KEY, note text)", "INSERT INTO t VALUES ('a', 'b')")
	source.SyncSays(target, 0, "1 inserted, 0 updated, 3 deleted")
	target.Expect("SELECT code, note, n FROM t", "a|b|NULL")
}

func TestKeyThatGetsAnotherSpellingLosesNoValueOfTheUserUnasked(t *testing.T) {
	source, target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id varchar(9) PRIMARY KEY)", "INSERT INTO t VALUES ('001'), ('2')"), dbrig.NewMariaDB(t)
	source.SyncSays(target, 0, "2 inserted")
	target.Exec("ALTER TABLE t ADD note int", "UPDATE t SET note = 7")
	source.Exec("ALTER TABLE t ALTER id TYPE int USING id::int").SyncSays(target, 1, `1 of the values of column "note"`)
	target.Exec("UPDATE t SET id = '1' WHERE id = '001'")
	source.SyncSays(target, 0, "2 updated")
	target.Expect("SELECT id, note FROM t ORDER BY id", "1|7", "2|7")
}

func TestKeyThatGetsATimeZoneKeepsItsRows(t *testing.T) {
	source, target := dbrig.NewPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (at timestamp PRIMARY KEY)", "INSERT INTO t VALUES ('2020-01-01'), ('2020-01-02')")
	source.SyncSays(target, 0, "2 inserted", "--deletes=mark")
	source.Exec("DELETE FROM t WHERE at > '2020-01-01'", "ALTER TABLE t ALTER at TYPE timestamptz")
	source.SyncSays(target, 0, "0 inserted, 1 updated, 1 deleted", "--deletes=mark")
	target.Expect("SELECT deleted_at IS NULL FROM t ORDER BY at", "t", "f")
}
