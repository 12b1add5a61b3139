package clean

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// This file decides how much of an unfinished run a TargetCleaner may remove.

// withCommitter calls use with the writer of a run, unless TargetCleaner.committer has none.
func (t *TargetCleaner) withCommitter(ctx context.Context, r *openrun.Run, use func(context.Context, plugins.Committer) error) error {
	committer, closing, _, err := t.committer(ctx, r)
	if committer == nil {
		return err
	}
	defer func() { _ = closing() }() // no row was written through it
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	return use(ctx, committer)
}

// guardedRows describes the rows of a run that only its checkpoints or its folder keep from being added again; "" if there
// are none.
func (t *TargetCleaner) guardedRows(ctx context.Context, r *openrun.Run) (rows string, err error) {
	if !r.MayHaveAttempts(ctx) {
		return "", nil
	}
	err = t.withCommitter(ctx, r, func(ctx context.Context, committer plugins.Committer) error {
		target, info := abilities.OfWriter(committer).Checkpointer, plugins.TargetInfoOf(committer)
		switch {
		case r.Spec.OnlySyncs(), !info.Delivery.AddsDirectly():
			return nil
		case target == nil:
			if r.Spec.Start.IsNamed && !t.Retires && info.Delivery.Empties == "" && awaitsRetry(ctx, r) {
				rows = info.IrreversibleRows
			}
			return nil
		}
		hasCheckpoints, err := target.HasCheckpoints(ctx)
		if hasCheckpoints && err == nil {
			rows, err = target.Remains(ctx)
		}
		return err
	})
	return rows, err
}

// awaitsRetry reports whether the ledger has the run as unfinished. It would refuse a retry without this run folder.
func awaitsRetry(ctx context.Context, r *openrun.Run) (awaits bool) {
	err := r.WithLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) error {
		head, err := target.Read(ctx)
		if err != nil {
			return err
		}
		entry, err := target.Entry(ctx, head, r.ID)
		awaits = entry != nil && entry.IsUnfinished()
		return err
	})
	return awaits || err != nil
}

// guardedRowsError says why a run with guarded rows must stay.
func guardedRowsError(run, rows string) error {
	return fmt.Errorf("%s stay, and a later run could add them again; weft resume %[2]s completes it. "+
		"If you no longer need it, give the next run of its job --give-up %[2]s", rows, run)
}

// keepCheckpoints restores the table of a retired job's run with guarded rows, and keeps its checkpoints. It takes the
// place of abort.
func (t *TargetCleaner) keepCheckpoints(ctx context.Context, r *openrun.Run) ([]Item, error) {
	err := t.withCommitter(ctx, r, func(ctx context.Context, committer plugins.Committer) error {
		if database := abilities.OfWriter(committer).Abandoner; database != nil && t.Removes {
			return database.RestoreTable(ctx)
		}
		return nil
	})
	why := "they keep a later run from adding its rows again; --give-up " + job.WithoutTableRuns(r.ID) + " removes them"
	return []Item{{What: KeptCheckpoints, Run: r.ID, Why: why}}, err
}

// KeptCheckpoints is the kind of an item that is not removed.
const KeptCheckpoints = "checkpoints"

// canAbortCommit reports whether a commit that has begun is certainly not needed. The position of an incremental job or a
// history has moved past the rows of such a commit, so no later run would bring them.
func (t *TargetCleaner) canAbortCommit(ctx context.Context, r *openrun.Run) (can bool) {
	if r.SyncsRows(ctx) {
		return true
	}
	if plan, err := r.Folder.Plan(ctx); err != nil || plan.SourceKey != "" || plan.History != nil {
		return false
	}
	err := t.withCommitter(ctx, r, func(ctx context.Context, committer plugins.Committer) (err error) {
		if database := abilities.OfWriter(committer).Abandoner; database != nil {
			can, err = database.CanAbortCommit(ctx)
		}
		return err
	})
	return can && err == nil
}
