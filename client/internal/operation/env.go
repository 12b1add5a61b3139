package operation

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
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
	Notify func(backend.Event)
	// Log gets the log records of all levels, without secrets.
	Log slog.Handler
	// OnSecret gets each secret before weft uses it, so that the program can keep it out of its own output.
	OnSecret func(secret string)
}

// Env is what all calls of one command, server or client.Client share: the site settings, the plugins and the state folder.
type Env struct {
	Config      backend.Config
	StateDir    string
	Defines     []string
	Registry    *plugins.Registry // only for reading jobs
	diagnostics []diag.Diagnostic // of the site settings

	TriesClientPasswords bool
}

// New reads the site settings, and returns their Env. It connects to nothing.
func New(o Options) (_ *Env, err error) {
	defer func() { err = apierror.From(err, nil) }()
	env := &Env{Config: backend.Config{Environ: slices.Clone(o.Environ), Plugins: slices.Clone(o.Plugins), Program: o.Program,
		Printed: &sharedWriter{w: cmp.Or(o.Printed, io.Discard)}, Notify: o.Notify, Handler: o.Log, OnSecret: o.OnSecret,
		FetchSecret: kubernetes.FetchSecret}}
	env.Defines = slices.Clone(o.Defines)
	config := &env.Config
	if o.Environ == nil {
		config.Environ = os.Environ()
	}
	if dir, err := os.Getwd(); err == nil { // only a shell sets PWD, and jobs use it
		if pwd, _ := config.Getenv("PWD"); pwd == "" {
			config.Environ = append(config.Environ, "PWD="+dir)
		}
	}
	leaveClosedHome(config)
	if env.StateDir, err = stateDirOf(cmp.Or(o.StateDir, DefaultStateDir(config))); err != nil {
		return nil, errcode.New(errcode.Usage, "--state-dir", err)
	}
	config.SecretsDir = env.SecretsFolder()
	if env.Registry, err = plugins.NewRegistry(config.AllPlugins(nil)...); err != nil {
		return nil, err
	}
	config.Site, env.diagnostics = siteconf.Load(siteconf.Options{Environ: config.Environ, Home: config.Home(), Defines: o.Defines})
	if err := config.Diagnose("", "site settings", env.diagnostics); err != nil {
		return nil, err
	}
	if o.Principal == "" && o.Keytab == "" {
		o.Principal, o.Keytab = config.Site.Kerberos.Principal, config.Site.Kerberos.Keytab
	}
	config.Credentials = login.Options{Principal: o.Principal, Keytab: o.Keytab, ProxyUser: o.ProxyUser}
	return env, nil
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

// sharedWriter lets all runs of an Env use one writer.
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

// UserName returns the default user of logins.
func (env *Env) UserName() string {
	if name, _ := env.Config.Getenv("USER"); name != "" {
		return name
	}
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return ""
}

// Plugins describes the built-in plugins and those of the options, with all their settings, by name.
func (env *Env) Plugins() []plugins.Description {
	var list []plugins.Description
	for _, p := range env.Registry.List() {
		list = append(list, jsonconfig.DescribePlugin(p))
	}
	return list
}
