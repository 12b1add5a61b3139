//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// This test has its own servers, with HA and Kerberos. The failovers come last, so the killed daemons need no restart.
func TestFaultsWithKerberos(t *testing.T) {
	secured := testbed{Shared: cluster.Shared{Own: true, Options: haCluster.Options, Secure: true}, withPoints: rig.Program{Points: true}}
	t.Cleanup(func() { must(t, secured.close()) })
	r := secured.rigWithHold(t)
	start := func(t *testing.T) *slowRun {
		r.Hold(t)
		return submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	}
	t.Run("processes", func(t *testing.T) { start(t).survivesKilledProcesses(t) })
	t.Run("failovers", func(t *testing.T) { start(t).survivesFailovers(t) })
}

// A replacement container and the next ApplicationMaster both need tokens.
func (d *slowRun) survivesKilledProcesses(t *testing.T) {
	d.awaitAttempt(t, 2)
	if err := d.weft.Containers(t, d.Rig, d.app, 1)[0].Kill(); err != nil {
		t.Fatal(err)
	}
	d.awaitAttempt(t, 3) // in the container that replaces it
	if err := d.awaitMaster(t).Kill(); err != nil {
		t.Fatal(err)
	}
	if result := d.wantSuccess(t); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
}

// The tokens of a run are also valid for the other NameNode and the other ResourceManager.
func (d *slowRun) survivesFailovers(t *testing.T) {
	d.HoldAfter(t, 3000)
	d.awaitAttempt(t, 2)
	d.awaitJournalFiles(t, 2)
	killAndFailOver(t, d.Hadoop, cluster.ResourceManager, cluster.SecondResourceManager)
	d.awaitJournalFiles(t, 4)
	killAndFailOver(t, d.Hadoop, cluster.NameNode, cluster.SecondNameNode)
	d.wantUndisturbed(t)
}
