package sqlite

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
)

func TestForeignKeysOfEachScope(t *testing.T) {
	w, err := newFile(t, `CREATE TABLE "PÄ" (a int, b int, PRIMARY KEY (b, a))`,
		`CREATE TABLE t (id integer PRIMARY KEY, code int UNIQUE, boss int REFERENCES T (CODE) ON UPDATE CASCADE, x int, y int,
			FOREIGN KEY (y, x) REFERENCES "pÄ" ON DELETE SET NULL)`,
		"CREATE TABLE child (t int REFERENCES t, lost int REFERENCES missing)").writer(`{"table": "t", "session": "PRAGMA foreign_keys = ON"}`)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	session, err := w.(*sqldriver.Writer).DB.Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const (
		details = sqlcatalog.WithReferences | sqlcatalog.WithActions | sqlcatalog.WithSession
		lost    = "0: child[lost] to missing[] /"
		up      = "1: child[t] to t[id] /"
		pair    = "0: t[y x] to pÄ[b a] SET NULL/"
		self    = "1: t[boss] to T[CODE] /CASCADE"
	)
	table := sqlconn.Table{Name: "t"}
	for scope, want := range map[sqlcatalog.KeyScope][]string{
		sqlcatalog.AllKeys(details):                                {lost, up, pair, self},
		sqlcatalog.KeysFrom(table, details):                        {pair, self},
		sqlcatalog.KeysFrom(table, details|asDeclared):             {"0: t[y x] to PÄ[b a] SET NULL/", "1: t[boss] to t[code] /CASCADE"},
		sqlcatalog.KeysTo(table, details):                          {up, self},
		sqlcatalog.KeysTouching(sqlconn.Table{Name: "T"}, details): {up, pair, self},
		sqlcatalog.KeysInSchema("", "CHILD", details):              {lost, up},
	} {
		keys, err := readForeignKeys(t.Context(), session.Query, scope)
		var got []string
		for _, k := range keys.Checked() {
			got = append(got, fmt.Sprintf("%s: %s%v to %s%v %s/%s", k.Name, k.Child, k.Columns, k.Parent, k.References, k.OnDelete, k.OnUpdate))
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%+v: %v\n%s", scope, err, diff)
		}
	}

	// The note of a suspended key must name its parent as the order of the tables does.
	lineage, err := readLineage(t.Context(), session, table)
	if diff := cmp.Diff(sqlcatalog.Lineage{ID: "t", Parents: []string{"pÄ"}}, lineage); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
	suspended, err := suspendableKeys(t.Context(), session, table)
	if err != nil || len(suspended) != 2 || suspended[0].Parent != "pÄ" || suspended[0].ClosesCycle || !suspended[1].ClosesCycle {
		t.Errorf("got %+v, %v", suspended, err)
	}
}
