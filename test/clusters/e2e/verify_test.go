//go:build long

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// Somebody changes a row of the staging table while it is loaded: the run ends with exit code 4, the target is as it was, and
// `weft verify` names the row, as it should be and as it is.
func TestStagingTableChangedByOthers(t *testing.T) {
	t.Parallel()
	r := newHoldableRig(t)
	table := r.Table(t, dataset.Bench(), 4000)
	table.Exec(t, "CREATE TABLE target LIKE orders", "INSERT INTO target SELECT * FROM orders LIMIT 7")
	job := rig.Job{Name: "staged", Reader: table.Reader(nil), Writer: intoTable(table, "target", rig.Params{"mode": "staging"}),
		Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 1000}, "unitBytes": 50_000, "verify": "checksum"}}
	state := t.TempDir()
	r.Hold(t)
	w := r.Start(t, rig.Call{Args: []string{"run", job.File(t), "--run-id", "s1", "--state-dir", state, "-o", "json"}})
	var staging string
	w.Until(t, rig.Timeout, "a unit in the staging table", func(ctx context.Context) error {
		err := table.Pool.QueryRowContext(ctx, "SELECT table_name FROM information_schema.tables WHERE table_schema = ? AND table_name LIKE '\\_weft%new%'", table.Schema).Scan(&staging)
		if err != nil {
			return err
		}
		return table.Pool.QueryRowContext(ctx, "SELECT id FROM `"+staging+"` LIMIT 1").Scan(new(int64))
	})
	var id int64
	if err := table.Pool.QueryRowContext(t.Context(), "SELECT MIN(id) FROM `"+staging+"`").Scan(&id); err != nil {
		t.Fatal(err)
	}
	table.Exec(t, fmt.Sprintf("DELETE FROM `%s` WHERE id = %d", staging, id))
	r.Release(t)
	got := w.Wait(t)
	got.Want(t, 4)
	if result := got.Result(t); result.State != "FAILED" || !strings.Contains(result.Cause, "3999 rows") {
		t.Errorf("%+v", result)
	}
	var rows int
	if err := table.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM target").Scan(&rows); err != nil || rows != 7 {
		t.Errorf("the target has %d rows, %v; want the 7 from before", rows, err)
	}
	r.Weft(t, "verify", "s1", "--state-dir", state).Want(t, 4, "MISMATCH", "4000 rows written, 3999 found", fmt.Sprintf(`only in the source: {"id":"%d"`, id))
}
