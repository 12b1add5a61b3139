package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A huge line is in memory twice at most: as text and as a value. That also holds if the job has no
// columns, so that planning reads the line, and if the row is dirty.
func TestMemoryOfAHugeLine(t *testing.T) {
	const lineBytes = 200 << 20
	dir := t.TempDir()
	in, err := os.Create(filepath.Join(dir, "in"))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	piece := bytes.Repeat([]byte("x"), 1<<20)
	for range lineBytes / len(piece) {
		if _, err := in.Write(piece); err != nil {
			t.Fatal(err)
		}
	}
	for column, rows := range map[string]string{`"*"`: "1 written", `{"index": 0, "type": "long"}`: "1 dirty", `{"index": 1}`: "1 dirty"} {
		file := jobFile(t, fmt.Sprintf(`{"weft": 1, "job": {"setting": {"maxRowBytes": %d, "errorLimit": {"record": 1}}, "content": [{"reader": %s, "writer": %s}]}}`,
			lineBytes+1000, side("csv", `"path": ["`+in.Name()+`"], "column": [`+column+`]`), side("hdfs", `"path": "file://`+t.TempDir()+`/out"`)))
		var out strings.Builder
		run := spawn(t, t.TempDir(), "run", file)
		run.Stdout, run.Stderr = &out, &out
		peak, err := peakMemory(run)
		if err != nil || !strings.Contains(out.String(), rows) {
			t.Fatalf("column %s: %v, want %s\n%s", column, err, rows, &out)
		}
		if peak < lineBytes || peak > 3*lineBytes {
			t.Errorf("column %s: the run took %d MiB for a line of %d MiB", column, peak>>20, lineBytes>>20)
		}
	}
}

// peakMemory runs a command and returns its largest resident size in bytes. It reads /proc, because
// the size in the exit status includes that of the parent.
func peakMemory(cmd *exec.Cmd) (peak int64, err error) {
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case err := <-ended:
			return peak, err
		case <-tick.C:
		}
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)) // the process may have ended
		_, rest, _ := strings.Cut(string(status), "VmHWM:")
		var kib int64
		if _, err := fmt.Sscan(rest, &kib); err == nil {
			peak = max(peak, kib<<10)
		}
	}
}
