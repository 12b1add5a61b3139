package backend

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Config is what all sessions of a program share. It never changes.
type Config struct {
	Environ []string
	Site    *siteconf.Site
	// SecretsDir has the secrets that the user has typed. It is empty on the nodes of a cluster.
	SecretsDir string
	// Credentials say who acts on clusters with Kerberos. The session sets Env.
	Credentials login.Options
	// Plugins are added to the built-in ones. Printed gets the rows that a job prints.
	Plugins []plugins.Plugin
	Printed io.Writer
	// Program is the file of weft that nodes run.
	Program string
	// FetchSecret reads a key of a Secret from Kubernetes. It is nil in a pod of a run.
	FetchSecret func(*Session, job.MountedSecret) ([]byte, error)
	// Protect, unless it is nil, adds the protections of this machine's user to open, which is given with its secrets resolved.
	Protect func(s *Session, given, open *job.Spec) []diag.Diagnostic
	// Notify gets events, Handler all log records, and OnSecret each secret. All may be nil.
	Notify   func(Event)
	Handler  slog.Handler
	OnSecret func(string)
}

// Getenv is os.LookupEnv on Environ. The first value of a name counts.
func (c *Config) Getenv(name string) (string, bool) {
	for _, pair := range c.Environ {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value, true
		}
	}
	return "", false
}

// Home returns the user's home folder; "" if there is none.
func (c *Config) Home() string {
	if home, ok := c.Getenv("HOME"); ok {
		return home
	}
	home, _ := os.UserHomeDir() // without one there are no files of the user
	return home
}

// AllPlugins returns the built-in plugins and those of the program. If files is nil, they only serve
// to read settings.
func (c *Config) AllPlugins(files *hadoop.FileSystems) []plugins.Plugin {
	if files == nil {
		files = hadoop.NewFileSystems(c.Getenv, nil)
	}
	return append(all.List(all.Needs{Files: files.Opener, Metastore: files.Metastore, HiveServer: files.HiveServer, HBase: files.HBase,
		Printed: c.Printed}), c.Plugins...)
}

// Session is the work on one job or run. Sessions share no login, secrets, warnings or
// connections, so the runs of one process do not disturb each other.
type Session struct {
	*Config
	// Run is the run id in events; empty if there is none.
	Run      string
	Login    *login.Source
	Mask     *secretmask.Masker
	Warnings *job.Warnings
	// Secrets override the environment in references to secrets.
	Secrets map[string]string

	// frontEnd is that of the job, as soon as that is known. Forks share it.
	frontEnd *atomic.Value

	// A Fork has its own of these.
	Files    *hadoop.FileSystems
	Registry *plugins.Registry
	Log      *slog.Logger
	pool     *plugins.Pool
}

// NewSession returns a session that has not logged in yet. The names of the plugins must be unique.
func NewSession(c *Config) *Session {
	who := c.Credentials
	who.Env = c.Getenv
	return Session{Config: c, Login: login.NewSource(who), Mask: new(secretmask.Masker), Warnings: new(job.Warnings),
		frontEnd: new(atomic.Value)}.Fork()
}

// Fork returns the same session with connections of its own. The caller closes it.
func (s Session) Fork() *Session {
	s.Files = hadoop.NewFileSystems(s.Getenv, s.Login)
	s.Files.UseHiveServer(s.Site.Hive.JDBCURL)
	s.Registry, _ = plugins.NewRegistry(s.AllPlugins(s.Files)...) // it only refuses a name that is taken twice
	s.Log, s.pool = s.NewLog(slog.LevelInfo), new(plugins.Pool)
	return &s
}

// ForTable returns the session for one table of its job. It shares the connections, and is not closed.
func (s Session) ForTable(t job.Table) *Session {
	s.Log = s.NewLog(slog.LevelWarn).With("table", t.Name)
	if s.Run != "" {
		s.Run = job.TableRun(s.Run, t.Name)
	}
	return &s
}

// Close ends the connections. A failure is only a warning: it must not hide a run that has started or succeeded.
func (s *Session) Close() {
	if err := errors.Join(s.pool.Close(), s.Files.Close()); err != nil {
		s.Log.Warn("connections were not closed", "err", err)
	}
}

// hide masks secrets from now on.
func (s *Session) hide(secrets []string) {
	s.Mask.Add(secrets...)
	if s.OnSecret != nil {
		for _, secret := range secrets {
			s.OnSecret(secret)
		}
	}
}

// ResolveSecrets replaces references to secrets by their values, which are masked from now on. The result
// must not be printed or stored.
func (s *Session) ResolveSecrets(ctx context.Context, spec *job.Spec) (*job.Spec, error) {
	open, found := s.TryResolveSecrets(ctx, spec)
	s.KeepWarnings(found)
	return open, s.Diagnose(s.Run, "secrets", found)
}

// TryResolveSecrets is ResolveSecrets, but returns the diagnostics instead of reporting them.
func (s *Session) TryResolveSecrets(ctx context.Context, spec *job.Spec) (*job.Spec, []diag.Diagnostic) {
	open, secrets, found := spec.Resolve(s.secretEnvironment(ctx))
	s.hide(secrets)
	s.allowMounted(open)
	if s.Protect != nil && open != nil && !spec.Resolved {
		found = append(found, s.Protect(s, spec, open)...)
	}
	return open, found
}

// RereadSecrets is job.Spec.Reread. The values are masked from now on.
func (s *Session) RereadSecrets(ctx context.Context, spec *job.Spec) map[string]string {
	values := spec.Reread(s.secretEnvironment(ctx))
	s.hide(slices.Collect(maps.Values(values)))
	return values
}

// secretEnvironment returns what references to secrets are resolved against.
func (s *Session) secretEnvironment(ctx context.Context) job.Environment {
	world := job.ProcessEnvironment().WithStoredSecrets(s.SecretsDir)
	world.Getenv = func(name string) (string, bool) {
		if value, ok := s.Secrets[name]; ok {
			return value, true
		}
		return s.Getenv(name)
	}
	world.Credential = func(alias string) (string, error) { return s.Files.Credential(ctx, alias) }
	return world
}

// TargetDeadline limits the calls to the target of a job outside of its run. That is two minutes, or a longer timeout.call.
func TargetDeadline(ctx context.Context, spec *job.Spec) (context.Context, context.CancelFunc) {
	limit := 2 * time.Minute
	if spec != nil {
		limit = max(limit, time.Duration(spec.Setting.Timeout.Call))
	}
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("the target did not answer within %s; the setting timeout.call allows more", limit))
}

// WithTarget calls fn with a writer of a run's target, within TargetDeadline. planned is the time
// of the plan, which some targets use in names.
func (s *Session) WithTarget(ctx context.Context, open *job.Spec, run string, planned time.Time, fn func(context.Context, plugins.Writer) error) error {
	ctx, cancel := TargetDeadline(ctx, open)
	defer cancel()
	writer, err := open.NewWriter(s.Registry, run, &job.Plan{Created: planned}, s.Log)
	if err != nil {
		return err
	}
	return errors.Join(fn(ctx, writer), writer.Close())
}
