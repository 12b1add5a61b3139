package hive

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/ledger"
)

var _ ledger.Keeper = (*writer)(nil)

// LedgerHome implements ledger.Keeper. The ledger is beside the folder of the table, and serves all its partitions.
func (w *writer) LedgerHome(ctx context.Context) (*ledger.Home, error) {
	if err := w.load(ctx); err != nil {
		return nil, w.unlessUnplanned(err)
	}
	folder := w.folder.Settings
	folder.Location = w.planned.Location
	if w.planned.IsStaged { // the folder of a transactional table belongs to Hive, so it is beside the staging tables
		folder.Location = w.planned.Location + "/" + w.fullName()
	}
	home, err := filetarget.Table{Target: filetarget.New(folder)}.LedgerHome(ctx)
	if err != nil {
		return nil, err
	}
	home.Part = w.folder.Partition
	if slices.ContainsFunc(w.planned.Static, func(value string) bool { return value != "" }) {
		home.Part = cmp.Or(w.folder.SyncScope, home.Part) // the rows may choose the other values
	}
	home.FollowsClock = w.config.PartitionType != ""
	home.IsRemoved = func(ctx context.Context) (bool, error) {
		name, err := w.FindMissing(ctx)
		return name != "", err
	}
	return home, nil
}
