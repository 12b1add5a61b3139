package sqlwrite

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
)

const keptOldRowsHint = "the table has its old rows; replace the tables on both sides of the key in one copy"

// ReplaceRows gives the target the rows of the staging table. A run with one table keeps the old rows if a foreign key
// would not hold.
func (w *Writer) ReplaceRows(ctx context.Context, s sqldb.Session) error {
	p, err := w.Migrator.LoadPlan()
	if err != nil {
		return err
	}
	if p.Rebuilds() {
		return w.Migrator.Rebuild(ctx, s)
	}
	staging, replaced := w.StagingTables()
	why, err := w.whyInPlace(ctx, s, p)
	if err != nil {
		return err
	}
	keepsSnapshots, err := w.keepsSnapshots(ctx, s)
	if err != nil {
		return err
	}
	if keepsSnapshots {
		why = cmp.Or(why, "a reader with an older snapshot may need its old rows")
	}
	markApplied := func() error { return w.DB.MarkApplied(ctx, s) }
	if why == "" {
		swap := func(last func() error) error {
			return w.DB.PatientlyOn(ctx, s, func() error { return w.System.Swap(ctx, s, w.Target, staging, replaced, last) })
		}
		if w.swapsWithBlockingKeys() {
			return w.swapWithBlockingKeys(ctx, s, swap, markApplied)
		}
		err := swap(markApplied)
		unsafe, isUnsafe := errors.AsType[*sqldb.UnsafeSwapError](err)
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
	refill := sqldb.Refill{Target: w.Target, Staging: staging, Columns: w.System.QuoteAll(t.WritableNames()), KeepsSnapshots: keepsSnapshots}
	refill.Approve = func() error { return w.approveTarget(ctx, s, t) }
	refill.Check = func() error {
		if err := markApplied(); err != nil || w.Setup.Table != "" {
			return err
		}
		return w.DB.CheckForeignKeys(ctx, s, keptOldRowsHint)
	}
	return w.DB.PatientlyOn(ctx, s, func() error { return w.System.Refiller.Refill(ctx, s, refill) })
}

// keepsSnapshots reports whether the old rows must go by DELETE, so that a reader with an older snapshot still sees them.
func (w *Writer) keepsSnapshots(ctx context.Context, s sqldb.Session) (bool, error) {
	if !w.MayRefill() || w.Config.KeepSnapshots || w.System.FindOlderSnapshot == nil {
		return w.MayRefill() && w.Config.KeepSnapshots, nil
	}
	return w.System.FindOlderSnapshot(ctx, s, w.Target, w.LoadTable())
}

// whyInPlace says why no swap is tried; "" if one is. A swap would lose foreign keys, and the partitions and options of a
// table that has the exact form of its source. p may be nil.
func (w *Writer) whyInPlace(ctx context.Context, s sqldb.Session, p *sqlmigrate.Plan) (string, error) {
	if !w.MayRefill() {
		return "", nil
	}
	if p.IsPartitioned() || p.IsExact() && !p.Creates {
		return "it has the exact form of its source", nil
	}
	isLinked, err := w.DB.IsLinked(ctx, s)
	if err == nil && !isLinked && w.MayHideForeignKeys() {
		isLinked, err = w.System.Linker.HasAnyKey(ctx, s, w.Target)
	}
	if err != nil || !isLinked {
		return "", err
	}
	return "foreign keys link it to other tables", nil
}

// CheckRefilled checks the foreign keys of a table when all tables of its run have their new rows.
func (w *Writer) CheckRefilled(ctx context.Context) error {
	// A group is checked before its commit. Only a server whose keys were dropped meanwhile must validate them.
	if !w.MayRefill() || w.SyncsInGroups() && !w.System.Linker.KeysOffBlocks {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	return w.DB.CheckForeignKeys(ctx, s, "")
}

func (w *Writer) mayOrphan() bool { return w.Config.ReplacesTable() && w.System.Parents.Orphans != nil }

// WarnOfOrphans names the tables whose rows lack their parents in the replaced table. They may have lacked them before, or
// in the source, so the run does not fail.
func (w *Writer) WarnOfOrphans(ctx context.Context) {
	if !w.mayOrphan() {
		return
	}
	var children []string
	s, err := w.DB.Connect(ctx)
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
