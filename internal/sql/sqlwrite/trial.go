package sqlwrite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// A trial sends a batch to the target and undoes that, before the batch goes to the staging table. So a row that only the
// target refuses is dirty, with its file and its line. Trials are slow, and a run makes them only if it must.

// trial sends the rows of the open attempt to the target.
type trial struct {
	load   *Load
	sender Sender
}

// newTrial returns the trial for the Load of a staging table. Both share the refused rows.
func (w *Writer) newTrial(ctx context.Context, staged *Load) (*trial, error) {
	t, err := staged.Session.DescribeTable(ctx, w.Target)
	if err != nil {
		return nil, err
	}
	load := *staged
	load.Table, load.Into = t, w.Target
	if _, load.Columns, err = w.ColumnsOf(t, load.Attempt); err != nil {
		return nil, err
	}
	if load.Key != nil {
		load.NamedKey = w.namedKey(t, load.Attempt.Target)
	}
	sender, err := load.NewSender(ctx)
	load.buffering, _ = sender.(BufferingSender)
	return &trial{load: &load, sender: sender}, err
}

// tryRows returns the rows that the target would take.
func (w *Writer) tryRows(ctx context.Context, b *plugins.Batch, rows []int32) ([]int32, error) {
	t := w.trial
	if t == nil || len(rows) == 0 {
		return rows, nil
	}
	if !t.load.Session.InTransaction() {
		if _, err := t.load.Session.Exec(ctx, "BEGIN"); err != nil {
			return nil, err
		}
	}
	t.load.UnitRows = 1 // the Sender must not begin another transaction
	err := sqldb.TryAndUndo(ctx, t.load.Session, func() error {
		if _, err := w.deleteFileRows(ctx, t.load.Session, w.replacedFiles); err != nil { // their keys are free at the commit
			return err
		}
		if err := t.sender.Send(ctx, b, rows); err != nil || t.load.buffering == nil {
			return err
		}
		return t.load.buffering.Flush(ctx)
	})
	return slices.DeleteFunc(slices.Clone(rows), func(row int32) bool { return t.load.Refusals.Has(int(row)) }), err
}
