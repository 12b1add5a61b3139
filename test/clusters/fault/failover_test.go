//go:build long

package fault

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// restart kills a daemon and starts it again.
func restart(t *testing.T, h *cluster.Hadoop, d cluster.Daemon) {
	t.Helper()
	if err := h.Kill(d); err != nil {
		t.Fatal(err)
	}
	startDaemon(t, h, d)
}

// startDaemon starts a daemon that was killed.
func startDaemon(t *testing.T, h *cluster.Hadoop, d cluster.Daemon) {
	t.Helper()
	if err := h.Start(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// killAndFailOver kills the active one of a pair and makes the other active.
func killAndFailOver(t *testing.T, h *cluster.Hadoop, from, to cluster.Daemon) {
	t.Helper()
	if err := h.Kill(from); err != nil {
		t.Fatal(err)
	}
	activate(t, h, to)
}

// failOverThreeTimes makes an HA pair fail over three times in one run, on request and after a kill. Rows move after each
// failover.
func failOverThreeTimes(t *testing.T, first, second cluster.Daemon) {
	t.Helper()
	r := haCluster.rigWithHold(t)
	r.HoldAfter(t, 3000)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), 20_000), runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	moveOn := func(rows int64) {
		have, err := d.countJournalFiles(t.Context())
		must(t, err)
		r.HoldAfter(t, rows)
		d.awaitJournalFiles(t, have+1)
	}
	d.awaitAttempt(t, 2)
	d.awaitJournalFiles(t, 2)
	activate(t, r.Hadoop, second)
	moveOn(6000)
	killAndFailOver(t, r.Hadoop, second, first)
	startDaemon(t, r.Hadoop, second)
	moveOn(9000)
	activate(t, r.Hadoop, second)
	d.wantUndisturbed(t)
}

func activate(t *testing.T, h *cluster.Hadoop, d cluster.Daemon) {
	t.Helper()
	if err := h.Activate(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// folder is the run folder.
func (d *slowRun) folder() string { return "/user/" + d.Hadoop.Superuser() + "/.weft/runs/" + d.run }

// awaitJournalFiles waits until the current generation has written at least n journal files.
func (d *slowRun) awaitJournalFiles(t *testing.T, n int) {
	t.Helper()
	d.weft.UntilDaemonSays(t, fmt.Sprintf("%d files in the journal", n), func(ctx context.Context) error {
		have, err := d.countJournalFiles(ctx)
		if err == nil && have < n {
			err = fmt.Errorf("it has %d", have)
		}
		return err
	})
}

func (d *slowRun) countJournalFiles(ctx context.Context) (int, error) {
	entries, err := d.Entries(ctx, d.folder())
	if err != nil {
		return 0, err
	}
	files := 0
	for _, e := range entries {
		if !strings.HasPrefix(e.Name, "live-") {
			continue
		}
		names, err := d.Entries(ctx, d.folder()+"/"+e.Name)
		if err != nil {
			return 0, err
		}
		files += len(names)
	}
	return files, nil
}

// wantUndisturbed is wantSuccess for a fault that must cost no attempt and no ApplicationMaster.
func (d *slowRun) wantUndisturbed(t *testing.T) rig.Result {
	t.Helper()
	result := d.wantSuccess(t)
	if result.AMAttempts != 1 || result.Attempts != result.Splits {
		t.Errorf("%d splits in %d attempts under %d ApplicationMasters: want one of each", result.Splits, result.Attempts, result.AMAttempts)
	}
	return result
}

// waitFor waits for the duration d.
func waitFor(d time.Duration) { <-time.NewTimer(d).C }
