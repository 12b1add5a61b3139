package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// SyncSteps are what a sync adds to a load through a staging table. Package sqlsync has them.
type SyncSteps interface {
	// PlanComparison decides whether the table is compared or replaced. t is the table as the first row will find it.
	PlanComparison(ctx context.Context, t *sqldb.Table, target []plugins.Column) ([]plugins.Finding, error)
	// ReadsOnlyChanges reports whether the run is a sync by a column or by a log.
	ReadsOnlyChanges() bool
	// OpenComparer returns the Comparer of an attempt; nil if all its rows are staged.
	OpenComparer(ctx context.Context, l *Load) (Comparer, error)
	// PlanChanges counts the changes, and returns the operation that applies them. The target still has its old rows.
	PlanChanges(ctx context.Context, s sqldb.Session, units []plugins.Manifest) (plugins.Op, error)
	// ApplyChanges does that operation. It may be repeated.
	ApplyChanges(ctx context.Context, s sqldb.Session, op plugins.Op) error
}

// Comparer keeps the rows out of the staging table that the target already has.
type Comparer interface {
	// Differing returns those of some rows that the target lacks, or has with other values.
	Differing(ctx context.Context, b *plugins.Batch, rows []int32) ([]int32, error)
	// NoteRows gives the engine the keys of the last batch, without those of the refused rows.
	NoteRows(isRefused func(row int) bool)
	Close()
}

// UseSyncSteps must precede Map and Open in a job that syncs.
func (w *Writer) UseSyncSteps(steps SyncSteps) { w.sync = steps }

func (w *Writer) readsOnlyChanges() bool { return w.Config.Syncs() && w.sync.ReadsOnlyChanges() }

// openComparer prepares the comparison of the open attempt, if its run has one.
func (w *Writer) openComparer(ctx context.Context) (err error) {
	w.closeComparer()
	if !w.Config.Syncs() {
		return nil
	}
	w.comparer, err = w.sync.OpenComparer(ctx, w.load)
	if w.comparer != nil {
		w.sampler = nil // the staging table lacks most rows, so a sample of them would prove nothing
	}
	return err
}

func (w *Writer) closeComparer() {
	if w.comparer != nil {
		w.comparer.Close()
	}
	w.comparer = nil
}
