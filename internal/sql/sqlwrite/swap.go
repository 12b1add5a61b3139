package sqlwrite

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// A repeated swap finds no staging table, and does nothing. But a person may have dropped that table, too. So a swap leaves a
// trace in the target: the replaced table, or origin.Applied.
//
// --give-up and a later sync drop both tables, and the checkpoints of the run. The target then looks as it does after a whole
// commit. So the run also notes its swap in its own folder.

// reportRefill tells the summary why the target gets its rows by INSERT.
func (w *Writer) reportRefill(why string) {
	weaker.ReportSlower(w.Setup.Log, "table "+w.Target.String()+" is refilled in place, and not swapped, because "+why)
}

// noteSwapped says that opSwap is done.
const noteSwapped = "swapped"

// applySwap does opSwap. isNoted is opData.IsNoted.
func (w *Writer) applySwap(ctx context.Context, s sqldb.Session, isNoted bool) error {
	err := w.SwapOnce(ctx, s, isNoted, func() error {
		if w.StagesFiles {
			return w.publishFiles(ctx, s)
		}
		if !w.Config.Staging() {
			return w.addStagedRows(ctx, s)
		}
		if !w.Config.ReplacesTable() {
			return sqldb.OnAllRows(s, func() error { return w.replacePart(ctx, s) })
		}
		return w.explainRefusedRow(w.Migrator.PublishRelaxing(ctx, func() error { return w.ReplaceRows(ctx, s) }))
	})
	if err == nil && isNoted {
		err = w.confirmSwap(ctx, s)
	}
	if err == nil && w.Config.Staging() && w.Setup.Table == "" { // Link looks when all tables have their rows
		w.WarnOfOrphans(ctx)
	}
	return err
}

// SwapOnce calls swap if the run has its staging table. Otherwise it fails unless an earlier swap has used that table.
func (w *Writer) SwapOnce(ctx context.Context, s sqldb.Session, isNoted bool, swap func() error) error {
	staging, _ := w.StagingTables()
	isStaged, err := w.DB.HasTable(ctx, s, staging)
	if err != nil {
		return err
	}
	if isStaged {
		if err := swap(); !errors.Is(err, sqldb.ErrStagingGone) {
			return err
		}
	}
	if !isNoted {
		return nil
	}
	if isSwapped, err := w.hasTraceOfSwap(ctx, s); isSwapped || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonGone, remedy.Hint("the table has its old rows; start a run with a new id and %s", remedy.GiveUp.To(w.Setup.Run)),
		"somebody has dropped the staging table with the rows of this run")
}

// hasTraceOfSwap is also true for a run without checkpoints. Its note decides then.
func (w *Writer) hasTraceOfSwap(ctx context.Context, s sqldb.Session) (bool, error) {
	if w.Notebook == nil {
		return true, nil
	}
	row, err := w.DB.RunRowIfAny(ctx, s)
	if err != nil || row == nil {
		return true, err
	}
	if row.RunRecord().Origin.Applied {
		return true, nil
	}
	if p, err := w.Migrator.LoadPlan(); err != nil || p.Rebuilds() { // a rebuild gives its unfinished copy the name of the replaced table
		return false, err
	}
	_, replaced := w.StagingTables()
	if isRenamed, err := w.DB.HasTable(ctx, s, replaced); isRenamed || err != nil {
		return isRenamed, err
	}
	return w.Notebook.Has(ctx, noteSwapped) // the replaced table goes after the note
}

// confirmSwap notes the swap. It fails if the run was given up before that.
func (w *Writer) confirmSwap(ctx context.Context, s sqldb.Session) error {
	if w.Notebook == nil {
		return nil
	}
	row, err := w.DB.RunRowIfAny(ctx, s)
	if err != nil {
		return err
	}
	if row != nil {
		if err := w.Notebook.Add(ctx, noteSwapped); !errors.Is(err, fs.ErrExist) {
			return err
		}
		return nil
	}
	if isDone, err := w.Notebook.Has(ctx, noteSwapped); isDone || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonGone, "the run cannot be resumed; start a run with a new id, unless a later run has loaded the table",
		"a later run has given this one up, or the database was restored")
}

// UseNotebook implements plugins.NotebookUser.
func (w *Writer) UseNotebook(n plugins.Notebook) { w.Notebook = n }
