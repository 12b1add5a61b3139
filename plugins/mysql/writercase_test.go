package mysql

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

func TestKeyInAnotherCaseIsDirty(t *testing.T) { onServers(t, testKeyInAnotherCaseIsDirty) }

func testKeyInAnotherCaseIsDirty(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE source (k varchar(2) COLLATE utf8mb4_bin PRIMARY KEY, v int)", "INSERT INTO source VALUES ('DE', 1), ('FR', 2), ('de', 3)",
		"CREATE TABLE target (k varchar(2) COLLATE utf8mb4_general_ci PRIMARY KEY, v int)", "INSERT INTO target VALUES ('FR', 0)")
	r, setup := s.reader(`{"table": "source"}`), s.setup()
	definition, err := r.Define(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	setup.Columns, setup.Definition = r.Setup.Columns, definition
	w, err := NewWriter(s.writerConfig(`{"table": "target", "writeMode": "update"}`), setup)
	b := plugins.NewBatch(setup.Columns)
	if err := errors.Join(err, r.Open(t.Context(), whole()[0], ""), r.Read(t.Context(), b)); err != nil {
		t.Fatal(err)
	}
	if refused := sqlwritetest.Move(t, w.(*sqltarget.Writer), setup.Columns, b); len(refused) != 1 || refused[0].Code != plugins.RowDuplicate {
		t.Errorf("refused %+v", refused)
	}
	if diff := cmp.Diff([][]string{{"DE", "1"}, {"FR", "2"}}, s.rows("SELECT k, v FROM "+s.name+".target ORDER BY k")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
