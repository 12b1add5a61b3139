// Package yarn executes runs as applications of YARN. One half is the client's: it checks the cluster,
// submits, follows, lists and kills applications, and reads their logs. The other half, in the files
// node*.go, is the processes that YARN starts: the ApplicationMaster and the containers.
package yarn

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Backend holds the connections to a cluster. It implements backend.ClusterBackend.
type Backend struct {
	session *backend.Session
	cluster *hadoop.Cluster
	yarn    *rm.Client
	staging string             // as the user has named it
	next    yarnid.Application // reserved by Check, for Launch
}

// openBackend returns the cluster that the environment names. Without any configuration the error is hadoopconf.ErrNotConfigured.
func openBackend(s *backend.Session, staging string, timeout time.Duration) (*Backend, error) {
	cluster, err := openCluster(s, timeout)
	if err != nil {
		return nil, err
	}
	yarn, err := cluster.RM()
	if err != nil {
		return nil, errors.Join(err, cluster.Close())
	}
	return &Backend{session: s, cluster: cluster, yarn: yarn, staging: staging}, nil
}

// Cluster implements backend.Cluster.
type Cluster struct{}

// Open implements backend.Cluster.
func (Cluster) Open(s *backend.Session, staging string, timeout time.Duration) (backend.Backend, error) {
	return openBackend(s, staging, timeout)
}

// Staging implements backend.Cluster.
func (Cluster) Staging(_ *siteconf.Site, y job.YARN) string { return y.Staging }

// IsConfigured implements backend.Cluster.
func (Cluster) IsConfigured(s *backend.Session) bool { return s.Files.Configured() }

// IsAbsent implements backend.Cluster.
func (Cluster) IsAbsent(s *backend.Session, err error) bool {
	return errors.Is(err, hadoopconf.ErrNotConfigured) && !s.Files.Configured()
}

// openCluster opens the cluster that the environment names. The caller closes it.
func openCluster(s *backend.Session, timeout time.Duration) (*hadoop.Cluster, error) {
	c, err := hadoop.Open(hadoop.Options{Env: s.Getenv, Login: s.Login, RetryFor: timeout, HiveServer: s.Site.Hive.JDBCURL, Log: s.Log})
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		problem := errcode.New(errcode.NoHadoopConf, "", err)
		problem.Hint = "this command asks a cluster; only the runs of weft run are found without one. weft clean --state-dir ~/.weft cleans up after those"
		return nil, problem
	}
	return c, err
}

// stagingRoot opens the staging folder of a user and also returns its URI.
func stagingRoot(ctx context.Context, c *hadoop.Cluster, user, location string) (string, checkpoint.Root, error) {
	uri, err := c.Staging(user, location)
	if err != nil {
		return "", checkpoint.Root{}, err
	}
	if scheme, _, _ := strings.Cut(uri, "://"); fsys.IsObjectScheme(scheme) {
		problem := errcode.New(errcode.Config, "staging folder "+uri, errors.New("on YARN it cannot be on an object store"))
		problem.Hint = "the NodeManagers load the program and its keytab from there; name a folder of HDFS with -D yarn.staging=hdfs://... Sources and targets may be on the store"
		return "", checkpoint.Root{}, problem
	}
	fs, name, err := c.Files.Open(ctx, uri)
	if err != nil {
		return "", checkpoint.Root{}, err
	}
	return uri, checkpoint.Root{FS: fs, Dir: name}, nil
}

// Reopen implements backend.ClusterBackend.
func (b *Backend) Reopen(s *backend.Session, launched *job.Spec) (backend.ClusterBackend, error) {
	if launched == nil {
		return openBackend(s, b.staging, hadoop.RetryTimeout)
	}
	return openBackend(s, b.staging, time.Duration(launched.Setting.Timeout.Cluster))
}

// UserName implements backend.ClusterBackend.
func (b *Backend) UserName(context.Context) string { return b.cluster.User }

// Root implements backend.Backend.
func (b *Backend) Root(ctx context.Context) (checkpoint.Root, error) {
	_, root, err := stagingRoot(ctx, b.cluster, b.cluster.User, b.staging)
	return root, err
}

// Attach implements backend.Backend.
func (b *Backend) Attach(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	live, err := b.applicationOf(ctx, l.Run, rm.LiveStates())
	if live == nil || err != nil {
		return nil, err
	}
	return l.Following(b.session, b, &clusterRun{Backend: b, run: l.Run, report: live}, true), nil
}

// Hold implements backend.Backend. It cannot keep a run from starting.
func (b *Backend) Hold(ctx context.Context, run string) (string, io.Closer, error) {
	live, err := b.applicationOf(ctx, run, rm.LiveStates())
	if live == nil || err != nil {
		return "", nil, err
	}
	return live.ID.String(), nil, nil
}

// Close implements backend.Backend.
func (b *Backend) Close() error { return errors.Join(b.yarn.Close(), b.cluster.Close()) }
