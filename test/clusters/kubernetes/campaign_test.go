//go:build long

package kubernetes

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

var rounds = flag.Int("rounds", 1, "number of runs in TestKilledPods")

// campaign counts the faults that have happened.
type campaign struct {
	mu     sync.Mutex
	faults map[string]int
}

func (c *campaign) count(t *testing.T, fault, detail string) {
	t.Log(fault, detail)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faults[fault]++
}

// Each round is a run in which pods end at random moments, in random ways. In half of the rounds a process also dies
// before or after a random operation on the store, up to the last one of the commit.
func TestKilledPods(t *testing.T) {
	t.Parallel()
	seed := testenv.Seed(t)
	on := sharedCluster(t)
	table := rig.New(t, nil, shared.MariaDB(t), &program).Table(t, dataset.Wide(), heldRows)
	c := campaign{faults: map[string]int{}}
	t.Cleanup(func() { t.Logf("%d rounds with these faults: %v", *rounds, c.faults) })
	for round := range *rounds {
		t.Run(strconv.Itoa(round), func(t *testing.T) {
			t.Parallel()
			c.play(t, newSite(t, on, siteOptions{signalsItself: true}), table, rand.New(rand.NewPCG(seed, uint64(round))))
		})
	}
}

func (c *campaign) play(t *testing.T, s *site, table *rig.Table, random *rand.Rand) {
	r := s.submitHeld(t, table, func(job *rig.Job) {
		job.Setting = job.Setting.And(rig.Params{"maxAttempts": 10, "yarn": rig.Params{"slots": 1, "maxMasterAttempts": 10}})
	})
	r.awaitPods(t, masters, 1)
	point := ""
	if random.IntN(2) == 0 {
		choice := []struct {
			name  string
			times int // a run passes it at least so often
		}{{"am.put.*", 20}, {"am.put.success", 1}, {"am.complete.*", 8}, {"am.put.result", 1}, {"container.upload.*", 3}, {"container.seal.*", 3}}[random.IntN(6)]
		point = choice.name + []string{".before", ".after"}[random.IntN(2)]
		r.points.Kill(t, point, random.IntN(choice.times))
	}
	for range 1 + random.IntN(3) {
		letPass(time.Duration(random.Int64N(int64(5 * time.Second))))
		role, way, which := []string{"master", "worker", "worker"}[random.IntN(3)], []string{"killed", "deleted", "evicted"}[random.IntN(3)], random.IntN(2)
		r.until(t, "a "+role+" to be "+way, func(ctx context.Context) error { // the fault point may end the chosen pod first
			pods := r.awaitPods(t, "weft/role="+role, 1)
			pod := pods[which%len(pods)]
			switch pid := pod.Process(); {
			case pid == 0:
				return fmt.Errorf("%s has ended", pod.Metadata.Name)
			case way == "killed":
				return syscall.Kill(pid, syscall.SIGKILL)
			case way == "deleted":
				return r.kube.Call(ctx, "DELETE", r.namespace.Path("pods/"+pod.Metadata.Name+"?gracePeriodSeconds=0"), nil, nil)
			}
			return r.namespace.Evict(ctx, pod.Metadata.Name)
		})
		c.count(t, role+" "+way, "")
	}
	r.finish(t)
	if point != "" && r.points.Hit(point) {
		c.count(t, "killed at an operation", point)
	}
	r.awaitNothingLeft(t)
	table.Equal(t, r.folder(heldTarget))
}
