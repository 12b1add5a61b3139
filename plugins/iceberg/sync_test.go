//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func (tb *table) syncFrom(source *table, flags ...string) rig.Ran {
	return tb.weft(append([]string{"sync", "-o", "json", source.url(), tb.url()}, flags...)...)
}

// wantChanges expects the numbers of inserted, updated, deleted and unchanged rows.
func wantChanges(t *testing.T, want string, ran rig.Ran) {
	t.Helper()
	ran.Want(t, 0)
	if got := gjson.Get(ran.Stdout, "changes.[inserted,updated,deleted,unchanged]").Raw; got != want {
		t.Fatalf("the changes are %s, want %s\n%s", got, want, ran.Stderr)
	}
}

// takeOver is needed where each state of the source is another table.
const takeOver = "--take-over"

func (tb *table) syncs(want string, source *table, flags ...string) {
	tb.t.Helper()
	wantChanges(tb.t, want, tb.syncFrom(source, append(flags, takeOver)...))
}

func TestSyncWithKey(t *testing.T) {
	tb := newTable(t)
	tb.syncs(`[4,0,0,0]`, pairs(t, `[1,"a"]`, `[2,"a"]`, `[3,"a"]`, `[4,"b"]`), "--key", "id", "--partition", "v")
	tb.syncs(`[1,1,1,2]`, pairs(t, `[1,"a"]`, `[2,null]`, `[3,"a"]`, `[5,"a"]`))
	source := pairs(t, `[1,"a"]`, `[2,""]`, `[5,"a"]`)
	tb.syncs(`[0,1,1,2]`, source)
	tb.syncs(`[0,0,0,3]`, source)
	if snapshots := tb.java("snapshots", "expire"); len(snapshots) != 3 {
		t.Errorf("three syncs with changes have left the snapshots %s", snapshots)
	}
	pyIcebergFindsEqual(t, source.name, tb.name)

	tb.java(`equal 0, "id", {"id":1,"v":"a"}`, `rows [5,"a"], [6,"a"]`, "commit", `partition "bucket[2]", "id"`)
	tb.syncs(`[1,0,2,2]`, source)
	wantFailure(t, "several rows", tb.syncFrom(pairs(t, `[1,"a"]`, `[1,"b"]`), takeOver))
	tb.has(source.java("read")...)
}

func TestSyncWithoutKeyCountsCopies(t *testing.T) {
	tb, source := pairs(t, `[1,"a"]`, `[1,"a"]`, `[2,null]`, `[3,""]`), pairs(t, `[1,"a"]`, `[2,null]`, `[2,null]`, `[3,null]`)
	wantFailure(t, "--take-over", tb.syncFrom(source))
	tb.syncs(`[2,0,2,2]`, source)
	tb.has(source.java("read")...)
}

func TestSyncKeepsTheColumnsOfTheTarget(t *testing.T) {
	eachFormat(t, func(t *testing.T, format string) {
		tb := withAllTypes(t, 2, format)
		tb.syncs(`[0,0,0,3]`, withAllTypes(t, 2), "--key", "id")
		tb.syncs(`[0,3,0,0]`, pairs(t, `[1,"a"]`, `[-2,"a"]`, `[3,"a"]`), "--key", "id", "--writer", "schemaChange=add")
		var want []string
		for _, row := range allValues {
			want = append(want, strings.TrimSuffix(row, "]")+`,"a"]`)
		}
		tb.javaFinds(want...)
	})
}

func TestSyncMarksOrKeepsDeletedRows(t *testing.T) {
	const mark = "--deletes=mark"
	tb, both, one := newTable(t), pairs(t, `[1,"a"]`, `[2,"b"]`), pairs(t, `[1,"c"]`)
	tb.syncs(`[2,0,0,0]`, both, "--key", "id")
	tb.syncs(`[0,1,0,0]`, one, "--deletes=keep")
	tb.has(`[1,"c"]`, `[2,"b"]`)
	tb.syncs(`[0,0,1,1]`, one, mark)
	tb.syncs(`[0,0,0,1]`, one, mark)
	sameRows(t, "weft", tb.read("--column", "deleted_at=deleted_at is not null"), []string{`[1,"c",false]`, `[2,"b",true]`})
	tb.diff(one, mark, "--key", "id").Want(t, 0)
	wantFailure(t, "would keep its mark", tb.syncFrom(both, takeOver))
	tb.syncs(`[0,2,0,0]`, both, mark)
	tb.has(`[1,"a",null]`, `[2,"b",null]`)
}

func TestOlderSyncCannotUndoALaterOne(t *testing.T) {
	for _, point := range []string{afterPlan, beforeCommit} {
		tb, source := newTable(t), pairs(t, `[1,"a"]`)
		tb.syncs(`[1,0,0,0]`, source, "--key", "id")
		tb.killAt(point, tb.syncFrom, pairs(t, `[2,"b"]`), takeOver)
		elsewhere := *tb
		elsewhere.state = t.TempDir()
		elsewhere.syncs(`[0,0,0,1]`, source)
		wantFailure(t, "has taken", tb.weft("resume", "killed"))
		tb.has(`[1,"a"]`)
	}
}

func TestSyncByColumnAndByLog(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url()).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_1200")
	wantChanges(t, `[1200,0,0,0]`, u.Sync("--by=id"))
	u.Exec("INSERT INTO t VALUES (1201, 'a'); DELETE FROM t WHERE id = 9; UPDATE t SET v = 'b' WHERE id = 1100")
	wantChanges(t, `[1,1,0,1000]`, u.Sync("--by=id"))

	wantChanges(t, `[0,0,1,1200]`, u.Sync(byLog))
	u.Exec("DELETE FROM t WHERE id > 3")
	u.Fails("would delete 1197 of the 1200", byLog)
	wantChanges(t, `[0,0,1197,0]`, u.Sync(byLog, "--allow-mass-delete"))
	u.Exec("UPDATE t SET id = 4 WHERE id = 2")
	tb.killAt(beforeCommit, func(_ *table, flags ...string) rig.Ran { return u.Sync(flags...) }, nil, byLog)
	u.Exec("UPDATE t SET id = 5 WHERE id = 4; UPDATE t SET v = NULL WHERE id = 1")
	wantChanges(t, `[1,1,1,0]`, u.Sync(byLog))
	wantChanges(t, `[0,0,0,0]`, u.Sync(byLog))
	tb.java(`rows [7,"foreign"]`, "commit")
	wantChanges(t, `[0,0,1,3]`, u.Sync(byLog))
	tb.has(`[1,null]`, `[3,"a"]`, `[5,"a"]`)
}
