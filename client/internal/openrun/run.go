package openrun

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Run is a run that an operation works on, or one of its many tables. A job that is only planned has no folder.
type Run struct {
	Op     *operation.Op
	ID     string
	Folder checkpoint.Folder
	// Spec has its secrets in clear. If it is nil, SpecErr says why.
	Spec    *job.Spec
	SpecErr error
	// Table is set if IsTable is.
	Table   job.Table
	IsTable bool
	// OutdatedCommits names the tables whose commits would put an old staging table in the place of a later run's rows.
	OutdatedCommits map[string]bool
	// ExpectsDeletion says that the user has probably deleted the rows of the run, so that missing rows count as deleted.
	ExpectsDeletion bool
}

// ForTable returns the run of one of r's many tables.
func (r *Run) ForTable(t job.Table) *Run {
	op := r.Op.WithSession(r.Op.ForTable(t))
	id := job.TableRun(r.ID, t.Name)
	one := &Run{Op: op, ID: id, Folder: r.Folder.Table(id), SpecErr: r.SpecErr, Table: t, IsTable: true,
		OutdatedCommits: r.OutdatedCommits, ExpectsDeletion: r.ExpectsDeletion}
	if r.SpecErr == nil {
		one.Spec, one.SpecErr = op.Pooled(r.Spec).ForTable(t)
	}
	return one
}

// LoadSpec reads the job from the run folder into Spec, or sets SpecErr. It does nothing if one of them is set.
func (r *Run) LoadSpec(ctx context.Context) {
	if r.Spec == nil && r.SpecErr == nil {
		r.Spec, r.SpecErr = r.Op.CurrentSpec(ctx, r.Folder, r.ID)
	}
}

// Progress says how far the run of a table has got.
type Progress struct{ Begun, Committing, Succeeded bool }

// Progress reads the folder. A plain run always counts as begun.
func (r *Run) Progress(ctx context.Context) (p Progress, _ error) {
	if _, err := r.Folder.Began(ctx); err != nil && r.IsTable {
		return p, backend.IgnoreMissing(err)
	}
	result, err := r.Folder.Result(ctx)
	if backend.IgnoreMissing(err) != nil && !errors.Is(err, checkpoint.ErrCorrupt) {
		return p, err
	}
	p.Begun, p.Succeeded = true, err == nil && (result.State == job.StateSucceeded || result.Facts.HasLoadedOthers)
	if !p.Succeeded {
		_, err = r.Folder.Commit(ctx)
		p.Committing = err == nil
	}
	return p, backend.IgnoreMissing(err)
}

// MayHaveAttempts reports whether a plan of the run may have got as far as to prepare its target.
func (r *Run) MayHaveAttempts(ctx context.Context) bool {
	if _, err := r.Folder.Discarded(ctx); !errors.Is(err, fs.ErrNotExist) {
		return true
	}
	if state, err := checkpoint.ReadState(ctx, r.Folder); err == nil {
		return state.Prepared || len(state.Splits) > 0
	}
	_, err := r.Folder.Plan(ctx) // the journal is damaged, or an earlier start from scratch has stopped halfway
	return !errors.Is(err, fs.ErrNotExist)
}

// SyncsRows reports whether the run has the commit plan of a sync that the next one does not need.
func (r *Run) SyncsRows(ctx context.Context) bool {
	commit, err := r.Folder.Commit(ctx)
	return err == nil && slices.ContainsFunc(commit.Ops, func(op plugins.Op) bool { return op.Do == rowsync.OpSync })
}

// WithLedger calls use with the ledger of the run's target, if that has one. plan may be nil.
func (r *Run) WithLedger(ctx context.Context, plan *job.Plan, use func(context.Context, *jobledger.Target) error) error {
	spec, unread := kubernetes.WithReadableSecrets(r.Spec)
	ctx, cancel := backend.TargetDeadline(ctx, spec)
	defer cancel()
	o := jobledger.Options{Spec: spec, Registry: r.Op.Registry, Run: r.ID, Root: r.Folder.Root(), Plan: plan, Log: r.Op.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) error { return use(ctx, t) })
	if err != nil && unread != nil { // only the master can log in
		return nil
	}
	return err
}

// AbortLoad ends the run's load in the ledger, before its output is removed. isOwn is false if a try with another state
// folder needs that output.
func (r *Run) AbortLoad(ctx context.Context, plan *job.Plan) (isOwn bool, _ error) {
	isOwn = true
	err := r.WithLedger(ctx, plan, func(ctx context.Context, target *jobledger.Target) (err error) {
		isOwn, err = target.AbortOwn(ctx, r.MayHaveAttempts(ctx))
		return err
	})
	return isOwn, err
}
