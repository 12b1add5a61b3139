//go:build long

package fault

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// soak is the duration of TestSoak. `make soak MINUTES=60` sets a longer one.
var soak = flag.Duration("soak", 20*time.Second, "time of TestSoak")

// soakTest is the state of TestSoak, which kills its servers and constantly writes to the source.
type soakTest struct {
	random   *rand.Rand
	rig      *rig.Rig
	table    *rig.Table
	survived map[string]int
	jobs     int
}

// TestSoak runs a series of jobs with random settings. It injects a fault every 20 to 90 seconds, and more often in a
// short test. Each job must write each row once.
func TestSoak(t *testing.T) {
	singleCluster.acquire(t)
	s := &soakTest{random: newRandom(t), survived: make(map[string]int)}
	s.rig = rig.New(t, singleCluster.Hadoop(t), startDatabase(t, cluster.DatabaseOptions{}), &program)
	s.table = s.rig.Table(t, dataset.Wide(), 20_000)
	s.writeLoad(t)
	for end := time.Now().Add(*soak); s.jobs == 0 || time.Now().Before(end); s.jobs++ {
		t.Run(fmt.Sprint("job", s.jobs), s.runJob)
		if t.Failed() {
			break
		}
	}
	t.Logf("%d jobs verified, faults survived: %v", s.jobs, s.survived)
	if len(s.survived) == 0 {
		t.Error("nothing died")
	}
}

// writeLoad writes to another table of the source's schema until the test ends.
func (s *soakTest) writeLoad(t *testing.T) {
	s.table.Exec(t, "CREATE TABLE busy (id BIGINT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(200)) ENGINE=InnoDB")
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	var writing sync.WaitGroup
	writing.Go(func() {
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for ctx.Err() == nil {
			// Errors are expected, because the test kills the server.
			_, _ = s.table.Pool.ExecContext(ctx, "INSERT INTO busy (v) VALUES (REPEAT('x', 150))")
			select {
			case <-tick.C:
			case <-ctx.Done():
			}
		}
	})
	t.Cleanup(func() { cancel(); writing.Wait() })
}

// faultsPerJob is what a job with default settings must survive. Each fault may cost one of its four ApplicationMasters, or one
// of the four attempts of a split.
const faultsPerJob = 3

// runJob runs one job and injects faults.
func (s *soakTest) runJob(t *testing.T) {
	r := s.random
	slots := 1 + r.IntN(2)
	set := runOptions{channels: 2 * slots, slots: slots, rowsPerSecond: 800 + r.IntN(1500), run: fmt.Sprintf("soak-%d-%d", time.Now().Unix(), s.jobs),
		more: rig.Params{"am": rig.Params{"keepContainers": r.IntN(2) == 0}}}
	d := submitSlow(t, s.rig, s.table, set)
	for range faultsPerJob {
		if s.endsBefore(t, d, time.After(s.pause())) {
			break
		}
		s.injectFault(t, d)
		must(t, d.Hadoop.WaitReady(t.Context()))
	}
	result := d.wantSuccess(t)
	t.Logf("%d splits in %d attempts, %d ApplicationMasters", result.Splits, result.Attempts, result.AMAttempts)
}

func (s *soakTest) pause() time.Duration {
	if *soak < 5*time.Minute {
		return 2*time.Second + time.Duration(s.random.Int64N(int64(4*time.Second)))
	}
	return 20*time.Second + time.Duration(s.random.Int64N(int64(70*time.Second)))
}

// endsBefore waits for the job's end or the next fault.
func (s *soakTest) endsBefore(t *testing.T, d *slowRun, next <-chan time.Time) bool {
	t.Helper()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if d.weft.Ended() {
			return true
		}
		select {
		case <-next:
			return d.weft.Ended()
		case <-tick.C:
		}
	}
}

// injectFault injects one random fault. A process that has already ended is not counted.
func (s *soakTest) injectFault(t *testing.T, d *slowRun) {
	t.Helper()
	living, heads, err := d.Programs(d.app)
	if err != nil {
		t.Fatal(err)
	}
	nodes := d.Hadoop.NMs
	faults := map[string]func() error{
		"database restarted":        func() error { return d.DB.Restart(t.Context()) },
		"ResourceManager restarted": func() error { restart(t, d.Hadoop, cluster.ResourceManager); return nil },
		"NameNode restarted":        func() error { restart(t, d.Hadoop, cluster.NameNode); return nil },
		"NodeManager restarted":     func() error { restart(t, d.Hadoop, nodes[s.random.IntN(len(nodes))]); return nil },
	}
	if len(heads) == 0 { // YARN cannot start an ApplicationMaster without HDFS, and does not wait (F14)
		delete(faults, "NameNode restarted")
	}
	if len(living) > 0 {
		victim := living[s.random.IntN(len(living))]
		faults["container killed"] = victim.Kill
		faults["container stopped for a while"] = func() error {
			if err := victim.Pause(); err != nil {
				return err
			}
			waitFor(time.Duration(s.random.Int64N(int64(5 * time.Second))))
			return victim.Resume()
		}
	}
	if len(heads) > 0 {
		faults["ApplicationMaster killed"] = heads[0].Kill
	}
	names := make([]string, 0, len(faults))
	for _, name := range faultNames {
		if faults[name] != nil {
			names = append(names, name)
		}
	}
	name := names[s.random.IntN(len(names))]
	t.Logf("%s: %s", time.Now().Format(time.TimeOnly), name)
	switch err := faults[name](); {
	case errors.Is(err, syscall.ESRCH):
	case err != nil:
		t.Fatalf("%s: %v", name, err)
	default:
		s.survived[name]++
	}
}

// faultNames lists the faults in a fixed order, so that a seed selects the same ones.
var faultNames = []string{"container killed", "container stopped for a while", "ApplicationMaster killed", "database restarted",
	"ResourceManager restarted", "NameNode restarted", "NodeManager restarted"}
