package sqlwrite

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

// If the log has only inserted rows into a table without a key, the sync stages just those, and the old rows stay.

var _ rowsync.Appender = (*Writer)(nil)

// AppendsInserts implements rowsync.Appender.
func (w *Writer) AppendsInserts() {}

// appends reports whether the run adds its staged rows to a table without a key.
func (w *Writer) appends() bool { return w.isLogged() && w.plan.ComparedKey == nil }

// appendRows adds the staged rows of a table outside a group. It may be repeated, because the row of the run notes the
// commit in the same transaction.
func (w *Writer) appendRows(ctx context.Context, s Session) (err error) {
	defer w.forgetDifference()
	if w.difference == nil {
		if err := w.findDifference(ctx, s, nil); err != nil {
			return err
		}
	}
	err = DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		return WithTransaction(ctx, s, func() error {
			if err := w.noteAppliedInGroup(ctx, s); err != nil {
				return err
			}
			return w.newMerge(s).appendStaged(ctx)
		})
	})
	if errors.Is(err, errTryAgain) { // a replaced master has committed meanwhile
		return nil
	}
	return err
}

// countAppended counts the staged rows as inserted.
func (m merge) countAppended(ctx context.Context) (err error) {
	m.Inserted, err = queryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging)
	return err
}

// appendStaged copies all staged rows into the target.
func (m merge) appendStaged(ctx context.Context) error {
	if err := m.requireRows(ctx, m.staging, m.Inserted, "the staging table has"); err != nil || m.Inserted == 0 {
		return err
	}
	return m.copyRows(ctx, m.into, m.staging, m.values)
}
