//go:build long

package fault

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var errNoMaster = errors.New("no ApplicationMaster lives")

// awaitMaster waits for an ApplicationMaster with running containers.
func (d *slowRun) awaitMaster(t *testing.T) cluster.Container {
	t.Helper()
	var found cluster.Container
	d.weft.Until(t, rig.Timeout, "ApplicationMaster of "+d.app, func(context.Context) error {
		living, masters, err := d.Programs(d.app)
		if err != nil {
			return err
		}
		if len(masters) == 0 || len(living) == 0 {
			return errNoMaster
		}
		found = masters[0]
		return nil
	})
	return found
}

// The next app attempt reads the journal and continues.
func TestF04KilledMaster(t *testing.T) {
	random := newRandom(t)
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	master := d.awaitMaster(t)
	<-time.NewTimer(time.Duration(random.Int64N(int64(4 * time.Second)))).C
	if err := master.Kill(); err != nil {
		t.Fatal(err)
	}
	if result := d.wantSuccess(t); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
}

// YARN gives up after four ApplicationMasters. `weft resume` continues the run where it stopped.
func TestF07EveryMasterKilled(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	for generation := int64(1); generation <= 4; generation++ {
		d.awaitRunningSplits(t, generation, 1)
		must(t, d.awaitMaster(t).Kill())
	}
	d.wantFailure(t, 1, d.app, "weft resume "+d.run)
	first := d.app
	d.resume(t)
	if result := d.wantSuccess(t); result.ApplicationID == first || result.AMAttempts != 5 {
		t.Errorf("application %s after %s, %d ApplicationMasters, want 5", result.ApplicationID, first, result.AMAttempts)
	}
}
