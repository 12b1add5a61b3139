package lake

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

// LedgerFolder is the Name of the Store with the ledger.
const LedgerFolder = ".weft-ledger"

// Store is a ledger.Store in a hidden folder of a table. Snapshots would expire. The remove_orphan_files of Spark skips such
// folders, but that of Trino does not.
type Store struct {
	Files Files
	Name  string
	// FindTable returns the location of the table; "" while it is missing.
	FindTable func(context.Context) (string, error)
	location  string // empty until the table is found
}

// Place implements ledger.Store.
func (s *Store) Place() string { return s.location }

// folder returns ledger.ErrNotPrepared while the table is missing.
func (s *Store) folder(ctx context.Context) (ledger.Folder, error) {
	isFirst := s.location == ""
	if isFirst {
		table, err := s.FindTable(ctx)
		if table == "" {
			return ledger.Folder{}, cmp.Or(err, ledger.ErrNotPrepared)
		}
		s.location = strings.TrimRight(table, "/") + "/" + s.Name
	}
	files, dir, err := s.Files.Resolve(ctx, s.location)
	if err != nil {
		return ledger.Folder{}, err
	}
	table, _ := fsys.Parse(s.location) // Resolve has accepted it
	table.Name = path.Dir(dir)
	folder := ledger.Folder{FS: files, Dir: dir, Table: table, Classify: filesource.Classed}
	if isFirst {
		folder.FollowTable(ctx)
	}
	return folder, nil
}

// Get implements ledger.Store.
func (s *Store) Get(ctx context.Context, name string) (string, int64, error) {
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
func (s *Store) Put(ctx context.Context, name, text string, revision int64) error {
	folder, err := s.folder(ctx)
	if err == nil && revision == 0 {
		err = folder.CheckStore(ctx)
	}
	if err != nil {
		return err
	}
	return folder.Put(ctx, name, text, revision)
}

// FindPerishable is ledger.Home.FindPerishable.
func (s *Store) FindPerishable(ctx context.Context) (*ledger.Perishable, error) {
	folder, err := s.folder(ctx)
	if errors.Is(err, ledger.ErrNotPrepared) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	names, err := folder.Names(ctx)
	return &ledger.Perishable{Names: names}, err
}
