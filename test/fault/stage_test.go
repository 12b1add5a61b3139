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

// stage is a set of servers that one test at a time uses, so its faults affect no other test. Tests on different
// testbeds run in parallel.
type stage struct {
	cluster.Shared
	busy sync.Mutex

	withPoints  rig.Program
	wrongClocks rig.Program
}

// single is a Hadoop with one server of each kind and two nodes. A node that is silent for 12 s is lost. A busy machine
// stalls a process for less than that.
var single = stage{Shared: cluster.Shared{Options: hadoop(cluster.HadoopOptions{NodeExpiry: 12 * time.Second, AMExpiry: 2 * time.Minute})},
	withPoints: rig.Program{Points: true}, wrongClocks: rig.Program{Points: true, ClockSkew: time.Hour}}

// double has two NameNodes and two ResourceManagers. It has YARN's default timeouts, so no node is lost while its NodeManager restarts.
var double = stage{Shared: cluster.Shared{Options: hadoop(cluster.HadoopOptions{HA: true, NodeExpiry: 10 * time.Minute, AMExpiry: 10 * time.Minute})},
	withPoints: rig.Program{Points: true}}

// withKerberos turns on Kerberos for singleCluster and haCluster.
var withKerberos = flag.Bool("kerberos", false, "run all tests on clusters with Kerberos")

// local has no Hadoop: it is for tests of `weft run`.
var local = stage{withPoints: rig.Program{Points: true}}

// hadoop adds the options that both clusters share. A node holds two containers, so a run with three uses both nodes.
// YARN enforces the limit of physical memory, but not of virtual memory. It kills a preempted container after 15 s. The
// second queue limits containers to 1.5 GiB.
func hadoop(o cluster.HadoopOptions) cluster.HadoopOptions {
	o.NodeManagers, o.NodeMemoryMB, o.MemoryEnforced, o.Preemption = 2, 2048, true, 15*time.Second
	o.HDFSSite = map[string]string{"dfs.namenode.heartbeat.recheck-interval": "300000"} // the default: a stalled DataNode is not dead
	o.YarnSite = map[string]string{"yarn.nodemanager.vmem-check-enabled": "false"}
	o.Scheduler = map[string]string{"yarn.scheduler.capacity.root." + cluster.SecondQueue + ".maximum-allocation-mb": "1536"}
	return o
}

// take waits until no other test uses the testbed. Each test calls it first, directly or through another method.
func (s *stage) take(t *testing.T) {
	t.Helper()
	t.Parallel()
	s.busy.Lock()
	began := time.Now()
	t.Cleanup(func() {
		t.Logf("%s on its stage", time.Since(began).Round(100*time.Millisecond)) // the time that go test prints includes the wait
		s.busy.Unlock()
	})
}

// rig acquires the testbed and returns a Rig for its servers.
func (s *stage) rig(t *testing.T) *rig.Rig {
	t.Helper()
	return s.join(t, &program)
}

// held is like rig, but runs cannot end until the test releases them. The checks for success release them.
func (s *stage) held(t *testing.T) *rig.Rig {
	t.Helper()
	r := s.join(t, &s.withPoints)
	r.Hold(t)
	return r
}

// pointed is like rig, but the program has fault points.
func (s *stage) pointed(t *testing.T) (*rig.Rig, rig.Points) {
	t.Helper()
	r := s.join(t, &s.withPoints)
	return r, s.withPoints.PointsFor(t)
}

// disagreeing is like rigWithPoints, but the processes have different clocks.
func (s *stage) disagreeing(t *testing.T) (*rig.Rig, rig.Points) {
	t.Helper()
	r := s.join(t, &s.wrongClocks)
	return r, s.wrongClocks.PointsFor(t)
}

func (s *stage) join(t *testing.T, p *rig.Program) *rig.Rig {
	t.Helper()
	s.take(t)
	if s == &local {
		return rig.New(t, nil, s.MariaDB(t), p)
	}
	return rig.New(t, s.Hadoop(t), s.MariaDB(t), p)
}

// Hadoop returns the testbed's Hadoop with all daemons ready, even if the previous test killed some.
func (s *stage) Hadoop(t *testing.T) *cluster.Hadoop {
	t.Helper()
	h := s.Shared.Hadoop(t)
	daemons := []cluster.Daemon{cluster.NameNode, cluster.ResourceManager}
	if s.Options.HA {
		daemons = append(daemons, cluster.SecondNameNode, cluster.SecondResourceManager)
	}
	for _, d := range append(daemons, h.NMs...) {
		if h.Pid(d) == 0 {
			revive(t, h, d)
		}
	}
	if s.Options.HA {
		activate(t, h, cluster.NameNode)
		activate(t, h, cluster.ResourceManager)
	}
	must(t, h.WaitReady(t.Context()))
	return h
}

func (s *stage) close() error {
	return errors.Join(s.Shared.Close(), s.withPoints.Close(), s.wrongClocks.Close())
}
