// Package api is a small client of the Kubernetes API server, for the objects of one namespace.
//
//	client, err := api.Open(api.Options{Env: os.LookupEnv})
//	pods, err := api.List[api.Pod](ctx, client, api.Pods, api.Selector{Labels: "app=weft"})
//	err = client.Delete(ctx, api.Pods, pods[0].Name, api.Deletion{UID: pods[0].UID})
//
// client-go reads the kubeconfig and logs in. The structs of this package have only the fields that weft uses,
// because the typed clients would add 20 MB to the program. Any value that encodes to JSON can be sent.
//
// A call is repeated while the server is unreachable or overloaded, for at most Options.RetryTimeout.
package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // the one auth-provider that kubectl still has
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// ErrNotConfigured says that there is no kubeconfig, and that the process is not in a pod.
var ErrNotConfigured = errors.New("no Kubernetes cluster is configured")

// Options configure a Client.
type Options struct {
	// Env looks up KUBECONFIG, HOME and the variables of a pod.
	Env func(string) (string, bool)
	// Kubeconfig replaces $KUBECONFIG and ~/.kube/config. Context and Namespace replace the current ones.
	Kubeconfig, Context, Namespace string
	// RetryTimeout limits the retries of one call; default 20 s.
	RetryTimeout time.Duration
	// Log receives retries and the server's warnings; default none.
	Log *slog.Logger
}

// Limits of the calls. 2,000 workers need 4,000 calls, which take 20 s at this rate.
const (
	callsPerSecond      = 200
	tryDeadline         = 30 * time.Second
	defaultRetryTimeout = 20 * time.Second
)

// serviceAccount is the folder in which a pod finds its login.
const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// Client calls one API server. It is safe for concurrent use.
type Client struct {
	// Server is the URL of the API server. Context is the name of the kubeconfig's context; empty in a pod.
	Server, Context, Namespace string

	http         *http.Client
	limiter      *rate.Limiter
	retryTimeout time.Duration
	log          *slog.Logger
}

// Open reads the kubeconfig as kubectl does. Without one it uses the service account of its pod. It does not connect.
func Open(o Options) (*Client, error) {
	c := &Client{limiter: rate.NewLimiter(callsPerSecond, callsPerSecond), retryTimeout: cmp.Or(o.RetryTimeout, defaultRetryTimeout),
		log: cmp.Or(o.Log, slog.New(slog.DiscardHandler))}
	silenceLibrary()
	config, err := c.configure(o)
	if err != nil {
		return nil, err
	}
	config.UserAgent = "weft"
	server, _, err := rest.DefaultServerUrlFor(config)
	if err == nil {
		c.Server = strings.TrimSuffix(server.String(), "/")
		c.http, err = rest.HTTPClientFor(config)
	}
	if err != nil {
		return nil, fmt.Errorf("use the login for %s: %w", config.Host, err)
	}
	return c, nil
}

// silenceLibrary keeps the log of client-go from standard error. Its errors are also returned.
var silenceLibrary = sync.OnceFunc(func() { klog.SetLogger(logr.Discard()) })

func (c *Client) configure(o Options) (*rest.Config, error) {
	env := func(name string) string { value, _ := o.Env(name); return value }
	rules := &clientcmd.ClientConfigLoadingRules{ExplicitPath: o.Kubeconfig, Precedence: filepath.SplitList(env("KUBECONFIG"))}
	if len(rules.Precedence) == 0 && env("HOME") != "" {
		rules.Precedence = []string{filepath.Join(env("HOME"), ".kube", "config")}
	}
	file, err := rules.Load()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	if len(file.Clusters) == 0 && o.Context == "" && o.Kubeconfig == "" {
		host, port := env("KUBERNETES_SERVICE_HOST"), env("KUBERNETES_SERVICE_PORT")
		if host == "" || port == "" {
			return nil, fmt.Errorf("%w: there is none in %s", ErrNotConfigured, cmp.Or(strings.Join(rules.Precedence, ", "), "KUBECONFIG"))
		}
		return c.configurePod(net.JoinHostPort(host, port), o.Namespace)
	}
	if c.Context = cmp.Or(o.Context, file.CurrentContext); c.Context == "" {
		return nil, fmt.Errorf("%w: the kubeconfig has no current context", ErrNotConfigured)
	}
	chosen := clientcmd.NewNonInteractiveClientConfig(*file, c.Context, &clientcmd.ConfigOverrides{}, rules)
	config, err := chosen.ClientConfig()
	if c.Namespace = o.Namespace; err == nil && c.Namespace == "" {
		c.Namespace, _, err = chosen.Namespace()
	}
	if err != nil {
		return nil, fmt.Errorf("use context %q of the kubeconfig: %w", c.Context, err)
	}
	return config, nil
}

func (c *Client) configurePod(address, namespace string) (*rest.Config, error) {
	own, err := os.ReadFile(serviceAccount + "/namespace")
	if err != nil {
		return nil, fmt.Errorf("%w: this pod has no token of a service account: %w", ErrNotConfigured, err)
	}
	c.Namespace = cmp.Or(namespace, string(bytes.TrimSpace(own)))
	return &rest.Config{Host: "https://" + address, BearerTokenFile: serviceAccount + "/token",
		TLSClientConfig: rest.TLSClientConfig{CAFile: serviceAccount + "/ca.crt"}}, nil
}

// WithRetryTimeout returns a client with another limit of retries. With 0 it tries each call once.
func (c Client) WithRetryTimeout(timeout time.Duration) *Client {
	c.retryTimeout = timeout
	return &c
}

// Close ends the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// request is one call. what names it in errors.
type request struct {
	what, method, path string
	query              url.Values
	contentType        string
	body               any
}

// do makes a call with retries, and decodes the answer into answer, which may be nil.
func (c *Client) do(ctx context.Context, r request, answer any) error {
	return c.retry(ctx, r, func() error {
		ctx, cancel := context.WithTimeoutCause(ctx, tryDeadline, fmt.Errorf("no answer within %s", tryDeadline))
		defer cancel()
		body, err := c.send(ctx, r)
		if err != nil {
			return err
		}
		defer body.Close()
		text, err := io.ReadAll(body)
		if err != nil {
			return c.unanswered(r, err)
		}
		if answer == nil {
			return nil
		}
		if err := json.Unmarshal(text, answer); err != nil {
			return fmt.Errorf("%s: read the answer of %s: %w", r.what, c.Server, err)
		}
		return nil
	})
}

func (c *Client) retry(ctx context.Context, r request, try func() error) error {
	start := time.Now()
	for failures := 1; ; failures++ {
		err := try()
		var e *Error
		// A creation has a conflict only with another one on the counts of a quota.
		if !errors.As(err, &e) || !errors.Is(e, ErrUnavailable) && !(r.method == http.MethodPost && errors.Is(e, ErrConflict)) {
			return err
		}
		pause := max(retry.Backoff{First: 100 * time.Millisecond, Most: 2 * time.Second}.Pause(failures), e.retryAfter)
		if time.Since(start)+pause > c.retryTimeout {
			return err
		}
		if failures == 3 {
			c.log.Warn("waiting for the API server", "step", r.what, "limit", c.retryTimeout, "err", err)
		}
		if retry.Sleep(ctx, pause) != nil {
			return err
		}
	}
}

// send makes one try. The caller closes the body.
func (c *Client) send(ctx context.Context, r request) (io.ReadCloser, error) {
	var text []byte
	if r.body != nil {
		var err error
		if text, err = json.Marshal(r.body); err != nil {
			return nil, fmt.Errorf("%s: %w", r.what, err)
		}
	}
	if err := c.limiter.Wait(ctx); err != nil {
		return nil, c.unanswered(r, err)
	}
	call, err := http.NewRequestWithContext(ctx, r.method, c.Server+r.path+"?"+r.query.Encode(), bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.what, err)
	}
	call.Header.Set("Accept", "application/json, */*")
	call.Header.Set("Content-Type", cmp.Or(r.contentType, "application/json"))
	response, err := c.http.Do(call)
	if err != nil {
		return nil, c.unanswered(r, err)
	}
	for _, warning := range response.Header.Values("Warning") {
		c.log.Debug("the API server warns", "step", r.what, "warning", warning)
	}
	if response.StatusCode >= 300 {
		defer response.Body.Close()
		return nil, refusal(r, response)
	}
	return response.Body, nil
}
