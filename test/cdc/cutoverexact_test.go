//go:build long

package cdc

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// toPostgres returns a move of some tables from MariaDB to PostgreSQL.
func toPostgres(t *testing.T, statements ...string) move {
	return move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t).Exec(statements...), dbrig.NewLoggedPostgres(t)}
}

func (m move) wantNone(out string, words ...string) {
	m.T.Helper()
	for _, word := range words {
		if strings.Contains(out, word) {
			m.T.Errorf("the output has %q:\n%s", word, out)
		}
	}
}

// columnsOf returns a query for the columns of a database, as "table.column". It leaves out the tables of weft.
func columnsOf(d *dbrig.Database, condition string) string {
	schema := map[string]string{"mysql": "DATABASE()", "postgresql": "'public'"}[d.Plugin]
	return "SELECT concat(table_name, '.', column_name) FROM information_schema.columns WHERE table_schema = " + schema +
		" AND left(table_name, 6) <> '_weft_' AND " + condition + " ORDER BY 1"
}

func (m move) wantSameColumns() {
	m.T.Helper()
	m.target.Expect(columnsOf(m.target, "true"), m.source.Rows(columnsOf(m.source, "true"))...)
}

func TestCutoverRefusesWhatPruneCanStillDrop(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		m.source.Exec("CREATE TABLE person (id int PRIMARY KEY, token int)", "CREATE TABLE gone (id int PRIMARY KEY)", "CREATE TABLE post (id int PRIMARY KEY)",
			"INSERT INTO person VALUES (1, 7)")
		m.sync(0, "SUCCEEDED")
		m.wantNone(m.cutOver(0, "READY", "--dry-run"), "stale")
		m.source.Exec("ALTER TABLE person DROP token", "DROP TABLE gone", "ALTER TABLE post RENAME TO article")
		m.sync(0, "stale")
		for _, flags := range [][]string{{"--dry-run"}, {"--prepare"}, nil} {
			out := m.cutOver(4, "add --prune", flags...)
			for _, want := range []string{"gone, ", "post; stale columns: person.token"} {
				if !strings.Contains(out, want) {
					t.Errorf("%q does not name %q:\n%s", flags, want, out)
				}
			}
		}
		m.cutOver(4, "--accept-missing=stale-tables keeps", "--dry-run", "--accept=person.token")
		m.cutOver(0, "READY", "--dry-run", "--accept-missing=stale")
		m.cutOver(0, "the cut-over will drop stale tables", "--dry-run", "--prune")
		m.cutOver(4, "--prune would drop what you have accepted", "--prune", "--accept=person.token")
		m.target.Expect("SELECT token FROM person", "7")
		m.wantNone(m.cutOver(0, "--every 1s --prune", "--prune", "--reverse"), "stale")
		m.wantSameColumns()

		back := move{m.User, m.target, m.source}
		back.source.Exec("ALTER TABLE journal DROP n", "DROP TABLE article")
		back.sync(0, "SUCCEEDED", "--prune")
		back.wantSameColumns()
	})
}

func TestCutoverKeepsAcceptedAndOwnColumns(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE t (id int PRIMARY KEY, kept int, removed int)", "INSERT INTO t VALUES (1, 7, 8)")
	m.sync(0, "SUCCEEDED")
	m.target.Exec("ALTER TABLE t ADD own int", "CREATE TABLE mine (id int)")
	m.source.Exec("ALTER TABLE t DROP kept, DROP removed")
	m.sync(0, "stale")
	m.target.Exec("ALTER TABLE t DROP removed")
	m.cutOver(4, "dropped: stale columns: t.kept\n")
	m.wantNone(m.cutOver(0, "DONE", "--accept=t.kept", "--reverse"), "--prune")
	m.target.Expect(columnsOf(m.target, "true"), "mine.id", "t.id", "t.kept", "t.own")
}

func TestCutoverBackKeepsTheColumnsOfAnOriginal(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 7)")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "DONE", "--prune", "--reverse")
	back := move{m.User, m.target, m.source}
	back.source.Exec("ALTER TABLE t DROP n")
	back.sync(0, "SUCCEEDED", "--prune")
	back.cutOver(0, "DONE", "--prune", "--accept-missing=stale")
	back.target.Expect(columnsOf(back.target, "true"), "t.id", "t.n")
}

func TestCutoverRefusesAStaleSequenceAndAMassDrop(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	m.source.Exec("CREATE SEQUENCE numbers")
	names := []string{"a", "b", "c", "d", "e"}
	for _, name := range names {
		m.source.Exec("CREATE TABLE " + name + " (id int PRIMARY KEY)")
	}
	m.sync(0, "SUCCEEDED")
	m.source.Exec("DROP SEQUENCE numbers", "DROP TABLE "+strings.Join(names, ", "))
	m.sync(0, "stale")
	m.cutOver(4, "stale sequences: public.numbers", "--dry-run")
	m.cutOver(4, "--prune would drop 5 of the 7 tables", "--dry-run", "--prune")
	m.cutOver(0, "READY", "--dry-run", "--prune", "--allow-mass-delete")
	m.wantNone(m.cutOver(0, "DONE", "--prune", "--allow-mass-delete"), "stale")
	m.target.Expect("SELECT count(*) FROM pg_class WHERE relname = 'numbers'", "0")
}

// indexesOf returns a query for the indexes of a table in PostgreSQL. It leaves out a key that the server has named.
func indexesOf(table string) string {
	return "SELECT indexname FROM pg_indexes WHERE tablename = '" + table + "' AND indexname <> '" + table + "_pkey' ORDER BY 1"
}

func TestRenamedTableKeepsTheNamesOfItsIndexes(t *testing.T) {
	for name, flags := range map[string][]string{"with prune": {"--prune"}, "without prune": nil} {
		t.Run(name, func(t *testing.T) {
			m := toPostgres(t, "CREATE TABLE post (id int PRIMARY KEY, n int, u int, KEY by_n (n), UNIQUE KEY one_u (u))", "INSERT INTO post VALUES (1, 1, 1)")
			m.sync(0, "SUCCEEDED", flags...)
			for _, rename := range [][2]string{{"post", "article"}, {"article", "post"}, {"post", "article"}} {
				m.source.Exec("RENAME TABLE " + rename[0] + " TO " + rename[1])
				m.wantNone(m.Says(0, "SUCCEEDED", append([]string{"sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"}, flags...)...), "is taken")
				m.target.Expect(indexesOf(rename[1]), "by_n", "one_u")
			}
			m.cutOver(0, "DONE", "--prune")
			m.target.Exec("DROP INDEX by_n", "ALTER TABLE article DROP CONSTRAINT one_u")
		})
	}
}

func TestIndexGetsItsNameWhenTheOtherTableIsGone(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE post (id int PRIMARY KEY, n int, KEY by_n (n))")
	m.sync(0, "SUCCEEDED")
	m.source.Exec("CREATE TABLE article LIKE post")
	m.sync(0, "the name of an index is taken")
	m.cutOver(0, "READY", "--prepare", "--compare-all")
	m.target.Expect(indexesOf("post"), "by_n")
	m.source.Exec("DROP TABLE post") // the log has nothing for article, so that table has no run
	m.cutOver(0, "DONE", "--accept-missing=stale")
	m.target.Expect(indexesOf("article"), "by_n")
}

func TestRenamedTableOfSQLiteKeepsTheNameOfItsKey(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE post (id int NOT NULL, n int, CONSTRAINT pk_post PRIMARY KEY (id))", "CREATE INDEX by_n ON post (n)")
	u, target := dbrig.NewUser(t, nil), dbrig.NewPostgres(t)
	u.Says(0, "SUCCEEDED", "sync", source.URL(), target.URL(), "--with=schema")
	for _, rename := range [][2]string{{"post", "article"}, {"article", "post"}} {
		source.Exec("ALTER TABLE " + rename[0] + " RENAME TO " + rename[1])
		u.Says(0, "SUCCEEDED", "sync", source.URL(), target.URL(), "--with=schema")
		target.Expect(indexesOf(rename[1]), "by_n", "pk_post")
	}
}

func TestRenamedTableKeepsTheNamesOfItsConstraintsInMySQL(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedPostgres(t), dbrig.NewMySQL(t, dbrig.Shared.LoggedMySQL(t))}
	m.source.Exec("CREATE TABLE par (id int PRIMARY KEY)",
		"CREATE TABLE post (id int PRIMARY KEY, n int CONSTRAINT positive CHECK (n > 0), par int CONSTRAINT to_par REFERENCES par)")
	m.sync(0, "SUCCEEDED")
	for _, rename := range [][2]string{{"post", "article"}, {"article", "post"}} {
		m.source.Exec("ALTER TABLE " + rename[0] + " RENAME TO " + rename[1])
		m.sync(0, "SUCCEEDED")
		m.target.Expect("SELECT constraint_name FROM information_schema.table_constraints WHERE table_schema = DATABASE() AND table_name = '"+rename[1]+"' "+
			"AND constraint_type <> 'PRIMARY KEY' ORDER BY 1", "positive", "to_par")
	}
}

const requiredDates = "is_nullable = 'NO' AND column_name <> 'id'"

func TestDatesWithoutZerosKeepNotNull(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, a datetime(6) NOT NULL, b date NOT NULL, c timestamp NOT NULL DEFAULT now(), d date)"
	for name, first := range map[string]string{"new": "--with=schema", "existing": "--with=all"} {
		t.Run(name, func(t *testing.T) {
			m := toPostgres(t, table, "INSERT INTO t (id, a, b) VALUES (1, '2026-01-01', '2026-01-02')")
			m.wantNone(m.Says(0, "SUCCEEDED", "sync", m.source.URL(), m.target.URL(), "--by=log", first), "not-null")
			m.cutOver(0, "DONE")
			m.target.Expect(columnsOf(m.target, requiredDates), "t.a", "t.b", "t.c")
		})
	}
}

func TestZeroDateTakesNotNullFromItsColumn(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE t (id int PRIMARY KEY, early date NOT NULL, late datetime NOT NULL, streamed date NOT NULL, never date NOT NULL, "+
		"zero_default date NOT NULL DEFAULT 0)")
	const day = "'2026-01-01'"
	insert := func(values ...string) {
		m.source.Exec("INSERT INTO t VALUES (" + strings.Join(values, ", ") + ", " + day + ", " + day + ")")
	}
	insert("1", "0", day, day)
	m.wantNone(m.Says(0, "such as a zero date", "sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"), "refuses NULL")
	m.target.Expect(columnsOf(m.target, requiredDates), "t.late", "t.never", "t.streamed")
	insert("2", day, "0", day)
	m.sync(0, "SUCCEEDED")

	f := followAs(m.User, m.source, m.target, "--with=schema")
	f.awaitStream()
	insert("3", day, day, "0")
	insert("4", day, day, day)
	m.target.AwaitTrue("(SELECT count(*) FROM t) = 4")
	m.target.Expect("SELECT id FROM t WHERE num_nulls(early, late, streamed) = 1 ORDER BY id", "1", "2", "3")
	m.cutOver(4, "not-null constraints: t.early, t.late, t.streamed, t.zero_default")
	m.cutOver(0, "DONE", "--accept-missing=not-null,defaults")
	m.target.Expect(columnsOf(m.target, requiredDates), "t.never")
}

func TestJobThatForbidsSchemaChangesTakesALateZeroDate(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE t (id int PRIMARY KEY, day date NOT NULL)", "INSERT INTO t VALUES (1, '2026-01-01')")
	m.sync(0, "SUCCEEDED", "--writer=schemaChange=fail")
	m.source.Exec("INSERT INTO t VALUES (2, 0)")
	m.sync(0, "SUCCEEDED", "--writer=schemaChange=fail")
	m.target.Expect("SELECT id FROM t WHERE day IS NULL", "2")
}

func TestCutoverTakesTheChecksOfRenamedColumns(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewMariaDB(t)}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, a int CHECK (a > 0), doc json)", "ALTER TABLE t RENAME COLUMN a TO b, RENAME COLUMN doc TO body")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "READY", "--dry-run")
	m.cutOver(0, "DONE")
	m.wantRefusedByBoth("INSERT INTO t VALUES (1, 0, '1')", "INSERT INTO t VALUES (1, 1, '{')")
}

func TestFirstSyncBackAltersNoTable(t *testing.T) {
	newest := func(t *testing.T) *dbrig.Database {
		return dbrig.PostgresOn(t, dbrig.Shared.NewestPostgres(t)).Exec("CREATE PUBLICATION weft FOR ALL TABLES")
	}
	for name, sides := range map[string][2]func(*testing.T) *dbrig.Database{
		"upgrade": {dbrig.NewLoggedPostgres, newest}, "downgrade": {newest, dbrig.NewLoggedPostgres}, "same release": {newest, newest},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMove(t, sides[0](t), sides[1](t))
			m.source.Exec("CREATE TABLE items (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, o int NOT NULL REFERENCES orders, "+
				"name varchar(9) NOT NULL DEFAULT 'a' UNIQUE, n int CHECK (n > 0))", "CREATE INDEX ON items (lower(name))")
			m.sync(0, "SUCCEEDED")
			m.cutOver(0, "DONE", "--reverse")
			m.target.Exec("INSERT INTO orders (n) VALUES (4)", "INSERT INTO items (o) VALUES (1)")
			m.wantNone(m.Says(0, "SUCCEEDED", "sync", m.target.URL(), m.source.URL(), "--by=log", "--with=schema"), "altered")
			m.wantEqualRows()
		})
	}
}
