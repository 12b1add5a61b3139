//go:build long

package iceberg_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func (tb *table) hasTypes(want string) {
	tb.t.Helper()
	m := tb.metadata()
	if got := m.Get("schemas.#(schema-id==" + m.Get("current-schema-id").Raw + ").fields.#.type").Raw; got != want {
		tb.t.Fatalf("the table has the types %s, want %s", got, want)
	}
}

func TestChosenTypesStayUntilTheyEnd(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url())
	remake(u, "id INTEGER PRIMARY KEY, flag TINYINT, n INTEGER", "(1, 1, 7)")
	u.Fails("no type of Iceberg", "--type=n=decimal(50,2)")
	u.Sync("--type=tinyint=boolean", "--type=n=DECIMAL(9, 2)").Want(t, 0)
	u.Sync(rebuild).Want(t, 0)
	tb.hasTypes(`["long","boolean","decimal(9, 2)"]`)

	remake(u, "id INTEGER PRIMARY KEY, flag INTEGER, n INTEGER", "(1, 3, 7)")
	u.Sync("--type=tinyint=boolean").Want(t, 0)
	u.Exec("UPDATE t SET n = 2000000000")
	u.Fails("--type 'column n=auto'")
	u.Sync("--type=column n=auto").Want(t, 0)
	tb.has(`[1,3,2000000000]`)
}

func TestRebuildKeepsTheTypesOfTheUser(t *testing.T) {
	source := newTable(t, `create 2, {"id":"int","u":"string","code":"string"}`, `rows [1,"00000000-0000-0000-0000-000000000001","007"]`, "commit")
	tb := newTable(t, `create 2, {"id":"long","u":"uuid","code":"int"}`)
	for range 2 {
		tb.copyFrom(source, "--replace", "--rebuild=*").Want(t, 0)
		tb.hasTypes(`["long","uuid","string"]`)
	}
	tb.copyFrom(source, "--replace", "--type=*=auto").Want(t, 0)
	tb.hasTypes(`["int","string","string"]`)
}
