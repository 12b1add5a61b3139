package postgresql

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

func TestKeptPlansReadTheCurrentCatalog(t *testing.T) {
	s := newSchema(t)
	names := []string{"t", `it's to_regclass('t')\`}
	for _, name := range names {
		s.exec("CREATE TABLE " + quote(name) + " ()")
	}
	connected, err := s.newWriter("run", `{"table": "t"}`).DB.Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	session := connected.(*writeSession)
	added := 0
	addColumns := func(count int) {
		t.Helper()
		for range count {
			added++
			table := sqlconn.Table{Name: names[added%len(names)]}
			column := fmt.Sprint("c", added)
			if _, err := session.Exec(t.Context(), "ALTER TABLE "+table.Quoted(quotes)+" ADD "+column+" int"); err != nil {
				t.Fatal(err)
			}
			columns, err := readColumns(t.Context(), session.Query, regclass(table), basics)
			if err != nil || len(columns) == 0 || columns[len(columns)-1].Name != column {
				t.Fatalf("%s lacks %s: %v", table, column, err)
			}
			printed, err := readPrinted(t.Context(), session.Query, session.flavor, table)
			if err != nil || printed.column(column).Name == "" {
				t.Fatalf("the printed table %s lacks %s: %v", table, column, err)
			}
		}
	}
	expectPrepared := func(want string) {
		t.Helper()
		got, err := sqlconn.FirstValue(session.Query(t.Context(), "SELECT string_agg(name, ' ' ORDER BY name) FROM pg_prepared_statements"))
		if got != want || err != nil {
			t.Errorf("prepared: %q, %v; want %q", got, err, want)
		}
	}
	addColumns(4)
	expectPrepared("weft_catalog_1 weft_catalog_2")
	addColumns(usesOfPlan)
	expectPrepared("weft_catalog_3 weft_catalog_4")
	if err := session.ExecJobSQL(t.Context(), "deallocate all"); err != nil {
		t.Fatal(err)
	}
	addColumns(4)
	expectPrepared("weft_catalog_5 weft_catalog_6")
}
