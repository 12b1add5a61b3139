//go:build long

package fault

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The run is killed at random moments of its submission. Both commands report the kill, and no application is left.
func TestF35KilledDuringTheSubmission(t *testing.T) {
	random := newRandom(t)
	r := singleCluster.rig(t)
	table, target := r.Table(t, dataset.Wide(), 1000), r.Target(t)
	job := table.Job(target, 1, nil)
	job.Setting["speed"] = rig.Params{"channel": 1, "record": 10} // it would last for minutes
	file := job.File(t)
	for i := range 4 {
		run := fmt.Sprintf("early-%s-%d", table.Schema, i)
		weft := r.Start(t, rig.Call{Args: []string{"submit", file, "--run-id", run}})
		waitFor(time.Duration(random.Int64N(int64(2500 * time.Millisecond))))
		got := r.Weft(t, "kill", run)
		// `weft kill` waits 5 s for an unknown run. On a busy machine the client may need longer to create the run folder.
		for strings.Contains(got.Stderr, "error[E6004]") && got.Took >= 5*time.Second && !weft.Ended() {
			got = r.Weft(t, "kill", run)
		}
		got.Want(t, 7)
		weft.Wait(t).Want(t, 7, "error[E7002]")
		apps, err := r.Apps(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		for _, app := range apps {
			if app.State != "KILLED" {
				t.Errorf("%+v", app)
			}
			r.AwaitNoContainers(t, app.ID)
		}
		t.Logf("%d applications", len(apps))
	}
	r.NothingVisible(t, target)
}
