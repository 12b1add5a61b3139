package sqlwrite

import "context"

// This file serves the removal of a run that will never be resumed.

// CanAbortCommit reports whether Abort may follow although the commit has begun. That holds for a run with a staging table
// that was given up, and for a load of files or of a large new table whose rows are all still in its staging table.
func (w *Writer) CanAbortCommit(ctx context.Context) (bool, error) {
	if !w.Config.ExactlyOnce || !w.IsStaged() {
		return false, nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return false, err
	}
	if row, err := w.DB.RunRowIfAny(ctx, s); err != nil || row == nil {
		return err == nil, err
	}
	if w.Config.Staging() {
		return false, nil
	}
	status, err := w.CommitStatus(ctx)
	return status.IsStaged, err
}

// RestoreTable brings back the foreign keys and the triggers that the run has suspended. Its checkpoints stay.
func (w *Writer) RestoreTable(ctx context.Context) error {
	if err := w.DB.RestoreForeignKeys(ctx); err != nil {
		return err
	}
	return w.resumeTriggers(ctx)
}
