//go:build long

package migrate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var changeLine = regexp.MustCompile(`(?m)^(created|altered|rebuilt|dropped|stale) .*`)

func wantNoChanges(t *testing.T, out string) {
	t.Helper()
	if lines := changeLine.FindAllString(out, -1); lines != nil {
		t.Errorf("a sync of an unchanged schema says %q", lines)
	}
}

func TestEachKindOfPostgreSQLObject(t *testing.T) {
	eachPostgres(t, func(t *testing.T, source, target *postgresDatabase) {
		source.load("testdata/objects.sql")
		wantNoErrors := target.watchLog()
		wantTexts(t, source.syncTo(target, "--dry-run"), "-- before the tables", "CREATE TYPE public.mood", "-- after the rows", "CREATE VIEW public.happy")
		target.Expect("SELECT count(*) FROM pg_type WHERE oid >= 16384", "0")
		wantTexts(t, source.syncTo(target), "created    schema")
		source.Exec("INSERT INTO person (name) VALUES ('Cy')")
		wantNoChanges(t, source.syncTo(target))
		target.Expect("SELECT (SELECT count(*) FROM pg_trigger WHERE NOT tgisinternal), (SELECT count(*) FROM pg_policy), has_table_privilege('reader', 'person', 'SELECT')", "0|0|f")

		source.finish(target)
		source.finish(target)
		source.wantSameRows(target)
		target.Expect("SELECT n FROM a_total", "3")
		source.Equals(target.Database, `SELECT nextval('ticket'), nextval('lib.down'), nextval('"Odd ""one"."un used"'), nextval('person_id_seq')`)
		wantNoErrors()

		o, list := source.jobTo(target)
		for range 2 {
			if err := schemacopy.Forget(t.Context(), o, list); err != nil {
				t.Fatal(err)
			}
		}
		target.Expect("SELECT to_regclass('_weft_objects') IS NULL", "t")
	})
}

func TestRestoredPostgreSQLObjectsAreAccepted(t *testing.T) {
	source, target := newPostgres(t, "15"), newPostgres(t, "18")
	source.Exec(`CREATE TYPE mood AS ENUM ('sad'); CREATE DOMAIN answer AS varchar(3) CHECK (VALUE IN ('yes', 'no'));
		CREATE TABLE t (id int PRIMARY KEY, mood mood, name varchar(9)); CREATE VIEW v AS SELECT id FROM t WHERE name IN ('a', 'b')`)
	target.script(strings.Join(source.dump(target.server), "\n"))
	source.script("ALTER TYPE mood ADD VALUE 'glad'; INSERT INTO t VALUES (1, 'glad')")
	source.syncTo(target)
	source.wantSameRows(target)
	source.finish(target)
}

// changes follow testdata/objects.sql in this order. says is in the summary of the next sync.
var changes = []struct{ sql, says string }{
	{`ALTER TYPE mood ADD VALUE 'calm' BEFORE 'happy'; ALTER TYPE mood RENAME VALUE 'sad' TO 'x'; ALTER TYPE mood RENAME VALUE 'it''s ok' TO 'sad';
		ALTER TYPE mood RENAME VALUE 'x' TO 'it''s ok'; UPDATE person SET mood = 'calm' WHERE id = 2;
		ALTER TYPE point2 ADD ATTRIBUTE z int, DROP ATTRIBUTE "Y"; ALTER TYPE point2 RENAME ATTRIBUTE x TO across;
		ALTER SEQUENCE ticket MINVALUE 500 START 500 RESTART`, "enum public.mood"},
	{`ALTER DOMAIN even DROP CONSTRAINT is_even; ALTER DOMAIN even DROP NOT NULL; UPDATE person SET legs = nullif(id * 3, 6);
		ALTER DOMAIN even ADD CONSTRAINT odd CHECK (VALUE % 2 = 1); ALTER DOMAIN even SET DEFAULT 1;
		CREATE OR REPLACE FUNCTION lib.slug(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT upper(t)'; REINDEX INDEX person_slug`, "dropped    domain constraint is_even"},
	{`DROP VIEW grouped; CREATE VIEW named AS SELECT id, note FROM person; CREATE OR REPLACE VIEW moods AS SELECT *, 1 AS one FROM z_moods;
		ALTER TABLE person RESET (fillfactor), ALTER note SET STORAGE EXTENDED, REPLICA IDENTITY DEFAULT; COMMENT ON VIEW happy IS NULL;
		REVOKE USAGE ON SCHEMA lib FROM reader; ALTER VIEW happy OWNER TO test; ALTER TABLE person ADD number serial`, "dropped    view public.grouped"},
	{`DROP VIEW named; ALTER TABLE person ALTER note TYPE varchar(9); CREATE VIEW named AS SELECT id, note FROM person`, "view public.named"},
	{`DROP VIEW named; ALTER TABLE person DROP note; CREATE VIEW named AS SELECT id FROM person`, "view public.named"},
	{`CREATE TYPE size AS ENUM ('s', 'm', 'l'); CREATE FUNCTION is_small(size) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$SELECT $1::text = 's'$$;
		CREATE TABLE shirt (id int PRIMARY KEY, size size DEFAULT 'm' CHECK (is_small(size) IS NOT NULL), sizes size[]); CREATE INDEX large ON shirt (id) WHERE size = 'l';
		CREATE VIEW shirts AS SELECT * FROM shirt; INSERT INTO shirt VALUES (1, 's', '{s,l}'), (2, 'm', NULL)`, "enum public.size"},
	{`DROP VIEW shirts; DROP FUNCTION is_small CASCADE; DROP INDEX large; ALTER TYPE size RENAME TO old; CREATE TYPE size AS ENUM ('l', 's', 'xl');
		ALTER TABLE shirt ALTER size DROP DEFAULT, ALTER size TYPE size USING replace(size::text, 'm', 'xl')::size, ALTER sizes TYPE size[] USING sizes::text::size[];
		DROP TYPE old; CREATE FUNCTION is_small(size) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$SELECT $1::text = 's'$$;
		ALTER TABLE shirt ADD CHECK (is_small(size) IS NOT NULL); CREATE INDEX large ON shirt (id) WHERE size = 'l'; CREATE VIEW shirts AS SELECT * FROM shirt`, "enum public.size"},
	{`DROP FUNCTION is_small CASCADE; CREATE FUNCTION is_small(size) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 1';
		ALTER TABLE shirt ADD CHECK (is_small(size) IS NOT NULL); INSERT INTO shirt VALUES (3, 'l');
		ALTER TABLE person DROP hours; DROP TYPE span; CREATE TYPE span AS RANGE (subtype = int); ALTER TABLE person ADD hours span DEFAULT '[1,3)'`, "function public.is_small"},
	{`DROP TABLE shirt CASCADE; DROP TYPE size CASCADE; DROP SEQUENCE lib.down; DROP SCHEMA "Odd ""one" CASCADE`, "enum public.size"},
}

func TestChangedPostgreSQLObjects(t *testing.T) {
	for _, way := range []struct {
		release string
		flags   []string
	}{{"15", []string{"--prune"}}, {"18", []string{"--prune", "--by", "log"}}} {
		t.Run(way.release, func(t *testing.T) {
			source, target := newPostgres(t, way.release), newPostgres(t, way.release)
			source.load("testdata/objects.sql")
			source.Exec("CREATE PUBLICATION weft FOR ALL TABLES; ALTER TABLE person REPLICA IDENTITY DEFAULT")
			source.syncTo(target, way.flags...)
			for _, change := range changes {
				source.script(change.sql)
				out := source.syncTo(target, way.flags...)
				wantTexts(t, out, change.says)
				source.wantSameRows(target)
				if lines := source.obstacles(target); lines != nil || t.Failed() {
					t.Fatalf("after %s\nthe target lacks %q:\n%s", change.sql, lines, out)
				}
			}
			wantNoChanges(t, source.syncTo(target, way.flags...))
			source.finish(target)
		})
	}
}

func TestFollowerFollowsPostgreSQLObjects(t *testing.T) {
	source, target := newPostgres(t, "15"), newPostgres(t, "15")
	source.Exec(`CREATE PUBLICATION weft FOR ALL TABLES; CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE t (id int PRIMARY KEY, mood mood); INSERT INTO t VALUES (1, 'sad');
		CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'; CREATE VIEW v AS SELECT f() AS n`)
	cmd, out := source.SyncCommand(target.Database, "--with", "schema", "--by", "log", "--every", "1s")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() || strings.Contains(out.String(), "FAILED") {
			t.Errorf("the follower says:\n%s", out)
		}
	}()
	target.AwaitTrue("to_regclass('v') IS NOT NULL")
	for id, step := range [][2]string{
		{"CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 2'", "f() = 2"},
		{"CREATE OR REPLACE VIEW v AS SELECT f() + 1 AS n", "(TABLE v) = 3"},
		{"ALTER TYPE mood ADD VALUE 'glad'; UPDATE t SET mood = 'glad'", "(SELECT bool_and(mood::text = 'glad') FROM t)"},
		{"CREATE INDEX moody ON t (mood) WHERE id > 1; ALTER TABLE t ADD CONSTRAINT small CHECK (id < 9)", "to_regclass('moody') IS NOT NULL"},
		{"ALTER TABLE t DROP CONSTRAINT small, ADD CONSTRAINT small CHECK (id < 99)", "EXISTS (SELECT FROM pg_constraint WHERE pg_get_constraintdef(oid) ~ 'id < 99')"},
		{"COMMENT ON FUNCTION f IS 'two'", "obj_description('f'::regproc) = 'two'"},
	} {
		source.Exec("INSERT INTO t SELECT max(id) + 1 FROM t") // the stream runs again when this row has arrived
		target.AwaitTrue("(SELECT count(*) FROM t) = " + strconv.Itoa(id+2))
		source.script(step[0])
		target.AwaitTrue(step[1])
	}
}

func TestPostgreSQLObjectsThatCannotBeCopied(t *testing.T) {
	source, target := newPostgres(t, "15"), newPostgres(t, "15")
	source.Exec(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE TABLE secret (id int PRIMARY KEY); CREATE VIEW leak AS TABLE secret;
		CREATE VIEW mine AS SELECT 1 AS n; CREATE OPERATOR === (FUNCTION = int4eq, LEFTARG = int, RIGHTARG = int); CREATE VIEW odd AS SELECT 1 === 1 AS b;
		CREATE TEXT SEARCH CONFIGURATION words (COPY = simple); SELECT lo_create(0); CREATE EXTENSION pageinspect; CREATE PUBLICATION weft; CREATE PUBLICATION other;
		CREATE SCHEMA lib; CREATE TYPE lib.needed AS ENUM ('a'); CREATE FUNCTION lib.other() RETURNS int RETURN 1; ALTER TABLE t ADD e lib.needed;
		CREATE FUNCTION gone() RETURNS int RETURN 1; CREATE SEQUENCE counter`)
	target.AsOwner().Exec("GRANT CREATE ON DATABASE " + target.Name + " TO " + target.User + "; CREATE VIEW mine AS SELECT 2 AS n")
	flags := []string{"--with", "schema", "--exclude", "secret"}
	source.SyncSays(target.Database, 0, " 1 inserted", flags...)
	o, list := schemaJob(source.Database, target.Database, dbrig.Settings{"match": "t"}, nil)
	lines := missingLines(dbrig.Must(schemacopy.NewListings(o, list).Missing(t.Context()))(t))
	want := []string{
		"schema lib: the job leaves it out; --schema '*' copies all schemas",
		"extension pageinspect: ERROR: permission denied to create extension",
		"table public.secret: the target lacks it",
		"view public.leak: it needs column public.secret.id, which the target lacks",
		"view public.mine: the target has it in another form, and weft has not made it",
		"publication other: it waits for the cut-over",
		"large objects of the database: only weft cutover copies them",
	}
	if wantTexts(t, strings.Join(lines, "\n"), want...); len(lines) != len(want) {
		t.Errorf("the target lacks %d objects, want %d: %q", len(lines), len(want), lines)
	}
	target.Expect("SELECT pg_typeof(e), (TABLE mine), (TABLE odd)::int, to_tsvector('words', 'A') FROM t", "lib.needed|2|1|'a':1")

	target.Exec("CREATE EXTENSION pageinspect; CREATE VIEW yours AS SELECT gone()")
	source.Exec("DROP FUNCTION gone; DROP VIEW mine; DROP SEQUENCE counter")
	source.SyncSays(target.Database, 0, "--prune keeps function public.gone(), because view public.yours needs it", flags...)
	target.Expect("SELECT nextval('counter'), (TABLE mine), (TABLE yours)", "1|2|1")
	source.SyncSays(target.Database, 0, "dropped    sequence public.counter", append(flags, "--prune")...)
	lines = missingLines(dbrig.Must(schemacopy.NewListings(o, list).Missing(t.Context()))(t))
	if slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "pageinspect") }) {
		t.Errorf("the target still lacks the extension: %q", lines)
	}
}

func TestPostgreSQLSchemaUnderAnotherName(t *testing.T) {
	d := newPostgres(t, "15")
	d.Exec("CREATE TABLE t (id int PRIMARY KEY); CREATE VIEW v AS TABLE t")
	dbrig.Says(t, []string{"sync", d.URL(), d.URL(), "--with", "schema", "--writer", "schema=copy"}, 0)
	o, list := schemaJob(d.Database, d.Database, nil, dbrig.Settings{"schema": "copy"})
	lines := missingLines(dbrig.Must(schemacopy.Finish(t.Context(), o, list))(t))
	wantTexts(t, strings.Join(lines, "\n"), "schema public: its tables are in copy of the target")
}

func TestDroppedSchemaIsPruned(t *testing.T) {
	for with, left := range map[string]string{"all": "t", "schema": "f"} {
		t.Run(with, func(t *testing.T) {
			source, target := newPostgres(t, "15"), newPostgres(t, "15")
			source.Exec("CREATE TABLE plan (id int PRIMARY KEY); CREATE SCHEMA a_tenant; CREATE TABLE a_tenant.person (id serial PRIMARY KEY); CREATE VIEW a_tenant.v AS TABLE a_tenant.person")
			flags := []string{"--schema", "*", "--with", with}
			source.SyncSays(target.Database, 0, "", flags...)
			source.Exec("DROP SCHEMA a_tenant CASCADE")
			source.SyncSays(target.Database, 0, "stale      table a_tenant.person", flags...)
			source.SyncSays(target.Database, 0, "dropped    a_tenant.person", append(flags, "--prune")...)
			target.Expect("SELECT to_regclass('a_tenant.person') IS NULL, to_regnamespace('a_tenant') IS NOT NULL", "t|"+left)
		})
	}
}
