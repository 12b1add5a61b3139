package postgresql

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// A rounded field makes the row dirty in a native job. A DataX job counts it.
func TestRoundingOfCompositeFields(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TYPE item AS (note text, dropped int, n numeric(5,1))", "ALTER TYPE item DROP ATTRIBUTE dropped", "CREATE DOMAIN item2 AS item",
		"CREATE TYPE nest AS (one item2, many item[])", "CREATE TYPE dated AS (d date, s timestamp(0), u time, note text)",
		"CREATE TYPE mixed AS (r real, m money, v varchar(2), a numeric(5,1)[])")
	for i, c := range [][3]string{ // type, exact value, rounded value
		{"item", `(1.25,1.50)`, `(x,1.25)`},
		{"item2", `("a"",1.25)",15e-1)`, ` (a\,b,"125e-2") `},
		{"item[]", `{NULL,"(,)","(1.25,1)"}`, `[0:1]={"(\"a,b\",1.25)","(,1.35)"}`},
		{"nest", `("(1.25,1)",)`, `("(,1.25)",{})`},
		{"nest", `(,"{""(a,1.5)""}")`, `(,"{""(a,1.25)""}")`},
		{"dated", `("2024-01-02 00:00",,,today)`, `("2024-01-02 03:04",,,)`},
		{"dated", `(,2024-01-02 03:04:05.0,,)`, `(,2024-01-02 03:04:05.6,,)`},
		{"dated", `(,,03:04:05.123456,)`, `(,,03:04:05.1234567,)`},
		{"mixed", `(0.1,,,)`, `(16777217,,,)`},
		{"mixed", `(,"$1,000.25",,)`, `(,1.005,,)`},
		{"mixed", `(,,a ,)`, `(,,ab ,)`},
		{"mixed", `(,,,"{1,1.5}")`, `(,,,"{1,1.25}")`},
	} {
		s.exec("DROP TABLE IF EXISTS t", "CREATE TABLE t (id int, v "+c[0]+")")
		n := s.begin(fmt.Sprint("r", i), "id v", `{"table": "t"}`)
		if diff := cmp.Diff([]string{"2 v precision"}, n.write("1|NULL", "2|"+c[1], "3|"+c[2])); diff != "" {
			t.Errorf("%q: refused (-want +got):\n%s", c, diff)
		}
		n.finish(n.seal())
		if got := s.number("SELECT COUNT(*) FROM t"); got != 2 {
			t.Errorf("%q: %d rows, want 2", c, got)
		}

		setup := s.setup()
		setup.Run, setup.Dialect = fmt.Sprint("datax", i), plugins.DialectDataX
		w, err := NewWriter(s.writerConfig(`{"table": "t"}`), setup)
		if err != nil {
			t.Fatal(err)
		}
		b := n.batch("4|NULL", "5|"+c[1], "6|"+c[2])
		refused := sqlwritetest.Move(t, w.(*sqltarget.Writer), n.columns, b)
		if got := b.Adjusted.Count(nil); len(got) != 1 || got[0].Values != 1 || got[0].Before == "" || s.number("SELECT COUNT(*) FROM t") != 5 {
			t.Errorf("%q in DataX: adjusted %v, refused %v; want all rows and one adjusted value", c, got, refused)
		}
	}
}
