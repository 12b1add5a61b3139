package retirement

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Options say which job is retired.
type Options struct {
	// Name is the name of the job. Its runs tell its source and its target.
	Name string
	// Job, if set, replaces Name. It also works after the runs were cleaned, and it has the current passwords.
	Job *jobload.Job
	// Backend and Staging are those of runhandle.FindOptions.
	Backend operation.Backend
	Staging string
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
}

// Report says what Retire has found. Its JSON form is that of `weft retire -o json`.
type Report struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// DryRun says that nothing was removed.
	DryRun bool `json:"dry_run"`
	// Items has all that the job has left.
	Items []retire.Item `json:"items"`
	// Problems say why the list may be incomplete. The runs of the job then stay, so that the call can be repeated.
	Problems []string `json:"problems"`
}

// Retire lists all that a job has left in its source, in its target, in the schedulers of this machine and on disk. With
// Remove it ends the job and removes that. The rows of the target stay.
func Retire(ctx context.Context, env *operation.Env, o Options) (_ *Report, err error) {
	op := env.Begin("")
	defer op.End(&err)
	r := &retirement{op: op, o: o, places: runhandle.PlacesOf(env, runhandle.FindOptions{Backend: o.Backend, Staging: o.Staging}),
		report: Report{Job: o.Name, DryRun: !o.Remove, Items: []retire.Item{}, Problems: []string{}}}
	if o.Job != nil {
		r.report.Job = o.Job.Name
	}
	if err := r.listRuns(ctx); err != nil {
		return nil, err
	}
	if len(r.runs) == 0 && o.Job == nil {
		problem := errcode.New(errcode.UnknownApp, "job "+o.Name, errors.New("no run has this name"))
		problem.Hint = "weft list --all shows the names; if the runs were cleaned, give the job file, or the source and target of the sync"
		return nil, problem
	}
	if err := r.refuseSeveralFiles(); err != nil {
		return nil, err
	}
	// Nothing may start the job again while its state goes. The runs go last, because they tell where the rest is.
	for _, step := range []func(context.Context) error{r.unschedule, r.killRuns, r.cleanOutputs, r.cleanEndpoints, r.cleanState} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return &r.report, nil
}

// retirement is the state of one Retire.
type retirement struct {
	op     *operation.Op
	o      Options
	places []operation.Place
	// runs belong to the job, and others to all other jobs. Both begin with the newest.
	runs, others []operation.StoredRun
	report       Report
}

func (r *retirement) listRuns(ctx context.Context) error {
	all, err := r.op.FindRuns(ctx, r.places, func(*job.Spec) bool { return true })
	r.runs, r.others = nil, nil
	for _, run := range all {
		if r.isOwn(run.Spec) {
			r.runs = append(r.runs, run)
		} else {
			r.others = append(r.others, run)
		}
	}
	return err
}

// isOwn reports whether the job of a run is the retired one.
func (r *retirement) isOwn(spec *job.Spec) bool {
	if r.o.Job == nil {
		return spec.Name == r.report.Job
	}
	return identity.IsRunOf(spec, r.o.Job.Spec)
}

func (r *retirement) add(items ...retire.Item) {
	for _, item := range items {
		item.Name, item.Stays = r.op.Mask.Text(item.Name), r.op.Mask.Text(item.Stays)
		if !slices.Contains(r.report.Items, item) {
			r.report.Items = append(r.report.Items, item)
		}
	}
}

func (r *retirement) addProblem(what string, err error) {
	if err == nil {
		return
	}
	if text := r.op.Mask.Text(what + ": " + err.Error()); !slices.Contains(r.report.Problems, text) {
		r.report.Problems = append(r.report.Problems, text)
	}
}

func (r *retirement) killRuns(ctx context.Context) error {
	hasKilled := false
	for _, at := range r.places {
		if !slices.ContainsFunc(r.runs, func(run operation.StoredRun) bool { return run.At == at }) {
			continue
		}
		var active []backend.Summary
		err := r.op.WithBackend(at, func(b backend.Backend) (err error) {
			active, err = b.List(ctx, backend.Filter{})
			return err
		})
		if err != nil {
			return err
		}
		for _, run := range r.runs {
			if run.At != at || !slices.ContainsFunc(active, func(s backend.Summary) bool { return s.RunID == run.ID }) {
				continue
			}
			r.add(retire.Item{Where: string(at.Backend), What: "active run", Name: run.ID})
			if !r.o.Remove {
				continue
			}
			found, err := runhandle.Find(ctx, r.op.Env, run.ID, runhandle.OptionsAt(at))
			if err == nil {
				_, err = found.Kill(ctx, "its job is retired")
			}
			if err != nil {
				return err
			}
			hasKilled = true
		}
	}
	if hasKilled { // a follower may have begun and removed rounds meanwhile
		return r.listRuns(ctx)
	}
	return nil
}

func (r *retirement) eachRun(ctx context.Context, visit func(checkpoint.Root, operation.StoredRun) error) error {
	for _, at := range r.places {
		runs := slices.DeleteFunc(slices.Clone(r.runs), func(run operation.StoredRun) bool { return run.At != at })
		if len(runs) == 0 {
			continue
		}
		err := r.op.WithRoot(ctx, at, func(root checkpoint.Root) error {
			for _, run := range runs {
				if err := visit(root, run); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// cleanState removes the positions of the job, and then its run folders.
func (r *retirement) cleanState(ctx context.Context) error {
	stays := ""
	if len(r.report.Problems) > 0 {
		stays = "the command needs it when it is repeated"
	}
	remove := r.o.Remove && stays == ""
	for _, at := range r.places {
		err := r.op.WithBackend(at, func(b backend.Backend) error {
			root, err := b.Root(ctx)
			if err != nil {
				return err
			}
			names, err := r.ownState(ctx, at, root)
			for i := 0; i < len(names) && err == nil; i++ {
				r.add(retire.Item{Where: string(at.Backend), What: "state", Name: names[i], Stays: stays})
				if remove {
					err = root.FS.RemoveAll(ctx, names[i])
				}
			}
			for _, run := range slices.Backward(r.runs) {
				if run.At != at || err != nil {
					continue
				}
				r.add(retire.Item{Where: string(at.Backend), What: "run", Name: root.Run(run.ID).Dir, Stays: stays})
				if remove {
					err = r.removeRun(ctx, b, root, run)
				}
			}
			return err
		})
		if err != nil && !r.op.HasNoCluster(err) {
			return err
		}
	}
	return nil
}

// removeRun removes the folder of a run. It refuses a run that somebody has started again meanwhile.
func (r *retirement) removeRun(ctx context.Context, b backend.Backend, root checkpoint.Root, run operation.StoredRun) error {
	who, free, err := r.op.Hold(ctx, b, run.At.Backend, root, run.ID)
	if err != nil {
		return err
	}
	if free != nil {
		defer func() { _ = free.Close() }() // a lock of a folder that is gone
	}
	if who != "" {
		problem := errcode.New(errcode.Running, "run "+run.ID, errors.New("it is active: "+who))
		problem.Hint = "remove the job from its scheduler, and repeat this command"
		return problem
	}
	if err := r.op.ForgetRun(ctx, b, run.At.Backend, run.ID); err != nil {
		return err
	}
	return root.Run(run.ID).Remove(ctx)
}
