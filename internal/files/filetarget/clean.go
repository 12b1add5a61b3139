package filetarget

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Cleaner = (*Target)(nil)

// Leftovers implements plugins.Cleaner. It returns the backup of the run, if that is still there.
// On an object store the folder of the run may hold the records of uploads that a fenced attempt began after the end.
func (t *Target) Leftovers(ctx context.Context, ops []plugins.Op) ([]plugins.Leftover, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	dirs, err := t.publisher().leftovers(ctx, ops)
	if err != nil {
		return nil, err
	}
	var found []plugins.Leftover
	for _, dir := range dirs {
		usage, err := fsys.Measure(ctx, t.fs, dir)
		if errors.Is(err, errNotExist) {
			continue
		}
		if err != nil {
			return nil, filesource.Classed("look for replaced files", err)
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
	if err := t.publisher().abortAbandoned(ctx); err != nil {
		return err
	}
	for _, l := range found {
		if err := t.fs.RemoveAll(ctx, l.Path); err != nil {
			return filesource.Classed("remove replaced files", err)
		}
		if l.Path == t.outside() {
			t.removeEmptyBackups(ctx)
		}
	}
	return nil
}

// Abort implements plugins.Committer.
func (t *Target) Abort(ctx context.Context) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	return filesource.Classed("abort", t.publisher().abort(ctx))
}

func (t *Target) removeIfEmpty(ctx context.Context, dir string) error {
	if err := t.fs.Remove(ctx, dir); !errors.Is(err, fsys.ErrNotEmpty) {
		return ignoreMissing(err)
	}
	return nil
}
