package schema

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
)

var (
	columnNumber = regexp.MustCompile(`^(\w+\|)\d+[ |]`)
	// migrationStep matches the requests of a migration.
	migrationStep = regexp.MustCompile(dbrig.DDLStep.String() + `|TRUNCATE|DROP VIEW|INSERT INTO [^;]*weft_match`)
)

// design is catalogue without the order of columns and indexes.
func design(d *dbrig.Database) []string {
	lines := d.Catalogue()
	for i, line := range lines {
		lines[i] = strings.TrimSuffix(columnNumber.ReplaceAllString(line, "$1"), ",")
	}
	slices.Sort(lines)
	return lines
}

// equalsFirstSync compares a target with the result of a first sync into an empty one.
func equalsFirstSync(d *dbrig.Database, source, empty *dbrig.Database, tables ...string) {
	d.T.Helper()
	source.SyncSays(empty, 0, "SUCCEEDED", "--with", "all")
	dbrig.Same(d.T, "the catalogue", design(empty), design(d))
	for _, table := range tables {
		dbrig.Same(d.T, table, empty.Rows("SELECT * FROM "+table+" ORDER BY id"), d.Rows("SELECT * FROM "+table+" ORDER BY id"))
	}
}

// atStep matches the nth step of a migration.
func atStep(n int) func(request []byte) bool {
	var steps atomic.Int64
	return func(request []byte) bool { return migrationStep.Match(request) && steps.Add(1) == int64(n) }
}

var migrationSeeds = flag.Int("migration-seeds", 1, "the number of histories for each pair of systems in TestRandomMigrations")

// A killed night is resumed, repeated, or left to the next one.
func TestRandomMigrations(t *testing.T) {
	sources := map[string]migrationrig.System{"mariadb": migrationrig.MySQL, "postgresql": migrationrig.PostgreSQL}
	pairs := [][2]string{{"mariadb", "mariadb"}, {"mariadb", "postgresql"}, {"postgresql", "postgresql"}, {"postgresql", "mariadb"}, {"postgresql", "sqlite"}}
	for seed := range uint64(len(pairs) * *migrationSeeds) {
		from, to := pairs[int(seed)%len(pairs)][0], pairs[int(seed)%len(pairs)][1]
		t.Run(fmt.Sprint(from, " ", to, " ", seed), func(t *testing.T) {
			app, random := migrationrig.New(seed, sources[from]), rand.New(rand.NewPCG(seed, 1))
			source, target := dbrig.Systems[from](t).Exec(app.Create()...), dbrig.Systems[to](t)
			source.SyncSays(target, 0, "SUCCEEDED", "--with", "all")
			isLeft := false // a killed run still has its id
			for range 8 {
				statements := app.Migrate()
				t.Log(strings.Join(slices.DeleteFunc(slices.Clone(statements), func(s string) bool { return !strings.Contains(s, " TABLE ") }), "; "))
				source.Exec(statements...)
				var resume func() (string, error)
				if to != "sqlite" && !isLeft { // no proxy reaches a file
					resume = source.KillSync(target, atStep(1+random.IntN(20)))
				}
				choice := random.IntN(3)
				isLeft = resume != nil && choice == 2
				switch {
				case resume != nil && choice == 0:
					if out, err := resume(); err != nil {
						t.Fatalf("the resumed sync ended with %v:\n%s", err, out)
					}
				case !isLeft:
					source.SyncSays(target, 0, "SUCCEEDED")
				}
			}
			source.SyncSays(target, 0, "SUCCEEDED", "--prune")
			equalsFirstSync(target, source, dbrig.Systems[to](t), migrationrig.Tables...)
		})
	}
}

const retypeN = "ALTER TABLE t ALTER n TYPE varchar(9)"

func newPlainSource(t *testing.T) *dbrig.Database {
	return dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, old int NOT NULL DEFAULT 7)", "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(3))
}

func TestRebuildKeepsWhatTheSourceCannotGiveBack(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newPlainSource(t), newDatabase(t)
		source.SyncSays(target, 0, "3 inserted", "--deletes=mark")
		target.Exec("ALTER TABLE t ADD own int NOT NULL DEFAULT 9", "UPDATE t SET own = id", "CREATE INDEX mine ON t (n, own)",
			"CREATE VIEW report AS SELECT id, n FROM t", "CREATE VIEW above AS SELECT n FROM report")
		source.Exec(retypeN, "ALTER TABLE t DROP old, ALTER id TYPE varchar(9), ADD added int NOT NULL DEFAULT 5",
			"DELETE FROM t WHERE id = '3'", "INSERT INTO t VALUES ('x', '007')")
		source.SyncSays(target, 0, "is rebuilt, because", "--deletes=mark", "--dry-run")
		source.SyncSays(target, 0, "1 inserted, 2 updated, 1 deleted", "--deletes=mark")
		target.Expect("SELECT id, n, old, own, added FROM t ORDER BY id", "1|1|7|1|5", "2|2|7|2|5", "3|3|7|3|NULL", "x|007|NULL|9|5")
		target.Expect("SELECT id FROM t WHERE deleted_at IS NOT NULL", "3")
		target.Expect("SELECT min(n) FROM above", "007")
		source.SyncSays(target, 0, dbrig.NoChanges, "--deletes=mark", "--prune")
		if design := strings.Join(design(target), "\n"); !strings.Contains(design, "mine") || strings.Contains(design, "old") {
			t.Errorf("the table has lost the user's index, or has kept a pruned column:\n%s", design)
		}
	})
}

func TestRebuildKeepsTheObjectsOfPostgreSQL(t *testing.T) {
	source, target := newPlainSource(t), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "3 inserted")
	target.Exec("CREATE VIEW report WITH (security_barrier) AS SELECT id, n FROM t", "GRANT SELECT ON t TO PUBLIC", "GRANT SELECT (id) ON report TO PUBLIC",
		"COMMENT ON VIEW report IS 'it''s mine'", "CREATE MATERIALIZED VIEW stored AS SELECT n FROM report", "CREATE INDEX ON stored (n)",
		"CREATE TABLE notes (t int REFERENCES t ON DELETE CASCADE)", "INSERT INTO notes VALUES (1)", "CREATE PUBLICATION onward FOR TABLE t",
		"CREATE TRIGGER quiet BEFORE UPDATE OF n ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()",
		"ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO PUBLIC")
	const objects = `SELECT relname, reloptions, obj_description(oid, 'pg_class'), relhastriggers, (SELECT count(*) FROM pg_publication_rel WHERE prrelid = c.oid),
		has_any_column_privilege('public', oid, 'SELECT'), has_table_privilege('public', oid, 'INSERT'), (SELECT count(*) FROM pg_trigger WHERE tgrelid = c.oid)
		FROM pg_class c WHERE relnamespace = 'public'::regnamespace ORDER BY 1`
	before := target.Rows(objects)
	source.Exec("ALTER TABLE t ALTER n TYPE bigint", "UPDATE t SET n = 9999999999").SyncSays(target, 0, "3 updated")
	target.Expect(objects, before...)
	target.Expect("SELECT (SELECT max(n) FROM stored), t FROM notes", "9999999999|1")
}

func TestRebuildAsksBeforeALoss(t *testing.T) {
	for _, c := range []struct{ system, own, migration, loss string }{
		{"postgresql", "CREATE VIEW total AS SELECT sum(n) FROM t", retypeN, "view total"},
		{"mariadb", "CREATE TRIGGER audit AFTER INSERT ON t FOR EACH ROW SET @a = 1", retypeN, "audit"},
		{"mariadb", "CREATE TABLE notes (t int, CONSTRAINT noted FOREIGN KEY (t) REFERENCES t (id))", retypeN, "foreign key noted"},
		{"mariadb", "CREATE UNIQUE INDEX mine ON t (n)", retypeN + " USING ''", "index mine"},
		{"sqlite", "ALTER TABLE t ADD own int DEFAULT 1", "ALTER TABLE t RENAME id TO other", `column "own"`},
		{"postgresql", "ALTER TABLE t ADD own int DEFAULT 1", "ALTER TABLE t ALTER id TYPE uuid USING md5(id::text)::uuid", `column "own"`},
	} {
		t.Run(c.system+" "+c.loss, func(t *testing.T) {
			source, target := newPlainSource(t), dbrig.Systems[c.system](t)
			source.SyncSays(target, 0, "3 inserted")
			before := append(design(target.Exec(c.own)), target.Rows("SELECT * FROM t ORDER BY id")...)
			source.Exec(c.migration).SyncSays(target, 1, c.loss)
			source.SyncSays(target, 1, "--rebuild t")
			dbrig.Same(t, "the refused table", before, append(design(target), target.Rows("SELECT * FROM t ORDER BY id")...))
			source.SyncSays(target, 0, c.loss, "--rebuild=t")
			source.SyncSays(target, 0, dbrig.NoChanges)
		})
	}
}

// So it is with the constraints that weft 0.4.0 has copied, too.
func TestRebuildHandsATableOfTheUserOver(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE p (id int PRIMARY KEY, code int NOT NULL)", "CREATE TABLE c (id int PRIMARY KEY, p int)",
			"INSERT INTO p VALUES "+dbrig.Numbers(3), "INSERT INTO c VALUES "+dbrig.Numbers(3))
		source.SyncSays(target.CreateFamily(), 0, dbrig.NoChanges, "--take-over")
		source.Exec("DELETE FROM p WHERE id = 1").SyncSays(target, 1, "--rebuild c")
		source.SyncSays(target, 0, "1 deleted", "--rebuild=c")
		source.Exec("UPDATE p SET code = 0").SyncSays(target, 3, "--rebuild p")
		source.SyncSays(target, 0, "2 updated", "--rebuild=p")
		source.Exec("ALTER TABLE p DROP code", "INSERT INTO p VALUES (9)").SyncSays(target, 0, "1 inserted")
		target.Expect("SELECT (SELECT count(*) FROM c), count(*) FROM p", "3|3")
	})
}

func TestRebuildSurvivesAKillAtEachStep(t *testing.T) {
	for _, system := range []string{"mariadb", "postgresql"} {
		source, target := newPlainSource(t), dbrig.Systems[system](t)
		source.SyncSays(target, 0, "3 inserted")
		target.Exec("ALTER TABLE t ADD own int", "UPDATE t SET own = id", "CREATE VIEW report AS SELECT n, own FROM t")
		for step, isKilled := 1, true; isKilled; step++ {
			source.Exec(fmt.Sprintf("ALTER TABLE t ALTER n TYPE %[1]s USING n::%[1]s", []string{"int", "varchar(9)"}[step%2]))
			resume := source.KillSync(target, atStep(step))
			target.Expect("SELECT * FROM report ORDER BY own", "1|1", "2|2", "3|3")
			isKilled = resume != nil
			if isKilled {
				if out, err := resume(); err != nil {
					t.Fatalf("%s, step %d: the resumed sync ended with %v:\n%s", system, step, err, out)
				}
			}
		}
	}
}

// The query comes just before the rebuild drops its view. It locks the view, and then needs the table.
func TestRebuildLetsTheReaderOfAViewPass(t *testing.T) {
	source, target := newPlainSource(t), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "3 inserted")
	target.Exec("CREATE VIEW report AS SELECT n FROM t")
	reader := dbrig.Must(target.Connections().Conn(t.Context()))(t)
	defer reader.Close()
	dbrig.Must(reader.ExecContext(t.Context(), "SET lock_timeout = '5s'"))(t)
	var rows atomic.Int64
	proxied, link := dbrig.BehindProxy(target)
	link.BeforeRequest(func(request []byte) {
		if !strings.Contains(string(request), "DROP VIEW report") {
			return
		}
		var count int64
		if err := reader.QueryRowContext(t.Context(), "SELECT count(*) FROM report").Scan(&count); err != nil {
			t.Errorf("the reader and the rebuild wait for each other: %v", err)
		}
		rows.Store(count)
	})
	source.Exec(retypeN).SyncSays(proxied, 0, "rebuilt", "--writer", "tls.mode=off")
	if rows.Load() != 3 {
		t.Errorf("the reader has seen %d rows, want 3", rows.Load())
	}
	target.Expect("SELECT n FROM report ORDER BY n", "1", "2", "3")
}

func TestReplacingCopyFollowsATypeAndAKey(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newPlainSource(t), newDatabase(t)
		source.CopyTo(target, 0, "--with", "all")
		source.Exec(retypeN, "ALTER TABLE t DROP old, DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (n)", "INSERT INTO t VALUES (4, 'x')")
		source.CopyTo(target, 2, "--append")
		source.CopyTo(target, 0, "--replace", "--prune")
		equalsFirstSync(target, source, newDatabase(t), "t")
	})
}

func TestRebuildRoundsNoValueIntoATypeOfTheUser(t *testing.T) {
	source, target := newPlainSource(t).Exec("ALTER TABLE t ADD price numeric(9,4)"), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "3 inserted")
	target.Exec("ALTER TABLE t ALTER price TYPE numeric(9,2)")
	source.Exec(retypeN, "UPDATE t SET price = 1.2345").SyncSays(target, 3, "1.2345")
}

func TestNewJSONColumnOfMariaDBGetsTheTypeOfAFirstSync(t *testing.T) {
	source, target := dbrig.NewMariaDB(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "1 inserted", "--with", "all")
	source.Exec("ALTER TABLE t ADD j json", "UPDATE t SET j = '{}'").SyncSays(target, 0, "1 updated")
	source.SyncSays(target, 0, dbrig.NoChanges)
	equalsFirstSync(target, source, dbrig.NewPostgres(t), "t")
}
