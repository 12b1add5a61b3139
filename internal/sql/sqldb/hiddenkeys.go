package sqldb

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// MySQL hides the foreign keys of a table from an account that has no privilege for it. Their cascades still work. So a
// sync updates and deletes only while the keys are off. It tries a delete with the keys on first, and undoes that. A
// hidden key without a cascade can then refuse the delete.

// WithoutCascades runs a change in the open transaction. If the server may hide keys, it checks none meanwhile.
func (db *Database) WithoutCascades(ctx context.Context, s Session, change func() error) error {
	if !db.MayHideForeignKeys() {
		return change()
	}
	return db.System.Linker.KeysOff(ctx, s, nil, nil, change)
}

var errUndone = errors.New("the change was only tried")

// TryAndUndo returns the error with which the server refuses a change in the open transaction.
func TryAndUndo(ctx context.Context, s Session, change func() error) error {
	err := WithSavepoint(ctx, s, "weft_trial", func() error { return cmp.Or(change(), errUndone) })
	if err == errUndone { // a failed rollback joins a second error
		return nil
	}
	return err
}

// DeleteRepeater is a Session whose server cannot delete the rows of some tables again after a rollback to a savepoint.
type DeleteRepeater interface {
	CanRepeatDelete(ctx context.Context, t sqlconn.Table) (bool, error)
}

// TryDelete runs a delete from the target and undoes it, so that a hidden foreign key can refuse it. It does nothing if the
// server could not repeat that delete.
func (db *Database) TryDelete(ctx context.Context, s Session, remove func() error) error {
	if repeater, ok := s.(DeleteRepeater); ok {
		if canRepeat, err := repeater.CanRepeatDelete(ctx, db.Target); !canRepeat {
			return err
		}
	}
	return TryAndUndo(ctx, s, remove)
}

// MayHideForeignKeys reports whether the server may have foreign keys that the account cannot see.
func (j *Job) MayHideForeignKeys() bool {
	return j.System.Linker != nil && j.System.Linker.HasAnyKey != nil
}
