//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// The ApplicationMaster dies after the target has committed the first units, but before it journals one. The next one
// accepts these units, and the containers continue in the same snapshot.
func TestSnapshotIntoATableOutlivesItsMaster(t *testing.T) {
	r, points := haCluster.rigWithPoints(t)
	c := newTableCopy(t, r, 12_000)
	const unit = "am.create.journal.before"
	points.Kill(t, unit, 2) // the first two records are for the prepared target and the holders of the snapshot
	c.setting = rig.Params{"consistency": "snapshot"}
	c.submit(t, 2, 3_000)
	result := c.wantCopied(t)
	if !points.Hit(unit) || result.AMAttempts != 2 {
		t.Errorf("hit %t, %d ApplicationMasters, want 2", points.Hit(unit), result.AMAttempts)
	}
	if v := snapshotResultOf(t, c.weft.Wait(t)); v.Consistency != "snapshot" || v.Degraded != "" {
		t.Errorf("result %+v", v)
	}
}
