package runhandle

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// PlacesOf returns where to look for the runs of a job.
func PlacesOf(env *operation.Env, o FindOptions) []operation.Place {
	switch {
	case o.Staging != "" && o.Backend == "":
		return []operation.Place{{Backend: env.Cluster(), Staging: o.Staging}}
	case o.Backend != "":
		return []operation.Place{{Backend: o.Backend, Staging: o.Staging}}
	}
	return []operation.Place{{Backend: operation.Local}, env.SiteCluster()}
}

// runsOfJob returns the runs of a job, the newest first. A round of a follower is a part of that run.
func runsOfJob(ctx context.Context, env *operation.Env, name string, o FindOptions) (_ []operation.StoredRun, err error) {
	op := env.Begin("")
	defer op.End(&err)
	runs, err := op.FindRuns(ctx, PlacesOf(env, o), func(spec *job.Spec) bool { return spec.Name == name })
	return slices.DeleteFunc(runs, func(r operation.StoredRun) bool { return job.IsRoundID(r.ID) }), err
}

// chooseRunOfJob returns the run for which the name of a job stands. runs is not empty.
func chooseRunOfJob(ctx context.Context, env *operation.Env, name string, runs []operation.StoredRun, o FindOptions) (_ *Run, err error) {
	op := env.Begin("")
	defer op.End(&err)
	var active []*Run
	if o.ActiveFirst {
		if active, err = activeRuns(ctx, env, runs); err != nil {
			return nil, err
		}
	}
	switch len(active) {
	case 0:
		op.Step("the newest run of job %s is %s", name, runs[0].ID)
		return Find(ctx, env, runs[0].ID, OptionsAt(runs[0].At))
	case 1:
		op.Step("the active run of job %s is %s", name, active[0].ID)
		return active[0], nil
	}
	var ids []string
	for _, run := range active {
		ids = append(ids, run.ID)
	}
	return nil, apierror.Usage("job "+name, "name one of them", "it has several active runs: %s", strings.Join(ids, ", "))
}

func activeRuns(ctx context.Context, env *operation.Env, runs []operation.StoredRun) (active []*Run, _ error) {
	for _, r := range runs {
		if r.HasSucceeded {
			continue
		}
		run, err := Find(ctx, env, r.ID, OptionsAt(r.At))
		if err != nil {
			return nil, err
		}
		if status, err := run.Status(ctx); err == nil && status.Result == nil { // a run that has lost its process has no status
			active = append(active, run)
		}
	}
	return active, ctx.Err()
}
