package mysql

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

func TestListsOfASchemaAgreeWithSingleTables(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE parent (id int PRIMARY KEY, `größe` enum('ä', 'b') NOT NULL)",
		"CREATE TABLE child (id int PRIMARY KEY, boss int, FOREIGN KEY (id) REFERENCES parent (id), FOREIGN KEY (boss) REFERENCES child (id))")
	w, err := s.newWriter("run", `{"table": "child"}`)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	session := sessionOf(t, w)
	for _, schema := range []string{"", s.name} {
		lineages, err := listLineages(t.Context(), session, schema)
		if err != nil || len(lineages["child"].Parents) != 1 {
			t.Fatalf("lineages: %v, %v", lineages, err)
		}
		identities, err := listIdentities(t.Context(), session, schema)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"parent", "child"} {
			table := sqlconn.Table{Schema: schema, Name: name}
			want, err := readLineage(t.Context(), session, table)
			if err != nil || fmt.Sprint(lineages[name]) != fmt.Sprint(want) {
				t.Errorf("lineage of %s: %v, want %v, %v", table, lineages[name], want, err)
			}
			place, err := ddl{}.Locate(t.Context(), session.Query, table)
			if err != nil || identities[name] != place.Identity && !session.family.IsRelative() {
				t.Errorf("identity of %s: %q, want %q, %v", table, identities[name], place.Identity, err)
			}
		}
	}
}
