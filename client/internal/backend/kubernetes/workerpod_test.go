package kubernetes

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

func TestPinnedImage(t *testing.T) {
	for _, c := range []struct{ image, policy, id, want string }{
		{"registry.example:5000/team/weft:1.2", "", "registry.example:5000/team/weft@sha256:ab", "registry.example:5000/team/weft:1.2@sha256:ab"},
		{"registry.example:5000/weft", "Always", "registry.example:5000/weft@sha256:ab", "registry.example:5000/weft@sha256:ab"},
		{"weft:1", "", "docker.io/library/weft@sha256:ab", "weft:1@sha256:ab"},
		{"weft:1", "", "docker.io/library/import-2026-01-01@sha256:ab", ""},
		{"weft:1", "", "docker.io/library/myweft@sha256:ab", ""},
		{"weft:1", "", "sha256:ab", ""},
		{"weft:1", "Never", "docker.io/library/weft@sha256:ab", ""},
		{"weft@sha256:cd", "", "docker.io/library/weft@sha256:ab", ""},
	} {
		var master api.Pod
		master.Status.ContainerStatuses = []api.ContainerStatus{{Name: containerName, ImageID: c.id}}
		worker := fmt.Appendf(nil, `{"spec": {"containers": [{"name": "weft", "image": %q, "imagePullPolicy": %q}]}}`, c.image, c.policy)
		if got := pinnedImage(&master, worker); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestWorkerWithoutANodeIsReplacedByOneWithoutThePreference(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &podManager{driver: &driver{workers: map[string]*worker{}, excluded: []string{"bad"}, driverOptions: driverOptions{Job: &api.Job{},
			Launch: &launch{Worker: fmt.Appendf(nil, `{"spec": {"containers": [{"name": %q}], "volumes": [{"name": %q}]}}`, containerName, volumeRun)}}}}
		unscheduled := func(name string, waited time.Duration) (hasPreference, isDismissed bool) {
			made, err := m.workerPod(name)
			must(t, err)
			text, err := json.Marshal(made)
			must(t, err)
			var pod api.Pod
			must(t, json.Unmarshal(text, &pod))
			pod.Status.Conditions = api.Conditions{{Type: "PodScheduled", Status: "False"}}
			w := m.add(name)
			w.since = w.since.Add(-waited)
			m.observeWorker(&pod)
			return strings.Contains(string(text), "matchFields"), w.state == dismissed
		}
		for i, c := range []struct {
			waited                     time.Duration
			hasPreference, isDismissed bool
		}{{time.Second, true, false}, {2 * avoidTimeout, true, true}, {2 * avoidTimeout, false, false}} {
			if hasPreference, isDismissed := unscheduled(fmt.Sprint("w", i), c.waited); hasPreference != c.hasPreference || isDismissed != c.isDismissed {
				t.Errorf("worker %d: preference %t, dismissed %t", i, hasPreference, isDismissed)
			}
		}
	})
}

func TestProgramsThatWorkTogether(t *testing.T) {
	for other, want := range map[program]bool{testProgram: true, {"1", "amd64", "bb"}: false, {"1", "arm64", "bb"}: true, {"2", "arm64", "bb"}: false, {}: false} {
		if got := testProgram.matches(other); got != want {
			t.Errorf("%v: %t", other, got)
		}
	}
}

func TestLastWords(t *testing.T) {
	for _, c := range []struct{ message, cause, hint string }{
		{lastWords("first\nhelp: second", "do this"), "first; help: second", "do this"},
		{"panic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n", "panic: index out of range", ""},
		{"a line of the log\nexec /weft: exec format error\n", "exec /weft: exec format error", ""},
		{"", "", ""},
	} {
		if cause, hint := readLastWords(c.message); cause != c.cause || hint != c.hint {
			t.Errorf("%q: cause %q, hint %q", c.message, cause, hint)
		}
	}
	if long := strings.Repeat("ä", 5000); len(lastWords(long, long)) > 4096 {
		t.Error("the kubelet would cut off the beginning of a long message")
	}
}

// busyMaster has no task, and tells attempts to do what its directive says.
type busyMaster struct {
	umbilical.Link
	directive umbilical.Directive
	called    func()
}

func (m busyMaster) Next(ctx context.Context, _ umbilical.TaskRequest) (umbilical.Assignment, error) {
	m.called()
	<-ctx.Done()
	return umbilical.Assignment{}, ctx.Err()
}

func (m busyMaster) Report(context.Context, umbilical.Progress) (umbilical.Instruction, error) {
	return umbilical.Instruction{Directive: m.directive}, nil
}

func TestSignalDrainsAWorker(t *testing.T) {
	staying, signal := context.WithCancel(t.Context())
	report := func(master umbilical.Directive) umbilical.Directive {
		order, err := leavingLink{busyMaster{directive: master}, staying}.Report(t.Context(), umbilical.Progress{})
		must(t, err)
		return order.Directive
	}
	if got := report(umbilical.GoOn); got != umbilical.GoOn {
		t.Errorf("before the signal: %v", got)
	}
	if a, err := (leavingLink{busyMaster{called: signal}, staying}).Next(t.Context(), umbilical.TaskRequest{}); err != nil || a.Directive != umbilical.Stop {
		t.Errorf("a slot that waits for a task: %v, %v", a.Directive, err)
	}
	if report(umbilical.GoOn) != umbilical.Drain || report(umbilical.Stop) != umbilical.Stop {
		t.Error("after the signal an attempt must drain, unless it is stopped")
	}
}

var testProgram = program{Version: "1", Arch: "amd64", SHA256: "aa"}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
