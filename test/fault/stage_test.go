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

// stage is servers that one test at a time has for itself: what it kills, locks and counts there concerns no other test.
// Tests on different stages run at the same time.
type stage struct {
	cluster.Shared
	busy sync.Mutex

	withPoints  rig.Program
	wrongClocks rig.Program
}

// single is a Hadoop with one server of each kind and two nodes. A node that is silent for 3 s is lost.
var single = stage{Shared: cluster.Shared{Options: hadoop(cluster.HadoopOptions{NodeExpiry: 3 * time.Second})},
	withPoints: rig.Program{Points: true}, wrongClocks: rig.Program{Points: true, ClockSkew: time.Hour}}

// double has two NameNodes and two ResourceManagers. A node that is silent is lost after the default time, in which a NodeManager
// can be started again.
var double = stage{Shared: cluster.Shared{Options: hadoop(cluster.HadoopOptions{HA: true})}, withPoints: rig.Program{Points: true}}

// secured is double with Kerberos. It is for the few tests that every `make test` runs; see withKerberos for the others.
var secured = stage{Shared: cluster.Shared{Options: hadoop(cluster.HadoopOptions{HA: true}), Secure: true}}

// withKerberos puts Kerberos on the other stages, too.
var withKerberos = flag.Bool("kerberos", false, "run all tests on clusters with Kerberos")

// local has no Hadoop: it is for tests of `weft run`.
var local = stage{withPoints: rig.Program{Points: true}}

// hadoop adds what both Hadoops have. One node has room for two containers, so that those of a run with three lie on both.
// Containers above their size are killed, however many addresses they have reserved; those that another queue has a right to,
// 10 s after that was said. The second queue gives no container above 1.5 GiB.
func hadoop(o cluster.HadoopOptions) cluster.HadoopOptions {
	o.NodeManagers, o.NodeMemoryMB, o.MemoryEnforced, o.Preemption = 2, 2048, true, 10*time.Second
	o.YarnSite = map[string]string{"yarn.nodemanager.vmem-check-enabled": "false"}
	o.Scheduler = map[string]string{"yarn.scheduler.capacity.root." + cluster.SecondQueue + ".maximum-allocation-mb": "1536"}
	return o
}

// take waits until no other test has the stage. It is the first thing that a test does, by itself or through rig, pointed and start.
func (s *stage) take(t *testing.T) {
	t.Helper()
	t.Parallel()
	s.busy.Lock()
	began := time.Now()
	t.Cleanup(func() {
		t.Logf("%s on its stage", time.Since(began).Round(100*time.Millisecond)) // the test's own time has the wait in it
		s.busy.Unlock()
	})
}

// rig takes the stage and joins its servers with weft.
func (s *stage) rig(t *testing.T) *rig.Rig {
	t.Helper()
	return s.join(t, &program)
}

// pointed is rig with a program that has fault points.
func (s *stage) pointed(t *testing.T) (*rig.Rig, rig.Points) {
	t.Helper()
	r := s.join(t, &s.withPoints)
	return r, s.withPoints.PointsFor(t)
}

// disagreeing is pointed with a program whose processes disagree about the time.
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
	h := s.Hadoop(t)
	if s.Options.HA {
		t.Cleanup(func() { mend(t, h) })
	}
	return rig.New(t, h, s.MariaDB(t), p)
}

func (s *stage) close() error {
	return errors.Join(s.Shared.Close(), s.withPoints.Close(), s.wrongClocks.Close())
}
