package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

// Another process lists, watches and kills a local run, on a machine without Hadoop.
func TestLocalRunFromAnotherProcess(t *testing.T) {
	home := t.TempDir()
	other := func(args ...string) ran { return weftAt(t, home, nil, args...) }
	other("list", "--all").want(t, 0, "RUN")
	cmd := spawn(t, home, "run", slowJob(t, filepath.Join(t.TempDir(), "out"), 10_000_000, 6000), "--run-id", "r1")
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	afterUnits(t, home, "r1")
	yarntest.Until(t, "rows in the status", func() bool {
		o := other("status", "r1", "-o", "json").want(t, 0).object(t)
		return o["state"] == "RUNNING" && o["rows_read"].(float64) > 0
	})
	other("status", "r1").want(t, 0, "RUNNING", "splits ")
	other("list").want(t, 0, "r1", "RUNNING", "local")
	other("resume", "r1").want(t, errcode.ExitRunning, "another process is running it")
	other("clean", "--state-dir=", "--yes", "-D", "clean.runs=0s").want(t, 0, "kept  run r1")

	watched := make(chan ran, 1)
	go func() { watched <- other("status", "r1", "--watch") }()
	other("kill", "r1", "--reason", "wrong day").want(t, errcode.ExitKilled, "KILLED  r1", "killed by user ", "wrong day", "weft resume r1")
	_ = cmd.Wait() // the code is looked at below
	ran{cmd.ProcessState.ExitCode(), output.String(), ""}.want(t, errcode.ExitKilled, "KILLED  r1", "wrong day")
	(<-watched).want(t, errcode.ExitKilled, "KILLED  r1")

	other("kill", "r1").want(t, errcode.ExitKilled, "the run has ended already", "wrong day")
	other("list", "--state", "killed").want(t, 0, "r1")
	other("logs", "r1", "--failed").want(t, 0, "=== local log ===", "container granted", "wrong day")
	if r := other("list"); strings.Contains(r.stdout, "r1") {
		t.Errorf("a killed run is listed as active:\n%s", r.stdout)
	}
}

// The process of a run has died. The folder of an earlier weft has no files for other processes.
func TestLocalRunWithoutProcess(t *testing.T) {
	home, _ := broken(t)
	other := func(args ...string) ran { return weftAt(t, home, nil, args...) }
	folder := localRoot(home).Run("r1")
	for _, older := range []bool{false, true} {
		if older {
			remove(t, filepath.Join(folder.Dir, "local"))
		}
		for _, verb := range []string{"status", "kill"} {
			other(verb, "r1").want(t, errcode.ExitUnknown, "error[E7005]", "its process has ended", "weft resume r1")
		}
		other("list", "--all").want(t, 0, "r1", "FAILED")
	}
	other("logs", "r1").want(t, errcode.ExitUsage, "an earlier weft has run it")
	lock, _, err := fsys.Lock(t.Context(), folder.FS, folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	other("list").want(t, 0, "r1", "RUNNING")
	other("kill", "r1").want(t, errcode.ExitRunning, "an earlier weft is running it")
	if err := lock.Close(); err != nil {
		t.Fatal(err)
	}
	other("resume", "r1").want(t, 0, "12000 written")
	other("status", "r1").want(t, 0, "SUCCEEDED  r1")
}

// Scripts that ask for a run of the cluster get that one, whatever has run on their machine.
func TestStatusOfAnAmbiguousRun(t *testing.T) {
	y, home := newFakeYARN(t), t.TempDir()
	both := func(args ...string) ran { return weftAt(t, home, y.environ, args...) }
	both("run", filesJob(t, "{}"), "--run-id", "both").want(t, 0)
	both("status", "both").want(t, 0, "SUCCEEDED  both")
	id := y.submit(t, "both", submit.ApplicationType).String()
	both("status", "both").want(t, 0, "ACCEPTED", id, "--state-dir")
	both("status", "both", "--state-dir", filepath.Join(home, ".weft")).want(t, 0, "SUCCEEDED  both")
	both("list", "--all").want(t, 0, id, "SUCCEEDED", "local")
	both("kill", "both").want(t, errcode.ExitKilled, "KILLED  both")
	weftAt(t, home, []string{"HADOOP_CONF_DIR=" + filepath.Join(home, "gone")}, "status", "both").want(t, errcode.ExitUsage, "E2205", "--state-dir")
}

func TestRunsThatYARNHasForgotten(t *testing.T) {
	y := newFakeYARN(t)
	y.ended(t, "old", "application_1_0001", job.StateSucceeded, "")
	y.submit(t, "new", submit.ApplicationType)
	if err := os.Mkdir(filepath.Join(y.root.Dir, "runs", "Not a run"), 0o700); err != nil {
		t.Fatal(err)
	}
	if runs, _ := y.weft(t, "list", "--all", "-o", "json").object(t)["runs"].([]any); len(runs) != 2 {
		t.Errorf("runs %v, want each once", runs)
	}
	y.weft(t, "list", "--state", "succeeded").want(t, 0, "old", "orders", "application_1_0001")
	for _, args := range [][]string{{"list"}, {"list", "--all", "--user", "bob"}} {
		if r := y.weft(t, args...).want(t, 0); strings.Contains(r.stdout, "old") {
			t.Errorf("%v:\n%s", args, r.stdout)
		}
	}
	for _, verb := range []string{"status", "kill"} {
		y.weft(t, verb, "application_1_0001").want(t, 0, "SUCCEEDED  old")
	}
}
