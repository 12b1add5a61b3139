package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// ClusterOrLocal returns the site's cluster, or Local if neither the site nor the environment names one.
func (c *Client) ClusterOrLocal() Backend {
	if c.Cluster() != YARN {
		return c.Cluster()
	}
	op := c.begin("")
	_, err := hadoopconf.FromEnvironment(op.Getenv)
	defer op.end(&err)
	if op.hasNoCluster(err) {
		return Local
	}
	return YARN
}

// checkLocalSite is weft doctor for a machine without a cluster.
func (op *operation) checkLocalSite(ctx context.Context, checks *backend.Checks, version string) {
	d := backend.NewDoctor(checks)
	d.DescribeMachine(version)
	d.DescribeSite()
	d.Check(ctx, "state", "make the state folder writable, or give runs another one with --state-dir", func(ctx context.Context) error {
		return op.withRoot(ctx, place{backend: Local}, func(root checkpoint.Root) error {
			folder := root.Run(job.NewRunID("doctor", time.Now()))
			if err := folder.Create(ctx); err != nil {
				return err
			}
			d.OK("state", "runs can be stored in %s", root.Dir)
			return folder.FS.RemoveAll(ctx, folder.Dir)
		})
	})
	d.Add(plugins.Note, "", "cluster", "none is configured, so jobs run on this machine", "only weft submit needs one; weft doctor --container says what it lacks")
}
