//go:build long

package fault

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

var errNotSaid = errors.New("no log says so")

// awaitLog waits until a container of the run has logged a text.
func (d *slowRun) awaitLog(t *testing.T, text string) {
	t.Helper()
	d.weft.Until(t, rig.Timeout, "a log that says "+text, func(context.Context) error {
		if !strings.Contains(d.logs(t), text) {
			return errNotSaid
		}
		return nil
	})
}

// A container hangs until its lease expires and another attempt takes its split. When it continues, its output is
// discarded.
func TestF02FrozenContainer(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 800})
	d.HoldAfter(t, 1000) // leaves rows for the next attempt
	d.awaitAttempt(t, 2)
	all := d.weft.Containers(t, d.Rig, d.app, 2)
	must(t, all[0].Pause())
	d.survivesFrozen(t, all)
}

// survivesFrozen waits until one of the two containers has taken over the split of the frozen one, and lets that one continue.
func (d *slowRun) survivesFrozen(t *testing.T, containers []cluster.Container) {
	t.Helper()
	d.Release(t)
	d.awaitAttempt(t, 3) // the lease is 30 s
	d.Hold(t)
	for _, c := range containers {
		must(t, c.Resume())
	}
	d.awaitLog(t, "outcome=stopped") // because it is fenced, or was told so when it reported
	if result := d.wantSuccess(t); result.Attempts != result.Splits+1 {
		t.Errorf("%d splits in %d attempts, want one more", result.Splits, result.Attempts)
	}
}

// Two attempts of one split seal the same unit. The first hangs before it reports the unit, and the second takes over.
// One unit is accepted, and the other attempt is fenced.
func TestF34TwoAttemptsOfOneSplit(t *testing.T) {
	r, points := haCluster.rigWithPoints(t)
	const offer = "container.offer.unit.before"
	points.Stop(t, offer, 1)
	r.Hold(t)
	d := submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), runOptions{channels: 2, slots: 1, rowsPerSecond: 800})
	points.AwaitHit(t, d.weft, offer)
	d.awaitAttempt(t, 2)
	d.survivesFrozen(t, d.weft.Containers(t, r, d.app, 2))
}
