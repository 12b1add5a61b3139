package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/plugins"
)

// StartOptions say where a job runs, and what happens if its run exists.
type StartOptions struct {
	// Backend is where it runs; default Local.
	Backend Backend
	// RunID names the run, so that the same call continues it. The default is a new id.
	RunID string
	// TaskID stands for all tries of a scheduler's task, if RunID is empty. A try continues the unfinished run of the task.
	// After a success it starts a new run.
	TaskID string
	// AsOldTool makes the run independent of earlier ones, as in FlinkX and DataX. An incremental job without a positionName
	// begins at its startLocation, and a failed run whose rows were deleted blocks nothing.
	AsOldTool bool
	// NoAttach refuses a RunID that exists.
	NoAttach bool
	// Again runs a RunID that has succeeded once more for each new key.
	Again string
	// AcceptChanged takes a changed job under an old RunID. What the run has written is removed, and it starts again.
	// A run that has failed before it has prepared its target takes a changed job without this option.
	AcceptChanged bool
	// GiveUp is the id of another run that has not ended. Its rows stay in the target, and it cannot be resumed.
	GiveUp string
	// LogicalDate is the time for which a scheduler runs the job, such as 2026-03-01 or 2026-03-01T02:00:00Z. A load is
	// refused if it would overwrite the rows of a later date, or append those of its date again. It may be empty.
	LogicalDate string
	// AllowOlder lets the run overwrite the rows of a newer load, or append a date that another run has appended.
	AllowOlder bool
	// FailOnEmpty lets a run fail with the exit code 9 if its source has no rows. The target stays as it is, and the same
	// RunID loads it later.
	FailOnEmpty bool
	// By names the person for whom a server starts the run. It is stored as StartedBy of its Spec.
	By string
	// NoCheck skips the check of source, target and cluster.
	NoCheck bool
	// Detach leaves the start, and all of a local run, to a new process of Options.Program. Neither the end of this
	// program nor that of the context stops it. It sends no events, and discards printed rows.
	Detach bool
}

// ResumeOptions change a run for its rest. Zero fields change nothing.
type ResumeOptions struct {
	// ErrorLimit is the new limit of dirty rows for the whole run. ErrorPercentage is the limit as a share of
	// the rows read, from 0 to 100.
	ErrorLimit      *int64
	ErrorPercentage *float64
	// MemoryMiB is the new size of each container on a cluster.
	MemoryMiB int
	// Consistency says how the rest of the source is read.
	Consistency plugins.Consistency
	// FromScratch removes what the run has written, and starts it again from the beginning.
	FromScratch bool
	// AcceptDeleted continues although rows of the run were deleted from its target.
	AcceptDeleted bool
	// AllowMassDelete and TakeOver lift these guards of a sync.
	AllowMassDelete, TakeOver bool
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool
	// AllowOlder lets the run overwrite the rows of a newer load.
	AllowOlder bool
	// FailOnEmpty is that of StartOptions. A run whose last try has had it keeps it.
	FailOnEmpty bool
	// SourcePassword and TargetPassword replace the passwords that the run has stored. They are values, not references.
	SourcePassword, TargetPassword string
	// RereadSecrets reads the references of the logins again, such as file:/path. Resume then fails unless one of them
	// has a new value, or a password is given.
	RereadSecrets bool
	// NoCheck skips the check of source, target and cluster.
	NoCheck bool
	// Detach is that of StartOptions.
	Detach bool
}

// Start starts a run and returns when its back end has accepted it. ctx only limits that: use [Run.Kill] or
// [WaitOptions.KillOnCancel] to end the run. A local run needs this process until it has ended, unless
// it is detached.
//
// If the RunID exists, Start attaches to an active run on a cluster, continues a run that has failed or was
// killed, and returns a run that has succeeded without moving anything. It refuses another job, unless the run was only
// refused. It refuses an active local run, but with Detach it attaches to that, too.
func (c *Client) Start(ctx context.Context, j *Job, o StartOptions) (*Run, error) {
	loaded, options := j.internal(), o.internal()
	if !o.Detach {
		run, err := start.Job(ctx, c.env, loaded, options)
		return publicRun(run), exported(err)
	}
	if err := start.Admit(ctx, c.env, loaded, options); err != nil {
		return nil, exported(err)
	}
	return detach(ctx, c.env, detachedRequest{Spec: loaded.Spec, Diagnostics: convertDiagnostics[wholeDiagnostic](j.Diagnostics),
		Secrets: loaded.Secrets, Table: loaded.Table, ClockDates: loaded.ClockDates, Start: o,
		Find: runhandle.OptionsAt(start.PlaceOf(c.env, loaded, options))})
}

// Resume continues a run where it stopped, with the job that its folder holds and the present passwords of its named
// connections. An active run with the setting every on a cluster gets new passwords for its next round. Otherwise it treats
// an active run, and one that has succeeded, as [Client.Start] does. Wait for the Run that it returns.
func (r *Run) Resume(ctx context.Context, o ResumeOptions) (*Run, error) {
	h := r.handle
	if o.Detach {
		return detach(ctx, h.Env, detachedRequest{Run: h.ID, Table: h.Table, Resume: o, Find: runhandle.OptionsAt(h.At)})
	}
	resumed, err := start.Resume(ctx, h, start.ResumeOptions(o))
	return publicRun(resumed), exported(err)
}

func (o StartOptions) internal() start.Options {
	return start.Options{Backend: operation.Backend(o.Backend), RunID: o.RunID, TaskID: o.TaskID,
		AsOldTool: o.AsOldTool, NoAttach: o.NoAttach, Again: o.Again, AcceptChanged: o.AcceptChanged, GiveUp: o.GiveUp,
		LogicalDate: o.LogicalDate, AllowOlder: o.AllowOlder, FailOnEmpty: o.FailOnEmpty, By: o.By, NoCheck: o.NoCheck}
}
