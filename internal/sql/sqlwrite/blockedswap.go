package sqlwrite

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// This file replaces the rows of a table whose foreign keys cannot be turned off for one transaction; see
// sqldb.Database.SuspendBlocking.

// blockedSwap has a value while a table of this process has its keys suspended. Its neighbour would find the key between
// them turned off, and lose that in the middle of its own transaction.
var blockedSwap = make(chan struct{}, 1)

func (w *Writer) swapsWithBlockingKeys() bool {
	return w.Config.ReplacesTable() && !w.Config.Syncs() && w.System.HasBlockingKeys()
}

// swapWithBlockingKeys calls swap, which runs its argument as the last step of its transaction. It suspends keys only if it
// must, because that needs ALTER on their tables.
func (w *Writer) swapWithBlockingKeys(ctx context.Context, s sqldb.Session, swap func(last func() error) error, last func() error) error {
	touching, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysTouching(w.Target, 0))
	if err != nil {
		return err
	}
	if len(touching) == 0 {
		return swap(last)
	}
	select {
	case blockedSwap <- struct{}{}:
		defer func() { <-blockedSwap }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := w.DB.RestoreForeignKeys(ctx); err != nil { // of a try that was killed
		return err
	}
	children, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysTo(w.Target, 0))
	if err != nil {
		return err
	}
	if len(children) == 0 {
		if err := swap(last); err == nil || w.Setup.Table == "" || !w.System.IsViolation(err) { // else its parents may come later
			return err
		}
	}
	return w.swapWithoutKeys(ctx, s, swap, last)
}

func (w *Writer) swapWithoutKeys(ctx context.Context, s sqldb.Session, swap func(last func() error) error, last func() error) error {
	keys, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysTouching(w.Target, sqlcatalog.WithReferences))
	if err != nil {
		return err
	}
	blocking, err := w.DB.BlockingKeys(ctx, s)
	if err != nil {
		return err
	}
	if len(blocking) > 0 {
		defer w.DB.RestoreBlocking(ctx, s)
		if err := w.DB.SuspendBlocking(ctx, s, blocking); err != nil {
			return err
		}
	}
	return swap(func() error {
		if err := w.DB.RequireSuspended(ctx, s); err != nil {
			return err
		}
		if w.Setup.Table == "" { // a run with many tables validates the keys when all have their rows
			if err := sqldb.CheckEachKey(keys.Enabled(), isOrphanError, func(k sqlcatalog.ForeignKey) error { return w.refuseOrphans(ctx, s, k) }); err != nil {
				return err
			}
		}
		return last()
	})
}

func isOrphanError(err error) bool { return plugins.ReasonOf(err) == plugins.ReasonSchema }

// refuseOrphans returns an error if a row violates a key that all rows have satisfied before.
func (w *Writer) refuseOrphans(ctx context.Context, s sqldb.Session, k sqlcatalog.ForeignKey) error {
	if !k.IsValid || k.Parent.Name == "" {
		return nil
	}
	var isSet, isEqual []string
	for i, column := range k.Columns {
		child := "c." + w.System.Quote(column)
		isSet = append(isSet, child+" IS NOT NULL")
		isEqual = append(isEqual, "p."+w.System.Quote(k.References[i])+" = "+child)
	}
	query := "SELECT 1 FROM " + w.Quoted(k.Child) + " c WHERE " + strings.Join(isSet, " AND ") +
		" AND NOT EXISTS (SELECT 1 FROM " + w.Quoted(k.Parent) + " p WHERE " + strings.Join(isEqual, " AND ") + ")"
	rows, err := s.Query(ctx, w.System.Limit(query, 1))
	if err != nil || len(rows) == 0 {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, keptOldRowsHint, "rows of %s would violate the foreign key %s", k.Child, k.Name)
}
