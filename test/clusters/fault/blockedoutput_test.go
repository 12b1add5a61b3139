//go:build long

package fault

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// stoppedReader is a full pipe that is not read until the test calls read.
type stoppedReader struct{ r, w *os.File }

func newStoppedReader(t *testing.T) stoppedReader {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close(); w.Close() })
	if err := w.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(bytes.Repeat([]byte("\n"), 1<<20)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("the pipe is not full: %v", err)
	}
	return stoppedReader{r, w}
}

// read drains the pipe until weft has ended, and checks its result.
func (s stoppedReader) read(t *testing.T, w *rig.Running) {
	t.Helper()
	if err := s.w.Close(); err != nil { // weft has its own
		t.Fatal(err)
	}
	text, err := io.ReadAll(s.r)
	if err != nil {
		t.Fatal(err)
	}
	if got := w.Wait(t); got.Code != 0 || !strings.Contains(string(text), `"state":"SUCCEEDED","exit_code":0`) {
		t.Errorf("exit code %d, and it said:\n%s", got.Code, bytes.TrimSpace(text))
	}
}

// The output of `weft run` is blocked. It still moves all rows, and prints its result when the output is read again.
func TestF43NobodyReadsARun(t *testing.T) {
	r := noCluster.rig(t)
	table, target, reader := r.Table(t, dataset.Wide(), 4_000), filepath.Join(t.TempDir(), "out"), newStoppedReader(t)
	job := table.Job("file://"+target, 2, nil)
	weft := r.Start(t, rig.Call{Args: []string{"run", job.File(t), "-v", "-o", "json", "--progress", "json"}, Out: reader.w})
	weft.Until(t, rig.Timeout, "the output", func(context.Context) error {
		_, err := os.Stat(target)
		return err
	})
	table.Equal(t, compare.Local(target))
	reader.read(t, weft)
}

// The reader of the output closes the pipe, as `head` does. `weft run` still moves all rows.
func TestF43ReaderLeaves(t *testing.T) {
	r := noCluster.rig(t)
	table, target, reader := r.Table(t, dataset.Wide(), 4_000), filepath.Join(t.TempDir(), "out"), newStoppedReader(t)
	if err := reader.r.Close(); err != nil {
		t.Fatal(err)
	}
	r.Run(t, rig.Call{Args: []string{"run", table.Job("file://"+target, 2, nil).File(t)}, Out: reader.w})
	table.Equal(t, compare.Local(target))
}

// Nobody reads what `weft submit` prints.
func TestF43NobodyReadsTheClient(t *testing.T) {
	r := singleCluster.rig(t)
	table, target, reader := r.Table(t, dataset.Wide(), 4_000), r.Target(t), newStoppedReader(t)
	run := "unread-" + table.Schema
	weft := r.Start(t, rig.Call{Args: []string{"submit", table.Job(target, 2, nil).File(t), "--run-id", run, "-o", "json"}, Out: reader.w})
	app := weft.Application(t, r, run)
	weft.Until(t, rig.Timeout, "end of "+app, func(context.Context) error {
		if now := r.App(t, app); now.FinalStatus != "SUCCEEDED" {
			return fmt.Errorf("it is %s", now.State)
		}
		return nil
	})
	table.Equal(t, r.Folder(target))
	reader.read(t, weft)
}

// No process of the run can write into its log any more, as on a node whose log folder is full.
func TestF43LogFolderFull(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	master := d.awaitMaster(t)
	living := d.weft.Containers(t, d.Rig, d.app, 2)
	for _, c := range append(living, master) {
		if err := unix.Prlimit(c.PID, unix.RLIMIT_FSIZE, &unix.Rlimit{}, nil); err != nil {
			t.Fatal(err)
		}
	}
	if err := living[0].Kill(); err != nil { // the ApplicationMaster has something to log
		t.Fatal(err)
	}
	d.wantSuccess(t)
}
