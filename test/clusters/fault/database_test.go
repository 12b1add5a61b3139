//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// startDatabase starts a private server for one test.
func startDatabase(t *testing.T, o cluster.DatabaseOptions) *cluster.Database {
	t.Helper()
	db, err := cluster.StartMariaDB(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// The source is killed and restarted during the read. The attempts continue after their last row.
func TestF18SourceRestarts(t *testing.T) {
	singleCluster.acquire(t)
	db := startDatabase(t, cluster.DatabaseOptions{})
	r := rig.New(t, singleCluster.Hadoop(t), db, &program)
	table := r.Table(t, dataset.Wide(), 60_000) // more than the buffers of the connections hold
	d := submitSlow(t, r, table, runOptions{channels: 2, slots: 2, rowsPerSecond: 8000})
	d.awaitAttempt(t, 1)
	if err := db.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	result := d.wantSuccess(t)
	t.Logf("%d splits in %d attempts", result.Splits, result.Attempts)
}
