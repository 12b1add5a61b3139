//go:build long

package fault

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The NameNodes fail over while containers and journal write, both on request and after a kill.
func TestF13NameNodesFailOver(t *testing.T) {
	failOverThreeTimes(t, cluster.NameNode, cluster.SecondNameNode)
}

// The active NameNode dies between two renames of the commit.
func TestF13NameNodeFailsOverInTheCommit(t *testing.T) {
	r, points := haCluster.rigWithPoints(t)
	h := r.Hadoop
	target := r.Target(t) // exists: files become visible one by one
	if err := h.Mkdir(t.Context(), target, h.Superuser(), "755"); err != nil {
		t.Fatal(err)
	}
	const rename = "am.rename.data.before"
	points.Stop(t, rename, 2)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 4000})
	points.AwaitHit(t, d.weft, rename)
	// The process may send one more request before it stops.
	if visible := d.Visible(t, target); len(visible) < 2 || len(visible) > 3 {
		t.Errorf("the third rename is about to be made, visible is %v", visible)
	}
	master := d.weft.StoppedMaster(t, r, d.app)
	killAndFailOver(t, h, cluster.NameNode, cluster.SecondNameNode)
	must(t, master.Resume())
	d.wantUndisturbed(t)
}

// logs returns the output of the run's containers so far.
func (d *slowRun) logs(t *testing.T) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(d.Hadoop.WorkDir(), "nm*-logs", d.app, "*", "std*"))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // YARN removes the logs after the run
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// safeMode puts the NameNode into safe mode until leave is called or the test ends.
func safeMode(t *testing.T, h *cluster.Hadoop) (leave func()) {
	t.Helper()
	if err := h.SafeMode(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	leave = func() {
		if err := h.SafeMode(context.WithoutCancel(t.Context()), false); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(leave)
	return leave
}

// The run waits for the end of safe mode and logs that it waits.
func TestF14SafeMode(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	d.awaitJournalFiles(t, 2)
	leave := safeMode(t, d.Hadoop)
	d.Release(t)
	d.awaitLog(t, "no active server")
	d.awaitLog(t, "safe mode")
	leave()
	d.wantUndisturbed(t)
}

// The run fails if safe mode lasts too long. The same command continues after the accepted units.
func TestF14SafeModeBeyondTheDeadline(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500, more: rig.Params{"timeout": rig.Params{"cluster": "10s"}}})
	d.awaitJournalFiles(t, 2)
	leave := safeMode(t, d.Hadoop)
	d.Release(t)
	d.weft.Wait(t).Want(t, 5, "safe mode")
	leave()
	d.AwaitNoContainers(t, d.app)
	d.NothingVisible(t, d.target)
	d.weft = d.Start(t, d.call())
	if result := d.wantSuccess(t); result.AMAttempts < 2 {
		t.Errorf("%d ApplicationMasters, want more than one", result.AMAttempts)
	}
}

// The only node with room cannot fetch the files of a container while the NameNode is down. The run waits.
func TestF14NameNodeDownWhileContainersStart(t *testing.T) {
	r := singleCluster.rig(t)
	others := newOtherApps(t, r)
	others.submit(t, 2048)
	others.awaitRunning(t)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), 1000), runOptions{channels: 1, rowsPerSecond: 5000,
		more: rig.Params{"yarn": rig.Params{"slots": 1, "containerMemoryMiB": 2048}}})
	d.weft.Until(t, rig.Timeout, "the request for a container", func(context.Context) error {
		for _, request := range r.App(t, d.app).Requests {
			if request.Size.MiB == 2048 {
				return nil
			}
		}
		return errNotSaid
	})
	if err := r.Hadoop.Kill(cluster.NameNode); err != nil {
		t.Fatal(err)
	}
	func() {
		defer startDaemon(t, r.Hadoop, cluster.NameNode)
		others.killAll(t)
		d.weft.Until(t, rig.Timeout, "more failed starts than exclude a node", func(context.Context) error {
			if strings.Count(d.logs(t), "container ended") <= 3 {
				return errNotSaid
			}
			return nil
		})
	}()
	if strings.Contains(d.logs(t), "node excluded") {
		t.Error("the failed starts count against the node")
	}
	d.wantSuccess(t)
}
