//go:build long

package fault

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

// A node's disk is full: files are limited to 8 MiB, which is less than the program. Containers on that node fail to
// start, but only the one that the test kills costs an attempt. The containers on the other node finish the run.
func TestF26DiskFull(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	table := r.Table(t, dataset.Wide(), 20_000)
	d := submitSlow(t, r, table, runOptions{channels: 3, slots: 1, rowsPerSecond: 2000})
	d.awaitAttempt(t, 3)
	living := d.weft.Containers(t, d.Rig, d.app, 3) // these and the ApplicationMaster fill both nodes
	full := otherNode(t, d.Hadoop, d.awaitMaster(t).Node)
	node := d.Hadoop.Pid(full)
	limit := func(bytes uint64) {
		if err := unix.Prlimit(node, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(func() { limit(unix.RLIM_INFINITY) })
	limit(8 << 20)
	programs, err := filepath.Glob(d.Hadoop.LocalDir(full) + "/usercache/*/filecache/*/weft")
	if err != nil || len(programs) == 0 {
		t.Fatalf("programs on %s: %v, %v", full, programs, err)
	}
	for _, name := range programs { // makes the node download the program again
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	there := slices.IndexFunc(living, func(c cluster.Container) bool { return c.Node == full })
	if there < 0 {
		t.Fatalf("no container on %s: %v", full, living)
	}
	if err := living[there].Kill(); err != nil {
		t.Fatal(err)
	}
	d.awaitLog(t, "File too large")
	if result := d.wantSuccess(t); result.Attempts != result.Splits+1 {
		t.Errorf("%d splits in %d attempts, want one more", result.Splits, result.Attempts)
	}
}
