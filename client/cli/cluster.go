package cli

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// cluster opens the cluster that the environment names. The caller closes it.
func (e *env) cluster() (*hadoop.Cluster, error) { return e.clusterFor(hadoop.Patience) }

// clusterFor is cluster with a given time limit for retries.
func (e *env) clusterFor(patience time.Duration) (*hadoop.Cluster, error) {
	c, err := hadoop.Open(hadoop.Options{Env: e.lookup, Login: e.login, RetryFor: patience, HiveServer: e.site.Hive.JDBCURL, Log: e.log})
	if errors.Is(err, hadoopconf.ErrNotConfigured) {
		problem := errcode.New(errcode.NoHadoopConf, "", err)
		problem.Hint = "this command asks a cluster; weft verify and weft resume find the runs of weft run without one"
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
	fs, name, err := c.Files.Open(ctx, uri)
	if err != nil {
		return "", checkpoint.Root{}, err
	}
	return uri, checkpoint.Root{FS: fs, Dir: name}, nil
}

// session holds a command's connections to the cluster.
type session struct {
	env     *env
	cluster *hadoop.Cluster
	yarn    *rm.Client
}

func (e *env) openSession() (*session, error) { return e.openSessionFor(hadoop.Patience) }

// openSessionFor is openSession with a given time limit for retries.
func (e *env) openSessionFor(patience time.Duration) (*session, error) {
	cluster, err := e.clusterFor(patience)
	if err != nil {
		return nil, err
	}
	yarn, err := cluster.RM()
	if err != nil {
		return nil, errors.Join(err, cluster.Close())
	}
	return &session{env: e, cluster: cluster, yarn: yarn}, nil
}

func (s *session) close() error { return errors.Join(s.yarn.Close(), s.cluster.Close()) }

// withCluster opens a session, calls fn and closes the session.
func (e *env) withCluster(ctx context.Context, fn func(context.Context, *session) error) error {
	s, err := e.openSession()
	if err != nil {
		return err
	}
	return errors.Join(fn(ctx, s), s.close())
}
