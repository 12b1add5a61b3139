package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Names in the folder of a run with many tables, and in the folder of each table.
const (
	tableListName = "tables.json"
	tablesName    = "tables"
	tableName     = "table.json"
)

// TableList is the plan of a run with many tables.
type TableList struct {
	Tables []job.Table `json:"tables"`
	// New and Vanished name the source tables that differ from those of the job's previous run.
	New      []string `json:"new,omitempty"`
	Vanished []string `json:"vanished,omitempty"`
	// Doubts has a warning for each table of a first run that may show a hidden column, by its name. It is not stored.
	Doubts map[string]plugins.Finding `json:"-"`
}

// PutTables stores the list once. On fs.ErrExist, use the list that another generation has stored.
func (f Folder) PutTables(ctx context.Context, list *TableList) error {
	if err := fsys.MkdirAll(ctx, f.FS, path.Join(f.Dir, tablesName), dirPerm); err != nil {
		return fmt.Errorf("create the folder of the tables: %w", err)
	}
	return f.putNew(ctx, tableListName, list)
}

// Tables returns the list; fs.ErrNotExist if there is none yet.
func (f Folder) Tables(ctx context.Context) (*TableList, error) {
	return get[TableList](ctx, f, tableListName)
}

// Table returns the folder of one table's run, whose id job.TableRun has made. It has no spec, key and format of
// its own.
func (f Folder) Table(run string) Folder {
	_, hash, _ := job.CutTableRun(run)
	return Folder{FS: f.FS, Dir: path.Join(f.Dir, tablesName, job.ID(hash))}
}

// TableRuns returns the ids of the tables' runs that have a folder. run is the id of this folder's run.
func (f Folder) TableRuns(ctx context.Context, run string) (ids []string, err error) {
	entries, err := f.FS.List(ctx, path.Join(f.Dir, tablesName))
	for _, e := range entries {
		if _, _, ok := job.CutTableRun(run + "~" + e.Name); ok && e.Dir {
			ids = append(ids, run+"~"+e.Name)
		}
	}
	return ids, ignoreAbsent(err)
}

// Parent returns the folder of the run that a table belongs to. For any other folder it returns f and false.
func (f Folder) Parent() (Folder, bool) {
	tables := path.Dir(f.Dir)
	if parent := path.Dir(tables); path.Base(tables) == tablesName && path.Base(path.Dir(parent)) == runsName {
		return Folder{FS: f.FS, Dir: parent}, true
	}
	return f, false
}

// CreateForTable creates the folder of a table's run, unless it exists.
func (f Folder) CreateForTable(ctx context.Context, t *job.Table) error {
	if f.IsOnObjectStore() { // there a folder exists by its first object
		return f.put(ctx, tableName, t)
	}
	if err := fsys.EnsureDir(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return fmt.Errorf("create run folder: %w", err)
	}
	return nil
}

// isUnusedTable reports whether the folder is that of a table, and its entries are only those of CreateForTable.
func (f Folder) isUnusedTable(entries []fsys.Info) bool {
	_, isTable := f.Parent()
	return isTable && !slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name != tableName })
}

// storedTable returns the table of a table's run; fs.ErrNotExist if it has not begun. A folder may have its own copy, as
// those on object stores do.
func (f Folder) storedTable(ctx context.Context, parent Folder) (*job.Table, error) {
	own, missing := get[job.Table](ctx, f, tableName)
	if !errors.Is(missing, fs.ErrNotExist) {
		return own, missing
	}
	if _, err := f.FS.Stat(ctx, f.Dir); err != nil {
		return nil, err
	}
	list, err := parent.Tables(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range list.Tables {
		if parent.Table(job.TableRun(path.Base(parent.Dir), t.Name)).Dir == f.Dir {
			return &t, nil
		}
	}
	return nil, missing
}

// specOfTable derives the spec of a table's run from that of its parent.
func (f Folder) specOfTable(ctx context.Context, parent Folder) (*job.Spec, error) {
	t, err := f.storedTable(ctx, parent)
	if err != nil {
		return nil, err
	}
	spec, err := parent.Spec(ctx)
	if err != nil {
		return nil, err
	}
	return spec.ForTable(*t)
}

// KnownTables returns the sorted names that PutKnownTables has stored last; nil if there are none.
func (r Root) KnownTables(ctx context.Context, name string) ([]string, error) {
	f, file := r.entryOf(knownTablesStore, name)
	names, err := getUnlessDamaged[[]string](ctx, f, file)
	if err != nil {
		return nil, ignoreAbsent(err)
	}
	return *names, nil
}

// PutKnownTables stores the sorted names of a job's source tables.
func (r Root) PutKnownTables(ctx context.Context, name string, tables []string) error {
	f, file := r.entryOf(knownTablesStore, name)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, tables)
}
