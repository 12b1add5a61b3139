package start

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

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
	// FailOnEmpty is that of Options. A run whose last try has had it keeps it.
	FailOnEmpty bool
	// SourcePassword and TargetPassword replace the passwords that the run has stored. They are values, not references.
	SourcePassword, TargetPassword string
	// RereadSecrets reads the references of the logins again, such as file:/path. Resume then fails unless one of them
	// has a new value, or a password is given.
	RereadSecrets bool
	// NoCheck skips the check of source, target and cluster.
	NoCheck bool
	// Detach is that of Options.
	Detach bool
}

// changes returns the changes of settings, or why a run on this back end cannot have them.
func (o *ResumeOptions) changes(on operation.Backend) (c job.Changes, err error) {
	switch known := []plugins.Consistency{"", plugins.ConsistencyAuto, plugins.ConsistencySnapshot, plugins.ConsistencySplit, plugins.ConsistencyNone}; {
	case o.ErrorLimit != nil && *o.ErrorLimit < 0, o.ErrorPercentage != nil && !(*o.ErrorPercentage >= 0 && *o.ErrorPercentage <= 100):
		err = errors.New("want an error limit of 0 or more rows, or of 0 to 100 percent")
	case !slices.Contains(known, o.Consistency):
		err = fmt.Errorf("consistency %s: want auto, snapshot, split or none", o.Consistency)
	case o.MemoryMiB < 0 || o.MemoryMiB > 0 && on == operation.Local:
		err = errors.New("only a run on a cluster has a memory size, and it must be above 0")
	}
	return job.Changes{Record: o.ErrorLimit, Percentage: o.ErrorPercentage, ContainerMemoryMiB: o.MemoryMiB, Consistency: o.Consistency,
		Decisions: job.Decisions{AllowMassDelete: o.AllowMassDelete, TakeOver: o.TakeOver, ReplaceOldDay: o.ReplaceOldDay, AllowOlder: o.AllowOlder}}, err
}

// Resume continues a run where it stopped, with the job that its folder holds.
func Resume(ctx context.Context, r *runhandle.Run, o ResumeOptions) (_ *runhandle.Run, err error) {
	if o.Detach {
		return detach(ctx, r.Env, detachedRequest{Run: r.ID, Table: r.Table, Resume: o, Find: runhandle.OptionsAt(r.At)})
	}
	op := r.Begin()
	defer op.End(&err)
	op.Warnings = new(job.Warnings) // the old ones are those of the last execution
	s := &starter{op: op, at: r.At, resume: &o, table: r.Table, failOnEmpty: o.FailOnEmpty, Launch: backend.Launch{Run: r.ID, NoCheck: o.NoCheck}}
	if s.Changes, err = o.changes(r.At.Backend); err != nil {
		return nil, errcode.New(errcode.Usage, "resume "+r.ID, err)
	}
	return s.start(ctx, func() (err error) {
		if s.Spec, err = op.StoredSpecOfRun(ctx, s.Folder); err != nil {
			return err
		}
		if s.Spec.WritesPipe() {
			return apierror.Usage("resume "+r.ID, "repeat the copy", "its target was a pipe, which is closed now")
		}
		if s.Spec.Repeats() && s.Changes.Decisions != (job.Decisions{}) {
			return apierror.Usage("resume "+r.ID, "give the flag to weft run, which then runs the job once", "the guard would stay off in all rounds")
		}
		if err := jobload.CheckDecisions(op.Registry, s.Spec, s.Changes.Decisions); err != nil {
			return err
		}
		if err := s.renewPasswords(ctx); err != nil {
			return err
		}
		return openrun.CheckSelection(s.Spec, r.Table)
	})
}
