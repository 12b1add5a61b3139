//go:build long

package cdc

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These tests move rows into a schema that the application has created.

// newDataOnlyMove returns the application of newMove with its own schema in the target. The two sides have other types, other
// names of triggers and another history of migrations. The application has seeded the table plans on each side.
func newDataOnlyMove(t *testing.T, source, target *dbrig.Database) move {
	m := newMove(t, source, target)
	source.Exec("CREATE TABLE plans (id int PRIMARY KEY, name text)", "INSERT INTO plans VALUES (7, 'free'), (8, 'paid')",
		"CREATE TABLE alembic_version (version_num varchar(32) PRIMARY KEY)", "INSERT INTO alembic_version VALUES ('old')")
	if target.Plugin == "postgresql" {
		target.Exec("CREATE TABLE orders (id smallserial PRIMARY KEY, n smallint NOT NULL)", "CREATE TABLE journal (id serial PRIMARY KEY, n int)",
			"CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO journal (n) VALUES (new.n); RETURN new; END'",
			"CREATE TRIGGER log AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION log()")
	} else {
		target.Exec("CREATE TABLE orders (id smallint AUTO_INCREMENT PRIMARY KEY, n smallint NOT NULL)", "CREATE TABLE journal (id int AUTO_INCREMENT PRIMARY KEY, n int)",
			"CREATE TRIGGER log AFTER INSERT ON orders FOR EACH ROW INSERT INTO journal (n) VALUES (new.n)")
	}
	target.Exec("CREATE TABLE plans (id int PRIMARY KEY, name varchar(9) NOT NULL)", "INSERT INTO plans VALUES (7, 'trial')",
		"CREATE TABLE alembic_version (version_num varchar(32) PRIMARY KEY)", "INSERT INTO alembic_version VALUES ('new')")
	return m
}

func (m move) syncData(code int, want string, flags ...string) string {
	m.T.Helper()
	return m.Says(code, want, append([]string{"sync", m.source.URL(), m.target.URL(), "--data-only"}, flags...)...)
}

func (m move) cutOverData(code int, want string, flags ...string) string {
	m.T.Helper()
	return m.cutOver(code, want, append([]string{"--data-only"}, flags...)...)
}

// definitionsOfApplication returns the columns and triggers of a database, without those of weft's own tables.
func definitionsOfApplication(d *dbrig.Database) []string {
	schema := map[string]string{"mysql": "DATABASE()", "postgresql": "'public'"}[d.Plugin]
	return slices.Concat(
		d.Rows("SELECT table_name, column_name, data_type, is_nullable, column_default, character_maximum_length FROM information_schema.columns "+
			"WHERE table_schema = "+schema+" AND left(table_name, 6) <> '_weft_' ORDER BY 1, 2"),
		d.Rows("SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = "+schema+" ORDER BY 1"))
}

func wantAll(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
}

func TestDataOnlyMoveFromMariaDBToPostgreSQLAndBack(t *testing.T) {
	checkDataOnlyMove(newDataOnlyMove(t, dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t)))
}

func TestDataOnlyMoveFromPostgreSQLAndBack(t *testing.T) {
	for name, newTarget := range loggedSystems {
		t.Run(name, func(t *testing.T) { checkDataOnlyMove(newDataOnlyMove(t, dbrig.NewLoggedPostgres(t), newTarget(t))) })
	}
}

func checkDataOnlyMove(m move) {
	t := m.T
	oldDefinitions, newDefinitions := definitionsOfApplication(m.source), definitionsOfApplication(m.target)
	wantAll(t, m.cutOverData(4, "seed data of the application: plans", "--dry-run"), "--take-over", "--exclude plans", "alembic_version (Alembic)")
	m.syncData(1, "seed data of the application: plans", "--by=log")
	m.cutOverData(4, "seed data of the application: plans")
	m.target.Expect("SELECT count(*) FROM orders", "0")

	f := followAs(m.User, m.source, m.target, "--data-only", "--take-over")
	f.awaitStream()
	m.source.Exec("INSERT INTO orders (n) VALUES (4), (5)", "DELETE FROM orders WHERE n = 5", "UPDATE alembic_version SET version_num = 'older'")
	m.cutOverData(0, "READY", "--take-over", "--reverse", "--dry-run")
	m.cutOverData(0, "--by log --data-only --every 1s", "--take-over", "--reverse")
	if ended := f.Running.Wait(t); ended.Code != 7 {
		t.Errorf("the follower ended with %d:\n%s%s", ended.Code, ended.Stdout, ended.Stderr)
	}
	m.wantEqualRows()
	m.target.Expect("SELECT * FROM plans ORDER BY id", "7|free", "8|paid")
	m.target.Expect("SELECT * FROM alembic_version", "new")
	dbrig.Same(t, "the definitions of the target", newDefinitions, definitionsOfApplication(m.target))

	m.target.Exec("INSERT INTO orders (n) VALUES (6)")
	m.target.Expect("SELECT o.id, j.id FROM orders o JOIN journal j ON j.n = o.n WHERE o.n = 6", "6|6")
	back := move{m.User, m.target, m.source}
	back.syncData(0, "2 inserted", "--by=log")
	back.cutOverData(0, "DONE")
	m.wantSameBehaviour()
	m.source.Expect("SELECT * FROM alembic_version", "older")
	dbrig.Same(t, "the definitions of the source", oldDefinitions, definitionsOfApplication(m.source))

	back.cutOverData(0, "so this one moves no row")
	m.source.Exec("INSERT INTO orders (n) VALUES (8)")
	m.cutOverData(2, "has moved the application back", "--take-over")
	m.syncData(0, "SUCCEEDED", "--take-over")
	m.cutOverData(0, "DONE")
	m.wantSameBehaviour()
}

func TestDataOnlyWayBackNeedsItsOwnConversions(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t)}
	m.source.Exec("CREATE TABLE jobs (id int PRIMARY KEY, took bigint, words text)", "INSERT INTO jobs VALUES (1, 90000000000, 'at 10:30'), (2, NULL, NULL)")
	m.target.Exec("CREATE TABLE jobs (id int PRIMARY KEY, took interval, words tsvector)")
	wantAll(t, m.cutOverData(4, "is a search index", "--dry-run"), "--drop jobs.words", "is an interval")
	flags := []string{"--drop=jobs.words", "--column=jobs.took=cast(took as varchar) || ' microseconds'"}
	wantAll(t, m.cutOverData(4, "--reverse-job back.json", append(flags, "--dry-run", "--reverse")...), `jobs.took=interval_micros("took")`, "--drop jobs.words")

	job := filepath.Join(t.TempDir(), "back.json")
	move{m.User, m.target, m.source}.syncData(0, "saved", "--by=log", "--drop=jobs.words", `--column=jobs.took=interval_micros("took")`, "--save", job)
	m.cutOverData(0, "DONE", append(flags, "--reverse-job", job)...)
	m.target.Exec("INSERT INTO jobs VALUES (3, '1 day 2.5 seconds', 'word')").Expect("SELECT took::text FROM jobs WHERE id = 1", "25:00:00")
	m.Says(0, "SUCCEEDED", "run", job)
	m.source.Expect("SELECT id, took FROM jobs WHERE took IS NOT NULL ORDER BY id", "1|90000000000", "3|86402500000")
}

func TestDataOnlyDryRunNamesWhatOnlyOneSideHas(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewSQLite(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE Users (id integer PRIMARY KEY, fullName text, fax text, nick text)", "INSERT INTO Users VALUES (1, 'Ann', '42', 'a')",
		"CREATE TABLE jobs (id integer PRIMARY KEY, took bigint)", "INSERT INTO jobs VALUES (1, 2500000)",
		"CREATE TABLE cache (k text)", "CREATE TABLE migrations (id integer PRIMARY KEY, bird text)", "INSERT INTO migrations VALUES (1, 'stork')")
	m.target.Exec(`CREATE TABLE "Users" (id serial PRIMARY KEY, "fullName" text, login text, locale text DEFAULT 'en')`,
		"CREATE TABLE jobs (id int PRIMARY KEY, took interval)", "CREATE TABLE locks (k text)", "INSERT INTO locks VALUES ('x')",
		"CREATE TABLE migrations (id int PRIMARY KEY, bird text)", "CREATE TABLE django_migrations (id int, app text, name text, applied timestamptz)",
		`CREATE MATERIALIZED VIEW user_count AS SELECT count(*) FROM "Users"`)
	before := definitionsOfApplication(m.target)
	const withUnit = `jobs.took=cast("took" as varchar) || ' microseconds'`
	wantAll(t, m.cutOverData(4, "NOT READY", "--dry-run"), "only the source has these tables: cache", "--exclude cache", "--drop Users.fax,Users.nick",
		"only the target has these tables, which stay as they are: locks", "Users.locale, Users.login", "django_migrations (Django)",
		`jobs.took=cast("took" as varchar) || `)
	wantAll(t, m.syncData(2, "only the source has these tables: cache"), "Users.fax", "is an interval")

	flags := []string{"--exclude=cache", "--rename=Users.nick=login", "--column=" + withUnit}
	m.cutOverData(4, "although the target has them", append(flags, "--drop=Users.fax,Users.fullName")...)
	flags = append(flags, "--drop=Users.fax")
	wantAll(t, m.cutOverData(0, "READY", append(flags, "--dry-run")...), "leaves them out: cache", "leaves them out: Users.fax")
	if out := m.syncData(0, "SUCCEEDED", flags...); strings.Contains(strings.ToLower(out), "warn") {
		t.Errorf("a harmless sync warns:\n%s", out)
	}
	m.cutOverData(0, "DONE", flags...)
	m.target.Expect(`SELECT * FROM "Users"`, "1|Ann|a|en")
	m.target.Expect("SELECT took::text, bird, k, count FROM jobs, migrations, locks, user_count", "00:00:02.5|stork|x|1")
	dbrig.Same(t, "the definitions of the target", before, definitionsOfApplication(m.target))
}

func TestDataOnlySyncWaitsForTheMigrationOfItsTarget(t *testing.T) {
	m := newDataOnlyMove(t, dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t))
	m.syncData(0, "SUCCEEDED", "--by=log", "--take-over")
	before := definitionsOfApplication(m.target)
	migration := []string{"ALTER TABLE plans ADD price int", "CREATE TABLE coupons (id int PRIMARY KEY)"}
	m.source.Exec(migration...).Exec("UPDATE plans SET price = id", "INSERT INTO coupons VALUES (1)", "INSERT INTO orders (n) VALUES (4)")
	wantAll(t, m.syncData(1, "has no column price", "--by=log"), "--drop plans.price", "the target has no table coupons", "--exclude coupons")
	m.syncData(2, "changes no definition", "--by=log", "--rebuild=plans")
	m.cutOverData(4, "only the source has these columns: plans.price", "--dry-run")
	m.wantEqualRows()
	dbrig.Same(t, "the definitions of the target", before, definitionsOfApplication(m.target))

	m.target.Exec(migration...)
	m.cutOverData(0, "DONE")
	m.source.Equals(m.target, "SELECT * FROM plans ORDER BY id", "SELECT * FROM coupons")
}

func TestDataOnlyMoveRefusesWhatMayChangeTheMeaningOfRows(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)}
	schema := []string{"CREATE TABLE roles (id int PRIMARY KEY, name text)", "CREATE TABLE users (id int PRIMARY KEY, role int REFERENCES roles)",
		"CREATE TABLE settings (k text PRIMARY KEY)", "CREATE SEQUENCE tickets", "CREATE SCHEMA archive", "CREATE TABLE archive.users (id int)"}
	m.source.Exec(schema...).Exec("INSERT INTO roles VALUES (1, 'guest')", "INSERT INTO users VALUES (1, 1)", "INSERT INTO settings VALUES ('old')",
		"SELECT setval('tickets', 50)", "SELECT lo_from_bytea(4242, 'bytes')")
	m.target.Exec(schema...).Exec("INSERT INTO roles VALUES (1, 'admin')", "INSERT INTO settings VALUES ('new')", "ALTER TABLE users ADD search text",
		"CREATE SEQUENCE stream", "CREATE SEQUENCE role_ids", "ALTER TABLE roles ALTER id SET DEFAULT nextval('role_ids')", "CREATE TABLE heir () INHERITS (users)",
		"CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN new.search = new.id; RETURN new; END'",
		"CREATE TRIGGER fill BEFORE INSERT ON users FOR EACH ROW EXECUTE FUNCTION fill()")
	wantAll(t, m.cutOverData(4, "REFUSED", "--exclude=roles,settings"),
		"moved rows refer to the kept tables: roles", "moves no rows from the schemas: archive", "a trigger may fill the extra columns: users.search",
		"these counters: stream\n", "other tables inherit from it")
	m.target.Exec("DROP TABLE heir")

	m.cutOverData(0, "DONE", "--exclude=settings", "--take-over", "--accept-missing=schemas,extra,counters")
	m.target.Expect("SELECT name, k, nextval('tickets'), convert_from(lo_get(4242), 'UTF8') FROM users JOIN roles ON roles.id = role, settings", "guest|new|51|bytes")
	m.target.Expect("SELECT nextval('role_ids')", "2")
	dbrig.Same(t, "the tables of weft", []string{"_weft_cutover"}, ownTables(m.target))
}

func TestIntervalsOfSQLAlchemyGoBothWays(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewSQLite(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE runs (id integer PRIMARY KEY, took datetime)", `INSERT INTO runs (took) VALUES (NULL), ('1970-01-01 00:00:00.000000'),
		('1970-01-01 00:00:10.000000'), ('1970-01-01 00:00:02.500000'), ('1970-01-02 00:00:00.000000'), ('1971-01-01 01:00:00.000001'), ('1969-12-31 23:59:59.000000')`)
	m.target.Exec("CREATE TABLE runs (id int PRIMARY KEY, took interval)")
	m.syncData(0, "7 inserted")
	m.syncData(0, "7 unchanged")
	m.target.Expect("SELECT (extract(epoch FROM took) * 1e6)::bigint FROM runs WHERE id > 1 ORDER BY id", "0", "10000000", "2500000", "86400000000", "31539600000001", "-1000000")

	back := move{m.User, m.target, dbrig.NewMariaDB(t).Exec("CREATE TABLE runs (id int PRIMARY KEY, took datetime(6))")}
	back.source.Exec("INSERT INTO runs VALUES (8, '-1.5 seconds'), (9, '30 hours')")
	back.syncData(0, "9 inserted")
	dbrig.Same(t, "the microseconds", back.source.Rows("SELECT (extract(epoch FROM took) * 1e6)::bigint FROM runs ORDER BY id"),
		back.target.Rows("SELECT timestampdiff(MICROSECOND, '1970-01-01', took) FROM runs ORDER BY id"))
	back.source.Exec("INSERT INTO runs VALUES (10, '1 month')")
	back.syncData(3, "--column runs.took=EXPRESSION")
}
