//go:build long

package iceberg_test

import (
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestHintsOfAFilledTableAndAnEmptyDay(t *testing.T) {
	const byPartitions = "--writer=writeMode=overwritePartitions"
	tb := newTable(t, createPairs, `partition "identity", "v"`, `rows [1,"a"]`, `rows [2,"b"]`, "commit")
	source, empty := pairs(t, `[3,"a"]`), newTable(t, createPairs)
	wantFailure(t, "with --append or --replace", tb.copyFrom(source))
	wantFailure(t, "replace the partitions that get rows, repeat the command with --replace", tb.copyFrom(source, byPartitions))
	tb.copyFrom(source, byPartitions, "--replace").Want(t, 0)
	tb.copyFrom(empty, byPartitions, "--replace").Want(t, 0, "has replaced no partition", "--writer writeMode=overwrite")
	tb.has(`[3,"a"]`, `[2,"b"]`)
	emptyDay := []string{"--writer=writeMode=overwrite", "--replace", "--partition=v=a"}
	tb.copyFrom(empty, emptyDay...).Want(t, 2, "E3030")
	tb.copyFrom(empty, append(emptyDay, "--allow-mass-delete")...).Want(t, 0)
	tb.has(`[2,"b"]`)
}

// Each call has a new state folder, and none has a run id.
func TestNextIncrementCompletesAStoppedCommit(t *testing.T) {
	for name, c := range map[string]struct {
		hasSnapshot, hasTables bool
	}{"before the snapshot": {}, "after the snapshot": {hasSnapshot: true}, "many tables": {hasTables: true}} {
		t.Run(name, func(t *testing.T) {
			tb := newTable(t)
			stopSecondNight(tb, c.hasSnapshot, c.hasTables).Call("copy").Want(t, 0, "is complete now")
			tb.javaFinds(`[1,"a"]`, `[2,"b"]`, `[3,"c"]`)
		})
	}
}

func TestStoppedCommitOfAnotherJobIsLeftToItsCommand(t *testing.T) {
	tb := newTable(t)
	u := stopSecondNight(tb, false, false)
	refused := u.Call("copy", "--writer=compress=gzip")
	wantFailure(t, "may lack rows", refused)
	run := regexp.MustCompile(`its first command with --run-id (\S+) completes`).FindStringSubmatch(refused.Stderr)
	if run == nil {
		t.Fatalf("the hint has no run id:\n%s", refused.Stderr)
	}
	u.Call("copy", "--run-id="+run[1]).Want(t, 0)
	u.Call("copy", "--writer=compress=gzip").Want(t, 0)
	tb.javaFinds(`[1,"a"]`, `[2,"b"]`, `[3,"c"]`)
}

func TestBackFillTakesThePlaceOfAStoppedCommit(t *testing.T) {
	tb := newTable(t)
	u := stopSecondNight(tb, false, false)
	u.Call("copy", "--from=1", "--until=2", "--accept-deleted").Want(t, 0)
	u.Call("copy").Want(t, 0)
	tb.javaFinds(`[1,"a"]`, `[2,"b"]`, `[3,"c"]`)
}

// stopSecondNight loads one row, stops the run of the second row in its commit, and gives the source a third row.
func stopSecondNight(tb *table, hasSnapshot, hasTables bool) *syncrig.User {
	t := tb.t
	var isClosed atomic.Bool
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		if isClosed.Load() && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/tables/t") {
			w.WriteHeader(http.StatusForbidden)
		} else {
			catalog.ServeHTTP(w, r)
		}
	})
	u := syncrig.New(t, &program, tb.url(), "--incremental=id")
	if hasTables {
		u = syncrig.New(t, &program, strings.TrimSuffix(tb.url(), "/t"), "--incremental=id")
		u.UseAllTables()
	}
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Call("copy").Want(t, 0)
	u.Exec("INSERT INTO t VALUES (2, 'b')")
	isClosed.Store(!hasSnapshot)
	if hasSnapshot {
		program.PointsFor(t).Kill(t, "copy.finish.load.before", 0)
	}
	if ran := u.Call("copy"); ran.Code == 0 {
		t.Fatalf("the run was not stopped: %s", ran.Stderr)
	}
	isClosed.Store(false)
	u.Exec("INSERT INTO t VALUES (3, 'c')")
	return u
}
