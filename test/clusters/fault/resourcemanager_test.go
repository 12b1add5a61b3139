//go:build long

package fault

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The ResourceManager is down when all rows are moved. No unit is accepted and no commit starts until it answers.
func TestF10ResourceManagerAwayAtTheCommit(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 800})
	d.awaitAttempt(t, 2)
	d.awaitJournalFiles(t, 2)
	if err := d.Hadoop.Kill(cluster.ResourceManager); err != nil {
		t.Fatal(err)
	}
	waitFor(12 * time.Second) // the ApplicationMaster tolerates 10 s without an answer
	d.Release(t)
	if !d.journalStopsGrowing(t) {
		t.Error("the journal grows while the ResourceManager is silent")
	}
	if slices.Contains(d.Names(t, d.folder()), "commit.json") {
		t.Error("the commit has begun while the ResourceManager was silent")
	}
	d.NothingVisible(t, d.target)
	startDaemon(t, d.Hadoop, cluster.ResourceManager)
	d.wantUndisturbed(t)
}

// journalStopsGrowing reports whether the journal stops growing. On a slow disk, earlier records may arrive late.
func (d *slowRun) journalStopsGrowing(t *testing.T) bool {
	t.Helper()
	last := -1
	for range 4 {
		have, err := d.countJournalFiles(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if have == last {
			return true
		}
		last = have
		waitFor(5 * time.Second)
	}
	return false
}

// The ResourceManagers fail over, both on request and after a kill.
func TestF11ResourceManagersFailOver(t *testing.T) {
	failOverThreeTimes(t, cluster.ResourceManager, cluster.SecondResourceManager)
}

// The ResourceManager restarts without its state. The client reports that the result is unknown. The same command
// continues after the accepted units.
func TestF12ResourceManagerForgets(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1000})
	d.awaitJournalFiles(t, 3)
	if err := d.Hadoop.Kill(cluster.ResourceManager); err != nil {
		t.Fatal(err)
	}
	store := filepath.Join(d.Hadoop.WorkDir(), "rmstore")
	if err := os.RemoveAll(store); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(store, 0o755); err != nil {
		t.Fatal(err)
	}
	startDaemon(t, d.Hadoop, cluster.ResourceManager)
	d.weft.Wait(t).Want(t, 8, d.app, "lost the application", "weft resume "+d.run)
	d.AwaitNoContainers(t, d.app)
	d.NothingVisible(t, d.target)
	first := d.app
	if err := d.Hadoop.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	d.weft = d.Start(t, d.call())
	result := d.wantSuccess(t)
	if result.ApplicationID == first || result.AMAttempts != 2 {
		t.Errorf("application %s after %s, %d ApplicationMasters, want 2", result.ApplicationID, first, result.AMAttempts)
	}
}
