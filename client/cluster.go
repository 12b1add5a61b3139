package client

import (
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/start"
)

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

// IsCluster reports whether b is YARN or Kubernetes.
func (b Backend) IsCluster() bool { return operation.Backend(b).IsCluster() }

// Cluster returns the back end that the site setting cluster names: YARN or Kubernetes. Calls that name no back end ask this one
// beside Local.
func (c *Client) Cluster() Backend { return Backend(c.env.Cluster()) }

// HasCluster reports whether the site is configured for that cluster. It connects to nothing.
func (c *Client) HasCluster() bool { return c.env.HasCluster() }

// ClusterOrLocal returns the site's cluster, or Local if neither the site nor the environment names one.
func (c *Client) ClusterOrLocal() Backend { return Backend(c.env.ClusterOrLocal()) }

// Objects returns what Start would create on Kubernetes for a new run, and one of its workers. The Secrets have no data. It
// connects to no cluster. runID may be empty.
func (c *Client) Objects(j *Job, runID string) (objects []map[string]any, err error) {
	id := start.RunIDOf(j.internal(), runID)
	op := c.env.Begin(id)
	defer end(op, &err)
	spec, err := jobload.Use(op, j.internal())
	if err != nil {
		return nil, err
	}
	return kubernetes.Objects(op.Session, c.env.PlaceOf(operation.Kubernetes, spec.Setting).Staging, id, spec)
}

// Roles returns the objects that give weft its privileges in a namespace of Kubernetes: a ServiceAccount with Role and RoleBinding for
// the pods of runs, and the same for whoever submits them. It connects to no cluster.
func (c *Client) Roles() []map[string]any { return kubernetes.Roles(c.env.Config.Site.Kubernetes) }
