package client

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/am/retire"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// This file has the steps of Retire that change the source and the target of a job.

// cleanOutputs removes the staging tables and the uncommitted files of the runs.
func (r *retirement) cleanOutputs(ctx context.Context) error {
	left := &targetCleaner{op: r.op, yes: r.o.Remove, retires: true}
	return r.eachRun(ctx, func(root checkpoint.Root, run jobRun) error {
		found, err := left.clean(ctx, run.id, root.Run(run.id))
		for _, item := range found {
			name, stays := item.Path, ""
			switch item.What {
			case "output":
				name = "staging tables or files of run " + run.id
			case keptCheckpoints:
				name, stays = "of run "+run.id, item.Why
			}
			r.add(Leftover{Where: "target", What: item.What, Name: strings.TrimSpace(item.Table + " " + name), Stays: stays})
		}
		if errors.Is(err, errCommitBegun) && r.o.Remove { // its resume needs the slot and the records
			return usageError("retire job "+r.report.Job, "weft resume "+run.id+" completes it; then repeat this command", "the commit of run %s has stopped halfway", run.id)
		}
		r.addProblem("run "+run.id, err)
		return nil
	})
}

// cleanEndpoints visits the source and the target of the given job, or else of the newest run that has listed its tables.
// Commands without --name may share a name, so each pair of source and target counts.
func (r *retirement) cleanEndpoints(ctx context.Context) error {
	if r.o.Job != nil {
		open, err := r.op.openJob(ctx, r.o.Job)
		if err != nil {
			return err
		}
		list, err := r.op.tablesOfJob(ctx, open)
		if r.addProblem("list the tables", err); err == nil {
			r.cleanEndpoint(ctx, open, list)
		}
		return nil
	}
	isDone := map[string]bool{}
	return r.eachRun(ctx, func(root checkpoint.Root, run jobRun) error {
		identity := run.spec.Route + run.spec.SeriesName()
		if isDone[identity] {
			return nil
		}
		open, err := r.op.CurrentSpec(ctx, root.Run(run.id), run.id)
		if r.addProblem("run "+run.id, err); err != nil {
			return nil
		}
		list, err := (&openRun{op: r.op, id: run.id, folder: root.Run(run.id), spec: open}).storedTables(ctx, "")
		if r.addProblem("run "+run.id, err); err == nil && len(list.tables) > 0 {
			isDone[identity] = true
			r.cleanEndpoint(ctx, open, list)
		}
		return nil
	})
}

func (r *retirement) cleanEndpoint(ctx context.Context, open *job.Spec, list tableList) {
	o := retire.Options{Spec: r.op.Pooled(open), Registry: r.op.Registry, Log: r.op.Log, Remove: r.o.Remove, LaterTargets: r.laterTargets(ctx, open)}
	if !list.isPlain {
		o.Tables = list.tables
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
	_, own := (*Spec)(open).Endpoints()
	for _, run := range r.others {
		if len(r.runs) > 0 && run.began.Before(r.runs[0].began) && !run.spec.Repeats() {
			continue
		}
		if _, target := (*Spec)(run.spec).Endpoints(); target.Host != own.Host || target.Database != own.Database {
			continue
		}
		err := r.op.withRoot(ctx, run.at, func(root checkpoint.Root) error {
			result, err := root.Run(run.id).Result(ctx)
			if err == nil {
				names = append(names, result.Outputs...)
			}
			return backend.IgnoreMissing(err)
		})
		r.addProblem("run "+run.id, err)
	}
	return names
}
