//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A run that inserted directly into a table refuses to start from scratch, because that would duplicate rows. A run
// with a staging table can start from scratch.
func TestFromScratchIntoMySQL(t *testing.T) {
	r := noCluster.rigWithHold(t)
	for _, tt := range []struct {
		mode    string
		allowed bool
	}{{"direct", false}, {"staging", true}} {
		t.Run(tt.mode, func(t *testing.T) {
			table := r.Table(t, dataset.Wide(), 8000)
			table.Exec(t, "CREATE TABLE copied LIKE orders")
			run, state := "scratch-"+table.Schema, t.TempDir()
			job := rig.Job{Name: "copied", Reader: table.Reader(nil), Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 4000}, "unitBytes": 100_000},
				Writer: rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": "test", "password": "test", "mode": tt.mode,
					"connection": []any{rig.Params{"jdbcUrl": table.JDBC(), "table": []string{"copied"}}}}}}
			killAfterUnits(t, r, rig.Call{Args: []string{"run", job.File(t), "--run-id", run, "--state-dir", state, "-o", "json"}}, table, 2)
			if !tt.allowed {
				r.Weft(t, "resume", run, "--state-dir", state, "--from-scratch").Want(t, 1, "error[E7009]", "duplicated", "nothing was changed", "weft resume "+run)
				r.Weft(t, "resume", run, "--state-dir", state).Want(t, 0)
			} else {
				r.Weft(t, "resume", run, "--state-dir", state, "--from-scratch").Want(t, 0, "begins from scratch")
			}
			wantSameRows(t, table, table.Rows, 0)
		})
	}
}
