package sqlwrite

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Refiller replaces the rows of a table that foreign keys tie to others, because a swap of tables would lose these keys.
// It also serves each table that differs from its staging table.
// The tables of a run are refilled in any order, so their keys hold again only when all are done.
type Refiller interface {
	// IsLinked reports whether a foreign key begins or ends at a table.
	IsLinked(ctx context.Context, c Conn, t sqlconn.Table) (bool, error)
	// Refill empties the target, gives it the quoted columns of the staging table and calls check, in one transaction.
	// No foreign key checks these rows or passes their removal on. Then it drops the staging table. It may be repeated
	// until that is gone. It calls approve before it changes a row, when nobody can alter the target any more.
	Refill(ctx context.Context, c Conn, target, staging sqlconn.Table, columns string, approve, check func() error) error
	// WithoutKeys is the transaction of Refill, for any change of the target's rows.
	WithoutKeys(ctx context.Context, c Conn, target sqlconn.Table, change, check func() error) error
	// CheckKeys returns an error if a row violates a foreign key that Refill has not checked.
	CheckKeys(ctx context.Context, c Conn, t sqlconn.Table) error
}

func (w *Writer) mayRefill() bool { return w.Config.Staging() && w.System.Refiller != nil }

// replaceRows gives the target the rows of the staging table. A run with one table keeps the old rows if a foreign key
// would not hold.
func (w *Writer) replaceRows(ctx context.Context, s Session) error {
	p, err := w.tablePlan()
	if err != nil {
		return err
	}
	if p.rebuilds() {
		return w.rebuild(ctx, s)
	}
	staging, replaced := w.stagingTables()
	why, err := w.whyInPlace(ctx, s, p)
	if err != nil {
		return err
	}
	markApplied := func() error { return w.markApplied(ctx, s) }
	if why == "" {
		err := w.System.Swap(ctx, s, w.Target, staging, replaced, markApplied)
		unsafe, isUnsafe := errors.AsType[*UnsafeSwapError](err)
		if !isUnsafe {
			return err
		}
		why = unsafe.Why
	}
	w.reportRefill(why)
	t, err := s.DescribeTable(ctx, staging)
	if err != nil {
		return err
	}
	approve := func() error { return w.approveTarget(ctx, s, t) }
	return DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		return w.System.Refiller.Refill(ctx, s, w.Target, staging, w.System.QuoteAll(t.writableNames()), approve, func() error {
			if err := markApplied(); err != nil || w.Setup.Table != "" {
				return err
			}
			return w.checkKeys(ctx, s, "the table has its old rows; replace the tables on both sides of the key in one copy")
		})
	})
}

// whyInPlace says why no swap is tried; "" if one is. A swap would lose foreign keys, and the partitions and options of a
// table that has the exact form of its source. p may be nil.
func (w *Writer) whyInPlace(ctx context.Context, s Session, p *tablePlan) (string, error) {
	if !w.mayRefill() {
		return "", nil
	}
	if p.isPartitioned() || p.isExact() && !p.Creates {
		return "it has the exact form of its source", nil
	}
	isLinked, err := w.System.Refiller.IsLinked(ctx, s, w.Target)
	if err == nil && !isLinked && w.mayHideKeys() {
		isLinked, err = w.System.Linker.HasAnyKey(ctx, s, w.Target)
	}
	if err != nil || !isLinked {
		return "", err
	}
	return "foreign keys link it to other tables", nil
}

// checkRefilled checks the foreign keys of a table when all tables of its run have their new rows.
func (w *Writer) checkRefilled(ctx context.Context) error {
	// A group is checked before its commit. Only a server whose keys were dropped meanwhile must validate them.
	if !w.mayRefill() || w.syncsInGroups() && !w.System.Linker.KeysOffBlocks {
		return nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	return w.checkKeys(ctx, s, "")
}

func (w *Writer) checkKeys(ctx context.Context, s Session, hint string) error {
	err := w.System.Refiller.CheckKeys(ctx, s, w.Target)
	if w.System.IsLockConflict(err) && hint != "" {
		return err // the caller repeats its transaction
	}
	err = w.System.WrapError("check the foreign keys of "+w.Target.String(), err)
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Class != plugins.Transient {
		classed.Hint = cmp.Or(hint, classed.Hint)
	}
	return err
}

func (w *Writer) mayOrphan() bool { return w.Config.Staging() && w.System.Parents.Orphans != nil }

// warnOfOrphans names the tables whose rows lack their parents in the replaced table. They may have lacked them before, or
// in the source, so the run does not fail.
func (w *Writer) warnOfOrphans(ctx context.Context) {
	if !w.mayOrphan() {
		return
	}
	var children []string
	s, err := w.Connect(ctx)
	if err == nil {
		children, err = w.System.Parents.Orphans(ctx, s, w.Target)
	}
	if err != nil {
		w.Setup.Log.Warn("the foreign keys to " + w.Target.String() + " cannot be checked: " + err.Error())
	} else if len(children) > 0 {
		w.Setup.Log.Warn("rows of "+sqlconn.ShortList(children)+" refer to rows that "+w.Target.String()+" lacks now",
			"hint", "replace the tables on both sides of the key in one copy, or delete these rows")
	}
}
