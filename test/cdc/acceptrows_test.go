package cdc

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestAnswerRemovesOnlyTheRowsOfAFailedRun(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE t (id int, a varchar(9), price decimal(6, 2), day date)", "INSERT INTO t VALUES (1, 'x', 1.5, '2026-03-01')")
		target.Exec("CREATE TABLE t (id int, a varchar(9) NOT NULL, price decimal(6, 2), day date)")
		state := []string{"--state-dir", t.TempDir()}
		load := func(run string, code int, texts ...string) {
			t.Helper()
			args := []string{"copy", source.URL() + "/t", target.URL() + "/t", "--append", "--incremental", "day", "--error-limit", "1%", "--run-id", run}
			dbrig.Says(t, slices.Concat(args, state), code, texts...)
		}
		load("first", 0)
		source.Exec("INSERT INTO t VALUES (2, 'x', 2, '2026-03-02'), (3, 'x', NULL, '2026-03-03'), (4, NULL, 4, '2026-03-04')")
		load("failed", 3)
		source.Exec("UPDATE t SET a = 'x'")
		target.Exec("INSERT INTO t VALUES (8, 'before', 8, '2026-01-01')")
		load("refused", 1, "exactly the 2 rows of run failed")

		remove := slices.Concat([]string{"accept", "refused", "remove"}, state)
		target.Exec("INSERT INTO t VALUES (9, 'among', 9, '2026-03-03')")
		dbrig.Says(t, remove, 1, "other rows lie among them")
		target.Expect("SELECT id FROM t ORDER BY id", "1", "2", "3", "8", "9")
		target.Exec("DELETE FROM t WHERE id = 9")
		dbrig.Says(t, remove, 0)
		target.Expect("SELECT id FROM t ORDER BY id", "1", "8")
		load("refused", 0)
		target.Expect("SELECT id FROM t ORDER BY id", "1", "2", "3", "4", "8")
	})
}
