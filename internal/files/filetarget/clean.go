package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Cleaner = (*Target)(nil)

// Leftovers implements plugins.Cleaner. It returns the folder of the run if that holds files which an
// overwrite replaced. On an object store it may hold the records of uploads that a fenced attempt began after the end.
func (t *Target) Leftovers(ctx context.Context, ops []plugins.Op) ([]plugins.Leftover, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	var found []plugins.Leftover
	dirs := t.backupFolders(ops)
	if t.store != nil {
		dirs = append(dirs, t.uploadStaging())
	}
	for _, dir := range dirs {
		usage, err := fsys.Measure(ctx, t.fs, dir)
		if errors.Is(err, errNotExist) {
			continue
		}
		if err != nil {
			return nil, filesource.Classed("look for replaced files", err)
		}
		entries, err := t.fs.List(ctx, dir)
		if err != nil {
			return nil, filesource.Classed("look for replaced files", err)
		}
		for _, e := range entries {
			if e.Name != replacedName && t.store == nil {
				return nil, fmt.Errorf("%s holds %s, which no committed run leaves", t.location(dir), e.Name)
			}
		}
		found = append(found, plugins.Leftover{Path: dir, Files: usage.Files, Bytes: usage.Bytes, Changed: usage.Changed})
	}
	return found, nil
}

// Clean implements plugins.Cleaner.
func (t *Target) Clean(ctx context.Context, ops []plugins.Op) error {
	found, err := t.Leftovers(ctx, ops)
	if err != nil {
		return err
	}
	if t.store != nil {
		if err := t.discardUploads(ctx, t.uploadStaging(), nil); err != nil {
			return filesource.Classed("abort abandoned uploads", err)
		}
	}
	for _, l := range found {
		if err := t.fs.RemoveAll(ctx, l.Path); err != nil {
			return filesource.Classed("remove replaced files", err)
		}
	}
	return nil
}

// backupFolders returns the folders of the run into which the commit plan moves old files.
func (t *Target) backupFolders(ops []plugins.Op) []string {
	var dirs []string
	for _, dir := range slices.Compact([]string{t.inside(), t.beside()}) {
		for _, op := range ops {
			var s step
			if op.Do == doMkdir && json.Unmarshal(op.Data, &s) == nil && s.To == path.Join(dir, replacedName) {
				if t.store != nil { // a later run with this id may have its records beside it
					dir = s.To
				}
				dirs = append(dirs, dir)
				break
			}
		}
	}
	return dirs
}
