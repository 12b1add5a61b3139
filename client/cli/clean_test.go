package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/fsys"
	localfs "github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// weft run overwrites twice, and clean removes the state and what was replaced,
// and nothing of the output.
func TestCleanAfterWeftRun(t *testing.T) {
	dir := t.TempDir()
	state, out := filepath.Join(dir, "state"), filepath.Join(dir, "out")
	file := jobFile(t, fmt.Sprintf(`{"weft": 1, "job": {"content": [{
	  "reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
	  "writer": {"name": "hdfs", "parameter": {"defaultFS": "file:///", "path": %q, "writeMode": "overwrite"}}}]}}`, out))
	for _, run := range []string{"first", "second"} {
		weft(t, nil, "run", file, "--run-id", run, "--state-dir", state).want(t, 0, "SUCCEEDED  "+run)
	}
	before := names(t, out)
	if len(before) != 1 {
		t.Fatalf("%v", before)
	}
	backups := filepath.Join(dir, ".weft-replaced-out") // as if the second run had been killed right after its success
	if err := os.MkdirAll(backups+"/.weft-second/replaced", 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, backups+"/.weft-second/replaced/old", "1\n")
	weft(t, nil, "clean", "--state-dir", state).want(t, 0, "not old enough: 2", "nothing to remove").times(t, 0, "--yes")
	all := []string{"clean", "--state-dir", state, "-D", "clean.runs=0s"}
	weft(t, nil, all...).want(t, 0, "would remove  run first", "would remove  replaced second", "nothing was changed: repeat with --yes")
	if diff := cmp.Diff(before, names(t, out)); diff != "" || len(names(t, filepath.Join(state, "runs"))) != 2 {
		t.Errorf("a dry run changed something:\n%s", diff)
	}
	o := weft(t, nil, append(all, "--yes", "-o", "json")...).object(t)
	if list, _ := o["removed"].([]any); len(list) != 3 || o["dry_run"] != false || o["bytes"].(float64) <= 0 {
		t.Errorf("%v", o)
	}
	if left := names(t, out); len(left) != 1 || !strings.HasPrefix(left[0], "part-") {
		t.Errorf("the target holds %v", left)
	}
	if left := names(t, filepath.Join(state, "runs")); len(left) != 0 {
		t.Errorf("runs %v are left", left)
	}
	if _, err := os.Stat(backups); err == nil {
		t.Error("the replaced files are left")
	}
}

// A run whose lock somebody holds is not touched.
func TestCleanLeavesARunThatLives(t *testing.T) {
	state := t.TempDir()
	f := checkpoint.Root{FS: localfs.FS{}, Dir: state}.Run("busy")
	if err := f.Create(t.Context()); err != nil {
		t.Fatal(err)
	}
	lock, _, err := fsys.Lock(t.Context(), f.FS, f.Dir)
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"clean", "--yes", "--state-dir", state, "-D", "clean.runs=0s"}
	weft(t, nil, args...).want(t, 0, "kept  run busy", "weft run holds its lock")
	if err := lock.Close(); err != nil {
		t.Fatal(err)
	}
	if r := weft(t, nil, args...).want(t, 0, "removed  run busy"); strings.Contains(r.stdout, "nothing was changed") {
		t.Errorf("after removing:\n%s", r.stdout)
	}
	weft(t, nil, "clean", "everything").want(t, errcode.ExitUsage, "clean.runs")
}

func names(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	list := []string{}
	for _, e := range entries {
		list = append(list, e.Name())
	}
	return list
}
