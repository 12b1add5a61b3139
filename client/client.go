package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Options configure a Client. With the zero value it behaves like the command weft without flags, but
// cannot submit to YARN; see Program.
type Options struct {
	// Environ replaces the environment of the process. It names the site's files and the cluster, and has
	// the values of ${env:NAME}.
	Environ []string
	// Defines change site settings, each as "section.key=value".
	Defines []string
	// StateDir is the folder of local runs and their positions; default ~/.weft. It may be on an object store,
	// such as s3://bucket/weft.
	StateDir string
	// Principal and Keytab log in to Kerberos. The default is that of the site, or the ticket of kinit.
	// ProxyUser is the user to act for.
	Principal, Keytab, ProxyUser string
	// Plugins are added to the built-in ones.
	Plugins []plugins.Plugin
	// Program is the file that the nodes of a cluster and detached runs execute. It is weft, or a program that calls
	// cli.Main with the same Plugins. It must be built for this machine, from the same version of weft.
	Program string
	// Printed gets the rows of jobs that print them. By default they are discarded. Runs take
	// turns, and write whole lines.
	Printed io.Writer

	// The following are called by several goroutines, and must return soon.

	// Notify gets the events of all calls and runs.
	Notify func(Event)
	// Log gets the log records of all levels, without secrets.
	Log slog.Handler
	// OnSecret gets each secret before weft uses it, so that the program can keep it out of its own output.
	OnSecret func(secret string)
}

// Client works with the runs of one user at one site.
type Client struct {
	config      backend.Config
	stateDir    string
	defines     []string
	registry    *plugins.Registry // only for reading jobs
	diagnostics []Diagnostic      // of the site settings

	triesClientPasswords bool
}

// New reads the site settings and returns a Client. It connects to nothing.
func New(o Options) (_ *Client, err error) {
	defer func() { err = publicError(err, nil) }()
	c := &Client{config: backend.Config{Environ: slices.Clone(o.Environ), Plugins: slices.Clone(o.Plugins), Program: o.Program,
		Printed: &sharedWriter{w: cmp.Or(o.Printed, io.Discard)}, Notify: o.Notify, Handler: o.Log, OnSecret: o.OnSecret,
		FetchSecret: kubernetes.FetchSecret}}
	c.defines = slices.Clone(o.Defines)
	config := &c.config
	if o.Environ == nil {
		config.Environ = os.Environ()
	}
	if dir, err := os.Getwd(); err == nil { // only a shell sets PWD, and jobs use it
		if pwd, _ := config.Getenv("PWD"); pwd == "" {
			config.Environ = append(config.Environ, "PWD="+dir)
		}
	}
	leaveClosedHome(config)
	if c.stateDir, err = stateDirOf(cmp.Or(o.StateDir, defaultStateDir(config))); err != nil {
		return nil, errcode.New(errcode.Usage, "--state-dir", err)
	}
	config.SecretsDir = c.secretsFolder()
	if c.registry, err = plugins.NewRegistry(config.AllPlugins(nil)...); err != nil {
		return nil, err
	}
	config.Site, c.diagnostics = siteconf.Load(siteconf.Options{Environ: config.Environ, Home: config.Home(), Defines: o.Defines})
	if err := config.Diagnose("", "site settings", c.diagnostics); err != nil {
		return nil, err
	}
	if o.Principal == "" && o.Keytab == "" {
		o.Principal, o.Keytab = config.Site.Kerberos.Principal, config.Site.Kerberos.Keytab
	}
	config.Credentials = login.Options{Principal: o.Principal, Keytab: o.Keytab, ProxyUser: o.ProxyUser}
	return c, nil
}

// stateDirOf returns an absolute path, or a location on an object store.
func stateDirOf(given string) (string, error) {
	if local.IsOnObjectStore(given) {
		at, err := fsys.Parse(given)
		return at.String(), err
	}
	if scheme, _, isURL := strings.Cut(given, "://"); isURL && !strings.Contains(scheme, "/") {
		return "", fmt.Errorf("want a folder of this machine or of an object store, such as s3://BUCKET/weft, not %s://", scheme)
	}
	return filepath.Abs(given)
}

// sharedWriter lets all runs of a Client use one writer.
type sharedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

// Write implements io.Writer.
func (s *sharedWriter) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.w.Write(p)
}

// Backend names a place where runs execute. Each has its own runs and positions.
type Backend string

const (
	// Local is the process that starts the run, as with `weft run`.
	Local Backend = backend.Local
	// YARN is the cluster that the environment names, as with `weft submit`.
	YARN Backend = backend.YARN
	// Kubernetes is the namespace that the kubeconfig and the site settings name, as with `weft submit --cluster kubernetes`.
	Kubernetes Backend = backend.Kubernetes
)

// operation is one call of the API.
type operation struct {
	*backend.Session
	client *Client
	// cluster is opened when a position of the cluster is looked up.
	cluster *clusterRoot
}

// begin returns an operation with a session of its own. run may be empty.
func (c *Client) begin(run string) *operation {
	s := backend.NewSession(&c.config)
	s.Run = run
	s.KeepWarnings(c.diagnostics)
	return &operation{s, c, new(clusterRoot)}
}

// end closes the connections, and turns the error of the call into an Error.
func (op *operation) end(err *error) {
	op.closeCluster()
	op.Close()
	*err = sessionError(*err, op.Session)
}

// place is a back end and its folder of runs.
type place struct {
	backend Backend
	staging string // on a cluster; empty for that of the site
}

// open opens the back end of a place; the default is Local. timeout limits the retries of a call to a cluster.
func (op *operation) open(at place, timeout time.Duration) (backend.Backend, error) {
	switch cluster := clusters[at.backend]; {
	case at.backend == "", at.backend == Local:
		return local.New(op.Session, op.client.stateDir), nil
	case cluster != nil:
		return cluster.Open(op.Session, cmp.Or(at.staging, cluster.Staging(op.Site, op.Site.YARN)), timeout)
	}
	return nil, errcode.New(errcode.Usage, "back end "+string(at.backend), fmt.Errorf("want %s, %s or %s", Local, YARN, Kubernetes))
}

// withBackend calls do with the back end of a place.
func (op *operation) withBackend(at place, do func(backend.Backend) error) error {
	b, err := op.open(at, hadoop.RetryTimeout)
	if err != nil {
		return err
	}
	return errors.Join(do(b), b.Close())
}

// withRoot calls do with the folder of all runs of a place.
func (op *operation) withRoot(ctx context.Context, at place, do func(checkpoint.Root) error) error {
	return op.withBackend(at, func(b backend.Backend) error {
		root, err := b.Root(ctx)
		if err != nil {
			return err
		}
		return do(root)
	})
}
