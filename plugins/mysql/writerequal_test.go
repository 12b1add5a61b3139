package mysql

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// A table is copied into one like it, with invisible columns, which SELECT * leaves
// out, and generated ones, which it has and nobody can write.
func TestCopyBetweenEqualTables(t *testing.T) { onServers(t, testCopyBetweenEqualTables) }

func testCopyBetweenEqualTables(t *testing.T, s *schema, _ bool) {
	invisible := pick.If(s.isMySQL57(), "", "my_row_id bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY, ")
	s.exec("CREATE TABLE source ("+invisible+"g int AS (a + 1) STORED, a int, v varchar(9) AS (CONCAT(b, '!')) VIRTUAL, b varchar(8), k int UNIQUE)",
		"INSERT INTO source (a, b, k) VALUES (5, 'x', 1), (6, NULL, 2)")
	want := s.rows("SELECT * FROM " + s.name + ".source ORDER BY k")
	for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX} {
		for _, settings := range []string{`"writeMode": "insert"`, `"writeMode": "update"`, `"writeMode": "replace", "column": ["*"]`, `"mode": "staging"`} {
			s.exec("DROP TABLE IF EXISTS target", "CREATE TABLE target LIKE source")
			change := func(setup *plugins.Setup) { setup.Dialect = dialect }
			r := s.reader(`{"table": "source", "column": ["*"]}`, change)
			setup := s.setup()
			setup.Run, setup.Dialect = string(dialect)+strings.Trim(settings, `"`)[:9], dialect
			made, err := NewWriter(s.writerConfig(`{"table": "target", `+settings+`}`), setup)
			if err != nil {
				t.Fatal(err)
			}
			w := made.(*sqltarget.Writer)
			copyAll(t, r, r.Setup.Columns, w)
			if diff := cmp.Diff(want, s.rows("SELECT * FROM "+s.name+".target ORDER BY k")); diff != "" {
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
