package runhandle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// FindOptions say where to look for a run.
type FindOptions struct {
	// Backend, if set, is the only place to look.
	Backend operation.Backend
	// Staging is the run's staging folder on the cluster, if it is not that of the site. It selects the cluster.
	Staging string
	// ClusterFirst takes the run of the cluster if this machine has one with the same id. Otherwise that is an error.
	ClusterFirst bool
	// Wait is how long to wait for an unknown run on the cluster. Its client may still be checking the job, and
	// creates the run folder only after that.
	Wait time.Duration
	// OrJob takes an id that no run has for the name of a job, and finds the newest run of that job.
	OrJob bool
	// ActiveFirst lets OrJob find the job's active run, also if a newer one has ended. Several active runs are an error.
	ActiveFirst bool
}

// Find returns a run by its id, or by the id of one of its applications. It also finds a run that its cluster has
// forgotten, as long as that has its folder. The code of an unknown run is E6004, or E2205 if the cluster
// had to be asked and none is configured. The id of a table's run finds its parent, as with [Run.WithTable].
func Find(ctx context.Context, env *operation.Env, id string, o FindOptions) (*Run, error) {
	run, err := findByID(ctx, env, id, o)
	if problem, ok := errors.AsType[*apierror.Error](err); !ok || !o.OrJob || problem.Code != string(errcode.UnknownApp) && problem.Code != string(errcode.NoHadoopConf) {
		return run, err
	}
	runs, _ := runsOfJob(ctx, env, id, o)
	if len(runs) == 0 { // the first error says more
		return nil, err
	}
	return chooseRunOfJob(ctx, env, id, runs, o)
}

func findByID(ctx context.Context, env *operation.Env, id string, o FindOptions) (run *Run, err error) {
	if parent, _, isTable := job.CutTableRun(id); isTable {
		if run, err = findByID(ctx, env, parent, o); err != nil {
			return nil, err
		}
		return run.WithTable(id), nil
	}
	op := env.Begin(job.ID(id))
	defer op.End(&err)
	op.OfferNotedKeytabs(id)
	switch {
	case o.Staging != "" && o.Backend == operation.Local:
		return nil, errcode.New(errcode.Usage, "run "+id, errors.New("--staging and --state-dir exclude each other"))
	case o.Staging != "" || o.Backend != "":
		return findAt(ctx, op, operation.Place{Backend: cmp.Or(o.Backend, env.Cluster()), Staging: o.Staging}, id, o.Wait)
	}
	here, err := findAt(ctx, op, operation.Place{Backend: operation.Local}, id, 0)
	switch {
	case isUnknownRun(err) || err != nil && o.ClusterFirst:
		there, clusterErr := findAt(ctx, op, op.Env.SiteCluster(), id, o.Wait)
		if isUnknownRun(err) && op.HasNoCluster(clusterErr) {
			problem := errcode.New(errcode.NoHadoopConf, "run "+id, fmt.Errorf("%s has no such run, and no cluster is configured", env.StateDir))
			problem.Hint = "weft list --all shows the local runs, and --state-dir names another folder; for a run on a cluster, set HADOOP_CONF_DIR, or add --cluster kubernetes"
			return nil, problem
		}
		return there, clusterErr
	case err != nil:
		return nil, err
	case o.ClusterFirst:
		return preferCluster(ctx, op, here)
	}
	if err := refuseAmbiguousRun(ctx, op, id); err != nil {
		return nil, err
	}
	return here, nil
}

// findPause is the interval at which an unknown run is looked for.
const findPause = 300 * time.Millisecond

// findAt finds a run in one place. On a cluster it waits for an unknown run.
func findAt(ctx context.Context, op *operation.Op, at operation.Place, id string, wait time.Duration) (run *Run, err error) {
	err = op.WithBackend(at, func(b backend.Backend) error {
		found, err := b.Find(ctx, id)
		for start := time.Now(); isUnknownRun(err) && at.Backend != operation.Local && time.Since(start) < wait; {
			if retry.Sleep(ctx, findPause) != nil {
				return context.Cause(ctx)
			}
			found, err = b.Find(ctx, id)
		}
		if err == nil {
			run = NewRun(op, at, found)
			op.Run = run.ID
		}
		return err
	})
	return run, err
}

func isUnknownRun(err error) bool {
	problem, ok := errors.AsType[*errcode.Error](err)
	return ok && problem.Code == errcode.UnknownApp
}

// ambiguityTimeout limits how long a local run waits for a cluster that is down.
const ambiguityTimeout = 15 * time.Second

// preferCluster returns the run of the cluster that has the id of a local run, or else the local run. It does not
// guess if the cluster cannot be asked: the result of the wrong run could be taken for a success.
func preferCluster(ctx context.Context, op *operation.Op, here *Run) (*Run, error) {
	ctx, cancel := context.WithTimeout(ctx, ambiguityTimeout)
	defer cancel()
	there, err := findAt(ctx, op, op.Env.SiteCluster(), here.ID, 0)
	hint := "--state-dir " + op.Env.StateDir + " selects the local run with this id"
	switch {
	case isUnknownRun(err) || op.HasNoCluster(err):
		return here, nil
	case err != nil:
		problem := errcode.New(errcode.ReportOf(err).Code, "ask the cluster for run "+here.ID, err)
		problem.Hint = hint
		return nil, problem
	}
	op.Log.Info("this is the run of the cluster", "hint", hint)
	return there, nil
}

// refuseAmbiguousRun refuses a run id of this machine that the cluster knows too.
func refuseAmbiguousRun(ctx context.Context, op *operation.Op, id string) error {
	if !operation.Clusters[op.Env.Cluster()].IsConfigured(op.Session) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ambiguityTimeout)
	defer cancel()
	there := false
	err := op.WithRoot(ctx, op.Env.SiteCluster(), func(root checkpoint.Root) error {
		_, err := root.Run(id).Spec(ctx)
		if there = err == nil || errors.Is(err, checkpoint.ErrCorrupt); there {
			return nil
		}
		return backend.IgnoreMissing(err)
	})
	switch {
	case there && err == nil:
		problem := errcode.New(errcode.Usage, "run "+id, errors.New("this machine and the cluster both have a run with this id"))
		problem.Hint = "--state-dir ~/.weft selects the local run, --staging " + op.Env.SiteCluster().Staging + " that of the cluster"
		return problem
	case err != nil:
		op.Log.Warn("weft could not ask the cluster whether it has a run with this id too", "run", id, "err", err)
	}
	return nil
}

// OptionsAt returns the options that find a run in one place.
func OptionsAt(at operation.Place) FindOptions {
	if at.Backend.IsCluster() {
		return FindOptions{Backend: at.Backend, Staging: at.Staging}
	}
	return FindOptions{Backend: operation.Local}
}
