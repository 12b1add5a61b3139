//go:build long

package fault

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

var errLives = errors.New("it lives")

// awaitContainerExit waits for the end of a container.
func (d *slowRun) awaitContainerExit(t *testing.T, id string) {
	t.Helper()
	d.weft.Until(t, rig.Timeout, "end of "+id, func(context.Context) error {
		living, _, err := d.Containers(d.app)
		if err == nil && slices.Contains(rig.IDs(living), id) {
			err = errLives
		}
		return err
	})
}

// The other queue needs its share. The ResourceManager asks for the newer of the run's two containers. The run releases
// the older one instead, because its unit started later. When the newer one is preempted too, it hangs and is killed.
// Neither counts as a failure; a single failure would end this run.
func TestF33Preemption(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	r.HoldAfter(t, 1000)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 1000,
		more: rig.Params{"maxAttempts": 1, "unitBytes": 60_000, "yarn": rig.Params{"slots": 1, "queue": cluster.SecondQueue}}})
	d.awaitAttempt(t, 2)
	both := d.weft.Containers(t, r, d.app, 2)
	older, newer := both[0].ID, both[1].ID
	must(t, both[1].Pause())
	have, err := d.countJournalFiles(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r.Hold(t)
	d.awaitJournalFiles(t, have+3) // the older one has begun its next unit
	others := newOtherApps(t, r)
	others.submit(t, 1024) // there is room for it
	others.submit(t, 1024)
	d.awaitContainerExit(t, older)
	others.awaitRunning(t)
	if living := rig.IDs(d.weft.Containers(t, r, d.app, 1)); !slices.Equal(living, []string{newer}) {
		t.Errorf("%v live, want %s", living, newer)
	}
	others.submit(t, 768) // with it their queue has its 70 percent
	d.awaitContainerExit(t, newer)
	d.awaitLog(t, "preempted")
	others.killAll(t)
	if result := d.wantSuccess(t); result.Attempts != result.Splits+2 {
		t.Errorf("%d splits in %d attempts, want two more", result.Splits, result.Attempts)
	}
}
