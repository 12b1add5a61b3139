//go:build long

package fault

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// kills is the number of runs of TestKilledRuns; `make fault KILLS=500` has more.
var kills = flag.Int("kills", 4, "runs of TestKilledRuns")

// shortJob is a job that takes `weft run` less than a second.
type shortJob struct {
	*rig.Rig
	table  *rig.Table
	points rig.Points
	state  string
}

func newShortJob(t *testing.T, rows int64) *shortJob {
	t.Helper()
	r, points := noCluster.rigWithPoints(t)
	return &shortJob{Rig: r, table: r.Table(t, dataset.Wide(), rows), points: points, state: t.TempDir()}
}

// call returns the command that starts or continues a run into a new folder.
func (k *shortJob) call(t *testing.T, id, target string, channels int) rig.Call {
	t.Helper()
	job := k.table.Job("file://"+target, channels, nil)
	job.Setting["unitBytes"] = 200_000
	return rig.Call{Args: []string{"run", job.File(t), "--run-id", id, "--state-dir", k.state, "-o", "json"}}
}

// runToSuccess finishes the run and checks that the target has exactly the source rows. One more call must do nothing.
func (k *shortJob) runToSuccess(t *testing.T, call rig.Call, target string) rig.Result {
	t.Helper()
	got := k.Run(t, call)
	got.Want(t, 0)
	result := got.Result(t)
	if result.RowsRead != k.table.Rows || result.RowsWritten != k.table.Rows || result.RowsDirty+result.RowsFiltered != 0 {
		t.Errorf("want %d rows read and written: %+v", k.table.Rows, result)
	}
	k.table.Equal(t, compare.Local(target))
	for _, dir := range []string{target, filepath.Dir(target)} {
		names, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			if rig.IsLeftover(name.Name()) {
				t.Errorf("%s is left in %s", name.Name(), dir)
			}
		}
	}
	again := k.Run(t, call)
	again.Want(t, 0)
	if more := again.Result(t); more.Attempts != result.Attempts || more.AMAttempts != result.AMAttempts {
		t.Errorf("one more life worked again: %+v after %+v", more, result)
	}
	return result
}

// A process of `weft run` is killed at a random moment, or before or after a random durable operation, up to three times;
// the same command then finishes the run.
func TestKilledRuns(t *testing.T) {
	random := newRandom(t)
	k := newShortJob(t, 4_000)
	k.points.Trace(t)
	whole := filepath.Join(t.TempDir(), "out")
	took := time.Duration(k.runToSuccess(t, k.call(t, "whole", whole, 2), whole).Millis) * time.Millisecond
	steps := len(k.points.Passed(t, "run"))
	if steps < 40 {
		t.Fatalf("only %d durable operations: the run is not what this test is about", steps/2)
	}
	lives, dead := 0, 0
	for i := range *kills {
		target := filepath.Join(t.TempDir(), fmt.Sprintf("out%d", i))
		call := k.call(t, fmt.Sprintf("killed-%d", i), target, 2)
		for range 1 + random.IntN(3) {
			lives++
			if k.killOnce(t, random, call, took, steps) {
				dead++
			}
		}
		k.runToSuccess(t, call, target)
		if t.Failed() {
			t.Fatalf("run %d of %d", i+1, *kills)
		}
	}
	t.Logf("%d runs of %d rows, %d of %d lives killed: nothing lost, nothing twice", *kills, k.table.Rows, dead, lives)
	if dead == 0 {
		t.Error("nobody was killed")
	}
}

// killOnce starts weft, tries to kill it, and reports whether it was killed.
func (k *shortJob) killOnce(t *testing.T, random *rand.Rand, call rig.Call, took time.Duration, steps int) bool {
	t.Helper()
	if random.IntN(3) > 0 {
		k.points.Kill(t, "run.*", random.IntN(steps))
		defer k.points.Disarm(t)
		return k.wasKilled(t, k.Run(t, call))
	}
	running := k.Start(t, call)
	<-time.NewTimer(time.Duration(random.Int64N(int64(took + 100*time.Millisecond)))).C
	running.Kill(t)
	return k.wasKilled(t, running.Wait(t))
}

// wasKilled reports whether the process was killed. Any other failure fails the test.
func (k *shortJob) wasKilled(t *testing.T, got rig.Ran) bool {
	t.Helper()
	if got.Code != -1 {
		got.Want(t, 0)
	}
	return got.Code == -1
}

// Each process is killed when its first unit is accepted, so the run needs one process for each unit. No process reads
// an accepted unit again.
func TestOneUnitForEachLife(t *testing.T) {
	k := newShortJob(t, 20_000) // a batch is 1 MiB, and a unit at least one batch
	target := filepath.Join(t.TempDir(), "out")
	call := k.call(t, "unit-by-unit", target, 1)
	lives := 0
	for ; lives < 100; lives++ {
		k.points.Kill(t, "run.offer.unit.after", 0)
		if !k.wasKilled(t, k.Run(t, call)) {
			break
		}
	}
	k.points.Disarm(t)
	result := k.runToSuccess(t, call, target)
	t.Logf("%d lives, %d ApplicationMasters by the journal", lives, result.AMAttempts)
	if lives < 5 {
		t.Errorf("%d lives: the units are too large for what this test is about", lives)
	}
}

// The ApplicationMaster is killed directly before or after a durable operation. A run without faults records all
// operations, and the seed selects some of them.
func TestF05MasterDiesAtDurableOperations(t *testing.T) {
	random := newRandom(t)
	r, points := singleCluster.rigWithPoints(t)
	table := r.Table(t, dataset.Wide(), 3_000)
	run := func(id string) {
		target := path.Dir(r.Target(t)) + "-" + id + "/out" // each run creates the parent folder
		job := table.Job(target, 2, nil)
		job.Setting["unitBytes"] = 300_000
		got := r.Run(t, rig.Call{Args: []string{"submit", job.File(t), "--run-id", table.Schema + id, "-o", "json"}})
		r.Succeeded(t, got, target, table.Rows)
		table.Equal(t, r.Folder(target))
	}
	points.Trace(t)
	run("golden")
	places := points.Passed(t, "am")
	slices.Sort(places)
	places = slices.Compact(places)
	if len(places) < 20 {
		t.Fatalf("the ApplicationMaster passes only %v", places)
	}
	for i := range *masters {
		place := places[random.IntN(len(places))]
		points.Kill(t, place, 0)
		run(fmt.Sprint(i))
		if !points.Hit(place) {
			t.Errorf("nobody died at %s", place)
		}
		t.Logf("died at %s", place)
	}
}

// masters is the number of kills in TestF05MasterDiesAtDurableOperations.
var masters = flag.Int("masters", 1, "deaths of TestF05MasterDiesAtDurableOperations")
