package sqlwrite

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/slowway"
	"github.com/weft-hadoop/weft/plugins"
)

// A repeated swap finds no staging table, and does nothing. But a person may have dropped that table, too. So a swap leaves a
// trace in the target: the replaced table, or origin.Applied.
//
// --give-up and a later sync drop both tables, and the checkpoints of the run. The target then looks as it does after a whole
// commit. So the run also notes its swap in its own folder.

// ErrStagingGone says that a swap has changed nothing, because its staging table has gone while it waited.
var ErrStagingGone = errors.New("the staging table is gone")

// UnsafeSwapError says that a swap has changed nothing, because weft cannot show that the new table would have all that
// the old one has beside its rows. The table stays in place then, and gets the staged rows.
type UnsafeSwapError struct {
	// Why completes a sentence about the table, as in "it has foreign keys".
	Why string
}

// Error implements error.
func (e *UnsafeSwapError) Error() string { return "the table cannot be swapped, because " + e.Why }

// reportRefill tells the summary why the target gets its rows by INSERT.
func (w *Writer) reportRefill(why string) {
	slowway.Report(w.Setup.Log, "table "+w.Target.String()+" is refilled in place, and not swapped, because "+why)
}

// noteSwapped says that opSwap is done.
const noteSwapped = "swapped"

// applySwap does opSwap. isNoted is opData.IsNoted.
func (w *Writer) applySwap(ctx context.Context, s Session, isNoted bool) error {
	err := w.swapOnce(ctx, s, isNoted, func() error {
		if !w.Config.Staging() {
			return w.addStagedRows(ctx, s)
		}
		return w.explainRefusedRow(w.conceding(ctx, w.blameStaged, func() error { return w.replaceRows(ctx, s) }))
	})
	if err == nil && isNoted {
		err = w.confirmSwap(ctx, s)
	}
	if err == nil && w.Config.Staging() && w.Setup.Table == "" { // Link looks when all tables have their rows
		w.warnOfOrphans(ctx)
	}
	return err
}

// swapOnce calls swap if the run has its staging table. Otherwise it fails unless an earlier swap has used that table.
func (w *Writer) swapOnce(ctx context.Context, s Session, isNoted bool, swap func() error) error {
	staging, _ := w.stagingTables()
	isStaged, err := w.hasTable(ctx, s, staging)
	if err != nil {
		return err
	}
	if isStaged {
		if err := swap(); !errors.Is(err, ErrStagingGone) {
			return err
		}
	}
	if !isNoted {
		return nil
	}
	if isSwapped, err := w.hasTraceOfSwap(ctx, s); isSwapped || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonGone, "the table has its old rows; start a run with a new id and --give-up "+w.Setup.Run,
		"somebody has dropped the staging table with the rows of this run")
}

// hasTraceOfSwap is also true for a run without checkpoints. Its note decides then.
func (w *Writer) hasTraceOfSwap(ctx context.Context, s Session) (bool, error) {
	if w.notebook == nil {
		return true, nil
	}
	row, err := w.runRowIfAny(ctx, s)
	if err != nil || row == nil {
		return true, err
	}
	if o, _ := originOf(row); o.Applied {
		return true, nil
	}
	if p, err := w.tablePlan(); err != nil || p.rebuilds() { // a rebuild gives its unfinished copy the name of the replaced table
		return false, err
	}
	_, replaced := w.stagingTables()
	if isRenamed, err := w.hasTable(ctx, s, replaced); isRenamed || err != nil {
		return isRenamed, err
	}
	return w.notebook.Has(ctx, noteSwapped) // the replaced table goes after the note
}

// markApplied sets origin.Applied in the open transaction.
func (w *Writer) markApplied(ctx context.Context, s Session) error {
	return w.Checkpoints().changeRunRow(ctx, s, func(o *origin, _ *string) { o.Applied = true })
}

// hasTable must not be called in a transaction, which a missing table may end.
func (w *Writer) hasTable(ctx context.Context, s Session, t sqlconn.Table) (bool, error) {
	_, err := s.Query(ctx, "SELECT 1 FROM "+w.quoted(t)+" WHERE 1 = 0")
	if w.System.IsTableMissing(err) {
		return false, nil
	}
	return err == nil, err
}

// confirmSwap notes the swap. It fails if the run was given up before that.
func (w *Writer) confirmSwap(ctx context.Context, s Session) error {
	if w.notebook == nil {
		return nil
	}
	row, err := w.runRowIfAny(ctx, s)
	if err != nil {
		return err
	}
	if row != nil {
		if err := w.notebook.Add(ctx, noteSwapped); !errors.Is(err, fs.ErrExist) {
			return err
		}
		return nil
	}
	if isDone, err := w.notebook.Has(ctx, noteSwapped); isDone || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonGone, "the run cannot be resumed; start a run with a new id, unless a later run has loaded the table",
		"a later run has given this one up, or the database was restored")
}

// runRowIfAny returns nil if the run has no checkpoints.
func (w *Writer) runRowIfAny(ctx context.Context, s Session) (*checkpointRow, error) {
	row, err := w.Checkpoints().read(ctx, s, runSplit, false)
	if w.System.IsTableMissing(err) {
		return nil, nil
	}
	return row, err
}
