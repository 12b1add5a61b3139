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
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Options configure an Env; see client.Options.
type Options struct {
	Environ                      []string
	Defines                      []string
	StateDir                     string
	Principal, Keytab, ProxyUser string
	Plugins                      []plugins.Plugin
	Program                      string
	Printed                      io.Writer
	Notify                       func(backend.Event)
	Log                          slog.Handler
	OnSecret                     func(secret string)
}

// Env is what all calls of one client.Client share: the site settings, the plugins and the state folder.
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
