package sqlsync

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// If the log has only inserted rows into a table without a key, the sync stages just those, and the old rows stay.

// AppendsInserts implements rowsync.Appender.
func (sy *Syncer) AppendsInserts() {}

// appends reports whether the run adds its staged rows to a table without a key.
func (sy *Syncer) appends() bool { return sy.isLogged() && sy.migrator.Plan.ComparedKey == nil }

// appendRows adds the staged rows of a table outside a group. It may be repeated, because the row of the run notes the
// commit in the same transaction.
func (sy *Syncer) appendRows(ctx context.Context, s sqldb.Session) (err error) {
	defer sy.ForgetDifference()
	if sy.difference == nil {
		if err := sy.findDifference(ctx, s, nil); err != nil {
			return err
		}
	}
	err = sqldb.DefaultBackoff().Do(ctx, sy.System.IsLockConflict, func() error {
		return sqldb.WithTransaction(ctx, s, func() error {
			if err := sy.noteAppliedInGroup(ctx, s); err != nil {
				return err
			}
			return sy.newMerge(s).appendStaged(ctx)
		})
	})
	if errors.Is(err, errTryAgain) { // a replaced master has committed meanwhile
		return nil
	}
	return err
}

// countAppended counts the staged rows as inserted.
func (m merge) countAppended(ctx context.Context) (err error) {
	m.Inserted, err = sqldb.QueryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging)
	return err
}

// appendStaged copies all staged rows into the target.
func (m merge) appendStaged(ctx context.Context) error {
	if err := sqldb.RequireRows(ctx, m.session, m.staging, m.Inserted, "the staging table has"); err != nil || m.Inserted == 0 {
		return err
	}
	return m.copyRows(ctx, m.into, m.staging, m.values)
}
