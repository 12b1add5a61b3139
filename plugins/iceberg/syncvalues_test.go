//go:build long

package iceberg_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncChangesNoValue(t *testing.T) {
	syncrig.New(t, &program, newTable(t).url()).ProveLongNumbers()
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url())
	remake(u, "id INTEGER PRIMARY KEY, v INTEGER", "(1, 1067)")
	u.Sync().Want(t, 0)
	remake(u, "id INTEGER PRIMARY KEY, v TEXT", "(1, '01067')")
	u.Sync().Want(t, 0)
	tb.has(`[1,"01067"]`)
}

func TestSyncChangesNoValueInAList(t *testing.T) {
	tb := newTable(t, `create 2, {"id":"long","v":["int"]}`)
	source := newTable(t, `create 2, {"id":"long","v":["string"]}`, `rows [1,["007"]]`, "commit")
	wantFailure(t, "--column 'v=cast(v as string)'", tb.syncFrom(source))
	tb.syncs(`[1,0,0,0]`, source, "--column", "v=cast(v as string)")
	tb.has(`[1,[7]]`)
	tb.diff(source).Want(t, 4)
	tb.syncs(`[1,0,1,0]`, source, rebuild)
	tb.has(`[1,["007"]]`)
}
