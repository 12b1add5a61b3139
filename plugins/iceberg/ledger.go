package iceberg

import (
	"cmp"
	"context"
	"errors"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
)

var _ ledger.Keeper = (*writer)(nil)

// LedgerHome implements ledger.Keeper.
func (w *writer) LedgerHome(context.Context) (*ledger.Home, error) {
	store := &ledgerStore{writer: w}
	return &ledger.Home{Store: store, CommitsLate: true, FindRolledBack: store.findRolledBack}, nil
}

// ledgerStore is a hidden folder in the location of the table. Snapshots would expire, and remove_orphan_files skips
// hidden names. The keys that a catalog gives out reach only that location.
type ledgerStore struct {
	writer   *writer
	location string    // empty until the table is found
	table    *metadata // nil until then
}

// Place implements ledger.Store.
func (s *ledgerStore) Place() string { return s.location }

// folder returns ledger.ErrNotPrepared while the table is missing.
func (s *ledgerStore) folder(ctx context.Context) (ledger.Folder, error) {
	isFirst := s.location == ""
	if isFirst {
		m, err := s.writer.catalog.load(ctx)
		if m == nil {
			return ledger.Folder{}, cmp.Or(err, ledger.ErrNotPrepared)
		}
		s.location = strings.TrimRight(m.Location, "/") + "/.weft-ledger"
		s.table = m
	}
	files, dir, err := s.writer.locate(ctx, s.location)
	if err != nil {
		return ledger.Folder{}, err
	}
	table, _ := fsys.Parse(s.location) // locate has accepted it
	table.Name = path.Dir(dir)
	folder := ledger.Folder{FS: files, Dir: dir, Table: table, Classify: filesource.Classed}
	if isFirst {
		folder.FollowTable(ctx)
	}
	return folder, nil
}

// Get implements ledger.Store.
func (s *ledgerStore) Get(ctx context.Context, name string) (string, int64, error) {
	folder, err := s.folder(ctx)
	if errors.Is(err, ledger.ErrNotPrepared) {
		return "", 0, nil
	}
	if err != nil {
		return "", 0, err
	}
	return folder.Get(ctx, name)
}

// Put implements ledger.Store.
func (s *ledgerStore) Put(ctx context.Context, name, text string, revision int64) error {
	folder, err := s.folder(ctx)
	if err == nil && revision == 0 {
		err = folder.CheckStore(ctx)
	}
	if err != nil {
		return err
	}
	return folder.Put(ctx, name, text, revision)
}
