package increment

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// These functions were released, so other modules may call them. weft does not.

// NoteBypass marks the positions that a run without increColumn passes by.
//
// Deprecated: Use JobLook.NoteBypass.
func NoteBypass(ctx context.Context, o Options, writer plugins.Writer) error {
	return new(JobLook).NoteBypass(ctx, o, writer)
}

// LookBack lets a reader also read all rows of its look-back, whether they are late or not.
//
// Deprecated: Use ReadLateRows.
func (start *StartPoint) LookBack(ctx context.Context, spec *job.Spec, plan *job.Plan, database *sqlread.Reader) error {
	if spec.FailsOnEmpty && spec.Table == nil && plan.Until == plan.StartLocation { // old rows must not hide that none is new
		return nil
	}
	back, err := database.LookBackBelow(ctx, start.Location, start.late.floor)
	if err == nil {
		plan.Increment.RowsLookedBack, err = database.LookBackAtAll(ctx, back)
	}
	return err
}

// RefuseMissedRows returns an error if the source has late rows, or rows with NULL in a column that has no times.
//
// Deprecated: Use CoverMissedRows.
func (start *StartPoint) RefuseMissedRows(ctx context.Context, spec *job.Spec, database *sqlread.Reader) error {
	if start == nil || start.late == nil {
		return nil
	}
	if err := start.checkNulls(ctx, Options{Spec: spec}, &job.Plan{Increment: new(job.Increment)}, database); err != nil {
		return err
	}
	return start.RefuseLateRows(ctx, spec, database)
}
