//go:build long

package fault

import (
	"context"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// resume starts `weft resume` for the run.
func (d *slowRun) resume(t *testing.T, more ...string) {
	t.Helper()
	d.weft = d.Start(t, rig.Call{Args: append([]string{"resume", d.run, "-o", "json"}, more...)})
}

// kill kills the application as `yarn application -kill` does.
func (d *slowRun) kill(t *testing.T) {
	t.Helper()
	id, err := yarnid.ParseApplication(d.app)
	if err != nil {
		t.Fatal(err)
	}
	client, err := rm.New(d.Hadoop.ActiveRM())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.Kill(t.Context(), id, ""); err != nil {
		t.Fatal(err)
	}
}

// wantKilled checks that the run ended as killed and has no visible output.
func (d *slowRun) wantKilled(t *testing.T) {
	t.Helper()
	got := d.weft.Wait(t)
	got.Want(t, 7, "error[E7002]", "weft resume "+d.run)
	if result := got.Result(t); result.State != "KILLED" {
		t.Errorf("result %+v", result)
	}
	d.AwaitNoContainers(t, d.app)
	d.NothingVisible(t, d.target)
}

// A user kills the application, first with weft and then with YARN. The run is reported as killed, has no visible
// output, and can be resumed.
func TestF35KilledByUser(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	d.awaitJournalFiles(t, 3)
	d.Weft(t, "kill", d.run).Want(t, 7)
	d.wantKilled(t)
	d.resume(t)
	first := d.app
	d.weft.Until(t, rig.Timeout, "second application", func(ctx context.Context) error {
		apps, err := d.Apps(ctx, d.run)
		if err == nil && len(apps) < 2 {
			err = errNoMaster
		}
		for _, app := range apps {
			if app.ID != first {
				d.app = app.ID
			}
		}
		return err
	})
	d.awaitMaster(t)
	d.kill(t)
	d.wantKilled(t)
	if app := d.App(t, d.app); app.State != "KILLED" {
		t.Errorf("YARN says %+v", app)
	}
	d.resume(t)
	if result := d.wantSuccess(t); result.AMAttempts != 3 {
		t.Errorf("%d ApplicationMasters, want 3", result.AMAttempts)
	}
	again := d.Weft(t, "resume", d.run, "-o", "json")
	if result := d.Succeeded(t, again, d.target, d.table.Rows); result.AMAttempts != 3 {
		t.Errorf("resumed after success: %+v", result)
	}
}

// SIGINT and SIGTERM to the client kill the run. After SIGHUP (a closed terminal) and SIGKILL the run continues, and
// the same command attaches to it.
func TestF36ClientSignals(t *testing.T) {
	// Under nohup the test ignores SIGHUP, and weft would inherit that. A signal handler in the test prevents it.
	heard := make(chan os.Signal, 1)
	signal.Notify(heard, syscall.SIGHUP)
	t.Cleanup(func() { signal.Stop(heard) })
	r := haCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), 4000)
	type ending struct {
		signal syscall.Signal
		code   int // -1 if the signal kills the process
		kills  bool
	}
	usual := []ending{{syscall.SIGTERM, 143, true}, {syscall.SIGHUP, -1, false}, {syscall.SIGKILL, -1, false}}
	for _, tt := range rig.Sample(usual, ending{syscall.SIGINT, 130, true}) {
		t.Run(tt.signal.String(), func(t *testing.T) {
			r.Hold(t)
			d := submitSlow(t, r, table, runOptions{channels: 1, slots: 1, rowsPerSecond: 4000, run: "client-" + tt.signal.String()})
			d.weft.Containers(t, r, d.app, 1)
			d.weft.Signal(t, tt.signal)
			if got := d.weft.Wait(t); got.Code != tt.code {
				t.Errorf("exit code %d, want %d\n%s", got.Code, tt.code, got.Stderr)
			}
			if tt.kills {
				d.AwaitNoContainers(t, d.app)
				d.NothingVisible(t, d.target)
				d.resume(t)
				d.wantSuccess(t)
				return
			}
			app := d.app
			d.weft = d.Start(t, d.call())
			d.weft.AwaitMessage(t, app)
			if result := d.wantSuccess(t); result.ApplicationID != app || result.AMAttempts != 1 {
				t.Errorf("%s and %d ApplicationMasters, want to have attached to %s", result.ApplicationID, result.AMAttempts, app)
			}
		})
	}
}

// A damaged run folder causes an error with a hint. The run never starts from scratch unless the user asks for it.
func TestF29CheckpointUnusable(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 4000})
	d.awaitJournalFiles(t, 4)
	d.Weft(t, "kill", d.run).Want(t, 7)
	d.wantKilled(t)
	format, journal := d.folder()+"/format.json", d.folder()+"/live-000001"
	whole := d.read(t, format)
	d.write(t, format, `{"format": 99}`)
	for _, args := range [][]string{{"resume", d.run}, {"submit", d.file, "--run-id", d.run}, {"resume", d.run, "--from-scratch"}} {
		d.Weft(t, args...).Want(t, 1, "error[E7010]", "nothing was changed")
	}
	d.write(t, format, whole)
	entries, err := d.Entries(t.Context(), journal)
	if err != nil || len(entries) == 0 {
		t.Fatalf("journal: %v, %v", entries, err)
	}
	d.write(t, journal+"/"+entries[0].Name, strings.Repeat("x", 200))
	for _, args := range [][]string{{"resume", d.run}, {"submit", d.file, "--run-id", d.run}} {
		d.Weft(t, args...).Want(t, 1, "error[E7009]", "nothing was changed", "--from-scratch")
	}
	if err := d.Hadoop.Remove(t.Context(), journal); err != nil {
		t.Fatal(err)
	}
	d.Weft(t, "resume", d.run).Want(t, 1, "error[E7009]", "no journal")
	if apps, err := d.Apps(t.Context(), d.run); err != nil || len(apps) != 1 {
		t.Errorf("%d applications, %v: a refused run was submitted", len(apps), err)
	}
	d.resume(t, "--from-scratch")
	if result := d.wantSuccess(t); result.AMAttempts != 3 {
		t.Errorf("%d generations, want 3: the counting goes on", result.AMAttempts)
	}
}

// The target of a killed run is emptied. The run refuses to continue and deletes nothing.
func TestResumeIntoAnEmptiedTarget(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 4000})
	d.awaitJournalFiles(t, 4)
	d.Weft(t, "kill", d.run).Want(t, 7)
	d.wantKilled(t)
	if err := d.Hadoop.Remove(t.Context(), d.attemptsFolder()); err != nil {
		t.Fatal(err)
	}
	d.Weft(t, "resume", d.run).Want(t, 1, "error[E7011]", "nothing was changed", "weft resume "+d.run+" --from-scratch")
	d.resume(t, "--from-scratch")
	d.wantSuccess(t)
}

func (d *slowRun) read(t *testing.T, name string) string {
	t.Helper()
	text, err := d.Hadoop.ReadFile(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (d *slowRun) write(t *testing.T, name, text string) {
	t.Helper()
	if err := d.Hadoop.WriteFile(t.Context(), name, []byte(text)); err != nil {
		t.Fatal(err)
	}
}

// A column is added during the run, and a container is killed. The next attempt detects the change, and the run fails
// and names it. A start from scratch moves the new table.
func TestF45TableAltered(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 1, slots: 1, rowsPerSecond: 4000})
	d.awaitJournalFiles(t, 3)
	master := d.awaitMaster(t)
	must(t, master.Pause()) // no other container starts before the table is altered
	must(t, d.weft.Containers(t, d.Rig, d.app, 1)[0].Kill())
	d.table.Exec(t, "ALTER TABLE orders ADD COLUMN remarks VARCHAR(9) DEFAULT 'x'")
	must(t, master.Resume())
	d.wantFailure(t, 1, "error[E3009]", "column remarks (varchar(9)) is new", "weft resume "+d.run, "--from-scratch")
	d.Weft(t, "resume", d.run).Want(t, 1, "error[E3009]", "column remarks (varchar(9)) is new")
	d.resume(t, "--from-scratch")
	d.wantSuccess(t)
}

// Two clients submit one run at the same time. They share one application, and both report its result. A client with
// --no-attach or with a different job gets an error with a hint.
func TestF44SameRunTwice(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 1, slots: 1, rowsPerSecond: 6000})
	beside := d.call()
	beside.Concurrent = true
	other := d.Start(t, beside)
	refused := d.Run(t, rig.Call{Args: []string{"submit", d.file, "--run-id", d.run, "--no-attach"}, Concurrent: true})
	refused.Want(t, 11, "error[E7004]", "nothing was changed", "weft status "+d.run)
	elsewhere := d.table.Job(d.target+"-2", 1, nil).File(t)
	refused = d.Run(t, rig.Call{Args: []string{"submit", elsewhere, "--run-id", d.run}, Concurrent: true})
	refused.Want(t, 11, "error[E7004]", "another job", "weft resume "+d.run, "a new --run-id")
	other.AwaitMessage(t, d.app)
	result := d.wantSuccess(t)
	if beside := other.Wait(t).Result(t); beside.ApplicationID != result.ApplicationID || beside.RowsWritten != result.RowsWritten {
		t.Errorf("one client tells %+v, the other %+v", result, beside)
	}
	if apps, err := d.Apps(t.Context(), d.run); err != nil || len(apps) != 1 {
		t.Errorf("%d applications, %v; want 1", len(apps), err)
	}
}
