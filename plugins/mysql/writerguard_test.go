package mysql

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

func TestNamedKeyDecidesWhichRowIsUpdated(t *testing.T) {
	onServers(t, testNamedKeyDecidesWhichRowIsUpdated)
}

// Sixteen rows make a prepared statement, and the search for the dirty one sends texts.
func testNamedKeyDecidesWhichRowIsUpdated(t *testing.T, s *schema, _ bool) {
	for _, key := range []string{"int", "varchar(9)", "decimal(5,2)", "bit(8)"} {
		for dialect, want := range map[plugins.Dialect]string{plugins.DialectNative: "99", plugins.DialectFlinkX: "16"} {
			s.exec("DROP TABLE IF EXISTS source, target", "CREATE TABLE source (id "+key+" PRIMARY KEY, u int UNIQUE, v int)", "CREATE TABLE target LIKE source",
				"INSERT INTO source SELECT a * 4 + b + 1, a * 4 + b + 1, 1 FROM (SELECT 0 a UNION SELECT 1 UNION SELECT 2 UNION SELECT 3) x, (SELECT 0 b UNION SELECT 1 UNION SELECT 2 UNION SELECT 3) y",
				"INSERT INTO target VALUES (1, 1, 0), (99, 16, 0)")
			r, setup := s.reader(`{"table": "source"}`), s.setup()
			setup.Run, setup.Dialect = string(dialect)+key[:3], dialect
			w, err := NewWriter(s.writerConfig(`{"table": "target", "writeMode": "update", "updateKey": ["ID"]}`), setup)
			if err == nil {
				err = r.Open(t.Context(), whole()[0], "")
			}
			b := plugins.NewBatch(r.Setup.Columns)
			if err == nil {
				err = r.Read(t.Context(), b)
			}
			if err != nil {
				t.Fatal(err)
			}
			refused := sqlwritetest.Move(t, w.(*sqltarget.Writer), r.Setup.Columns, b)
			if len(refused) != pick.If(dialect == plugins.DialectNative, 1, 0) || len(refused) > 0 && refused[0].Code != plugins.RowDuplicate {
				t.Errorf("%s, %s: refused %+v", key, dialect, refused)
			}
			if diff := cmp.Diff([][]string{{want}}, s.rows("SELECT CAST(id + 0 AS SIGNED) FROM "+s.name+".target WHERE u = 16 OR v = 0")); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", key, dialect, diff)
			}
		}
	}
}
