//go:build long

package clickhouse_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// The embedded server lets nobody create a policy. So a table stands in for the catalog.
func TestStagingWithoutTheRowPolicyIsAskedForOnce(t *testing.T) {
	d := newDatabase(t, current, numbered, "CREATE TABLE policies (database String, table String) ENGINE = Memory",
		"INSERT INTO policies SELECT currentDatabase(), arrayJoin(['', 'b'])")
	var isDenied atomic.Bool
	target := d.behind("", func(w http.ResponseWriter, statement string) bool {
		before, after, isLookUp := strings.Cut(statement, "system.row_policies")
		if isLookUp && isDenied.Load() {
			http.Error(w, "Code: 497. DB::Exception: Not enough privileges", http.StatusForbidden)
		} else if isLookUp {
			fmt.Fprint(w, d.run(before+"policies"+after))
		}
		return isLookUp
	})
	state := "--state-dir=" + t.TempDir()
	replace := func(table string, flags ...string) rig.Ran {
		return weft(t, append([]string{"copy", d.url("a"), target + table, "--replace", state}, flags...)...)
	}
	replace("c").Want(t, 0)
	replace("b", "--run-id=asked").Want(t, 2, "has a row policy", "weft accept asked")
	d.want("SHOW TABLES LIKE 'b'", "")
	isDenied.Store(true)
	replace("b").Want(t, 0)
	isDenied.Store(false)
	replace("b", "--run-id=again").Want(t, 2, "has a row policy")
	weft(t, "accept", "again", "always-load", state).Want(t, 0)
	for range 2 {
		replace("b").Want(t, 0)
	}
	d.wantSame("a", "b")
}
