//go:build long

package fault

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A table moves from MySQL to ORC, to Parquet and to text. Each run is killed after a unit and at random
// durable operations. Each step has smaller units, so its reader continues in the middle of files.
func TestKilledRunsWithORCAndParquet(t *testing.T) {
	random := newRandom(t)
	r, points := noCluster.rigWithPoints(t)
	k := &shortJob{Rig: r, table: r.Table(t, dataset.Bench(), 40_000), points: points, state: t.TempDir()}
	// The files do not store that the times have no fraction.
	columns := []any{"id", "user_id", "status", rig.Params{"name": "created_at", "type": "timestamp(0)"}, "amount", "city", "name", "remark"}
	reader, target := k.table.Reader(nil), ""
	for step, fileType := range []string{"orc", "parquet", "text"} {
		target = filepath.Join(t.TempDir(), "out")
		job := k.table.Job("file://"+target, 1, rig.Params{"fileType": fileType, "column": columns})
		job.Reader, job.Setting["unitBytes"] = reader, 1_200_000>>step
		call := rig.Call{Args: []string{"run", job.File(t), "--run-id", fileType, "--state-dir", k.state, "-o", "json"}}
		points.Kill(t, "run.offer.unit.after", 0)
		if !k.wasKilled(t, k.Run(t, call)) {
			t.Fatalf("the run into %s was not killed", fileType)
		}
		for range 2 {
			points.Kill(t, "run.*", random.IntN(60))
			k.wasKilled(t, k.Run(t, call))
		}
		points.Disarm(t)
		k.Run(t, call).Want(t, 0)
		reader = rig.Side{Name: "hdfs", Parameter: rig.Params{"path": "file://" + target, "fileType": fileType, "column": []string{"*"}}}
	}
	k.table.Equal(t, compare.Local(target))
}
