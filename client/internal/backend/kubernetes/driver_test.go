//go:build long

package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/test/cluster"
)

// driverTimeout limits each wait of these tests.
const driverTimeout = 4 * time.Minute

// testSubmission is a suspended Job, whose masters are the drivers of a test. Its workers are BusyBox.
type testSubmission struct {
	kube      *cluster.Kubernetes
	namespace *cluster.Namespace
	client    *api.Client
	launch    *launch
	job       *api.Job
	masters   int
}

func newTestSubmission(t *testing.T, kube *cluster.Kubernetes, quota map[string]string) *testSubmission {
	t.Helper()
	namespace, err := kube.NewNamespace(t.Context(), quota)
	must(t, err)
	t.Cleanup(func() { must(t, namespace.Close()) })
	client, err := api.Open(api.Options{Env: func(string) (string, bool) { return "", false }, Kubeconfig: namespace.Kubeconfig, RetryTimeout: driverTimeout})
	must(t, err)
	t.Cleanup(client.Close)
	return (&testSubmission{kube: kube, namespace: namespace, client: client}).another(t, 1)
}

// another returns the n-th submission of the same run.
func (s testSubmission) another(t *testing.T, n int64) *testSubmission {
	t.Helper()
	s.launch = &launch{Run: "orders", Folder: "s3://b/runs/orders", StartTimeout: jsonconfig.Duration(time.Hour)}
	s.launch.Job, s.job = jobName(s.launch.Run, s.launch.Folder, n), new(api.Job)
	must(t, s.client.Create(t.Context(), api.Jobs, cluster.Object{"metadata": api.Meta{Name: s.launch.Job},
		"spec": cluster.Object{"suspend": true, "template": cluster.Object{"spec": idlePod()}}}, s.job))
	must(t, s.client.Create(t.Context(), api.Secrets, api.Secret{Meta: api.Meta{Name: s.launch.Job}}, nil))
	s.changeWorker(t, func(_, _ cluster.Object) {})
	return &s
}

func idlePod() cluster.Object {
	return cluster.Object{"restartPolicy": "Never", "terminationGracePeriodSeconds": 1,
		"containers": []cluster.Object{{"name": containerName, "image": cluster.ToolsImage, "imagePullPolicy": "Never"}}}
}

// changeWorker sets the pod of the launch.
func (s *testSubmission) changeWorker(t *testing.T, change func(spec, container cluster.Object)) {
	t.Helper()
	parts, spec := partsOf(s.launch.Job, roleWorker), idlePod()
	container := spec["containers"].([]cluster.Object)[0]
	spec["volumes"], container["volumeMounts"] = parts.Volumes, parts.Mounts
	change(spec, container)
	var err error
	s.launch.Worker, err = json.Marshal(cluster.Object{"metadata": api.Meta{Labels: s.launch.labels(roleWorker)}, "spec": spec})
	must(t, err)
}

// testMaster plays am.Master for a driver.
type testMaster struct {
	*driver
	missing int
	heard   am.HeartbeatResponse // all news so far, and the last refusal
}

// newMaster makes the pod of a master, and a driver that has not registered.
func (s *testSubmission) newMaster(t *testing.T) *testMaster {
	t.Helper()
	s.masters++
	name, spec := fmt.Sprint(s.launch.Job, "-m", s.masters), idlePod()
	spec["schedulerName"] = "none"
	must(t, s.client.Create(t.Context(), api.Pods, cluster.Object{"spec": spec,
		"metadata": api.Meta{Name: name, Labels: s.launch.labels(roleMaster), Owners: s.job.AsOwner()}}, nil))
	d := newDriver(driverOptions{Client: s.client, Launch: s.launch, Job: s.job, Pod: name, Program: testProgram, Log: slog.New(slog.DiscardHandler),
		Files: func(worker string) map[string][]byte {
			return map[string][]byte{credentialsFile: []byte("key of " + worker)}
		}})
	t.Cleanup(d.close)
	return &testMaster{driver: d}
}

func (s *testSubmission) startMaster(t *testing.T, workers int) *testMaster {
	t.Helper()
	m := s.newMaster(t)
	must(t, m.Register(t.Context(), am.Registration{}))
	m.missing = workers
	return m
}

func (m *testMaster) beat(ctx context.Context) error {
	news, err := m.Heartbeat(ctx, am.HeartbeatRequest{Containers: m.missing})
	if err != nil {
		return err
	}
	for _, g := range news.Granted {
		m.missing = max(m.missing-1, 0)
		err = errors.Join(err, m.Start(ctx, g))
	}
	h := &m.heard
	h.Granted, h.Kept, h.Ended, h.Strict = append(h.Granted, news.Granted...), append(h.Kept, news.Kept...), append(h.Ended, news.Ended...), append(h.Strict, news.Strict...)
	h.Refused, h.RefusedHint = news.Refused, news.RefusedHint
	return err
}

// until sends heartbeats until cond holds.
func (m *testMaster) until(t *testing.T, what string, cond func() bool) {
	t.Helper()
	must(t, cluster.Await(t.Context(), driverTimeout, what, func(ctx context.Context) error {
		if err := m.beat(ctx); err != nil || cond() {
			return err
		}
		return fmt.Errorf("the master has heard %+v", m.heard)
	}))
}

// untilRefused waits for a refusal with this text, and checks its hint.
func (m *testMaster) untilRefused(t *testing.T, text, hint string) {
	t.Helper()
	m.until(t, "a refusal with "+text, func() bool { return strings.Contains(m.heard.Refused, text) })
	if m.heard.RefusedHint != hint {
		t.Errorf("the hint for %q is %q, want %q", m.heard.Refused, m.heard.RefusedHint, hint)
	}
}

// untilReplaced waits until a heartbeat says that the master is not current.
func (m *testMaster) untilReplaced(t *testing.T) {
	t.Helper()
	must(t, cluster.Await(t.Context(), driverTimeout, "ErrNotCurrent", func(ctx context.Context) error {
		if err := m.beat(ctx); !errors.Is(err, am.ErrNotCurrent) {
			return fmt.Errorf("the heartbeat returns %v", err)
		}
		return nil
	}))
}

// names returns the workers' pods or Secrets.
func (s *testSubmission) names(t *testing.T, r api.Resource) (names []string) {
	t.Helper()
	objects, err := api.List[struct{ Metadata api.Meta }](t.Context(), s.client, r, api.Selector{Labels: selector(s.launch.Job, roleWorker)})
	must(t, err)
	for _, o := range objects {
		names = append(names, o.Metadata.Name)
	}
	return names
}

// has reports whether there are n workers, each with its Secret.
func (s *testSubmission) has(t *testing.T, n int) func() bool {
	return func() bool {
		pods := s.names(t, api.Pods)
		return len(pods) == n && slices.Equal(pods, s.names(t, api.Secrets))
	}
}

func TestReplacedMasterTouchesNothing(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	first := s.startMaster(t, 2)
	first.until(t, "two workers", s.has(t, 2))
	workers := s.names(t, api.Pods)

	second := s.startMaster(t, 2)
	must(t, first.Stop(t.Context(), workers[0]))
	if _, err := first.Heartbeat(t.Context(), am.HeartbeatRequest{Containers: 9, Release: workers[1:]}); !errors.Is(err, am.ErrNotCurrent) {
		t.Errorf("the first heartbeat after the replacement: %v", err)
	}
	if err := first.Finish(t.Context(), am.Final{}); !errors.Is(err, am.ErrNotCurrent) {
		t.Errorf("Finish after the replacement: %v", err)
	}
	second.untilRefused(t, "no node takes the pod", hintNode)
	if got := s.names(t, api.Pods); !slices.Equal(got, workers) {
		t.Errorf("the workers are %v, want still %v", got, workers)
	}
}

func TestMasterWhosePodIsDeletedIsNotCurrent(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	late, current := s.newMaster(t), s.startMaster(t, 0)
	must(t, s.client.Delete(t.Context(), api.Pods, late.Pod, api.Deletion{}))
	if err := late.Register(t.Context(), am.Registration{}); !errors.Is(err, am.ErrNotCurrent) {
		t.Errorf("a master registers after its deletion: %v", err)
	}
	current.until(t, "an answer", func() bool { return true })
	must(t, s.client.Delete(t.Context(), api.Pods, current.Pod, api.Deletion{}))
	current.untilReplaced(t)
}

func TestLeaseSurvivesALostAnswerButNotItsDeletion(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	m := s.startMaster(t, 0)
	must(t, s.client.Update(t.Context(), api.Leases, s.job.Name, m.renewed(*m.lease, 0), nil))
	m.until(t, "an answer", func() bool { return true })
	must(t, s.client.Delete(t.Context(), api.Leases, s.job.Name, api.Deletion{}))
	m.untilReplaced(t)
}

func TestQuotaLeavesFewerWorkers(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), map[string]string{"pods": "3"})
	s.changeWorker(t, func(spec, _ cluster.Object) { spec["schedulerName"] = "none" }) // so that the quota is the only obstacle
	m := s.startMaster(t, 4)
	m.untilRefused(t, "exceeded quota", hintQuota)
	m.until(t, "two workers beside the master", s.has(t, 2))
	must(t, s.kube.Call(t.Context(), "PATCH", s.namespace.Path("resourcequotas/quota"), cluster.Object{"spec": cluster.Object{"hard": cluster.Object{"pods": "9"}}}, nil))
	m.until(t, "all workers", s.has(t, 4))
}

func TestAdmissionRefusesWorkers(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	m := s.startMaster(t, 2)
	must(t, s.kube.Call(t.Context(), "PATCH", "/api/v1/namespaces/"+s.namespace.Name,
		cluster.Object{"metadata": api.Meta{Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}}}, nil))
	must(t, cluster.Await(t.Context(), driverTimeout, "the rule", func(ctx context.Context) error {
		err := s.client.TryCreate(ctx, api.Pods, cluster.Object{"metadata": api.Meta{Name: "trial"}, "spec": idlePod()}, nil)
		if !errors.Is(err, api.ErrForbidden) {
			return fmt.Errorf("a trial gives %v", err)
		}
		return nil
	}))
	m.untilRefused(t, "violates PodSecurity", hintAdmission)
	m.until(t, "the removal of the Secrets", s.has(t, 0))
}

func TestPendingWorkersThatAreNotNeededAreDeleted(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	m := s.startMaster(t, 3)
	m.until(t, "three workers", s.has(t, 3))
	m.missing = 1
	m.until(t, "one worker", s.has(t, 1))
}

func TestFinishRemovesOnlyWhatTheSubmissionHasMade(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	other := s.another(t, 2)
	other.startMaster(t, 1).until(t, "a worker of the other submission", other.has(t, 1))
	first := s.startMaster(t, 2)
	first.until(t, "two workers", s.has(t, 2))
	first.close()
	must(t, s.client.Delete(t.Context(), api.Pods, s.names(t, api.Pods)[0], api.Deletion{})) // its Secret stays
	must(t, s.client.Create(t.Context(), api.Pods, cluster.Object{"metadata": api.Meta{Name: "copy", Labels: s.launch.labels(roleWorker)}, "spec": idlePod()}, nil))

	must(t, s.startMaster(t, 0).Finish(t.Context(), am.Final{}))
	if pods, secrets := s.names(t, api.Pods), s.names(t, api.Secrets); !slices.Equal(pods, []string{"copy"}) || len(secrets) > 0 {
		t.Errorf("the pods %v and the Secrets %v are left; want only the pod with the copied labels", pods, secrets)
	}
	if !other.has(t, 1)() {
		t.Error("the other submission has lost its worker")
	}
}

func TestWorkersOfAnotherProgramAreNotAdopted(t *testing.T) {
	t.Parallel()
	s := newTestSubmission(t, controlPlane(t), nil)
	s.startMaster(t, 1).until(t, "a worker", s.has(t, 1))
	old := s.names(t, api.Pods)[0]
	m := s.newMaster(t)
	m.Program.SHA256, m.missing = "bb", 1
	must(t, m.Register(t.Context(), am.Registration{}))
	m.until(t, "a new worker", func() bool { return s.has(t, 1)() && !slices.Contains(s.names(t, api.Pods), old) })
}
