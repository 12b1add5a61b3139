package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

func TestKill(t *testing.T) {
	y := newFakeYARN(t)
	id := y.submit(t, "orders-1", submit.ApplicationType).String()
	y.weft(t, "status", "orders-1").want(t, errcode.ExitOK, "ACCEPTED", id)
	o := y.weft(t, "status", id, "-o", "json").object(t)
	if o["run_id"] != "orders-1" || o["state"] != "ACCEPTED" || o["source"] != "resourcemanager" || o["exit_code"] != float64(0) {
		t.Errorf("status %v", o)
	}
	y.weft(t, "list").want(t, 0, "orders-1", "orders of the day", "ACCEPTED", "ann", id)

	y.weft(t, "kill", "orders-1", "--reason", "wrong day").want(t, errcode.ExitKilled, "KILLED  orders-1", "error[E7002]", "wrong day")
	result, err := y.root.Run("orders-1").Result(t.Context())
	if err != nil || result.State != job.StateKilled || result.ApplicationID != id || result.ExitCode != errcode.ExitKilled {
		t.Errorf("the run folder says %+v, %v", result, err)
	}
	for _, word := range []string{"orders-1", id} {
		y.weft(t, "kill", word).want(t, errcode.ExitKilled, "wrong day")
		y.weft(t, "status", word).want(t, errcode.ExitKilled, "KILLED", "wrong day")
		y.weft(t, "status", word, "--watch").want(t, errcode.ExitKilled, "KILLED")
	}
	if r := y.weft(t, "list"); strings.Contains(r.stdout, "orders-1") {
		t.Errorf("a killed run is listed as living:\n%s", r.stdout)
	}
	y.weft(t, "list", "--state", "killed").want(t, 0, "orders-1", "KILLED")
	runs, _ := y.weft(t, "list", "--all", "-o", "json").object(t)["runs"].([]any)
	if len(runs) != 1 {
		t.Errorf("runs %v", runs)
	}
}

// What the ApplicationMaster wrote of this application counts, and what it
// wrote of an earlier one does not.
func TestKillAndTheResultOfTheMaster(t *testing.T) {
	y := newFakeYARN(t)
	id := y.submit(t, "quick", submit.ApplicationType)
	y.ended(t, "quick", id.String(), job.StateSucceeded, "")
	y.weft(t, "kill", "quick").want(t, errcode.ExitOK, "SUCCEEDED  quick")

	y.ended(t, "again", "application_1_0001", job.StateFailed, job.ReasonErrorLimit)
	y.submit(t, "again", submit.ApplicationType)
	y.weft(t, "kill", "again").want(t, errcode.ExitKilled, "KILLED  again")
	if result, err := y.root.Run("again").Result(t.Context()); err != nil || result.State != job.StateKilled {
		t.Errorf("the run folder says %+v, %v", result, err)
	}
}

// What a run had accepted is counted after its end, though no ApplicationMaster lived to do it.
func TestKilledRunIsCounted(t *testing.T) {
	home, _ := broken(t)
	y := newFakeYARN(t)
	folder := y.root.Run("r1")
	if err := os.CopyFS(folder.Dir, os.DirFS(localRoot(home).Run("r1").Dir)); err != nil {
		t.Fatal(err)
	}
	state, err := checkpoint.ReadState(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	var want plugins.Counters
	for _, unit := range state.Units(8) {
		want.Add(unit.Counters)
	}
	y.submit(t, "r1", submit.ApplicationType)
	y.weft(t, "kill", "r1").want(t, errcode.ExitKilled, fmt.Sprintf("rows       %d read, ", want.RowsRead), "splits     8 in ", "by 1 ApplicationMaster")
	r, err := folder.Result(t.Context())
	if err != nil || r.Counters != want || want.RowsRead == 0 || r.Splits != 8 || r.MasterAttempts != 1 || r.Attempts == 0 {
		t.Errorf("the run folder says %+v, %v; want %+v", r, err, want)
	}
}

// A run folder that is not there is not made by a kill.
func TestKillWithoutAFolder(t *testing.T) {
	y := newFakeYARN(t)
	id := y.submit(t, "lost", submit.ApplicationType).String()
	folder := y.root.Run("lost")
	if err := folder.FS.RemoveAll(t.Context(), folder.Dir); err != nil {
		t.Fatal(err)
	}
	y.weft(t, "kill", id).want(t, errcode.ExitKilled, "KILLED  lost", "rows       not known: ")
	if _, err := folder.FS.Stat(t.Context(), folder.Dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the folder: %v", err)
	}
}

// submitting starts weft submit in this process; its exit code comes through the channel.
func (y *fakeYARN) submitting(t *testing.T, stderr interface{ Write([]byte) (int, error) }, args ...string) <-chan int {
	t.Helper()
	e := &env{stdin: strings.NewReader(""), stdout: new(bytes.Buffer), stderr: stderr, environ: append(slices.Clone(y.environ), "HOME="+t.TempDir())}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // that the run is not killed must not hang the test
	t.Cleanup(cancel)
	code := make(chan int, 1)
	go func() { code <- e.main(ctx, append([]string{"submit"}, args...)) }()
	return code
}

// noneLives wants no application to live.
func (y *fakeYARN) noneLives(t *testing.T) {
	t.Helper()
	for _, app := range y.applications(t) {
		if !app.State.Ended() {
			t.Errorf("%v is %v", app.ID, app.State)
		}
	}
}

// The run is killed when its client has announced an application and has not submitted it yet: it never does. The run can be
// resumed.
func TestKillBeforeTheSubmission(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file, killed := filesJob(t, "{}"), make(chan ran, 1)
	stderr := &canceller{text: "starts from scratch", cancel: func() {
		go func() { killed <- y.weft(t, "kill", "orders-1", "--reason", "wrong day") }()
		yarntest.Until(t, "the kill to be noted", func() bool {
			_, last, err := y.root.Run("orders-1").NewestSubmission(context.Background())
			return err == nil && last != nil && last.Killed != ""
		})
	}}
	if code := <-y.submitting(t, stderr, file, "--run-id", "orders-1"); code != errcode.ExitKilled || !strings.Contains(stderr.all.String(), "wrong day") {
		t.Errorf("submit: exit code %d\n%s", code, &stderr.all)
	}
	r := <-killed
	r.want(t, errcode.ExitKilled, "KILLED  orders-1", "wrong day")
	if n := len(y.Client.Calls("submitApplication")); n != 0 {
		t.Errorf("%d applications were submitted", n)
	}
	y.weft(t, "resume", "orders-1", "--detach").want(t, errcode.ExitOK, "Submitted application")
}

// The run is killed at any moment of its submission: both commands say so, and no application is left.
func TestKillAmidTheSubmission(t *testing.T) {
	t.Parallel()
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	seed := testenv.Seed(t)
	random := rand.New(rand.NewPCG(seed, 0))
	for i := range 12 {
		run := "orders-" + string(rune('a'+i))
		var stderr canceller
		stderr.text = "\x00" // never
		args := []string{filesJob(t, "{}"), "--run-id", run}
		if i%3 == 0 {
			args = append(args, "--detach")
		}
		code := y.submitting(t, &stderr, args...)
		<-time.NewTimer(time.Duration(random.Int64N(int64(900 * time.Millisecond)))).C
		killed := y.weft(t, "kill", run)
		submitted := <-code
		if killed.code != errcode.ExitKilled || submitted != errcode.ExitKilled && !(submitted == errcode.ExitOK && i%3 == 0) {
			t.Errorf("seed %d, run %d: kill ended with %d, submit with %d\n%s\n%s", seed, i, killed.code, submitted, killed.stderr, &stderr.all)
		}
		y.noneLives(t)
	}
}
