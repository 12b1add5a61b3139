package commit

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// TargetPosition is the position that an incremental job or a history keeps in the record of its target.
type TargetPosition struct {
	// Appends is nil if the run keeps none.
	Appends  *tablesync.Appends
	Position checkpoint.TargetPosition
	// Note stores what the record has accepted. It is nil for the stamp of a ledger.
	Note func(context.Context, checkpoint.StoredPosition) error
}

// storePosition runs a step that writes the position to the target. A run without rows leaves the record as it is.
func storePosition(ctx context.Context, o Options, c *checkpoint.Commit, step func(context.Context, TargetPosition) error) error {
	if o.InTarget.Appends == nil || c.Counters.RowsWritten == 0 {
		return nil
	}
	return retry.Insist(ctx, o.Log, applyDeadline, "store the position in the target", func(ctx context.Context) error {
		return step(ctx, o.InTarget)
	})
}

// finish is the last step of a commit.
func (p TargetPosition) finish(ctx context.Context) error {
	accepted, err := p.Appends.Finish(ctx, p.Position)
	if accepted == nil || p.Note == nil {
		return err
	}
	return p.Note(ctx, *accepted)
}
