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
	revive(t, h, d)
}

// revive starts a daemon that was killed.
func revive(t *testing.T, h *cluster.Hadoop, d cluster.Daemon) {
	t.Helper()
	if err := h.Start(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// takeOver kills the active one of a pair and makes the other active.
func takeOver(t *testing.T, h *cluster.Hadoop, from, to cluster.Daemon) {
	t.Helper()
	if err := h.Kill(from); err != nil {
		t.Fatal(err)
	}
	activate(t, h, to)
}

// takeTurns makes an HA pair fail over three times in one run, on request and after a kill. Rows move after each
// failover.
func takeTurns(t *testing.T, first, second cluster.Daemon) {
	t.Helper()
	r := double.held(t)
	r.HoldAfter(t, 3000)
	d := begin(t, r, r.Table(t, dataset.Wide(), 20_000), setting{channels: 2, slots: 1, rowsPerSecond: 1500})
	moveOn := func(rows int64) {
		have, err := d.journal(t.Context())
		must(t, err)
		r.HoldAfter(t, rows)
		d.journalled(t, have+1)
	}
	d.attempt(t, 2)
	d.journalled(t, 2)
	activate(t, r.Hadoop, second)
	moveOn(6000)
	takeOver(t, r.Hadoop, second, first)
	revive(t, r.Hadoop, second)
	moveOn(9000)
	activate(t, r.Hadoop, second)
	d.undisturbed(t)
}

func activate(t *testing.T, h *cluster.Hadoop, d cluster.Daemon) {
	t.Helper()
	if err := h.Activate(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// folder is the run folder.
func (d *slow) folder() string { return "/user/" + d.Hadoop.Superuser() + "/.weft/runs/" + d.run }

// journalled waits until the current generation has written at least n journal files.
func (d *slow) journalled(t *testing.T, n int) {
	t.Helper()
	d.weft.Until(t, rig.Patience, fmt.Sprintf("%d files in the journal", n), func(ctx context.Context) error {
		have, err := d.journal(ctx)
		if err == nil && have < n {
			err = fmt.Errorf("it has %d", have)
		}
		return err
	})
}

func (d *slow) journal(ctx context.Context) (int, error) {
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

// undisturbed is wantSuccess for a fault that must cost no attempt and no ApplicationMaster.
func (d *slow) undisturbed(t *testing.T) rig.Result {
	t.Helper()
	result := d.succeeded(t)
	if result.AMAttempts != 1 || result.Attempts != result.Splits {
		t.Errorf("%d splits in %d attempts under %d ApplicationMasters: want one of each", result.Splits, result.Attempts, result.AMAttempts)
	}
	return result
}

// pass waits for the duration d.
func pass(d time.Duration) { <-time.NewTimer(d).C }
