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

// master waits for an ApplicationMaster with running containers.
func (d *slow) master(t *testing.T) cluster.Container {
	t.Helper()
	var found cluster.Container
	d.weft.Until(t, rig.Patience, "ApplicationMaster of "+d.app, func(context.Context) error {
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
	d := double.start(t, setting{channels: 2, slots: 1, rowsPerSecond: 1500})
	master := d.master(t)
	<-time.NewTimer(time.Duration(random.Int64N(int64(4 * time.Second)))).C
	if err := master.Kill(); err != nil {
		t.Fatal(err)
	}
	if result := d.succeeded(t); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
}

// YARN gives up after four ApplicationMasters. `weft resume` continues the run where it stopped.
func TestF07EveryMasterKilled(t *testing.T) {
	d := double.start(t, setting{channels: 2, slots: 1, rowsPerSecond: 1500})
	for generation := int64(1); generation <= 4; generation++ {
		d.works(t, generation, 1)
		must(t, d.master(t).Kill())
	}
	d.failed(t, 1, d.app, "weft resume "+d.run)
	first := d.app
	d.resume(t)
	if result := d.succeeded(t); result.ApplicationID == first || result.AMAttempts != 5 {
		t.Errorf("application %s after %s, %d ApplicationMasters, want 5", result.ApplicationID, first, result.AMAttempts)
	}
}
