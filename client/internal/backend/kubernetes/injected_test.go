package kubernetes

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
)

// The real cluster of the long tests has no webhook, so a fake API server shows the pods that one leaves.

const (
	activeJob = `{"metadata": {"name": "j", "annotations": {"weft/released": "1"}}}`
	endedJob  = `{"metadata": {"name": "j", "annotations": {"weft/released": "1", "` + annotationEnded + `": "0"}}}`
	deadWeft  = `{"name": "weft", "state": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}}`
	proxy     = `{"name": "proxy", "state": {"running": {}}}`

	withInjected = `"spec": {"containers": [{"name": "weft"}, {"name": "proxy"}]},
		"status": {"phase": "Running", "containerStatuses": [` + deadWeft + `, ` + proxy + `]}`
	withNativeSidecar = `"spec": {"containers": [{"name": "weft"}]},
		"status": {"phase": "Running", "containerStatuses": [` + deadWeft + `], "initContainerStatuses": [` + proxy + `]}`
)

// fakeNamespace has one Job and its master's pod. changed returns the last call that would change something.
func fakeNamespace(t *testing.T, theJob, pod string) (b *Backend, changed func() string) {
	var last atomic.Value
	last.Store("")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method != http.MethodGet {
			last.Store(fmt.Sprintf("%s %s %s", r.Method, path.Base(r.URL.Path), body))
		}
		switch path.Base(r.URL.Path) {
		case "pods":
			fmt.Fprintf(w, `{"items": [{"metadata": {"name": "j-abcde", "uid": "u"}, %s}]}`, pod)
		case "j":
			fmt.Fprint(w, theJob)
		default:
			fmt.Fprint(w, "{}")
		}
	}))
	t.Cleanup(server.Close)
	config := filepath.Join(t.TempDir(), "config")
	must(t, os.WriteFile(config, fmt.Appendf(nil, `{"current-context": "c", "clusters": [{"name": "c", "cluster": {"server": %q}}],
		"contexts": [{"name": "c", "context": {"cluster": "c"}}]}`, server.URL), 0o600))
	client, err := api.Open(api.Options{Env: func(string) (string, bool) { return "", false }, Kubeconfig: config})
	must(t, err)
	session := backend.NewSession(&backend.Config{Site: &siteconf.Site{}})
	session.Log = slog.New(slog.DiscardHandler)
	return &Backend{session: session, api: client}, func() string { return last.Load().(string) }
}

func jobFrom(t *testing.T, text string) *runJob {
	j := new(runJob)
	must(t, json.Unmarshal([]byte(text), j))
	return j
}

func TestDeadMasterBesideAnInjectedContainerIsDeleted(t *testing.T) {
	for _, c := range []struct {
		name, job, pod string
		isDeleted      bool
	}{
		{"injected", activeJob, withInjected, true},
		{"the master has ended the run meanwhile", endedJob, withInjected, false},
		{"a native sidecar ends by itself", activeJob, withNativeSidecar, false},
	} {
		b, changed := fakeNamespace(t, c.job, c.pod)
		f := &clusterRun{Backend: b, job: jobFrom(t, activeJob)}
		must(t, (&waiter{clusterRun: f}).watchStart(t.Context()))
		if strings.HasPrefix(changed(), "DELETE j-abcde") != c.isDeleted || !c.isDeleted && changed() != "" {
			t.Errorf("%s: %q", c.name, changed())
		}
		if c.isDeleted && !strings.Contains(f.obstacle.cause, "more than its memory), but the container proxy") {
			t.Errorf("%s: the cause is %q", c.name, f.obstacle.cause)
		}
	}
}

func TestJobWithAnInjectedContainerIsEnded(t *testing.T) {
	for pod, want := range map[string]string{withInjected: `PATCH j {"spec":{"activeDeadlineSeconds":1}}`, withNativeSidecar: ""} {
		b, changed := fakeNamespace(t, endedJob, pod)
		if b.endInjected(t.Context(), jobFrom(t, endedJob)); strings.TrimSpace(changed()) != want {
			t.Errorf("got %q; want %q", changed(), want)
		}
	}
}
