//go:build long

package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestConcurrentClientsShareOneJob(t *testing.T) {
	t.Parallel()
	s, job := newStrictSite(t, siteOptions{}), generatedJob(t, "shared")
	var clients []*rig.Running
	for range 4 {
		clients = append(clients, s.Start(t, s.call("submit", job, "--run-id", "one", "-o", "json")))
	}
	for _, c := range clients {
		if r := wantSucceeded(t, c.Wait(t), generatedRows); r.AMAttempts != 1 {
			t.Errorf("%d masters", r.AMAttempts)
		}
	}
	if jobs := s.jobs(t); len(jobs) != 1 {
		t.Errorf("the Jobs are %v", jobs)
	}
}

// holdingProxy returns a kubeconfig that leads to the API server through a proxy. That never answers the first request which
// really does this step, such as "POST secrets", and closes reached.
func (s *site) holdingProxy(t *testing.T, step string) (kubeconfig string, reached <-chan struct{}) {
	t.Helper()
	text, err := os.ReadFile(s.namespace.Kubeconfig)
	must(t, err)
	config, err := clientcmd.RESTConfigFromKubeConfig(text)
	must(t, err)
	server, err := url.Parse(config.Host)
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(server)
	forward.Transport, err = rest.TransportFor(config)
	must(t, err)
	method, kind, _ := strings.Cut(step, " ")
	held := make(chan struct{})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != method || !strings.Contains(r.URL.Path, "/"+kind) || r.URL.Query().Has("dryRun") {
			forward.ServeHTTP(w, r)
			return
		}
		close(held)
		<-t.Context().Done()
	}))
	t.Cleanup(proxy.Close)
	return rig.File(t, "kubeconfig", fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "p", "clusters": [{"name": "p", "cluster": {"server": %q}}],
		"contexts": [{"name": "p", "context": {"cluster": "p", "namespace": %q}}]}`, proxy.URL, s.namespace.Name)), held
}

func TestClientDiesBetweenTheStepsOfASubmission(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ step, next string }{{"POST jobs", "submit"}, {"POST secrets", "submit"}, {"PATCH jobs", "submit"}, {"PATCH jobs", "kill"}} {
		t.Run(c.step+" "+c.next, func(t *testing.T) {
			t.Parallel()
			s, job := newStrictSite(t, siteOptions{}), generatedJob(t, "dies")
			kubeconfig, reached := s.holdingProxy(t, c.step)
			call := s.call("submit", job, "--run-id", "r")
			call.Env = append(slices.Clone(call.Env), "KUBECONFIG="+kubeconfig)
			dying := s.Start(t, call)
			dying.Until(t, 2*rig.Timeout, c.step, paced(closed(reached)))
			dying.Kill(t)
			want := 1
			if c.next == "kill" {
				s.weft(t, "kill", "r") // its exit code depends on whether the client counts as dead by now
				want = 0
			} else {
				wantSucceeded(t, s.weft(t, "submit", job, "--run-id", "r", "-o", "json"), generatedRows)
			}
			if jobs := s.jobs(t); len(jobs) != want {
				t.Errorf("the Jobs are %v", jobs)
			}
			s.awaitNothingLeft(t)
		})
	}
}

func TestJobIsDeletedOrExhaustedOrInterrupted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault func(*testing.T, *site, *rig.Running)
		exit  int
		text  string
	}{
		"deleted": {func(t *testing.T, s *site, _ *rig.Running) { s.kubectl(t, "", "delete", "jobs", "--all") }, 7, "was deleted"},
		"exhausted": {func(t *testing.T, s *site, _ *rig.Running) {
			s.kubectl(t, "", "delete", "pods", "-l", masters, "--wait=false")
		},
			1, "1 master failed (yarn.maxMasterAttempts)"},
		"interrupted": {func(t *testing.T, _ *site, c *rig.Running) { c.Signal(t, syscall.SIGTERM) }, 7, "killed by its client"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, job := newStrictSite(t, siteOptions{}), generatedJob(t, name)
			waiting := s.Start(t, s.call("submit", job, "--run-id", "r", "-p", "rate=10", "-D", "yarn.maxMasterAttempts=1"))
			s.awaitOutput(t, "(1 running)", "status", "r")
			c.fault(t, s, waiting)
			got := waiting.Wait(t)
			if name == "interrupted" {
				wantOutput(t, got, 128+int(syscall.SIGTERM), c.text)
			} else {
				wantOutput(t, got, c.exit, c.text, "weft resume r continues")
			}
			wantOutput(t, s.weft(t, "status", "r"), c.exit, c.text)
			s.awaitNothingLeft(t)
			wantSucceeded(t, s.weft(t, "submit", job, "--run-id", "r", "-o", "json"), generatedRows)
		})
	}
}

func TestJobIsDeletedWithoutAClient(t *testing.T) {
	t.Parallel()
	s, job := newStrictSite(t, siteOptions{}), generatedJob(t, "alone")
	s.weft(t, "submit", job, "--run-id", "r", "-p", "rate=10", "--detach").Want(t, 0)
	s.awaitOutput(t, "(1 running)", "status", "r")
	s.kubectl(t, "", "delete", "jobs", "--all")
	wantOutput(t, s.weft(t, "status", "r"), 8, "does not have its Job", "weft resume r continues")
	wantSucceeded(t, s.weft(t, "submit", job, "--run-id", "r", "-o", "json"), generatedRows)
	wantOutput(t, s.weft(t, "logs", "r"), 0, "generation 2")
}

// closed is the condition that a channel is closed.
func closed(c <-chan struct{}) func(context.Context) error {
	return func(context.Context) error {
		select {
		case <-c:
			return nil
		default:
			return errors.New("not yet")
		}
	}
}
