package restart

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// GiveUp ends a run in the target of one table: first its entry in the ledger, and then its checkpoints.
func GiveUp(ctx context.Context, r *openrun.Run, run string) (wasUnfinished bool, _ error) {
	isDone := false
	err := r.WithLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) (err error) {
		wasUnfinished, isDone, err = target.GiveUp(ctx, run)
		return err
	})
	if isDone || err != nil {
		return wasUnfinished, err
	}
	err = r.Op.WithTarget(ctx, r.Spec, "give-up", time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		tracker := abilities.OfWriter(writer).RunTracker
		if tracker == nil {
			return nil
		}
		err := tracker.GiveUp(ctx, run)
		wasUnfinished = wasUnfinished || err == nil
		return err
	})
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		err = nil
	}
	return wasUnfinished, err
}

// AcceptDeletedInTables calls AcceptDeleted for the selected tables that have accepted rows, and have not succeeded.
func AcceptDeletedInTables(ctx context.Context, r *openrun.Run, pattern string) error {
	if !r.Spec.HasTables() { // its target is asked in every state
		return AcceptDeleted(ctx, r.Op, r.Spec, r.ID)
	}
	return eachUnfinishedTable(ctx, r, pattern, func(ctx context.Context, t *openrun.Run) error {
		state, err := checkpoint.ReadState(ctx, t.Folder)
		if err != nil || !state.Prepared {
			return err
		}
		return AcceptDeleted(ctx, t.Op, t.Spec, t.ID)
	})
}

// AcceptDeleted notes in the target that missing rows of a run were deleted on purpose.
func AcceptDeleted(ctx context.Context, op *operation.Op, open *job.Spec, run string) error {
	return op.WithTarget(ctx, open, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		if unfinished := abilities.OfWriter(writer).RunTracker; unfinished != nil {
			return unfinished.AcceptDeleted(ctx)
		}
		return errcode.New(errcode.Usage, "--accept-deleted", fmt.Errorf("a target of %s needs all that the run has accepted", open.Writer.Plugin))
	})
}
