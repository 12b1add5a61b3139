package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Op is one call of the API.
type Op struct {
	*backend.Session
	Env *Env
	// cluster is opened when a position of the cluster is looked up.
	cluster *clusterRoot
}

// Begin returns an operation with a session of its own. run may be empty.
func (env *Env) Begin(run string) *Op {
	s := backend.NewSession(&env.Config)
	s.Run = run
	s.KeepWarnings(env.diagnostics)
	return env.BeginWith(s)
}

// BeginWith returns an operation that owns a session, such as the fork of another one.
func (env *Env) BeginWith(s *backend.Session) *Op { return &Op{s, env, new(clusterRoot)} }

// WithSession returns the operation for a part of its work, such as one table. That part needs no end of its own.
func (op *Op) WithSession(s *backend.Session) *Op {
	return &Op{s, op.Env, op.cluster}
}

// End closes the connections, and turns the error of the call into an Error.
func (op *Op) End(err *error) {
	op.closeCluster()
	op.Close()
	*err = apierror.OfSession(*err, op.Session)
}

// Open opens the back end of a place; the default is Local. timeout limits the retries of a call to a cluster.
func (op *Op) Open(at Place, timeout time.Duration) (backend.Backend, error) {
	switch cluster := Clusters[at.Backend]; {
	case at.Backend == "", at.Backend == Local:
		return local.New(op.Session, op.Env.StateDir), nil
	case cluster != nil:
		return cluster.Open(op.Session, cmp.Or(at.Staging, cluster.Staging(op.Site, op.Site.YARN)), timeout)
	}
	return nil, errcode.New(errcode.Usage, "back end "+string(at.Backend), fmt.Errorf("want %s, %s or %s", Local, YARN, Kubernetes))
}

// WithBackend calls do with the back end of a place.
func (op *Op) WithBackend(at Place, do func(backend.Backend) error) error {
	b, err := op.Open(at, hadoop.RetryTimeout)
	if err != nil {
		return err
	}
	return errors.Join(do(b), b.Close())
}

// WithRoot calls do with the folder of all runs of a place.
func (op *Op) WithRoot(ctx context.Context, at Place, do func(checkpoint.Root) error) error {
	return op.WithBackend(at, func(b backend.Backend) error {
		root, err := b.Root(ctx)
		if err != nil {
			return err
		}
		return do(root)
	})
}

// clusterRoot is the staging folder. The tables of a job share it.
type clusterRoot struct {
	once    sync.Once
	backend backend.Backend
	root    checkpoint.Root
	err     error
}

// RootOfCluster returns the staging folder of the operation's job. It is safe for concurrent use.
func (op *Op) RootOfCluster(ctx context.Context, s job.Setting) (checkpoint.Root, error) {
	c := op.cluster
	c.once.Do(func() {
		var opened backend.Backend
		if opened, c.err = op.Open(op.Env.PlaceOf(op.Env.Cluster(), s), time.Duration(s.Timeout.Call)); c.err == nil {
			c.backend = opened
			c.root, c.err = opened.Root(ctx)
		}
	})
	return c.root, c.err
}

func (op *Op) closeCluster() {
	if b := op.cluster.backend; b != nil {
		if err := b.Close(); err != nil {
			op.Log.Warn("connections were not closed", "err", err)
		}
	}
}

// CopyFinder looks for the record of a copy among the local runs, and then among those of the cluster.
func (op *Op) CopyFinder(open *job.Spec) func(ctx context.Context, name string) (string, error) {
	return func(ctx context.Context, name string) (string, error) {
		root, err := local.New(op.Session, op.Env.StateDir).Root(ctx)
		if err != nil {
			return "", err
		}
		if record, err := root.FindCopy(ctx, name); record != "" || err != nil {
			return record, err
		}
		if root, err = op.RootOfCluster(ctx, open.Setting); err != nil {
			return "", nil // without a cluster there are no further runs
		}
		return root.FindCopy(ctx, name)
	}
}

// CatalogueOptions returns the options with which the operation asks the catalogues of a job.
func (op *Op) CatalogueOptions(open *job.Spec) catalogues.Options {
	return catalogues.Options{Spec: open, Run: "plan", Registry: op.Registry, Log: op.Log}
}
