//go:build long

package e2e

import (
	"context"
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The position of an incremental job on a cluster lies on HDFS: it has one owner at a time, which gives it back when it is
// killed, and the next run continues after the last one that succeeded.
func TestIncrementsOnYARN(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	table := r.Table(t, dataset.Bench(), 2000)
	table.Exec(t, "CREATE TABLE copied LIKE orders")
	job := func(perSecond int) string {
		return rig.Job{Name: "increments-" + table.Schema, Reader: table.Reader(rig.Params{"increColumn": "id", "reread": "nothing"}), Writer: intoTable(table, "copied", rig.Params{"mode": "staging"}),
			Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": perSecond}}}.File(t)
	}
	id := func(n string) string { return table.Schema + n }
	first := r.Start(t, rig.Call{Args: []string{"submit", job(2), "--run-id", id("a")}})
	first.Until(t, rig.Timeout, "the first run to move rows", func(ctx context.Context) error {
		var sessions int
		err := table.Pool.QueryRowContext(ctx, "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = ? AND table_name LIKE '%weft%'", table.Schema).Scan(&sessions)
		if err == nil && sessions == 0 {
			err = errors.New("no table of weft's yet")
		}
		return err
	})
	r.Weft(t, "submit", job(100_000), "--run-id", id("b")).Want(t, 11, "run "+id("a"), "has not ended")
	r.Weft(t, "kill", id("a"))
	first.Wait(t)
	r.Weft(t, "clean", id("a"), "--yes")
	got := r.Weft(t, "submit", job(100_000), "--run-id", id("c"), "-o", "json")
	got.Want(t, 0)
	if result := got.Result(t); result.RowsWritten != table.Rows {
		t.Errorf("%+v; want all rows", result)
	}
	same(t, table, "orders", "copied")
	got = r.Weft(t, "submit", job(100_000), "--run-id", id("d"), "-o", "json")
	got.Want(t, 0)
	if result := got.Result(t); result.RowsRead != 0 {
		t.Errorf("%+v; want that nothing is new", result)
	}
	r.Weft(t, "position", "list", "increments-"+table.Schema, "--cluster").Want(t, 0, id("d"))
	r.Weft(t, "position", "set", job(1), "--at", "7", "--cluster").Want(t, 0)
	r.Weft(t, "position", "show", job(1), "--cluster").Want(t, 0, "continues after 7", id("c"))
}
