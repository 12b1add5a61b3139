package sqlcatalog

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// A catalog that sorts without regard to case mixes the rows of the tables t and T.
func TestMergeColumnsKeepsKeysApart(t *testing.T) {
	key := func(table string, columns ...string) ForeignKey {
		return ForeignKey{Name: "1", Child: sqlconn.Table{Name: table}, Columns: columns}
	}
	got := MergeColumns(ForeignKeys{key("t", "a"), key("T", "x"), key("t", "b"), key("T", "y")})
	if diff := cmp.Diff(ForeignKeys{key("t", "a", "b"), key("T", "x", "y")}, got); diff != "" {
		t.Error(diff)
	}
}

func TestLineageHasEachCheckedParentOnce(t *testing.T) {
	to := func(parent string, isChecked bool) ForeignKey {
		return ForeignKey{Child: sqlconn.Table{Name: "t"}, Parent: sqlconn.Table{Name: parent}, IsChecked: isChecked}
	}
	keys := ForeignKeys{to("p", true), to("t", true), to("p", true), to("unchecked", false), to("", true), to("q", true)}
	if diff := cmp.Diff(Lineage{ID: "t", Parents: []string{"p", "q"}}, LineageOf("t", keys, sqlconn.Table.String)); diff != "" {
		t.Error(diff)
	}
}
