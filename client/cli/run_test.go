package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
)

// asProgram makes the test binary be weft: a process that can be killed.
const asProgram = "WEFT_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		Main(Options{})
	}
	os.Exit(servers.Run(m))
}

// spawn starts weft as a process of its own; it is killed with the test.
func spawn(t *testing.T, home string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), asProgram+"=1", "HOME="+home, "WEFT_CONF_DIR="+confDir(t, "{}"))
	return cmd
}

// slowJob generates rows into files, at a pace that lets a signal come between,
// in units small enough that some are accepted before it.
func slowJob(t *testing.T, out string, rows, rowsPerSecond int) string {
	t.Helper()
	if err := os.MkdirAll(out, 0o755); err != nil {
		t.Fatal(err)
	}
	return jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "slow", "job": {
		"setting": {"speed": {"channel": 2, "record": %d}, "unitBytes": 20000, "verify": "checksum"},
		"content": [{"reader": {"name": "stream", "parameter": {"rows": %d, "seed": 3, "column": [
			{"name": "id", "type": "id"}, {"name": "text", "type": "string(20)"}]}},
		"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q, "writeMode": "overwrite"}}}]}}`,
		rowsPerSecond, rows, out))
}

// ended runs a process to its end and returns its exit code and its object.
func ended(t *testing.T, cmd *exec.Cmd) (int, job.Result) {
	t.Helper()
	stdout, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	var r job.Result
	if err := json.Unmarshal(stdout, &r); err != nil {
		t.Fatalf("standard output: %v\n%s%s", err, stdout, exit.Stderr)
	}
	return cmd.ProcessState.ExitCode(), r
}

// afterUnits waits until the run's journal holds some units.
func afterUnits(t *testing.T, home, run string) {
	t.Helper()
	afterUnitsOrEnd(t, home, run, nil)
}

// afterUnitsOrEnd also returns when ended is closed.
func afterUnitsOrEnd(t *testing.T, home, run string, ended <-chan struct{}) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		files, err := filepath.Glob(filepath.Join(home, ".weft/runs", run, "live-000001", "*.j"))
		if err != nil {
			t.Fatal(err)
		}
		if len(files) >= 4 { // one says that the target is prepared
			return
		}
		select {
		case <-tick.C:
		case <-ended:
			return
		case <-ctx.Done():
			t.Fatal("no unit was accepted within 30 s")
		}
	}
}

// TestRunResumes ends a run by each signal in the middle and lets another
// process go on: each row is there once, and what was accepted is not redone.
func TestRunResumes(t *testing.T) {
	t.Parallel()
	const rows = 12_000
	for _, tt := range []struct {
		signal syscall.Signal
		code   int // -1: the process cannot say any
		told   string
	}{{syscall.SIGKILL, -1, ""}, {syscall.SIGINT, 130, "error[E7006]"}, {syscall.SIGTERM, 143, "error[E7007]"}} {
		t.Run(tt.signal.String(), func(t *testing.T) {
			home, out := t.TempDir(), filepath.Join(t.TempDir(), "out")
			slow := slowJob(t, out, rows, 6000)
			first := spawn(t, home, "run", slow, "--run-id", "r1", "-o", "json", "--progress", "none")
			var stderr bytes.Buffer
			first.Stderr = &stderr
			if err := first.Start(); err != nil {
				t.Fatal(err)
			}
			afterUnits(t, home, "r1")
			if err := first.Process.Signal(tt.signal); err != nil {
				t.Fatal(err)
			}
			_ = first.Wait() // the code is looked at below
			if code := first.ProcessState.ExitCode(); code != tt.code {
				t.Errorf("exit code %d after %v, want %d", code, tt.signal, tt.code)
			}
			if tt.told != "" && !strings.Contains(stderr.String(), tt.told) {
				t.Errorf("after %v want %q in\n%s", tt.signal, tt.told, stderr.String())
			}
			if n := linesBelow(t, out); n != 0 {
				t.Errorf("%d lines can be seen of a run that did not end", n)
			}
			code, r := ended(t, spawn(t, home, "run", slow, "--run-id", "r1", "-o", "json", "--progress", "none"))
			if code != 0 || r.State != job.StateSucceeded || r.RowsWritten != rows || r.MasterAttempts != 2 {
				t.Errorf("resumed: exit code %d, %+v", code, r)
			}
			if n := linesBelow(t, out); n != rows {
				t.Errorf("%d lines, want %d", n, rows)
			}
			// Asked again it tells the same, and does nothing.
			again, r2 := ended(t, spawn(t, home, "run", slow, "--run-id", "r1", "-o", "json"))
			if again != 0 || r2.Hash != r.Hash || r2.MasterAttempts != 2 {
				t.Errorf("asked again: exit code %d, %+v", again, r2)
			}
			if none, _ := ended(t, spawn(t, home, "run", slow, "--run-id", "r1", "-o", "json", "--no-attach")); none != job.ExitRunning {
				t.Errorf("asked again with --no-attach: exit code %d, want %d", none, job.ExitRunning)
			}
		})
	}
}

func TestRunIDOfALivingRun(t *testing.T) {
	home, out := t.TempDir(), filepath.Join(t.TempDir(), "out")
	slow := slowJob(t, out, 100_000, 5000)
	first := spawn(t, home, "run", slow, "--run-id", "r1", "--progress", "none")
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	afterUnits(t, home, "r1")
	if code, _ := ended(t, spawn(t, home, "run", slow, "--run-id", "r1", "-o", "json")); code != job.ExitRunning {
		t.Errorf("a second process: exit code %d, want %d", code, job.ExitRunning)
	}
	other := slowJob(t, filepath.Join(t.TempDir(), "elsewhere"), 10, 5000)
	if code, _ := ended(t, spawn(t, home, "run", other, "--run-id", "r1", "-o", "json")); code != job.ExitRunning {
		t.Errorf("another job under that id: exit code %d, want %d", code, job.ExitRunning)
	}
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = first.Wait() // killed
}

func TestRunTimeout(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	slow := slowJob(t, out, 100_000, 1000)
	code, r := ended(t, spawn(t, t.TempDir(), "run", slow, "-o", "json", "-D", "timeout.run=300ms"))
	if code != job.ExitTimeout || !strings.Contains(r.Cause, "timeout.run, 300ms") {
		t.Errorf("exit code %d, %+v", code, r)
	}
}

func TestRunSummaries(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	fast := slowJob(t, out, 50, 0)
	weft(t, nil, "run", fast).want(t, 0, "SUCCEEDED", "50 read, 50 written, 0 dirty, 0 filtered", "exactly-once", "hash ", out)
	object := weft(t, nil, "run", fast, "-o", "json").object(t)
	for _, key := range []string{"run_id", "state", "exit_code", "cause", "duration_ms", "rows_read", "rows_written", "rows_dirty",
		"rows_filtered", "bytes_read", "bytes_written", "splits", "attempts", "am_attempts", "guarantee", "verify", "outputs",
		"application_id", "tracking_url"} {
		if _, ok := object[key]; !ok {
			t.Errorf("the object has no %s", key)
		}
	}
	empty := jobFile(t, fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": [%q], "column": [{"index": 0, "name": "a", "type": "string"}]}},
		"writer": {"name": "null", "parameter": {}}}]}}`, write(t, filepath.Join(t.TempDir(), "empty.txt"), "")))
	weft(t, nil, "run", empty).want(t, 0, "0 read")
	weft(t, nil, "run", empty, "--fail-on-empty").want(t, job.ExitEmpty)
	weft(t, nil, "run", fast, "--progress", "loud").want(t, job.ExitUsage, "want auto, json or none")
	lines := weft(t, nil, "run", fast, "--progress", "json").stderr
	var last tracker.Snapshot
	if err := json.Unmarshal([]byte(lines[strings.LastIndex(strings.TrimSpace(lines), "\n")+1:]), &last); err != nil || last.State != "SUCCEEDED" {
		t.Errorf("last line of progress: %v in\n%s", err, lines)
	}
}

// On a full disk the exit code is still that of the run, and who gets no result of a good one is told not to repeat it.
func TestResultThatCannotBePrinted(t *testing.T) {
	for _, tt := range []struct {
		result job.Result
		code   int
		text   string
	}{
		{job.Result{RunID: "r1", State: job.StateSucceeded, Outputs: []string{}}, errcode.ExitFailed, "weft resume r1"},
		{job.Result{RunID: "r1", State: job.StateFailed, Reason: job.ReasonErrorLimit, ExitCode: errcode.ExitErrorLimit, Cause: "c"}, errcode.ExitErrorLimit, "error[E4001]: c"},
	} {
		var stderr bytes.Buffer
		e := &env{mask: new(secretmask.Masker), stdout: fullDisk{}, stderr: &stderr}
		err := e.reportEnd(t.Context(), nil, &tt.result, false)
		if err != nil {
			stderr.WriteString(errcode.ReportOf(err).Hint)
		}
		code := errcode.ExitCode(err)
		if told, ok := errors.AsType[reportedExit](err); ok {
			code = int(told)
		}
		if code != tt.code || !strings.Contains(stderr.String(), tt.text) {
			t.Errorf("%s: exit code %d, %v\n%s", tt.result.State, code, err, &stderr)
		}
	}
}

// endless is a file that never ends: what reads it must stop by itself.
const endless = "/dev/zero"

// localJob moves ten generated rows into out.
func localJob(t *testing.T, out, setting string) string {
	t.Helper()
	return jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "ten", "job": {"setting": {%s}, "content": [{
		"reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
		"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q}}}]}}`, setting, out))
}

// A mistake of the command line or of the disk below it has its own code.
func TestBadInputHasACode(t *testing.T) {
	out := t.TempDir()
	good := localJob(t, filepath.Join(out, "good"), "")
	file := write(t, filepath.Join(out, "file"), "x")
	for name, tt := range map[string]struct {
		args []string
		code string
		exit int
	}{
		"endless job file":       {[]string{"check", endless}, "E2002", 2},
		"empty run id":           {[]string{"run", good, "--run-id", ""}, "E2001", 2},
		"empty run id on YARN":   {[]string{"submit", good, "--run-id="}, "E2001", 2},
		"a file on the way":      {[]string{"run", localJob(t, filepath.Join(file, "out"), "")}, "E3006", 2},
		"state folder is a file": {[]string{"run", good, "--state-dir", file}, "E3005", 1},
	} {
		t.Run(name, func(t *testing.T) {
			got := weft(t, nil, tt.args...)
			if got.code != tt.exit || !strings.Contains(got.stdout+got.stderr, tt.code) {
				t.Errorf("exit %d, want %d and %s:\n%s%s", got.code, tt.exit, tt.code, got.stdout, got.stderr)
			}
		})
	}
}

// A job that needs no cluster asks for none, whatever the environment names.
func TestLocalFilesNeedNoHadoop(t *testing.T) {
	nowhere := []string{"HADOOP_CONF_DIR=" + filepath.Join(t.TempDir(), "nowhere")}
	if got := weft(t, nowhere, "run", localJob(t, filepath.Join(t.TempDir(), "out"), "")); got.code != 0 {
		t.Errorf("exit %d:\n%s%s", got.code, got.stdout, got.stderr)
	}
	cluster := jobFile(t, `{"weft": 1, "job": {"content": [{
		"reader": {"name": "stream", "parameter": {"rows": 1, "column": [{"name": "id", "type": "id"}]}},
		"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": "hdfs://nn:8020/x"}}}]}}`)
	if got := weft(t, nowhere, "run", cluster); got.code != 2 || !strings.Contains(got.stderr, "HADOOP_CONF_DIR") {
		t.Errorf("exit %d, want 2 and the variable's name:\n%s", got.code, got.stderr)
	}
}

// The largest number of slots costs a small job nothing.
func TestManyChannels(t *testing.T) {
	begun := time.Now()
	got := weft(t, nil, "run", localJob(t, filepath.Join(t.TempDir(), "out"), `"speed": {"channel": 10000}`))
	if took := time.Since(begun); got.code != 0 || took > 5*time.Second {
		t.Errorf("exit %d after %v:\n%s", got.code, took, got.stderr)
	}
}

// linesBelow counts the lines of all visible files of a folder.
func linesBelow(t *testing.T, dir string) int {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	lines := 0
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") || strings.HasPrefix(e.Name(), "_") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		lines += strings.Count(string(text), "\n")
	}
	return lines
}

// Without the sources weft has a job to begin with, unless a file has its name.
func TestQuickstartOutsideOfTheSources(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	weft(t, []string{"PWD=" + dir}, "run", "quickstart", "-p", "rows=50").want(t, 0, "SUCCEEDED  quickstart-", "output     file://"+dir+"/weft-out/quickstart")
	if got := linesBelow(t, dir+"/weft-out/quickstart"); got != 50 {
		t.Errorf("%d lines, want 50", got)
	}
	weft(t, []string{"PWD=" + dir}, "check", "quickstart").want(t, 0, "quickstart: native job, stream -> hdfs")
	write(t, dir+"/quickstart", `{"weft": 1, "name": "mine", "job": {"content": [{"reader": {"name": "stream", "parameter": {"rows": 1, "column": [{"name": "id", "type": "id"}]}}, "writer": {"name": "null"}}]}}`)
	weft(t, nil, "check", "quickstart").want(t, 0, "mine: native job")
}

// The jobs of the first minutes run as the README has them, twice too.
func TestFirstJobsRun(t *testing.T) {
	sources, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		job, in, below string
		params         []string
		lines          int
	}{
		{"quickstart.json", "", "quickstart", []string{"-p", "rows=500"}, 500},
		{"csv-to-files.json", "", "", nil, 200},
	} {
		t.Run(tt.job, func(t *testing.T) {
			out := t.TempDir() + "/out"
			args := append([]string{"run", "../../conf/jobs/" + tt.job, "--progress", "none", "-p", "out=" + out}, tt.params...)
			for range 2 {
				weft(t, []string{"PWD=" + sources}, args...).want(t, 0, "SUCCEEDED")
				if got := linesBelow(t, filepath.Join(out, tt.below)); got != tt.lines {
					t.Errorf("%d lines, want %d", got, tt.lines)
				}
			}
		})
	}
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, errors.New("disk full") }
