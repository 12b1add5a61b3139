package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// daily is a job that makes rows up and adds them to the files of out.
func daily(t *testing.T, out, mode string, rows int) string {
	t.Helper()
	return jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "daily", "job": {"content": [{
		"reader": {"name": "stream", "parameter": {"rows": %d, "column": [{"name": "id", "type": "id"}]}},
		"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q, "writeMode": %q}}}]}}`, rows, out, mode))
}

// A run that has succeeded runs once more for each key, and its files take the place of those that it had written. Files of others
// stay, but for those that the mode replaces.
func TestAgainReplacesItsOwnFiles(t *testing.T) {
	for mode, others := range map[string]int{"append": 1, "overwrite": 0, "nonConflict": 0} {
		t.Run(mode, func(t *testing.T) {
			state, out := t.TempDir(), t.TempDir()
			run := func(rows int, more ...string) ran {
				return weft(t, nil, append([]string{"run", daily(t, out, mode, rows), "--run-id", "r1", "--state-dir", state}, more...)...)
			}
			run(10).want(t, 0, "10 written")
			if others > 0 {
				write(t, filepath.Join(out, "of-others"), "one line\n")
			}
			lines := func(want int) {
				t.Helper()
				if got := linesBelow(t, out); got != want+others {
					t.Errorf("%d lines, want %d", got, want+others)
				}
			}
			run(10).want(t, 0, "run r1 has succeeded before; nothing was moved this time", "--again KEY")
			run(10, "--again", "1").want(t, 0, "runs again, as --again says", "10 written")
			lines(10)
			run(10, "--again", "1").want(t, 0, "nothing was moved this time")
			run(12, "--again", "2").want(t, errcode.ExitRunning, "--accept-changed")
			run(12, "--accept-changed").want(t, errcode.ExitRunning, "the job has changed since", "--again 2 ")
			run(12, "--again", "2", "--accept-changed").want(t, 0, "12 written")
			lines(12)
			weft(t, nil, "verify", "r1", "--state-dir", state).want(t, 0)
		})
	}
}

// Rows that were merged into other files would be there twice.
func TestAgainAfterFilesWereMerged(t *testing.T) {
	state, out := t.TempDir(), t.TempDir()
	args := []string{"run", daily(t, out, "append", 10), "--run-id", "r1", "--state-dir", state}
	weft(t, nil, args...).want(t, 0)
	files, err := filepath.Glob(filepath.Join(out, "part-*"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	if err := os.Rename(files[0], filepath.Join(out, "merged")); err != nil {
		t.Fatal(err)
	}
	args = append(args, "--again", "1")
	weft(t, nil, args...).want(t, errcode.ExitFailed, "1 of the 1 files", "would be duplicated", "nothing was changed")
	weft(t, nil, args[:len(args)-2]...).want(t, 0, "nothing was moved this time")
	if err := os.Remove(filepath.Join(out, "merged")); err != nil {
		t.Fatal(err)
	}
	weft(t, nil, args...).want(t, 0, "10 written")
	if got := linesBelow(t, out); got != 10 {
		t.Errorf("%d lines, want 10", got)
	}
}

// A run that was broken off takes a changed job only if it is told to, and has nothing of the old one then.
func TestAcceptChangedJob(t *testing.T) {
	home, out := broken(t)
	changed := strings.Replace(readText(t, slowJob(t, out, 500, 0)), `"seed": 3`, `"seed": 4`, 1)
	args := []string{"run", jobFile(t, changed), "--run-id", "r1", "-o", "json", "--progress", "none"}
	if code, _ := ended(t, spawn(t, home, args...)); code != errcode.ExitRunning {
		t.Errorf("exit code %d of a changed job, want %d", code, errcode.ExitRunning)
	}
	code, r := ended(t, spawn(t, home, append(args, "--accept-changed")...))
	if code != 0 || r.RowsWritten != 500 || linesBelow(t, out) != 500 {
		t.Errorf("exit code %d, %+v, %d lines", code, r, linesBelow(t, out))
	}
	if code, r := ended(t, spawn(t, home, args...)); code != 0 || r.RowsWritten != 500 {
		t.Errorf("told again: exit code %d, %+v", code, r)
	}
}

func TestContinuedRunKeepsItsTimeZone(t *testing.T) {
	home, out := t.TempDir(), t.TempDir()
	file := jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "zone", "job": {
		"setting": {"speed": {"channel": 1, "record": ${speed}}, "unitBytes": 1000, "timezone": "${zone}"}, "content": [{
		"reader": {"name": "stream", "parameter": {"rows": 50000, "column": [
			{"name": "at", "type": "timestamp(0)", "value": "2026-03-01 12:00:00Z"}]}},
		"writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q}}}]}}`, out))
	first := spawn(t, home, "run", file, "--run-id", "r1", "-p", "speed=500,zone=UTC")
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	afterUnits(t, home, "r1")
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = first.Wait() // killed
	if code, r := ended(t, spawn(t, home, "run", file, "--run-id", "r1", "-p", "speed=0,zone=Asia/Tokyo", "-o", "json")); code != 0 {
		t.Fatalf("exit code %d, %+v", code, r)
	}
	files, err := filepath.Glob(filepath.Join(out, "part-*"))
	inUTC := 0
	for _, name := range files {
		inUTC += strings.Count(readText(t, name), "12:00:00")
	}
	if inUTC != 50_000 {
		t.Errorf("%d rows are in UTC, want 50000; %v", inUTC, err)
	}
}

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestSubmitTakesNewLimits(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file, folder := filesJob(t, `{"speed": {"record": ${n}}, "errorLimit": {"record": ${n}}}`), y.root.Run("orders-1")
	for _, n := range []int64{100, 200, 100} {
		r := y.weft(t, "submit", file, "--run-id", "orders-1", "--detach", "-p", fmt.Sprint("n=", n))
		r.want(t, 0)
		stored, err1 := folder.Spec(t.Context())
		changes, err2 := folder.Changes(t.Context())
		if err1 != nil || err2 != nil {
			t.Fatal(err1, err2)
		}
		if got := changes.Over(stored).Setting; got.RowsPerSecond != n || got.ErrorLimit.Record != n {
			t.Errorf("limits %+v, want %d", got.Limits(), n)
		}
		y.weft(t, "kill", strings.TrimSpace(r.stdout)).want(t, errcode.ExitKilled)
	}
}

// On a cluster the key is noted with the application, also when the client attaches to a living one.
func TestSubmitAgain(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file := filesJob(t, "{}")
	submit := func(more ...string) ran {
		return y.weft(t, append([]string{"submit", file, "--run-id", "orders-1", "--detach"}, more...)...)
	}
	succeed := func(r ran) string {
		t.Helper()
		id := strings.TrimSpace(r.stdout)
		y.weft(t, "kill", id).want(t, errcode.ExitKilled)
		y.ended(t, "orders-1", id, job.StateSucceeded, "")
		return id
	}
	first := submit("--again", "a")
	if attached := submit("--again", "b"); attached.stdout != first.stdout {
		t.Errorf("application %q, want the living one %q", attached.stdout, first.stdout)
	}
	id := succeed(first)
	submit("--again", "b").want(t, 0, "nothing was moved this time")
	second := submit("--again", "c")
	second.want(t, 0, "runs again, as --again says")
	if second.stdout == first.stdout {
		t.Errorf("application %q again", id)
	}
	if third := submit("--again", "c"); third.stdout != second.stdout {
		t.Errorf("application %q, want the living one %q", third.stdout, second.stdout)
	}
	file = filesJob(t, "{}")
	submit("--accept-changed").want(t, errcode.ExitRunning, "it is active", "weft kill orders-1")
	succeed(second)
	submit("--accept-changed", "--again", "d").want(t, 0, "runs again")
	if n := len(y.applications(t)); n != 3 {
		t.Errorf("%d applications, want 3", n)
	}
}

func TestAgainIsAboutARunID(t *testing.T) {
	for text, args := range map[string][]string{
		"name it with --run-id":     {"--again", "1"},
		"--accept-changed is about": {"--accept-changed"},
		"exclude each other":        {"--run-id", "r1", "--again", "1", "--no-attach"},
		"--again is empty":          {"--run-id", "r1", "--again="},
	} {
		weft(t, nil, append([]string{"run", filesJob(t, "{}")}, args...)...).want(t, errcode.ExitUsage, text)
	}
}

// Schedulers read the last line of standard output.
func TestJSONIsOneLine(t *testing.T) {
	r := weft(t, nil, "version", "-o", "json")
	r.want(t, 0)
	if strings.Count(r.stdout, "\n") != 1 || !strings.HasSuffix(r.stdout, "}\n") {
		t.Errorf("not one line: %q", r.stdout)
	}
	var object map[string]any
	if err := json.Unmarshal([]byte(r.stdout), &object); err != nil || len(object) == 0 {
		t.Errorf("%v, %v", object, err)
	}
}
