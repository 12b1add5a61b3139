//go:build long

package kubernetes

import (
	"context"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/test/cluster"
)

func onNodes(t *testing.T, change func(spec, container cluster.Object)) *testSubmission {
	t.Helper()
	s := newTestSubmission(t, sharedCluster(t, cluster.KubernetesOptions{}), nil)
	s.changeWorker(t, change)
	return s
}

func running(script string) func(spec, container cluster.Object) {
	return func(_, container cluster.Object) { container["command"] = []string{"sh", "-c", script} }
}

func limits(memory string) cluster.Object {
	return cluster.Object{"limits": cluster.Object{"memory": memory}}
}

func TestWorkersThatCannotStart(t *testing.T) {
	for name, c := range map[string]struct {
		change      func(spec, container cluster.Object)
		cause, hint string
	}{
		"image":     {func(_, c cluster.Object) { c["image"] = "localhost/absent:1" }, "cannot get the image (ErrImageNeverPull)", hintImage},
		"too large": {func(_, c cluster.Object) { c["resources"] = limits("900Ti") }, "Insufficient memory", hintNode},
		"Secret": {func(spec, c cluster.Object) {
			spec["volumes"] = append(spec["volumes"].([]any), cluster.Object{"name": "db", "secret": cluster.Object{"secretName": "db"}})
			c["volumeMounts"] = append(c["volumeMounts"].([]any), cluster.Object{"name": "db", "mountPath": "/db"})
		}, `secret "db" not found`, hintMount},
		"variable": {func(_, c cluster.Object) {
			c["envFrom"] = []cluster.Object{{"secretRef": cluster.Object{"name": "db"}}}
		}, `secret "db" not found`, hintMount},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := onNodes(t, c.change).startMaster(t, 1)
			if m.untilRefused(t, c.cause, c.hint); len(m.heard.Granted) > 0 {
				t.Errorf("granted: %v", m.heard.Granted)
			}
		})
	}
}

func TestEndsOfWorkers(t *testing.T) {
	const obedient = "trap 'exit 143' TERM; sleep 9999 & wait"
	for name, c := range map[string]struct {
		change      func(spec, container cluster.Object)
		fault       func(ctx context.Context, s *testSubmission, pod string) error
		kind        sched.EndKind
		cause, hint string
	}{
		"done": {change: running("exit 0"), kind: sched.EndHarmless},
		"failed": {change: running(`printf 'error: %s\nhelp: try again\n' "$(cat /weft/run/credentials)" >/dev/termination-log; exit 1`),
			kind: sched.EndFailed, cause: "key of weft-orders-", hint: "try again"},
		"memory": {change: func(spec, c cluster.Object) {
			c["resources"], c["command"] = limits("24Mi"), []string{"sh", "-c", "sleep 2; exec tail /dev/zero"}
		}, kind: sched.EndFailed, cause: "memory", hint: "weft resume orders --memory N"},
		"init container": {change: func(spec, _ cluster.Object) {
			spec["initContainers"] = []cluster.Object{{"name": "setup", "image": cluster.ToolsImage, "command": []string{"false"}}}
		}, kind: sched.EndFailed, cause: "init container setup ended with 1"},
		"evicted": {change: func(spec, c cluster.Object) { // a pod that ends between two looks of the master has only vanished
			running("trap 'sleep 10; exit 143' TERM; sleep 9999 & wait")(spec, c)
			spec["terminationGracePeriodSeconds"] = 30
		}, kind: sched.EndHarmless,
			fault: func(ctx context.Context, s *testSubmission, pod string) error { return s.namespace.Evict(ctx, pod) }},
		"evicted by its node": {change: func(spec, c cluster.Object) {
			running("head -c 3000000 /dev/zero >/tmp/full; "+obedient)(spec, c)
			spec["volumes"].([]any)[1] = cluster.Object{"name": volumeTmp, "emptyDir": cluster.Object{"sizeLimit": "1Mi"}}
		}, kind: sched.EndLost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := onNodes(t, c.change)
			m := s.startMaster(t, 1)
			m.until(t, "the grant", func() bool { return len(m.heard.Granted) == 1 })
			if c.fault != nil {
				must(t, c.fault(t.Context(), s, m.heard.Granted[0].ID))
			}
			m.until(t, "the end", func() bool { return len(m.heard.Ended) == 1 && s.has(t, 0)() })
			e := m.heard.Ended[0]
			t.Logf("%+v", e)
			if e.ID != m.heard.Granted[0].ID || e.Kind != c.kind || !strings.Contains(e.Cause, c.cause) || !strings.Contains(e.Hint, c.hint) {
				t.Errorf("it has ended as %+v", e)
			}
		})
	}
}

func TestSuccessorKeepsWorkersAndAvoidsANode(t *testing.T) {
	t.Parallel()
	s := onNodes(t, func(_, _ cluster.Object) {})
	first := s.startMaster(t, 1)
	first.until(t, "the grant", func() bool { return len(first.heard.Granted) == 1 })
	old := first.heard.Granted[0]
	must(t, s.client.Delete(t.Context(), api.Pods, first.Pod, api.Deletion{}))

	second := s.startMaster(t, 0)
	free := map[string]string{"node1": "node2", "node2": "node1"}[old.Node]
	news, err := second.Heartbeat(t.Context(), am.HeartbeatRequest{Exclude: []string{free}})
	if must(t, err); len(news.Kept) != 1 || news.Kept[0] != old {
		t.Fatalf("the first answer keeps %v, want %v", news.Kept, old)
	}
	second.missing = 3
	second.until(t, "three grants", func() bool { return len(second.heard.Granted) == 3 })
	for _, g := range second.heard.Granted {
		if g.Node != old.Node {
			t.Errorf("%s is on the excluded node", g.ID)
		}
	}
}

// knownLink is the scheduler's side of the umbilical.
type knownLink struct{ umbilical.Link }

func (knownLink) Next(context.Context, umbilical.TaskRequest) (umbilical.Assignment, error) {
	return umbilical.Assignment{Directive: umbilical.GoOn}, nil
}

// A worker may call before its status says that it runs.
func TestCallOfAWorkerWaitsForItsGrant(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	m := s.startMaster(t, 1)
	m.until(t, "a worker", s.has(t, 1))
	link, call := admittingLink{knownLink{}, m.driver}, umbilical.TaskRequest{Container: s.names(t, api.Pods)[0]}
	if a, err := link.Next(t.Context(), call); err != nil || a.Directive != umbilical.Wait {
		t.Errorf("before the grant: %v, %v", a.Directive, err)
	}
	m.until(t, "the grant", func() bool { return len(m.heard.Granted) == 1 })
	if a, err := link.Next(t.Context(), call); err != nil || a.Directive != umbilical.GoOn {
		t.Errorf("after the grant: %v, %v", a.Directive, err)
	}
}

// The list of these pods has several pages.
func TestTwoThousandWorkers(t *testing.T) {
	const n = 2000
	s := newTestSubmission(t, controlPlane(t), nil)
	s.changeWorker(t, func(spec, _ cluster.Object) { spec["schedulerName"] = "none" })
	first := s.startMaster(t, n)
	first.until(t, "all workers", func() bool {
		first.mu.Lock()
		defer first.mu.Unlock()
		return first.count(pending) == n
	})
	first.until(t, "their pods", s.has(t, n))
	first.close()
	second := s.startMaster(t, n)
	must(t, second.Finish(t.Context(), am.Final{}))
	if second.numbered != n || !s.has(t, 0)() {
		t.Errorf("%d names were used, and %d pods are left", second.numbered, len(s.names(t, api.Pods)))
	}
}
