package restart

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// The hint of a refusal often changes the job. A run that has failed before it has prepared a target has no rows to protect.
// So the corrected job takes its id, and begins as a new run does, with all checks of a new run.

// WasOnlyRefused reports whether the run has failed before any of its tables could get a row. It is false in doubt.
func (r *Request) WasOnlyRefused(ctx context.Context, stored *job.Spec) bool {
	if stored.ReadsHistory(r.Op.Registry) || r.Spec.ReadsHistory(r.Op.Registry) { // it may have taken its part of the log
		return false
	}
	if result, err := r.Folder.Result(ctx); err != nil || result.State != job.StateFailed {
		return false
	}
	if !stored.HasTables() {
		return isUntouched(ctx, r.Folder)
	}
	tables, err := r.Folder.TableRuns(ctx, r.Run)
	if err != nil {
		return false
	}
	var hasBegun atomic.Bool
	err = parallel.Each(ctx, operation.SpecsAtOnce, tables, func(ctx context.Context, _ int, table string) error {
		if !hasBegun.Load() && !isUntouched(ctx, r.Folder.Table(table)) {
			hasBegun.Store(true)
		}
		return nil
	})
	return err == nil && !hasBegun.Load()
}

// isUntouched reports whether the run of one table has never succeeded, and has not prepared its target.
func isUntouched(ctx context.Context, folder checkpoint.Folder) bool {
	result, err := folder.Result(ctx)
	if backend.IgnoreMissing(err) != nil || result != nil && result.State == job.StateSucceeded {
		return false
	}
	if _, last, err := folder.NewestSubmission(ctx); err != nil || len(last.Next().Earlier) > 0 {
		return false
	}
	if _, err := folder.Discarded(ctx); !errors.Is(err, fs.ErrNotExist) { // the output of an outdated plan is still there
		return false
	}
	state, err := checkpoint.ReadState(ctx, folder)
	return err == nil && !state.Prepared && !state.Committing && len(state.Splits) == 0
}

// replaceRefused moves the state of a refused run aside. The master then makes the list of tables, as for a new run.
func (n *NewStart) replaceRefused(ctx context.Context) (aside string, err error) {
	if n.Spec.HasTables() {
		err = eachUnfinishedTable(ctx, n.Run, "", func(ctx context.Context, t *openrun.Run) error {
			_, err := discardRefused(ctx, t)
			return err
		})
	}
	if err == nil {
		aside, err = discardRefused(ctx, n.Run)
	}
	if err != nil {
		return "", fmt.Errorf("begin run %s with the corrected job: %w", n.ID, err)
	}
	n.Op.Step("run %s had failed before its first row, so it begins again with the job as it is now", n.ID)
	return aside, nil
}

// discardRefused moves the state of one refused table aside. It goes on if the old target cannot be cleaned, because its
// address or its login may be what the new job corrects.
func discardRefused(ctx context.Context, r *openrun.Run) (aside string, _ error) {
	return checkpoint.StartOver(ctx, r.Folder, "weft with a corrected job", func(ctx context.Context, generation int64) error {
		if _, err := r.Folder.Plan(ctx); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err := removeOutput(ctx, r, generation, false); err != nil {
			r.Op.Log.Info("the old target of the run was not cleaned", "run", r.ID, "err", err)
		}
		return ctx.Err()
	})
}
