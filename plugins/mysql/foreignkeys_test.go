package mysql

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Each combination of details reads another view of information_schema.
func TestForeignKeysOfEachScope(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE p (a int, b int, PRIMARY KEY (b, a))",
		`CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, boss int, x int, y int, UNIQUE KEY pair (y, x),
			CONSTRAINT self FOREIGN KEY (boss) REFERENCES t (code) ON DELETE NO ACTION ON UPDATE CASCADE,
			CONSTRAINT pair FOREIGN KEY (y, x) REFERENCES p (b, a) ON DELETE SET NULL ON UPDATE RESTRICT)`,
		"CREATE TABLE child (t int, CONSTRAINT up FOREIGN KEY (t) REFERENCES t (id) ON DELETE CASCADE ON UPDATE NO ACTION)")
	w, err := s.newWriter("run", `{"table": "t"}`)
	if err != nil {
		t.Fatal(err)
	}
	session, table := sessionOf(t, w), sqlconn.Table{Name: "t"}
	const columns, actions = sqlcatalog.WithReferences, sqlcatalog.WithParent | sqlcatalog.WithActions
	for scope, want := range map[sqlcatalog.KeyScope][]string{
		sqlcatalog.KeysFrom(table, columns):                          {"pair: t[y x] to p[b a] /", "self: t[boss] to t[code] /"},
		sqlcatalog.KeysFrom(table, actions):                          {"pair: t[] to p[] SET NULL/RESTRICT", "self: t[] to t[] /CASCADE"},
		sqlcatalog.KeysTo(table, columns|actions):                    {"up: child[t] to t[id] CASCADE/", "self: t[boss] to t[code] /CASCADE"},
		sqlcatalog.KeysTouching(table, columns):                      {"up: child[t] to t[id] /", "pair: t[y x] to p[b a] /", "self: t[boss] to t[code] /"},
		sqlcatalog.KeysInSchema("", "child", columns):                {"up: child[t] to t[id] /"},
		sqlcatalog.KeysFrom(sqlconn.Table{Name: "missing"}, columns): nil,
	} {
		keys, err := targetForeignKeys(t.Context(), session, scope)
		var got []string
		for _, k := range keys {
			got = append(got, fmt.Sprintf("%s: %s%v to %s%v %s/%s", k.Name, k.Child.Name, k.Columns, k.Parent.Name, k.References, k.OnDelete, k.OnUpdate))
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%+v: %v\n%s", scope, err, diff)
		}
	}

	lineage, err := readLineage(t.Context(), session, table)
	if diff := cmp.Diff(sqlcatalog.Lineage{ID: s.name + ".t", Parents: []string{s.name + ".p"}}, lineage); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}
