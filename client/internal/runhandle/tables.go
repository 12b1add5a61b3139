package runhandle

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// TableStatus is one table of a run, with all that a Result says about it. Its State is ACCEPTED if it has not begun.
type TableStatus struct {
	// Table is the name of the table, and Target is where its rows go.
	Table  string `json:"table"`
	Target string `json:"target"`
	*job.Result
}

// Tables returns the tables of a run with many tables, also while it is active. It returns none until the run has
// listed them.
func (r *Run) Tables(ctx context.Context) (tables []TableStatus, err error) {
	unfinished := job.StateFailed // a run that has lost its process has no status
	if status, err := r.Execution.Status(ctx); err == nil && status.Result == nil {
		unfinished = job.StateRunning
	} else if err == nil && status.Result.State == job.StateKilled {
		unfinished = job.StateKilled
	}
	err = r.WithTables(ctx, func(l openrun.Tables) error {
		if l.IsPlain {
			l.List = nil // Status describes its table
		}
		op, spec := l.Whole.Op, l.Whole.Spec
		tables = make([]TableStatus, len(l.List))
		return backend.EachTable(ctx, l.List, func(ctx context.Context, i int, t job.Table) error {
			result := backend.ResultOfTable(ctx, l.Whole.Folder, l.Whole.ID, t, unfinished)
			result.Hint, result.Advice = remedy.Map(job.HintForTable(t.Name, result.RunID, hintOf(result)), op.Mask.Text).Fields()
			result.Job, result.Cause, result.Facts = spec.Name, op.Mask.Text(result.Cause), result.Facts.Masked(op.Mask.Text)
			tables[i] = TableStatus{t.Name, t.Target, result}
			return nil
		})
	})
	return tables, err
}
