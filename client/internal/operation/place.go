package operation

import (
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/backend/yarn"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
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
func (b Backend) IsCluster() bool { return Clusters[b] != nil }

// Place is a back end and its folder of runs.
type Place struct {
	Backend Backend
	Staging string // on a cluster; empty for that of the site
}

// Clusters are the back ends beside Local.
var Clusters = map[Backend]backend.Cluster{YARN: yarn.Cluster{}, Kubernetes: kubernetes.Cluster{}}

// Cluster returns the back end that the site setting cluster names: YARN or Kubernetes. Calls that name no back end ask this one
// beside Local.
func (env *Env) Cluster() Backend { return Backend(env.Config.Site.Cluster) }

// HasCluster reports whether the site is configured for that cluster. It connects to nothing.
func (env *Env) HasCluster() bool {
	op := env.Begin("")
	defer op.Close()
	return Clusters[env.Cluster()].IsConfigured(op.Session)
}

// ClusterOrLocal returns the site's cluster, or Local if neither the site nor the environment names one.
func (env *Env) ClusterOrLocal() Backend {
	if env.Cluster() != YARN {
		return env.Cluster()
	}
	op := env.Begin("")
	_, err := hadoopconf.FromEnvironment(op.Getenv)
	defer op.End(&err)
	if op.HasNoCluster(err) {
		return Local
	}
	return YARN
}

// PlaceOf returns where a back end keeps the runs of a job with these settings.
func (env *Env) PlaceOf(on Backend, s job.Setting) Place {
	if !on.IsCluster() {
		return Place{Backend: on}
	}
	return Place{on, Clusters[on].Staging(env.Config.Site, s.YARN)}
}

// SiteCluster returns the site's cluster with its staging folder.
func (env *Env) SiteCluster() Place {
	return Place{env.Cluster(), Clusters[env.Cluster()].Staging(env.Config.Site, env.Config.Site.YARN)}
}

// HasNoCluster reports whether err says that the site has no cluster, and is not meant to have one.
func (op *Op) HasNoCluster(err error) bool {
	return Clusters[op.Env.Cluster()].IsAbsent(op.Session, err)
}
