package postgresql

import (
	"fmt"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

func TestListsOfASchemaAgreeWithSingleTables(t *testing.T) {
	s := newSchema(t)
	session := s.connectToLinkedTables()
	s.exec("CREATE TABLE other.t (id int REFERENCES public.t)")
	for schema, names := range map[string][]string{"": {"t", "child", "parted"}, "other": {"t", "P"}} {
		lineages, err := listLineages(t.Context(), session, schema)
		if err != nil || len(lineages) != len(names) {
			t.Fatalf("lineages in %q: %v, %v", schema, lineages, err)
		}
		identities, err := listIdentities(t.Context(), session, schema)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			table := sqlconn.Table{Schema: schema, Name: name}
			want, err := readLineage(t.Context(), session, table)
			slices.Sort(want.Parents)
			slices.Sort(lineages[name].Parents)
			if err != nil || fmt.Sprint(lineages[name]) != fmt.Sprint(want) {
				t.Errorf("lineage of %s: %v, want %v, %v", table, lineages[name], want, err)
			}
			place, err := ddl{}.Locate(t.Context(), session.Query, table)
			if err != nil || identities[name] != place.Identity {
				t.Errorf("identity of %s: %q, want %q, %v", table, identities[name], place.Identity, err)
			}
		}
	}
}
