//go:build long

package fault

import (
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// Client, ApplicationMaster and containers are up to two hours apart, and one of each dies. The next ApplicationMaster takes the
// containers over.
func TestF30ClocksDiffer(t *testing.T) {
	r, _ := singleCluster.rigWithClockSkew(t)
	r.Hold(t)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 1000})
	d.awaitRunningSplits(t, 1, 2)
	d.awaitJournalFiles(t, 4)
	if err := d.awaitMaster(t).Kill(); err != nil {
		t.Fatal(err)
	}
	d.awaitRunningSplits(t, 2, 2)
	if err := d.weft.Containers(t, d.Rig, d.app, 2)[0].Kill(); err != nil {
		t.Fatal(err)
	}
	result := d.wantSuccess(t)
	if result.AMAttempts != 2 || result.Attempts != result.Splits+1 {
		t.Errorf("%d splits in %d attempts under %d ApplicationMasters, want one attempt more under 2", result.Splits, result.Attempts, result.AMAttempts)
	}
	if age := time.Duration(result.Millis) * time.Millisecond; age <= 0 || age > 5*time.Minute {
		t.Errorf("it says that the run took %s", age)
	}
}

// A client with a fast clock does not treat the recent announcement of another client as expired.
func TestF30ClientWithAFastClock(t *testing.T) {
	r, points := singleCluster.rigWithClockSkew(t)
	table := r.Table(t, dataset.Wide(), 1000)
	run := "fast-" + table.Schema
	call := rig.Call{Args: []string{"submit", table.Job(r.Target(t), 1, nil).File(t), "--run-id", run, "-o", "json"}, Concurrent: true}
	const announced = "submit.rename.binary.before"
	// Another client uploads the program first, because an announcement is valid for only 30 s.
	points.Kill(t, announced, 0)
	r.Weft(t, "submit", call.Args[1]).Want(t, -1)
	points.Stop(t, announced, 0)
	first := r.Start(t, call)
	first.AwaitStopped(t)
	second := r.Start(t, call)
	second.AwaitMessage(t, "another client is submitting")
	first.Signal(t, syscall.SIGCONT)
	one, other := first.Wait(t).Result(t), second.Wait(t).Result(t)
	if one.State != "SUCCEEDED" || one.ApplicationID != other.ApplicationID {
		t.Errorf("one client tells %+v, the other %+v", one, other)
	}
	if apps, err := r.Apps(t.Context(), run); err != nil || len(apps) != 1 {
		t.Errorf("%d applications, %v; want 1", len(apps), err)
	}
}
