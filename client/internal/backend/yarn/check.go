package yarn

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// Check implements backend.Backend. It reserves the application id.
func (b *Backend) Check(ctx context.Context, l *backend.Launch, c *backend.Checks) error {
	reserved, err := b.yarn.NewApplication(ctx)
	if err != nil {
		return fmt.Errorf("ask for an application id: %w", err)
	}
	b.next = reserved.ID
	if _, err := findPrograms(b.session); err != nil {
		return err
	}
	if mounted := l.Spec.MountedSecrets(); len(mounted) > 0 {
		c.Add(plugins.Fail, diag.CodeSecretRef, "job", fmt.Sprintf("the containers of YARN cannot read %v", mounted[0]), "use ${env:NAME}, file:/path or ${secret:ALIAS}")
		return nil
	}
	setting := l.Spec.Setting
	c.CheckLocalFiles(l.Spec, plugins.Fail)
	if err := preflight(ctx, c, b.yarn, b.cluster.User, setting.YARN, plan.SizeOf(setting, setting.Channel), reserved.Max); err != nil || l.NoCheck {
		return err
	}
	c.WithDeadline(ctx, "staging", setting.Timeout.Call, func(ctx context.Context) error { return checkStaging(ctx, c, b.cluster, b.staging) })
	return c.CheckPlugins(ctx, l.Spec)
}

// Check implements backend.Cluster. It asks the ResourceManager for nodes, queue and the largest
// container, and HDFS for the staging folder. Without a Hadoop configuration it
// says so.
func (y Cluster) Check(ctx context.Context, c *backend.Checks, open *job.Spec) {
	cluster, err := openCluster(c.Session, hadoop.RetryTimeout)
	if y.IsAbsent(c.Session, err) {
		c.Add(plugins.Note, "", "cluster", "no Hadoop configuration: weft run works, weft submit does not", "set HADOOP_CONF_DIR")
		return
	}
	if err != nil {
		c.AddFailure("cluster", err)
		return
	}
	c.CheckLocalFiles(open, plugins.Note)
	limit := open.Setting.Timeout.Call
	c.WithDeadline(ctx, "yarn", limit, func(ctx context.Context) error {
		return checkRoom(ctx, c, cluster, open.Setting.YARN, plan.SizeOf(open.Setting, open.Setting.Channel))
	})
	c.WithDeadline(ctx, "staging", limit, func(ctx context.Context) error {
		return checkStaging(ctx, c, cluster, open.Setting.YARN.Staging)
	})
	if err := cluster.Close(); err != nil {
		c.AddFailure("cluster", err)
	}
}

// checkRoom checks that the queue and the nodes take containers of a size.
func checkRoom(ctx context.Context, c *backend.Checks, cluster *hadoop.Cluster, y job.YARN, size plan.Size) (err error) {
	client, err := cluster.RM()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, client.Close()) }()
	reserved, err := client.NewApplication(ctx)
	if err != nil {
		return err
	}
	before := len(c.Results)
	if err := preflight(ctx, c, client, cluster.User, y, size, reserved.Max); err != nil {
		return err
	}
	if len(c.Results) == before {
		c.Add(plugins.OK, "", "yarn", fmt.Sprintf("%s: queue %q accepts applications, and the cluster accepts containers of %d MiB",
			client.Address(), y.Queue, max(size.ContainerMiB, size.MasterMiB)), "")
	}
	return nil
}

// preflight finds what would make YARN refuse the run or leave it waiting;
// largest is its largest container.
func preflight(ctx context.Context, c *backend.Checks, client *rm.Client, user string, y job.YARN, size plan.Size, largest record.Resource) error {
	findings, err := submit.CheckCluster(ctx, client, submit.Requirements{User: user, Queue: y.Queue, Label: y.NodeLabel, Max: largest,
		Master:    record.Resource{MemoryMB: int64(size.MasterMiB), VCores: 1},
		Container: record.Resource{MemoryMB: int64(size.ContainerMiB), VCores: int32(size.VCores)}})
	if err != nil {
		return err
	}
	for _, f := range findings {
		if f.Severity == plugins.Fail && (f.Reason == plugins.ReasonNotFound || f.Reason.General() == plugins.ReasonConfig) {
			c.Add(f.Severity, errcode.BadRequest, "yarn", f.Text, f.Hint)
			continue
		}
		c.AddFinding("yarn", f)
	}
	return nil
}

func checkStaging(ctx context.Context, c *backend.Checks, cluster *hadoop.Cluster, location string) error {
	uri, root, err := stagingRoot(ctx, cluster, cluster.User, location)
	if err != nil {
		return err
	}
	return c.CheckStaging(ctx, uri, root, cluster.User, "yarn.staging")
}
