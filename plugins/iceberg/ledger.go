package iceberg

import (
	"context"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/ledger"
)

var _ ledger.Keeper = (*writer)(nil)

// LedgerHome implements ledger.Keeper.
func (w *writer) LedgerHome(context.Context) (*ledger.Home, error) {
	store := &ledgerStore{writer: w}
	store.Store = lake.Store{Files: w.Files, Name: lake.LedgerFolder, FindTable: store.findTable}
	return &ledger.Home{Store: store, CommitsLate: true, FindRolledBack: store.findRolledBack, FindPerishable: store.FindPerishable}, nil
}

// ledgerStore is in the location of the table, because the keys that a catalog gives out reach only that.
type ledgerStore struct {
	lake.Store
	writer *writer
	table  *metadata // nil until the table is found
}

func (s *ledgerStore) findTable(ctx context.Context) (location string, err error) {
	if s.table, err = s.writer.catalog.load(ctx); s.table == nil {
		return "", err
	}
	return s.table.Location, nil
}
