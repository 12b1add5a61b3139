package api

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

// The tests of the driver call a real API server. These show what that cannot be made to do at an exact moment.

// kubeconfig returns an environment whose home has a kubeconfig with the contexts "one" and "two".
func kubeconfig(t *testing.T, cluster, user string) func(string) (string, bool) {
	t.Helper()
	home := t.TempDir()
	text := fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "one",
		"clusters": [{"name": "c", "cluster": {%s}}], "users": [{"name": "u", "user": {%s}}],
		"contexts": [{"name": "one", "context": {"cluster": "c", "user": "u"}}, {"name": "two", "context": {"cluster": "c", "user": "u", "namespace": "etl"}}]}`, cluster, user)
	if err := errors.Join(os.Mkdir(filepath.Join(home, ".kube"), 0o700), os.WriteFile(filepath.Join(home, ".kube", "config"), []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	return func(name string) (string, bool) {
		if name == "HOME" {
			return home, true
		}
		return "", false
	}
}

func TestOpenChoosesContextAndNamespace(t *testing.T) {
	env := kubeconfig(t, `"server": "https://127.0.0.1:1"`, `"token": "t"`)
	for _, c := range []struct{ context, namespace, want string }{{"", "", "default"}, {"two", "", "etl"}, {"two", "own", "own"}} {
		if client, err := Open(Options{Env: env, Context: c.context, Namespace: c.namespace}); err != nil || client.Namespace != c.want {
			t.Errorf("%+v: %+v, %v", c, client, err)
		}
	}
	if _, err := Open(Options{Env: env, Context: "three"}); err == nil {
		t.Error("an unknown context is accepted")
	}
	if _, err := Open(Options{Env: func(string) (string, bool) { return "", false }}); !errors.Is(err, ErrNotConfigured) {
		t.Errorf("without a kubeconfig: %v", err)
	}
}

func TestOnlyPassingFailuresAreRepeated(t *testing.T) {
	const trusting, token = `, "insecure-skip-tls-verify": true`, `"token": "t"`
	for name, c := range map[string]struct {
		answers       []int // 0 cuts the connection
		cluster, user string
		isFailure     bool
		kind          error
	}{
		"outage":       {answers: []int{0, 503, 429, 200}, cluster: trusting, user: token},
		"no right":     {answers: []int{403}, cluster: trusting, user: token, isFailure: true, kind: ErrForbidden},
		"wrong server": {user: token, isFailure: true},
		"login program": {cluster: trusting, isFailure: true, kind: ErrUnauthorized,
			user: `"exec": {"apiVersion": "client.authentication.k8s.io/v1", "command": "false", "interactiveMode": "Never"}`},
	} {
		t.Run(name, func(t *testing.T) {
			var calls atomic.Int64
			server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				code := c.answers[calls.Add(1)-1]
				if code == 0 {
					panic(http.ErrAbortHandler)
				}
				w.WriteHeader(code)
				fmt.Fprint(w, "{}")
			}))
			defer server.Close()
			client, err := Open(Options{Env: kubeconfig(t, fmt.Sprintf(`"server": %q%s`, server.URL, c.cluster), c.user), RetryTimeout: time.Minute})
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			_, err = Get[Pod](t.Context(), client, Pods, "p")
			if (err != nil) != c.isFailure || c.kind != nil && !errors.Is(err, c.kind) || errors.Is(err, ErrUnavailable) || int(calls.Load()) != len(c.answers) {
				t.Errorf("%d calls, %v", calls.Load(), err)
			}
		})
	}
}

func TestCreationIsRepeatedAfterAConflictOnAQuota(t *testing.T) {
	var reasons []string
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusConflict)
		fmt.Fprintf(w, `{"kind": "Status", "code": 409, "reason": %q}`, reasons[0])
		reasons = reasons[1:]
	}))
	defer server.Close()
	client, err := Open(Options{Env: kubeconfig(t, fmt.Sprintf(`"server": %q, "insecure-skip-tls-verify": true`, server.URL), `"token": "t"`), RetryTimeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	reasons = []string{"Conflict", "Conflict", "AlreadyExists", "Conflict"}
	if err := client.do(t.Context(), request{method: http.MethodPost}, nil); !errors.Is(err, ErrExists) {
		t.Errorf("a creation returns %v", err)
	}
	if err := client.Update(t.Context(), Pods, "p", struct{}{}, nil); !errors.Is(err, ErrConflict) {
		t.Errorf("an update returns %v", err)
	}
}

func TestKubeconfigWithOIDC(t *testing.T) {
	const user = `"auth-provider": {"name": "oidc", "config": {"idp-issuer-url": "https://127.0.0.1:1", "client-id": "c"}}`
	if _, err := Open(Options{Env: kubeconfig(t, `"server": "https://127.0.0.1:1"`, user)}); err != nil {
		t.Error(err)
	}
}
