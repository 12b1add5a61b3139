// Package cutoverjob carries out weft cutover for a job or a run. It gives internal/migrate/cutover the syncs and the
// comparisons that it asks for.
package cutoverjob

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// The defaults of Options.
const (
	DefaultProofAge = 24 * time.Hour
	DefaultIdle     = time.Second
)

// Options are the flags of weft cutover.
type Options struct {
	// DryRun only says whether the move is ready. Prepare also catches up, completes the tables and renews old proofs. Both
	// leave the mirror open, so the application may still write.
	DryRun, Prepare bool
	// ProofAge is the age from which on a table is compared again; 0 for DefaultProofAge. CompareAll compares each table now.
	ProofAge   time.Duration
	CompareAll bool
	// Idle is how long the source must have had no write; 0 for DefaultIdle.
	Idle time.Duration
	// AcceptMissing has the kinds of objects that the target may lack, such as "views" or "counters", or "all".
	AcceptMissing []string
	// Accept has the names of single objects that may be missing or different.
	Accept []string
	// Sequences names the columns whose ids come from a sequence of the target, each as NAME=TABLE.COLUMN,TABLE.COLUMN. The cut-over
	// sets it beyond them. As NAME, * stands for each sequence that nothing else sets, and as TABLE for each table with that column.
	Sequences []string
	// AppAccount names the account of the application, or both names as OLD=NEW. It gets its rights in the target.
	AppAccount string
	// DetectWay lets a job by log compare its tables instead, if the mirror has never followed a log.
	DetectWay bool
	// Reverse is a sync from the target into the source. The cut-over lets it begin without a copy, but does not start it.
	Reverse *jobload.Job
	// Wait, if set, waits for each sync of the cut-over in place of [runhandle.Run.Wait], for example to show its progress.
	Wait func(context.Context, *runhandle.Run) (*job.Result, error)
}

// OfJob turns the target of a sync into the database of an application. It catches up, proves that the rows are equal,
// closes the mirror and finishes the schema. The same call continues after a kill. Its syncs run in this process.
// Check the State of the report: an error only means that the mirror is still open.
func OfJob(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) (_ *cutover.Report, err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec, err := jobload.OpenJob(ctx, op, j)
	if err != nil {
		return nil, err
	}
	return cutOver(ctx, op, spec, o)
}

// OfRun is [OfJob] for the job of a run, such as a follower.
func OfRun(ctx context.Context, r *runhandle.Run, o Options) (_ *cutover.Report, err error) {
	op := r.Begin()
	defer op.End(&err)
	var spec *job.Spec
	err = op.WithRoot(ctx, r.At, func(root checkpoint.Root) (err error) {
		spec, err = op.SpecOfRun(ctx, root.Run(r.ID))
		return err
	})
	if err != nil {
		return nil, err
	}
	return cutOver(ctx, op, spec, o)
}

func cutOver(ctx context.Context, op *operation.Op, spec *job.Spec, o Options) (*cutover.Report, error) {
	if o.ProofAge < 0 || o.Idle < 0 {
		return nil, apierror.Usage("cut over job "+spec.Name, "", "the age of a proof and the idle time must not be negative")
	}
	if spec.Setting.Subset != nil {
		return nil, apierror.Usage("cut over job "+spec.Name, "remove the subset from the job", "the target of a subset lacks rows of the source")
	}
	options := cutover.Options{Spec: op.Pooled(spec), Registry: op.Registry, Log: op.Log, IsDryRun: o.DryRun, OnlyPrepares: o.Prepare,
		ProofAge: cmp.Or(o.ProofAge, DefaultProofAge), Idle: cmp.Or(o.Idle, DefaultIdle), Accepted: o.AcceptMissing, DetectsWay: o.DetectWay,
		AcceptedObjects: o.Accept, Sequences: o.Sequences, ListTables: op.ListTables, Step: op.Step}
	options.Differing = func(ctx context.Context, open *job.Spec, tables []job.Table) ([]string, error) {
		return diff.DifferingTables(ctx, op, open, tables)
	}
	options.Sync = func(ctx context.Context, spec *job.Spec) (*job.Result, error) { return syncOnce(ctx, op, spec, o.Wait) }
	old, next, hasTwo := strings.Cut(o.AppAccount, "=")
	if hasTwo && (old == "" || next == "") {
		return nil, apierror.Usage("--app-account", "write NAME or OLD=NEW", "a name is empty")
	}
	options.Account = cutover.Account{Source: old, Target: cmp.Or(next, old)}
	if o.CompareAll {
		options.ProofAge = 0
	}
	if o.Reverse != nil {
		reverse, err := jobload.OpenJob(ctx, op, o.Reverse)
		if err != nil {
			return nil, err
		}
		options.Reverse = op.Pooled(reverse)
	}
	report, err := cutover.Run(ctx, options)
	if err != nil {
		return nil, err
	}
	report.Mask(op.Mask.Text)
	return report, nil
}

// syncOnce runs a job with its secrets in clear in this process.
func syncOnce(ctx context.Context, op *operation.Op, open *job.Spec, wait func(context.Context, *runhandle.Run) (*job.Result, error)) (*job.Result, error) {
	run, err := start.Once(ctx, op, open)
	if err != nil {
		return nil, err
	}
	if wait != nil {
		return wait(ctx, run)
	}
	return run.Wait(ctx, runhandle.WaitOptions{KillOnCancel: true})
}
