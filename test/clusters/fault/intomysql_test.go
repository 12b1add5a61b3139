//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// killAfterUnits starts weft and kills it when the target has at least n units, whose number it returns. Each slot moves
// only 2,000 rows, so the run cannot end before.
func killAfterUnits(t *testing.T, r *rig.Rig, call rig.Call, table *rig.Table, n int) int {
	t.Helper()
	r.HoldAfter(t, 2000)
	w := r.Start(t, call)
	units := awaitUnits(t, w, table, n)
	w.Kill(t)
	w.Wait(t).Want(t, -1)
	r.Release(t)
	return units
}

// `weft run` writes to a table and gets SIGKILL each time it has committed some more units. The next process continues
// after these units. Each row is written once.
func TestKilledIntoMySQL(t *testing.T) {
	r := noCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), 24_000) // 24 units, more than the killed processes commit
	table.Exec(t, "CREATE TABLE copied LIKE orders")
	job := rig.Job{Name: "copied", Reader: table.Reader(nil), Setting: rig.Params{"speed": rig.Params{"channel": 2, "record": 8000}, "unitBytes": 100_000},
		Writer: rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": "test", "password": "test",
			"connection": []any{rig.Params{"jdbcUrl": table.JDBC(), "table": []string{"copied"}}}}}}
	call := rig.Call{Args: []string{"run", job.File(t), "--run-id", "copied-" + table.Schema, "--state-dir", t.TempDir(), "-o", "json"}}
	random := newRandom(t)
	units := 0
	for range 4 {
		units = killAfterUnits(t, r, call, table, units+1+random.IntN(3))
	}
	got := r.Run(t, call)
	got.Want(t, 0)
	if result := got.Result(t); result.RowsRead != table.Rows || result.RowsWritten != table.Rows {
		t.Errorf("want %d rows read and written: %+v", table.Rows, result)
	}
	wantSameRows(t, table, table.Rows, 0)
}

// The folder of a killed run is deleted by hand, and its id is used again. The new run is refused, because the table
// has rows of the old one. Another id works.
func TestRunIDAfterItsFolderWasDeleted(t *testing.T) {
	r := noCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), 12_000)
	table.Exec(t, "CREATE TABLE copied LIKE orders")
	table.Exec(t, "CREATE TABLE log (what varchar(20))")
	run := func(id string, preSQL ...string) rig.Call {
		job := rig.Job{Name: "copied", Reader: table.Reader(nil), Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 8000}, "unitBytes": 100_000},
			Writer: rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": "test", "password": "test", "preSql": preSQL,
				"connection": []any{rig.Params{"jdbcUrl": table.JDBC(), "table": []string{"copied"}}}}}}
		return rig.Call{Args: []string{"run", job.File(t), "--run-id", id, "--state-dir", t.TempDir(), "-o", "json"}}
	}

	// A run that only executed its preSql has no rows in the target, so the next one starts from scratch.
	const note = "INSERT INTO log VALUES ('prepared')"
	r.Run(t, run("copied-"+table.Schema, note, "INSERT INTO nowhere VALUES (1)")).Want(t, 2, "nowhere")
	killAfterUnits(t, r, run("copied-"+table.Schema, note), table, 1)
	rows := func() (n int64) {
		t.Helper()
		if err := table.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM copied").Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	var notes int
	if err := table.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM log").Scan(&notes); err != nil || notes != 2 {
		t.Errorf("preSql was run %d times for two runs, %v", notes, err)
	}
	before := rows()
	r.Run(t, run("copied-"+table.Schema)).Want(t, 1, "rows of an earlier try", "the job has changed since", "--give-up")
	if after := rows(); after != before {
		t.Errorf("the table had %d rows, and has %d after a run that was refused", before, after)
	}
	table.Exec(t, "TRUNCATE TABLE copied")
	r.Run(t, run("again-"+table.Schema)).Want(t, 0)
	if n := rows(); n != table.Rows {
		t.Errorf("%d rows, want %d", n, table.Rows)
	}
}
