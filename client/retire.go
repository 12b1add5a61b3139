package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/retire"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// RetireOptions say which job is retired.
type RetireOptions struct {
	// Name is the name of the job. Its runs tell its source and its target.
	Name string
	// Job, if set, replaces Name. It also works after the runs were cleaned, and it has the current passwords.
	Job *Job
	// Backend and Staging are those of FindOptions.
	Backend Backend
	Staging string
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
}

// Leftover is one thing that a job has left.
type Leftover = retire.Item

// Retirement says what Retire has found. Its JSON form is that of `weft retire -o json`.
type Retirement struct {
	Job    string     `json:"job"`
	DryRun bool       `json:"dry_run"`
	Items  []Leftover `json:"items"`
	// Problems say why the list may be incomplete. The runs of the job then stay, so that the call can be repeated.
	Problems []string `json:"problems"`
}

// Retire lists all that a job has left in its source, in its target, in the schedulers of this machine and on disk. With
// Remove it ends the job and removes that. The rows of the target stay.
func (c *Client) Retire(ctx context.Context, o RetireOptions) (_ *Retirement, err error) {
	op := c.begin("")
	defer op.end(&err)
	r := &retirement{op: op, o: o, places: c.placesOf(FindOptions{Backend: o.Backend, Staging: o.Staging}),
		report: Retirement{Job: o.Name, DryRun: !o.Remove, Items: []Leftover{}, Problems: []string{}}}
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
	op     *operation
	o      RetireOptions
	places []place
	// runs are those of the job, and others those of all other jobs. Both begin with the newest.
	runs, others []jobRun
	report       Retirement
}

func (r *retirement) listRuns(ctx context.Context) error {
	all, err := r.op.findRuns(ctx, r.places, func(*job.Spec) bool { return true })
	r.runs, r.others = nil, nil
	for _, run := range all {
		if r.isOwn(run.spec) {
			r.runs = append(r.runs, run)
		} else {
			r.others = append(r.others, run)
		}
	}
	return err
}

// isOwn reports whether a job is the retired one. Commands without --name may have one name, but their routes differ.
func (r *retirement) isOwn(spec *job.Spec) bool {
	return spec.Name == r.report.Job && (r.o.Job == nil || hasRouteOf(spec, r.o.Job.spec))
}

func (r *retirement) add(items ...Leftover) {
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

// unschedule removes the entries of cron and systemd whose job files have the name of the job.
func (r *retirement) unschedule(ctx context.Context) error {
	c := r.op.client
	for _, by := range []Scheduler{Systemd, Cron} {
		names, _ := c.scheduler(by).Names(ctx) // a scheduler that does not work starts no job
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			s, err := c.findSchedule(ctx, by, name)
			if err != nil {
				return err
			}
			if s == nil {
				continue
			}
			file := strings.Trim(s.File, `'"`)
			if j, err := c.Load(file, LoadOptions{}); err != nil || !r.isOwn(j.spec) {
				continue
			}
			r.add(Leftover{Where: "scheduler", What: "schedule", Name: fmt.Sprintf("%s in %s, at %s", file, by, s.At)})
			if r.o.Remove {
				if _, err := c.RemoveSchedule(ctx, file); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (r *retirement) killRuns(ctx context.Context) error {
	hasKilled := false
	for _, at := range r.places {
		if !slices.ContainsFunc(r.runs, func(run jobRun) bool { return run.at == at }) {
			continue
		}
		var active []Summary
		err := r.op.withBackend(at, func(b backend.Backend) (err error) {
			active, err = b.List(ctx, backend.Filter{})
			return err
		})
		if err != nil {
			return err
		}
		for _, run := range r.runs {
			if run.at != at || !slices.ContainsFunc(active, func(s Summary) bool { return s.RunID == run.id }) {
				continue
			}
			r.add(Leftover{Where: string(at.backend), What: "active run", Name: run.id})
			if !r.o.Remove {
				continue
			}
			found, err := r.op.client.Find(ctx, run.id, at.findOptions())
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

func (r *retirement) eachRun(ctx context.Context, visit func(checkpoint.Root, jobRun) error) error {
	for _, at := range r.places {
		runs := slices.DeleteFunc(slices.Clone(r.runs), func(run jobRun) bool { return run.at != at })
		if len(runs) == 0 {
			continue
		}
		err := r.op.withRoot(ctx, at, func(root checkpoint.Root) error {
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
	sharesName := slices.ContainsFunc(r.others, func(run jobRun) bool { return run.spec.Name == r.report.Job })
	var specs []*job.Spec
	for _, run := range r.runs {
		specs = append(specs, run.spec)
	}
	if r.o.Job != nil {
		specs = append(specs, r.o.Job.spec)
	}
	for _, at := range r.places {
		err := r.op.withBackend(at, func(b backend.Backend) error {
			root, err := b.Root(ctx)
			if err != nil {
				return err
			}
			names, err := root.StateOfJob(ctx, r.report.Job, specs)
			for i := 0; i < len(names) && err == nil && !sharesName; i++ {
				r.add(Leftover{Where: string(at.backend), What: "state", Name: names[i], Stays: stays})
				if remove {
					err = root.FS.RemoveAll(ctx, names[i])
				}
			}
			for _, run := range slices.Backward(r.runs) {
				if run.at != at || err != nil {
					continue
				}
				r.add(Leftover{Where: string(at.backend), What: "run", Name: root.Run(run.id).Dir, Stays: stays})
				if remove {
					err = r.removeRun(ctx, b, root, run)
				}
			}
			return err
		})
		if err != nil && !r.op.hasNoCluster(err) {
			return err
		}
	}
	return nil
}

// removeRun refuses a run that somebody has started again meanwhile.
func (r *retirement) removeRun(ctx context.Context, b backend.Backend, root checkpoint.Root, run jobRun) error {
	who, free, err := r.op.hold(ctx, b, run.at.backend, root, run.id)
	if err != nil {
		return err
	}
	if free != nil {
		defer func() { _ = free.Close() }() // a lock of a folder that is gone
	}
	if who != "" {
		problem := errcode.New(errcode.Running, "run "+run.id, errors.New("it is active: "+who))
		problem.Hint = "remove the job from its scheduler, and repeat this command"
		return problem
	}
	if err := r.op.forgetRun(ctx, b, run.at.backend, run.id); err != nil {
		return err
	}
	return root.Run(run.id).Remove(ctx)
}
