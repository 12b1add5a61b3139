//go:build long

package fault

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// program is weft without fault points.
var program rig.Program

func TestMain(m *testing.M) {
	// Only the number of testbeds limits how many tests run in parallel.
	flag.Parse()
	err := flag.Set("test.parallel", "1000")
	singleCluster.Secure, haCluster.Secure = *withKerberos, *withKerberos
	if *withKerberos {
		singleCluster.wrongClocks.ClockSkew = 2 * time.Minute // Kerberos refuses more than five
	}
	code := m.Run()
	for _, s := range []*testbed{&singleCluster, &haCluster, &noCluster} {
		err = errors.Join(err, s.close())
	}
	if err = errors.Join(err, program.Close()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = max(code, 1)
	}
	os.Exit(code)
}

// must ends the test after an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newRandom returns a random generator and logs its seed.
func newRandom(t *testing.T) *rand.Rand {
	t.Helper()
	seed := testenv.Seed(t)
	return rand.New(rand.NewPCG(seed, 0))
}

// slowRun is a run that takes some seconds. Its units are small, so a fault finds both accepted and unfinished ones.
type slowRun struct {
	*rig.Rig
	table  *rig.Table
	target string
	run    string
	weft   *rig.Running
	app    string
	file   string
	hive   *hiveLoad
}

// runOptions configures a slowRun.
type runOptions struct {
	channels, slots int
	rowsPerSecond   int
	writer          rig.Params
	run             string     // the run id; "" derives it from the schema
	more            rig.Params // overrides keys of job.setting
	hive            *hiveLoad  // the target, if it is a Hive table
}

const slowRows = 12_000

// start submits a slow run that is held, and waits until YARN has it.
func (s *testbed) start(t *testing.T, set runOptions) *slowRun {
	t.Helper()
	r := s.rigWithHold(t)
	return submitSlow(t, r, r.Table(t, dataset.Wide(), slowRows), set)
}

// submitSlow submits a slow run of an existing table.
func submitSlow(t *testing.T, r *rig.Rig, table *rig.Table, s runOptions) *slowRun {
	t.Helper()
	d := &slowRun{Rig: r, table: table, target: r.Target(t), run: "run-" + table.Schema, hive: s.hive}
	if s.run != "" {
		d.run = s.run
	}
	job := table.Job(d.target, s.channels, s.writer)
	if s.hive != nil {
		job.Writer = s.hive.writer(s.writer)
	}
	job.Setting["speed"] = rig.Params{"channel": s.channels, "record": s.rowsPerSecond}
	job.Setting["unitBytes"] = 300_000
	job.Setting["yarn"] = rig.Params{"slots": s.slots}
	job.Setting = job.Setting.And(s.more)
	d.file = job.File(t)
	d.weft = d.Start(t, d.call())
	d.app = d.weft.Application(t, r, d.run)
	return d
}

func (d *slowRun) call() rig.Call {
	return rig.Call{Args: []string{"submit", d.file, "--run-id", d.run, "-o", "json"}}
}

// wantSuccess releases the run, checks its success, and compares source and target.
func (d *slowRun) wantSuccess(t *testing.T) rig.Result {
	t.Helper()
	d.Release(t)
	if d.hive != nil {
		return d.hive.wantSuccess(t, d.weft.Wait(t))
	}
	result := d.Succeeded(t, d.weft.Wait(t), d.target, d.table.Rows)
	d.table.Equal(t, d.Folder(d.target))
	return result
}

// wantFailure checks that the run fails and has no visible output.
func (d *slowRun) wantFailure(t *testing.T, code int, texts ...string) {
	t.Helper()
	got := d.weft.Wait(t)
	got.Want(t, code, texts...)
	d.AwaitNoContainers(t, d.app)
	d.NothingVisible(t, d.target)
	if app := d.App(t, d.app); app.FinalStatus != "FAILED" {
		t.Errorf("YARN says %+v", app)
	}
}
