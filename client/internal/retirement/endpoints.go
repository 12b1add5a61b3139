package retirement

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file has the steps of Retire that change the source and the target of a job.

// cleanOutputs removes the staging tables and the uncommitted files of the runs.
func (r *retirement) cleanOutputs(ctx context.Context) error {
	left := &clean.TargetCleaner{Op: r.op, Removes: r.o.Remove, Retires: true}
	return r.eachRun(ctx, func(root checkpoint.Root, run operation.StoredRun) error {
		found, err := left.Clean(ctx, run.ID, root.Run(run.ID))
		for _, item := range found {
			name, stays := item.Path, ""
			switch item.What {
			case "output":
				name = "staging tables or files of run " + run.ID
			case clean.KeptCheckpoints:
				name, stays = "of run "+run.ID, item.Why
			}
			r.add(retire.Item{Where: "target", What: item.What, Name: strings.TrimSpace(item.Table + " " + name), Stays: stays})
		}
		if errors.Is(err, clean.ErrCommitBegun) && r.o.Remove { // its resume needs the slot and the records
			return apierror.Usage("retire job "+r.report.Job, "weft resume "+run.ID+" completes it; then repeat this command", "the commit of run %s has stopped halfway", run.ID)
		}
		r.addProblem("run "+run.ID, err)
		return nil
	})
}

// cleanEndpoints visits the source and the target of the given job, or else of the newest run that has listed its tables.
// Commands without --name may share a name, so each pair of source and target counts.
func (r *retirement) cleanEndpoints(ctx context.Context) error {
	if twin := r.twin(); twin != nil {
		r.add(retire.Item{Where: "target", What: "record", Name: "the position, the slot and the records of the job",
			Stays: "the job of run " + twin.ID + " has the same name, source and target"})
		return nil
	}
	if r.o.Job != nil {
		open, err := jobload.OpenJob(ctx, r.op, r.o.Job)
		if err != nil {
			return err
		}
		list, err := openrun.TablesOfJob(ctx, r.op, open)
		if r.addProblem("list the tables", err); err == nil {
			r.cleanEndpoint(ctx, open, list)
		}
		return nil
	}
	isDone := map[string]bool{}
	return r.eachRun(ctx, func(root checkpoint.Root, run operation.StoredRun) error {
		key := run.Spec.Route + run.Spec.SeriesName()
		if isDone[key] {
			return nil
		}
		open, err := r.op.CurrentSpec(ctx, root.Run(run.ID), run.ID)
		if r.addProblem("run "+run.ID, err); err != nil {
			return nil
		}
		list, err := (&openrun.Run{Op: r.op, ID: run.ID, Folder: root.Run(run.ID), Spec: open}).StoredTables(ctx, "")
		if r.addProblem("run "+run.ID, err); err == nil && len(list.List) > 0 {
			isDone[key] = true
			r.cleanEndpoint(ctx, open, list)
		}
		return nil
	})
}

func (r *retirement) cleanEndpoint(ctx context.Context, open *job.Spec, list openrun.Tables) {
	o := retire.Options{Spec: r.op.Pooled(open), Registry: r.op.Registry, Log: r.op.Log, Remove: r.o.Remove, LaterTargets: r.laterTargets(ctx, open)}
	if !list.IsPlain {
		o.Tables = list.List
	}
	ctx, cancel := backend.TargetDeadline(ctx, open)
	defer cancel()
	found, err := retire.Source(ctx, o)
	r.add(found...)
	r.addProblem("source", err)
	found, err = retire.Target(ctx, o)
	r.add(found...)
	r.addProblem("target", err)
}

// laterTargets returns the tables that other jobs have written in the database of a job, after the newest run of that job.
func (r *retirement) laterTargets(ctx context.Context, open *job.Spec) (names []string) {
	_, own := route.Endpoints(open)
	for _, run := range r.others {
		if len(r.runs) > 0 && run.Began.Before(r.runs[0].Began) && !run.Spec.Repeats() {
			continue
		}
		if _, target := route.Endpoints(run.Spec); target.Host != own.Host || target.Database != own.Database {
			continue
		}
		err := r.op.WithRoot(ctx, run.At, func(root checkpoint.Root) error {
			result, err := root.Run(run.ID).Result(ctx)
			if err == nil {
				names = append(names, result.Outputs...)
			}
			return backend.IgnoreMissing(err)
		})
		r.addProblem("run "+run.ID, err)
	}
	return names
}
