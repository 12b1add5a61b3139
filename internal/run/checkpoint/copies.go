package checkpoint

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// copiesName is the folder with the records of a run's full copies. A later sync into their targets looks for them.
const copiesName = "copies"

// PutCopy stores the record of a copy in the folder of the whole run.
func (f Folder) PutCopy(ctx context.Context, name, record string) error {
	if parent, ok := f.Parent(); ok {
		f = parent
	}
	f.Dir = path.Join(f.Dir, copiesName)
	if err := f.put(ctx, name+".json", json.RawMessage(record)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := fsys.EnsureDir(ctx, f.FS, f.Dir, dirPerm); err != nil { // only the first table of a run needs that
		return err
	}
	return f.put(ctx, name+".json", json.RawMessage(record))
}

// maxSearchedRuns limits FindCopy, which asks the file system once for each run.
const maxSearchedRuns = 1000

// FindCopy returns the newest record of that name; "" if no recent run has one.
func (r Root) FindCopy(ctx context.Context, name string) (string, error) {
	runs, err := r.FS.List(ctx, path.Join(r.Dir, runsName))
	if err != nil {
		return "", ignoreAbsent(err)
	}
	slices.SortFunc(runs, func(a, b fsys.Info) int { // an object store has no times for folders
		return cmp.Or(b.ModTime.Compare(a.ModTime), strings.Compare(b.Name, a.Name))
	})
	for _, run := range runs[:min(len(runs), maxSearchedRuns)] {
		if !run.Dir {
			continue
		}
		record, err := fsys.ReadFile(ctx, r.FS, path.Join(r.Dir, runsName, run.Name, copiesName, name+".json"), maxFileBytes)
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			return string(record), err
		}
	}
	return "", nil
}
