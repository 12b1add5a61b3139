// Package node has what the processes of a run do on any cluster. They read the run, coordinate it or move its rows, and keep
// their tokens fresh. A back end adds where a process gets its environment, and how the master gets containers.
//
//	p, err := node.New(config, confDir)
//	defer p.Close()
//	err = p.Open(ctx, hadoop.RoleContainer)
//	err = p.MoveRows(ctx, node.Container{})
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// ErrNotLaunched says that a hidden command was typed by hand.
var ErrNotLaunched = errors.New("only a cluster starts this command, with an environment that weft submit prepares")

// Process is a master or a container.
type Process struct {
	Session *backend.Session
	// URI is that of the run folder.
	URI       string
	MemoryMiB int64
	// ClusterTimeout is how long the process waits for its cluster.
	ClusterTimeout time.Duration

	// The back end sets these before Open.

	// ID names the container or the pod.
	ID string
	// Credentials are the tokens and keys of the start.
	Credentials *token.Credentials
	// KeytabDir holds the keytab of a master, if the run has one.
	KeytabDir string
	// IsWithoutYARN says that the run has no ResourceManager, and so no token for one.
	IsWithoutYARN bool

	// Open sets these. The secrets of Spec are in clear.
	Cluster *hadoop.Cluster
	Run     string
	Root    checkpoint.Root
	Folder  checkpoint.Folder
	Spec    *job.Spec

	renewal renewal
}

// New reads the variables of package hadoop from c.Environ, and sets the default logger to c.Handler. The process uses the site
// files in confDir, and no settings of its node: a run has those that it was submitted with.
func New(c backend.Config, confDir string) (*Process, error) {
	// NodeManagers may set these variables, and those before Hadoop 2.8 overwrite the value of the launch. The first value counts.
	for _, name := range []string{hadoop.EnvConf, "YARN_CONF_DIR", "HIVE_CONF_DIR", "HBASE_CONF_DIR"} {
		c.Environ = append([]string{name + "=" + confDir}, c.Environ...)
	}
	c.Site = siteconf.New()
	_, c.Credentials.Renewed = c.Getenv(hadoop.EnvRenewed)
	values, err := Variables(&c, hadoop.EnvRun, hadoop.EnvMemory)
	if err != nil {
		return nil, err
	}
	p := &Process{URI: values[0], ClusterTimeout: hadoop.RunRetryTimeout}
	if p.MemoryMiB, err = strconv.ParseInt(values[1], 10, 64); err != nil {
		return nil, fmt.Errorf("read environment: %s: %w", hadoop.EnvMemory, err)
	}
	if text, ok := c.Getenv(hadoop.EnvClusterTimeout); ok {
		if p.ClusterTimeout, err = time.ParseDuration(text); err != nil {
			return nil, errcode.New(errcode.Usage, "read environment", fmt.Errorf("%s: %w", hadoop.EnvClusterTimeout, err))
		}
	}
	p.Session = backend.NewSession(&c)
	p.Session.Files.Wait(p.ClusterTimeout, p.Session.Log)
	slog.SetDefault(p.Session.Log)
	return p, nil
}

// Variables returns the values of variables that the cluster must have set.
func Variables(c *backend.Config, names ...string) ([]string, error) {
	var values []string
	for _, name := range names {
		value, ok := c.Getenv(name)
		if !ok {
			return nil, errcode.New(errcode.Usage, "read environment", fmt.Errorf("%s is not set: %w", name, ErrNotLaunched))
		}
		values = append(values, value)
	}
	return values, nil
}

// Open reads the site files and the run, and sets the limits of the Go runtime for a role.
func (p *Process) Open(ctx context.Context, role hadoop.Role) (err error) {
	s := p.Session
	if p.Cluster, err = hadoop.Open(hadoop.Options{Env: s.Getenv, Login: s.Login, RetryFor: p.ClusterTimeout, Log: s.Log}); err != nil {
		return err
	}
	if p.IsWithoutYARN {
		p.Cluster.OmitYARN()
	}
	s.Files.Use(p.Cluster.Conf)
	if role == hadoop.RoleMaster {
		container.LimitMemory(p.MemoryMiB << 20)
		p.beginRenewal(ctx)
	} else {
		container.CollectLessOften()
	}
	return p.readRun(ctx)
}

// readRun opens the run folder and the spec in it.
func (p *Process) readRun(ctx context.Context) error {
	fs, name, err := p.Cluster.Files.Open(ctx, p.URI)
	if err != nil {
		return err
	}
	p.Run = path.Base(name)
	p.Root = checkpoint.Root{FS: fs, Dir: path.Dir(path.Dir(name))}
	p.Folder = p.Root.Run(p.Run)
	spec, err := p.Session.StoredSpec(ctx, p.Folder, p.Run)
	if err != nil {
		return fmt.Errorf("read spec of the run: %w", err)
	}
	changes, err := p.Folder.Changes(ctx)
	if err != nil {
		return err
	}
	p.Spec = changes.Over(spec)
	return nil
}

// renewPasswords is the job.Renewal of a repeated run.
func (p *Process) renewPasswords(ctx context.Context, spec *job.Spec) (*job.Spec, error) {
	return p.Session.WithStoredPasswords(ctx, p.Folder, p.Run, spec)
}

// secret returns a secret key of the credentials.
func (p *Process) secret(name string) ([]byte, error) {
	key, ok := p.Credentials.Secret(name)
	if !ok {
		return nil, fmt.Errorf("read credentials: no key %q: %w", name, ErrNotLaunched)
	}
	return key, nil
}

// Close ends the connections of the process. A master that a signal has ended is still at work, and must not be closed.
func (p *Process) Close() error {
	p.Session.Close()
	if p.Cluster == nil {
		return nil
	}
	return p.Cluster.Close()
}
