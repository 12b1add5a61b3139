package client

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/cutover"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/sessionzone"
	"github.com/weft-hadoop/weft/plugins"
)

// The defaults of CutoverOptions.
const (
	DefaultProofAge = 24 * time.Hour
	DefaultIdle     = time.Second
)

// CutoverOptions are the flags of weft cutover.
type CutoverOptions struct {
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
	// AppAccount names the account of the application, or both names as OLD=NEW. It gets its rights in the target.
	AppAccount string
	// DetectWay lets a job by log compare its tables instead, if the mirror has never followed a log.
	DetectWay bool
	// Reverse is a sync from the target into the source. The cut-over lets it begin without a copy, but does not start it.
	Reverse *Job
	// Wait, if set, waits for each sync of the cut-over in place of [Run.Wait], for example to show its progress.
	Wait func(context.Context, *Run) (*Result, error)
}

// Cutover is the result of a cut-over. Its JSON form is that of `weft cutover -o json`.
type Cutover = cutover.Report

// CutoverFinding is a problem or a note of a Cutover.
type CutoverFinding = cutover.Finding

// Cutover turns the target of a sync into the database of an application. It catches up, proves that the rows are equal,
// closes the mirror and finishes the schema. The same call continues after a kill. Its syncs run in this process.
// Check Cutover.State: an error only means that the mirror is still open.
func (c *Client) Cutover(ctx context.Context, j *Job, o CutoverOptions) (_ *Cutover, err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.openJob(ctx, j)
	if err != nil {
		return nil, err
	}
	return op.cutOver(ctx, spec, o)
}

// Cutover is [Client.Cutover] for the job of a run, such as a follower.
func (r *Run) Cutover(ctx context.Context, o CutoverOptions) (_ *Cutover, err error) {
	op := r.begin()
	defer op.end(&err)
	var spec *job.Spec
	err = op.withRoot(ctx, r.at, func(root checkpoint.Root) (err error) {
		spec, err = op.specOfRun(ctx, root.Run(r.ID))
		return err
	})
	if err != nil {
		return nil, err
	}
	return op.cutOver(ctx, spec, o)
}

// openJob returns the whole job with its secrets in clear.
func (op *operation) openJob(ctx context.Context, j *Job) (*job.Spec, error) {
	if j.table != "" {
		return nil, errcode.New(errcode.Usage, "cut over job "+j.Name, errors.New("a cut-over moves all tables of its job, so it takes no selection"))
	}
	spec, err := op.use(j)
	if err != nil {
		return nil, err
	}
	return op.ResolveSecrets(ctx, spec)
}

func (op *operation) cutOver(ctx context.Context, spec *job.Spec, o CutoverOptions) (*Cutover, error) {
	if o.ProofAge < 0 || o.Idle < 0 {
		return nil, usageError("cut over job "+spec.Name, "", "the age of a proof and the idle time must not be negative")
	}
	if spec.Setting.Subset != nil {
		return nil, usageError("cut over job "+spec.Name, "remove the subset from the job", "the target of a subset lacks rows of the source")
	}
	options := cutover.Options{Spec: op.Pooled(spec), Registry: op.Registry, Log: op.Log, IsDryRun: o.DryRun, OnlyPrepares: o.Prepare,
		ProofAge: cmp.Or(o.ProofAge, DefaultProofAge), Idle: cmp.Or(o.Idle, DefaultIdle), Accepted: o.AcceptMissing, DetectsWay: o.DetectWay,
		AcceptedObjects: o.Accept, ListTables: op.ListTables, Differing: op.differingTables, Step: op.Step}
	options.Sync = func(ctx context.Context, spec *job.Spec) (*Result, error) { return op.syncOnce(ctx, spec, o.Wait) }
	old, next, hasTwo := strings.Cut(o.AppAccount, "=")
	if hasTwo && (old == "" || next == "") {
		return nil, usageError("--app-account", "write NAME or OLD=NEW", "a name is empty")
	}
	options.Account = cutover.Account{Source: old, Target: cmp.Or(next, old)}
	if o.CompareAll {
		options.ProofAge = 0
	}
	if o.Reverse != nil {
		reverse, err := op.openJob(ctx, o.Reverse)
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
func (op *operation) syncOnce(ctx context.Context, open *job.Spec, wait func(context.Context, *Run) (*Result, error)) (_ *Result, err error) {
	spec := *open
	spec.Pool, spec.Key = nil, plugins.Secret{}
	own := &operation{op.Fork(), op.client, new(clusterRoot)}
	own.Run, own.Warnings = job.NewRunID(spec.Name, time.Now()), new(job.Warnings)
	s := &starter{op: own, at: place{backend: Local}, isNew: true, Launch: backend.Launch{Run: own.Run, Spec: &spec, NoCheck: true}}
	run, err := s.start(ctx, func() error { return nil })
	if own.end(&err); err != nil {
		return nil, err
	}
	if wait != nil {
		return wait(ctx, run)
	}
	return run.Wait(ctx, WaitOptions{KillOnCancel: true})
}

// differingTables compares some tables of a job as they are now.
func (op *operation) differingTables(ctx context.Context, open *job.Spec, tables []job.Table) (names []string, _ error) {
	list := tableList{whole: &openRun{op: op, spec: open}, tables: tables, isPlain: !open.HasTables()}
	results := make([]TableDiff, len(tables))
	reporter, waits := &diffReporter{op: op}, newFollowerWaits(0)
	err := list.each(ctx, func(ctx context.Context, i int, t *openRun) error {
		return t.compareWithSource(ctx, reporter, waits, &results[i])
	})
	for i, result := range results {
		if result.State != "equal" {
			names = append(names, tables[i].Name)
		}
	}
	return names, err
}

// connectionSettings begin the settings of a side that say how to reach its server.
var connectionSettings = []string{"username", "password", "tls", "ssh", "connectTimeOut"}

// Reversed returns the options of the sync by log from the target of a sync back into its source.
func (o CopyOptions) Reversed() CopyOptions {
	ofConnection := func(settings []string) []string {
		return slices.DeleteFunc(slices.Clone(settings), func(setting string) bool {
			return !slices.ContainsFunc(connectionSettings, func(key string) bool { return strings.HasPrefix(setting, key) })
		})
	}
	var with []string
	if !o.DataOnly {
		with = wholeParts(append(slices.Clone(o.With), "schema"))
	}
	return CopyOptions{Source: o.Target, Target: o.Source, Mode: plugins.LoadSync, By: []string{"log"}, With: with, DataOnly: o.DataOnly, Params: o.Params,
		Tables: o.Tables, Exclude: o.Exclude, Schemas: o.Schemas, Reader: ofConnection(o.Writer), Writer: ofConnection(o.Reader),
		Setting: slices.DeleteFunc(slices.Clone(o.Setting), func(setting string) bool {
			return !strings.HasPrefix(setting, "timezone=") && !strings.HasPrefix(setting, sessionzone.Key+"=")
		})}
}

// BuildReversed is [Client.BuildCopy] for the result of [CopyOptions.Reversed], as the job of CutoverOptions.Reverse. Each
// database keeps the variable from which the cut-over reads its password.
func (c *Client) BuildReversed(ctx context.Context, reversed CopyOptions) (*Copy, error) {
	return c.buildCopy(ctx, reversed, true)
}
