package client

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/backend/yarn"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// clusters are the back ends beside Local.
var clusters = map[Backend]backend.Cluster{YARN: yarn.Cluster{}, Kubernetes: kubernetes.Cluster{}}

// Cluster returns the back end that the site setting cluster names: YARN or Kubernetes. Calls that name no back end ask this one
// beside Local.
func (c *Client) Cluster() Backend { return Backend(c.config.Site.Cluster) }

// HasCluster reports whether the site is configured for that cluster. It connects to nothing.
func (c *Client) HasCluster() bool {
	op := c.begin("")
	defer op.Close()
	return clusters[c.Cluster()].IsConfigured(op.Session)
}

// IsCluster reports whether b is YARN or Kubernetes.
func (b Backend) IsCluster() bool { return clusters[b] != nil }

// placeOf returns where a back end keeps the runs of a job with these settings.
func (c *Client) placeOf(on Backend, s job.Setting) place {
	if !on.IsCluster() {
		return place{backend: on}
	}
	return place{on, clusters[on].Staging(c.config.Site, s.YARN)}
}

// siteCluster is the site's cluster with its staging folder.
func (c *Client) siteCluster() place {
	return place{c.Cluster(), clusters[c.Cluster()].Staging(c.config.Site, c.config.Site.YARN)}
}

// hasNoCluster reports whether err says that the site has no cluster, and is not meant to have one.
func (op *operation) hasNoCluster(err error) bool {
	return clusters[op.client.Cluster()].IsAbsent(op.Session, err)
}

// refuseOtherBackend returns an error if a run may be active on another back end than that of at. All back ends
// can have the same folder of runs.
func (op *operation) refuseOtherBackend(ctx context.Context, at place, folder checkpoint.Folder, run string, newest *checkpoint.Submission) error {
	if at.backend.IsCluster() && folder.IsOnObjectStore() { // it may be a state folder, too
		if _, err := local.New(op.Session, at.staging).Attach(ctx, &backend.Launch{Run: run, Folder: folder}); err != nil {
			return err
		}
	}
	if newest == nil || newest.Application == "" || backend.ClusterOf(newest.Application) == string(at.backend) {
		return nil
	}
	if result, err := folder.Result(ctx); err == nil && result.ApplicationID == newest.Application {
		return nil
	}
	if !at.backend.IsCluster() {
		at.staging = op.client.stateDir
	}
	var who string
	at.backend = Backend(backend.ClusterOf(newest.Application))
	err := op.withBackend(at, func(b backend.Backend) (err error) {
		who, _, err = b.Hold(ctx, run) // a cluster has nothing to release
		return err
	})
	if who != "" || err != nil {
		return backend.ElsewhereError(run, newest, err)
	}
	ago, err := folder.Since(ctx, newest.Announced)
	if err == nil && ago < backend.AnnounceGrace { // its client may still submit it
		return backend.ElsewhereError(run, newest, nil)
	}
	return err
}

// hold is Backend.Hold, but also names a run that may be active in another place.
func (op *operation) hold(ctx context.Context, b backend.Backend, on Backend, root checkpoint.Root, run string) (who string, release io.Closer, err error) {
	_, newest, err := root.Run(run).NewestSubmission(ctx)
	if err == nil { // a damaged folder has no active run
		err = op.refuseOtherBackend(ctx, op.client.placeOf(on, op.Site.Setting()), root.Run(run), run, newest)
	}
	if !isRunning(err) {
		who, release, err = b.Hold(ctx, run)
	}
	if isRunning(err) {
		return err.Error(), nil, nil
	}
	return who, release, err
}

func isRunning(err error) bool { return err != nil && errcode.ReportOf(err).Code == errcode.Running }

// Objects returns what Start would create on Kubernetes for a new run, and one of its workers. The Secrets have no data. It
// connects to no cluster. runID may be empty.
func (c *Client) Objects(j *Job, runID string) (objects []map[string]any, err error) {
	id := runIDOf(j, runID)
	op := c.begin(id)
	defer op.end(&err)
	spec, err := op.use(j)
	if err != nil {
		return nil, err
	}
	return kubernetes.Objects(op.Session, c.placeOf(Kubernetes, spec.Setting).staging, id, spec)
}

// Roles returns the objects that give weft its privileges in a namespace of Kubernetes: a ServiceAccount with Role and RoleBinding for
// the pods of runs, and the same for whoever submits them. It connects to no cluster.
func (c *Client) Roles() []map[string]any { return kubernetes.Roles(c.config.Site.Kubernetes) }
