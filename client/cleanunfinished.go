package client

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// This file decides how much of an unfinished run a targetCleaner may remove.

// withCommitter calls use with the writer of a run, unless targetCleaner.committer has none.
func (t *targetCleaner) withCommitter(ctx context.Context, r *openRun, use func(context.Context, plugins.Committer) error) error {
	committer, closing, _, err := t.committer(ctx, r)
	if committer == nil {
		return err
	}
	defer func() { _ = closing() }() // no row was written through it
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	return use(ctx, committer)
}

// guardedRows describes the rows of a run that only its checkpoints keep from being added again; "" if there are none.
func (t *targetCleaner) guardedRows(ctx context.Context, r *openRun) (rows string, err error) {
	if !r.mayHaveAttempts(ctx) {
		return "", nil
	}
	err = t.withCommitter(ctx, r, func(ctx context.Context, committer plugins.Committer) error {
		target := abilities.OfWriter(committer).Checkpointer
		if target == nil || r.spec.OnlySyncs() || plugins.TargetInfoOf(committer).IrreversibleRows == "" {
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

// guardedRowsError is why a run with such rows must stay.
func guardedRowsError(run, rows string) error {
	return fmt.Errorf("%s stay, and a later run could add them again; weft resume %[2]s completes it. "+
		"If you no longer need it, give the next run of its job --give-up %[2]s", rows, run)
}

// keepCheckpoints takes the place of abort for a run with such rows whose job is retired.
func (t *targetCleaner) keepCheckpoints(ctx context.Context, r *openRun) ([]CleanItem, error) {
	err := t.withCommitter(ctx, r, func(ctx context.Context, committer plugins.Committer) error {
		if database := abilities.OfWriter(committer).Abandoner; database != nil && t.yes {
			return database.RestoreTable(ctx)
		}
		return nil
	})
	why := "they keep a later run from adding its rows again; --give-up " + job.WithoutTableRuns(r.id) + " removes them"
	return []CleanItem{{What: keptCheckpoints, Run: r.id, Why: why}}, err
}

// keptCheckpoints is the kind of an item that is not removed.
const keptCheckpoints = "checkpoints"

// canAbortCommit reports whether a commit that has begun is certainly not needed. The position of an incremental job or a
// history has moved past the rows of such a commit, so no later run would bring them.
func (t *targetCleaner) canAbortCommit(ctx context.Context, r *openRun) (can bool) {
	if r.syncsRows(ctx) {
		return true
	}
	if plan, err := r.folder.Plan(ctx); err != nil || plan.SourceKey != "" || plan.History != nil {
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

// hasOnlyVisibleRows reports whether a writer stages nothing, so that Abort removes no row.
func hasOnlyVisibleRows(target plugins.TargetInfo) bool {
	if target.IrreversibleRows != "" {
		return true
	}
	if !target.WritesAtOnce || target.Sync.IsOn || target.Guarantee == nil {
		return false
	}
	level, _ := target.Guarantee()
	return level != plugins.ExactlyOnce
}
