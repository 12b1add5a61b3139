package sqlwrite

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Some foreign keys cannot be turned off for one transaction: see Suspender.Blocking. A sync suspends these before it
// changes rows, with the notes of suspend.go. They stay off until ValidateKeys, because the table at their other end
// may be in its transaction. So the next run does not restore them at its start either.

// Owner returns the table that has the key. t is the one for which it was suspended.
func (k SuspendedKey) Owner(t sqlconn.Table) sqlconn.Table {
	if k.Table == "" {
		return t
	}
	return sqlconn.Table{Schema: k.Schema, Name: k.Table}
}

func (n suspension) isOfSync() bool { return n.key.Table != "" }

// ScanBlockingKeys reads rows that have a key's Schema, Table, Name, Definition and perhaps its Comment.
func ScanBlockingKeys(rows [][]*string, err error) ([]SuspendedKey, error) {
	keys := make([]SuspendedKey, len(rows))
	for i, row := range rows {
		k := &keys[i]
		sqlconn.Scan(row, &k.Schema, &k.Table, &k.Name, &k.Definition, &k.Comment)
	}
	return keys, err
}

func (w *Writer) syncMaySuspend() bool {
	return w.Config.Syncs() && w.System.Suspender != nil && w.System.Suspender.Blocking != nil
}

func (w *Writer) blockingKeys(ctx context.Context, s Session) ([]SuspendedKey, error) {
	if !w.syncMaySuspend() {
		return nil, nil
	}
	return w.System.Suspender.Blocking(ctx, s, w.Target)
}

// suspendBlocking prepares a transaction of a sync. It returns what that transaction runs in place of change.
func (w *Writer) suspendBlocking(ctx context.Context, s Session, change func() error) (func() error, error) {
	keys, err := w.blockingKeys(ctx, s)
	guard := func() error { return w.requireSuspended(ctx, s) }
	if err != nil || len(keys) == 0 {
		return inOrder(change, guard), err
	}
	suspender := w.System.Suspender
	forEach := func(do func(SuspendedKey) error) func() error {
		var steps []func() error
		for _, k := range keys {
			steps = append(steps, func() error { return do(k) })
		}
		return inOrder(steps...)
	}
	drop := forEach(func(k SuspendedKey) error { return suspender.Drop(ctx, s, k.Owner(w.Target), k) })
	if err := w.creatorOn(s).repeatAfterConflict(ctx, func() error { return w.createSuspendedTable(ctx, s) }); err != nil {
		return nil, err
	}
	w.hasSuspended = true
	note := forEach(func(k SuspendedKey) error { return w.noteSuspension(ctx, s, k) })
	if err := WithTransaction(ctx, s, note); err != nil {
		return nil, err
	}
	return inOrder(change, guard), drop()
}

const bothSidesHint = "sync the tables on both sides of the key in one run"

// inOrder returns a function that does the steps until one fails.
func inOrder(steps ...func() error) func() error {
	return func() error {
		for _, step := range steps {
			if err := step(); err != nil {
				return err
			}
		}
		return nil
	}
}

// requireSuspended ends a transaction whose deletes may have cascaded. Its locks keep the keys as its statements found them.
func (w *Writer) requireSuspended(ctx context.Context, s Session) error {
	keys, err := w.blockingKeys(ctx, s)
	if err != nil || len(keys) == 0 {
		return err
	}
	return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Hint: "the table has its old rows; sync again",
		Err: errors.New("another session has restored the foreign key " + keys[0].Name)}
}

var _ plugins.SyncedKeyRestorer = (*Writer)(nil)

// RestoreSyncedKeys restores the keys that this sync has suspended, after its failure. The next one validates them.
func (w *Writer) RestoreSyncedKeys(ctx context.Context) error {
	if !w.syncMaySuspend() {
		return nil
	}
	notes, err := w.suspensions(ctx)
	if err != nil {
		return err
	}
	return w.addDropped(ctx, slices.DeleteFunc(notes, func(n suspension) bool { return !n.isOfSync() || !w.isOwn(n) }))
}
