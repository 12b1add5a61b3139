package postgresql

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// A table is copied into one like it: with generated columns, which nobody can write,
// and with columns whose names differ by case alone.
func TestCopyBetweenEqualTables(t *testing.T) {
	s := newSchema(t)
	s.exec(`CREATE TABLE source (g int GENERATED ALWAYS AS ("userId" + 1) STORED, "userId" int, userid int PRIMARY KEY, "UserID" text, m money, i interval(0))`,
		`INSERT INTO source ("userId", userid, "UserID", m, i) VALUES (100, 7, 'x', 1234.56::numeric::money, '1 day 2 s'), (NULL, 8, NULL, NULL, NULL)`)
	want := s.rows("SELECT * FROM source ORDER BY userid")
	for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX} {
		for name, settings := range map[string]string{"insert": `"writeMode": "insert"`, "update": `"writeMode": "update"`, "key": `"writeMode": "update", "updateKey": ["userid"]`,
			"replace": `"writeMode": "replace", "column": ["*"]`, "staging": `"mode": "staging"`} {
			s.exec("DROP TABLE IF EXISTS target", "CREATE TABLE target (LIKE source INCLUDING ALL)")
			r := s.reader(`{"table": "source", "column": ["*"]}`, func(setup *plugins.Setup) { setup.Dialect = dialect })
			setup := s.setup()
			setup.Run, setup.Dialect = string(dialect)+name, dialect
			made, err := NewWriter(s.writerConfig(`{"table": "target", `+settings+`}`), setup)
			if err != nil {
				t.Fatal(err)
			}
			copyAll(t, r, r.Setup.Columns, made.(*sqltarget.Writer))
			if diff := cmp.Diff(want, s.rows("SELECT * FROM target ORDER BY userid")); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", dialect, settings, diff)
			}
		}
	}
}

// copyAll moves all rows as one unit.
func copyAll(t *testing.T, r plugins.Reader, columns []plugins.Column, w *sqltarget.Writer) {
	t.Helper()
	b := plugins.NewBatch(columns)
	if err := errors.Join(r.Open(t.Context(), whole()[0], ""), r.Read(t.Context(), b)); err != nil {
		t.Fatal(err)
	}
	if refused := sqlwritetest.Move(t, w, columns, b); len(refused) > 0 {
		t.Errorf("refused %+v", refused)
	}
}

// A pooler gives a connection that the writer has closed to somebody else.
func TestConnectionIsLeftAsFound(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE t (id int PRIMARY KEY, s text)")
	n := s.begin("r1", "id s", `{"table": "t", "writeMode": "update"}`)
	n.write("1|x")
	n.seal()
	sessionOf(t, n.w).discard()
	rows, err := sessionOf(t, n.w).Query(t.Context(), "SELECT current_setting('application_name'), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()), "+
		"to_regclass('pg_temp.weft_incoming'), (SELECT count(*) FROM pg_settings WHERE source = 'session')")
	if err != nil {
		t.Fatal(err)
	}
	if sqlconn.Text(rows[0][1]) != "0" || rows[0][2] != nil || sqlconn.Text(rows[0][3]) != "0" {
		t.Errorf("locks %s, table %q, settings %s", sqlconn.Text(rows[0][1]), sqlconn.Text(rows[0][2]), sqlconn.Text(rows[0][3]))
	}
}

// A domain, of another domain too, and an array of one round as their base type does.
func TestDomainsDoNotRound(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE DOMAIN span AS interval(0)", "CREATE DOMAIN span2 AS span", "CREATE DOMAIN amount AS numeric(5,1)", "CREATE DOMAIN amount2 AS amount")
	for typ, value := range map[string]string{"span": "00:00:01.6", "span2": "00:00:01.6", "amount": "1.25", "amount2": "1.25", "amount[]": "{1.25}", "amount2[]": "{1.25}", "span2[]": "{00:00:01.6}"} {
		s.exec("DROP TABLE IF EXISTS t", "CREATE TABLE t (id int, v "+typ+")")
		n := s.begin("r"+typ, "id v", `{"table": "t"}`)
		good := strings.NewReplacer(".25", ".5", ".6", "").Replace(value)
		if diff := cmp.Diff([]string{"1 v precision"}, n.write("1|"+good, "2|"+value, "3|NULL")); diff != "" {
			t.Errorf("%s: refused (-want +got):\n%s", typ, diff)
		}
		n.seal()
	}
}

// Map, which runs before preSql, finds a missing permission on a column of the job.
func TestColumnPermissions(t *testing.T) {
	s := newSchema(t)
	user := "seller_" + s.name
	s.exec("CREATE TABLE goods (id int PRIMARY KEY, price int, other int)", "CREATE USER "+user+" PASSWORD 'p'",
		"GRANT SELECT, DELETE, INSERT (id), UPDATE (id) ON goods TO "+user)
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "price", Kind: plugins.KindInt64}}
	for _, step := range [][2]string{{"insert", "INSERT"}, {"update", "UPDATE"}} {
		w := s.newWriter(step[0], `{"table": "goods", "exactlyOnce": false, "preSql": "DELETE FROM goods", "password": "p", "username": "`+user+`", "writeMode": "`+step[0]+`"}`)
		if _, _, err := w.Map(t.Context(), columns); plugins.ReasonOf(err) != plugins.ReasonPermission || !strings.Contains(err.Error(), "price") {
			t.Errorf("without %s on price: %v", step[1], err)
		}
		w.Close()
		s.exec("GRANT " + step[1] + " (price) ON goods TO " + user)
		b := plugins.NewBatch(columns)
		b.Columns[0].AppendInt(1)
		b.Columns[1].AppendInt(2)
		b.EndRow(16)
		if refused := sqlwritetest.Move(t, w, columns, b); len(refused) > 0 {
			t.Errorf("with %s on price: refused %+v", step[1], refused)
		}
	}
}
