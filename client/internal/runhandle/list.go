package runhandle

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// ListOptions select runs.
type ListOptions struct {
	// Backend, if set, is the only one that is listed.
	Backend operation.Backend
	// States are the states to list; default Accepted and Running.
	States []job.State
	// User, if set, selects the runs of this user.
	User string
}

// AllStates returns the states that ListOptions can select.
func AllStates() []job.State {
	return []job.State{job.StateAccepted, job.StateRunning, job.StateSucceeded, job.StateFailed, job.StateKilled}
}

// List returns the runs of this machine, and those of the site's cluster if there is one, the newest first. There each
// application of a run is listed. A run that has lost its process counts as failed.
func List(ctx context.Context, env *operation.Env, o ListOptions) (rows []backend.Summary, err error) {
	op := env.Begin("")
	defer op.End(&err)
	if len(o.States) == 0 {
		o.States = []job.State{job.StateAccepted, job.StateRunning}
	}
	known := AllStates()
	for _, state := range o.States {
		if !slices.Contains(known, state) {
			return nil, errcode.New(errcode.Usage, "--state "+string(state), fmt.Errorf("want some of %v", known))
		}
	}
	all := []operation.Backend{operation.Local, env.Cluster()}
	if o.Backend != "" {
		all = []operation.Backend{o.Backend}
	}
	rows = []backend.Summary{}
	for _, on := range all {
		err := op.WithBackend(operation.Place{Backend: on}, func(b backend.Backend) error {
			found, err := b.List(ctx, backend.Filter{Ended: slices.ContainsFunc(o.States, job.State.Final), User: o.User})
			rows = append(rows, found...)
			return err
		})
		switch {
		case err == nil || o.Backend == "" && op.HasNoCluster(err):
		case o.Backend == "" && on == operation.Local: // the home folder of a scheduler may be closed to its jobs
			op.Log.Warn("local runs are not listed", "err", err)
		default:
			return nil, err
		}
	}
	rows = slices.DeleteFunc(rows, func(r backend.Summary) bool { return !slices.Contains(o.States, r.State) })
	slices.SortStableFunc(rows, func(a, b backend.Summary) int { return b.Started.Compare(a.Started) })
	return rows, nil
}

// VisitSpecs calls visit with the index and the masked job of each run whose folder it can read. The calls may be concurrent.
func VisitSpecs(ctx context.Context, env *operation.Env, on operation.Backend, runIDs []string, visit func(int, *job.Spec)) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	return op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		return parallel.Each(ctx, operation.SpecsAtOnce, runIDs, func(ctx context.Context, i int, id string) error {
			if spec, err := root.Run(id).Spec(ctx); err == nil {
				visit(i, spec.Masked())
			}
			return ctx.Err()
		})
	})
}
