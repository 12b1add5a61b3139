//go:build long

package oldcluster

import (
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

const rows = 5000

func TestMainJob(t *testing.T) {
	r, target := newRig(t), "/data/main/orders"
	table := r.Table(t, dataset.Wide(), rows)
	got := r.Weft(t, "submit", table.Job(target, 2, nil).File(t), "--run-id", "main", "-o", "json")
	r.Succeeded(t, got, target, rows)
	if strings.Contains(got.Stderr, "WARN") {
		t.Errorf("a good run has warned:\n%s", got.Stderr)
	}
	table.Equal(t, r.Folder(target))
	r.Weft(t, "status", "main").Want(t, 0, "SUCCEEDED")
	r.Weft(t, "list", "--all").Want(t, 0, "main")
	r.Weft(t, "verify", "main").Want(t, 0)
}

func TestApplicationMasterKilled(t *testing.T) {
	r, target := newRig(t), "/data/killed/orders"
	table := r.Table(t, dataset.Wide(), rows)
	r.Hold(t)
	w := r.Start(t, rig.Call{Args: []string{"submit", table.Job(target, 2, nil).File(t), "--run-id", "killed", "-o", "json"}})
	app := w.Application(t, r, "killed")
	w.Containers(t, r, app, 1)
	_, masters, err := r.Programs(app)
	if err != nil || len(masters) != 1 {
		t.Fatalf("ApplicationMasters %v, %v", masters, err)
	}
	if err := syscall.Kill(masters[0].PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	r.Release(t)
	if result := r.Succeeded(t, w.Wait(t), target, rows); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
	table.Equal(t, r.Folder(target))
}

// The logs come from the NodeManager while the run is active, and from HDFS at once after weft kill.
func TestLogs(t *testing.T) {
	r := newRig(t)
	job := r.Table(t, dataset.Wide(), 10).Job("/data/logged/orders", 1, nil)
	r.Hold(t)
	w := r.Start(t, rig.Call{Args: []string{"submit", job.File(t), "--run-id", "logged", "-o", "json"}})
	app := w.Application(t, r, "logged")
	w.Containers(t, r, app, 1)
	want := []string{"_000001 stdout ===", "container granted"}
	running := r.Weft(t, "logs", "logged")
	if running.Want(t, 0, want...); running.Stderr != "" {
		t.Errorf("not all logs are read: %s", running.Stderr)
	}
	r.Weft(t, "kill", "logged").Want(t, 7, "KILLED")
	r.Weft(t, "logs", "logged").Want(t, 0, want...)
	if result := w.Wait(t).Result(t); result.State != "KILLED" {
		t.Errorf("the run has ended as %+v", result)
	}
}
