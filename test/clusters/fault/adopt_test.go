//go:build long

package fault

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// adoptRows is large enough that a run lasts until the next ApplicationMaster takes over.
const adoptRows = 24_000

// rowsSentByServer returns the number of rows that the database server has sent to all its clients. The rows that it has read
// would include those that the planner steps over, whose number depends on the age of the statistics.
func rowsSentByServer(t *testing.T, table *rig.Table) (n int64) {
	t.Helper()
	var name string
	if err := table.Pool.QueryRowContext(t.Context(), "SHOW GLOBAL STATUS LIKE 'Rows_sent'").Scan(&name, &n); err != nil {
		t.Fatal(err)
	}
	return n
}

// liveStatus is the output of `weft status` for an active run.
type liveStatus struct {
	Source    string `json:"source"`
	Attempt   int64  `json:"attempt"`
	Beginning string `json:"beginning"`
	Running   int    `json:"splits_running"`
	Done      int    `json:"splits_done"`
}

// awaitRunningSplits waits until the ApplicationMaster of a generation reports this number of running splits.
func (d *slowRun) awaitRunningSplits(t *testing.T, generation int64, splits int) liveStatus {
	t.Helper()
	var got liveStatus
	asked := false
	d.weft.Until(t, rig.Timeout, fmt.Sprintf("work under generation %d", generation), func(context.Context) error {
		if asked { // each poll starts a process, which slows the run on a small machine
			waitFor(400 * time.Millisecond)
		}
		asked = true
		ran := d.Run(t, rig.Call{Args: []string{"status", d.run, "-o", "json"}, Concurrent: true})
		got = liveStatus{}
		if err := json.Unmarshal([]byte(ran.Stdout), &got); err != nil {
			return err
		}
		if got.Source != "master" || got.Attempt < generation || got.Running < splits {
			return fmt.Errorf("status says %+v", got)
		}
		return nil
	})
	return got
}

// replaceMaster kills the ApplicationMaster while rows move. It returns the status of the next one, and the time from its
// start until work continued.
func (d *slowRun) replaceMaster(t *testing.T) (liveStatus, time.Duration) {
	t.Helper()
	d.awaitRunningSplits(t, 1, 2)
	d.awaitJournalFiles(t, 4)
	master := d.awaitMaster(t)
	if err := master.Kill(); err != nil {
		t.Fatal(err)
	}
	d.weft.Until(t, rig.Timeout, "the next ApplicationMaster", func(context.Context) error {
		_, masters, err := d.Containers(d.app)
		for _, m := range masters {
			if m.ID != master.ID {
				return err
			}
		}
		return errors.Join(err, errNoMaster)
	})
	began := time.Now()
	return d.awaitRunningSplits(t, 2, 1), time.Since(began)
}

// The containers survive their ApplicationMaster, and the next one adopts them with their splits. No row is read twice.
func TestF04KeptContainers(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), adoptRows)
	before := rowsSentByServer(t, table)
	d := submitSlow(t, r, table, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	containers := rig.IDs(d.weft.Containers(t, r, d.app, 2))
	status, took := d.replaceMaster(t)
	after := rig.IDs(d.weft.Containers(t, r, d.app, 2))
	result := d.wantFinished(t)
	read := rowsSentByServer(t, table) - before
	t.Logf("work went on %s after the start of the next ApplicationMaster; %q; the server sent %d rows for %d; %d splits in %d attempts",
		took.Round(10*time.Millisecond), status.Beginning, read, table.Rows, result.Splits, result.Attempts)
	if read < table.Rows || read > table.Rows+table.Rows/20 {
		t.Errorf("the server sent %d rows for a table of %d: want each once", read, table.Rows)
	}
	if result.Attempts != result.Splits {
		t.Errorf("%d splits in %d attempts: want one each", result.Splits, result.Attempts)
	}
	if len(after) != 2 || after[0] != containers[0] || after[1] != containers[1] {
		t.Errorf("containers %v, before the death %v", after, containers)
	}
	d.table.Equal(t, d.Folder(d.target))
}

// Without keepContainers, containers end with their ApplicationMaster. New ones repeat at most one unit for each slot.
func TestF04NewContainers(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), slowRows)
	d := submitSlow(t, r, table, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500, more: rig.Params{"am": rig.Params{"keepContainers": false}}})
	containers := rig.IDs(d.weft.Containers(t, r, d.app, 2))
	status, took := d.replaceMaster(t)
	for _, id := range containers {
		d.awaitContainerExit(t, id)
	}
	d.weft.Containers(t, r, d.app, 1, containers...)
	result := d.wantFinished(t)
	t.Logf("work went on %s after the start of the next ApplicationMaster; %q; %d splits in %d attempts",
		took.Round(10*time.Millisecond), status.Beginning, result.Splits, result.Attempts)
	if result.Attempts > result.Splits+2 {
		t.Errorf("%d splits in %d attempts: more than one was repeated in a slot", result.Splits, result.Attempts)
	}
	d.table.Equal(t, d.Folder(d.target))
}

// wantFinished is wantSuccess without the comparison, which would read the table.
func (d *slowRun) wantFinished(t *testing.T) rig.Result {
	t.Helper()
	d.Release(t)
	result := d.Succeeded(t, d.weft.Wait(t), d.target, d.table.Rows)
	if result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
	return result
}

// The ApplicationMaster hangs on a lost node, and YARN starts another one. Then the first one continues. It detects
// that it was replaced, changes nothing, and exits.
func TestF06SplitBrain(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), adoptRows)
	d := submitSlow(t, r, table, runOptions{channels: 2, slots: 1, rowsPerSecond: 1000})
	d.awaitRunningSplits(t, 1, 2)
	d.awaitJournalFiles(t, 4)
	master := d.awaitMaster(t)
	if err := master.Pause(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := master.Kill(); err != nil { // does nothing unless the test failed
			t.Error(err)
		}
	})
	d.freezeNode(t, master.Node)
	status := d.awaitRunningSplits(t, 2, 1)
	d.resumeOldMaster(t, master)
	result := d.wantFinished(t)
	t.Logf("%q; %d splits in %d attempts", status.Beginning, result.Splits, result.Attempts)
	d.table.Equal(t, d.Folder(d.target))
}

// resumeOldMaster resumes a paused ApplicationMaster and checks that it exits.
func (d *slowRun) resumeOldMaster(t *testing.T, master cluster.Container) {
	t.Helper()
	if err := master.Resume(); err != nil {
		t.Fatal(err)
	}
	err := cluster.Await(t.Context(), rig.Timeout, "the old ApplicationMaster ends by itself", func(context.Context) error {
		_, masters, err := d.Containers(d.app)
		for _, m := range masters {
			if m.ID == master.ID {
				return errors.New("it lives")
			}
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// The ApplicationMaster hangs between two renames of the commit. It continues after the next one has finished the
// commit.
func TestF06SplitBrainInMidCommit(t *testing.T) {
	r, points := singleCluster.rigWithPoints(t)
	const rename = "am.rename.staged.before"
	points.Stop(t, rename, 3)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 6000})
	points.AwaitHit(t, d.weft, rename)
	master := d.weft.StoppedMaster(t, r, d.app)
	t.Cleanup(func() {
		if err := master.Kill(); err != nil { // does nothing unless the test failed
			t.Error(err)
		}
	})
	d.freezeNode(t, master.Node)
	d.weft.Wait(t)
	d.table.Equal(t, d.Folder(d.target))
	d.resumeOldMaster(t, master)
	d.wantFinished(t)
	d.table.Equal(t, d.Folder(d.target))
}
