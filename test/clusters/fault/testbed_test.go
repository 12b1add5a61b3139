//go:build long

package fault

import (
	"errors"
	"flag"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// testbed is a set of servers that one test at a time uses, so its faults affect no other test. Tests on different
// testbeds run in parallel.
type testbed struct {
	cluster.Shared
	busy sync.Mutex

	withPoints  rig.Program
	wrongClocks rig.Program
}

// singleCluster is a Hadoop with one server of each kind and two nodes. A node that is silent for 12 s is lost. A busy machine
// stalls a process for less than that.
var singleCluster = testbed{Shared: cluster.Shared{Own: true, Options: hadoopOptions(cluster.HadoopOptions{NodeExpiry: 12 * time.Second, AMExpiry: 2 * time.Minute})},
	withPoints: rig.Program{Points: true}, wrongClocks: rig.Program{Points: true, ClockSkew: time.Hour}}

// haCluster has two NameNodes and two ResourceManagers. It has YARN's default timeouts, so no node is lost while its NodeManager restarts.
var haCluster = testbed{Shared: cluster.Shared{Own: true, Options: hadoopOptions(cluster.HadoopOptions{HA: true, NodeExpiry: 10 * time.Minute, AMExpiry: 10 * time.Minute})},
	withPoints: rig.Program{Points: true}}

// withKerberos turns on Kerberos for singleCluster and haCluster.
var withKerberos = flag.Bool("kerberos", false, "run all tests on clusters with Kerberos")

// noCluster has no Hadoop: it is for tests of `weft run`.
var noCluster = testbed{Shared: cluster.Shared{Own: true}, withPoints: rig.Program{Points: true}}

// hadoopOptions adds the options that both clusters share. A node holds two containers, so a run with three uses both nodes.
// YARN enforces the limit of physical memory, but not of virtual memory. It kills a preempted container after 15 s. The
// second queue limits containers to 1.5 GiB.
func hadoopOptions(o cluster.HadoopOptions) cluster.HadoopOptions {
	o.NodeManagers, o.NodeMemoryMB, o.MemoryEnforced, o.Preemption = 2, 2048, true, 15*time.Second
	o.HDFSSite = map[string]string{"dfs.namenode.heartbeat.recheck-interval": "300000"} // the default: a stalled DataNode is not dead
	o.YarnSite = map[string]string{"yarn.nodemanager.vmem-check-enabled": "false"}
	o.Scheduler = map[string]string{"yarn.scheduler.capacity.root." + cluster.SecondQueue + ".maximum-allocation-mb": "1536"}
	return o
}

// acquire waits until no other test uses the testbed. Each test calls it first, directly or through another method.
func (s *testbed) acquire(t *testing.T) {
	t.Helper()
	t.Parallel()
	s.busy.Lock()
	began := time.Now()
	t.Cleanup(func() {
		t.Logf("%s on its testbed", time.Since(began).Round(100*time.Millisecond)) // the time that go test prints includes the wait
		s.busy.Unlock()
	})
}

// rig acquires the testbed and returns a Rig for its servers.
func (s *testbed) rig(t *testing.T) *rig.Rig {
	t.Helper()
	return s.newRig(t, &program)
}

// rigWithHold is like rig, but runs cannot end until the test releases them. The checks for success release them.
func (s *testbed) rigWithHold(t *testing.T) *rig.Rig {
	t.Helper()
	r := s.newRig(t, &s.withPoints)
	r.Hold(t)
	return r
}

// rigWithPoints is like rig, but the program has fault points.
func (s *testbed) rigWithPoints(t *testing.T) (*rig.Rig, rig.Points) {
	t.Helper()
	r := s.newRig(t, &s.withPoints)
	return r, s.withPoints.PointsFor(t)
}

// rigWithClockSkew is like rigWithPoints, but the processes have different clocks.
func (s *testbed) rigWithClockSkew(t *testing.T) (*rig.Rig, rig.Points) {
	t.Helper()
	r := s.newRig(t, &s.wrongClocks)
	return r, s.wrongClocks.PointsFor(t)
}

func (s *testbed) newRig(t *testing.T, p *rig.Program) *rig.Rig {
	t.Helper()
	s.acquire(t)
	if s == &noCluster {
		return rig.New(t, nil, s.MariaDB(t), p)
	}
	return rig.New(t, s.Hadoop(t), s.MariaDB(t), p)
}

// Hadoop returns the testbed's Hadoop with all daemons ready, even if the previous test killed some.
func (s *testbed) Hadoop(t *testing.T) *cluster.Hadoop {
	t.Helper()
	h := s.Shared.Hadoop(t)
	daemons := []cluster.Daemon{cluster.NameNode, cluster.ResourceManager}
	if s.Options.HA {
		daemons = append(daemons, cluster.SecondNameNode, cluster.SecondResourceManager)
	}
	for _, d := range append(daemons, h.NMs...) {
		if h.Pid(d) == 0 {
			startDaemon(t, h, d)
		}
	}
	if s.Options.HA {
		activate(t, h, cluster.NameNode)
		activate(t, h, cluster.ResourceManager)
	}
	must(t, h.WaitReady(t.Context()))
	return h
}

func (s *testbed) close() error {
	return errors.Join(s.Shared.Close(), s.withPoints.Close(), s.wrongClocks.Close())
}
