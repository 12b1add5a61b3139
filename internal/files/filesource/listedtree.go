package filesource

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// manyFolders is the number of subfolders from which one listing of the whole tree is worth its memory.
const manyFolders = 4

// listedTree is an object store that answers List from one listing of a tree, while that tree is searched.
type listedTree struct {
	fsys.FS
	lister  fsys.TreeLister
	folders map[string][]fsys.Info // nil outside a tree
}

// List implements fsys.Reader.
func (t *listedTree) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	if entries, ok := t.folders[dir]; ok {
		return entries, nil
	}
	return t.FS.List(ctx, dir)
}

// descend says that the caller will list the subfolders of dir, and all below them, until it calls done.
func descend(ctx context.Context, store fsys.FS, dir string, subfolders int) (done func(), _ error) {
	if w, ok := store.(*tableWatch); ok {
		store = w.FS
	}
	t, ok := store.(*listedTree)
	if !ok || t.folders != nil || subfolders < manyFolders {
		return func() {}, nil
	}
	folders, err := t.lister.ListTree(ctx, dir)
	if err != nil && !isOutage(ctx, err) {
		// The cause may lie in a folder that the search leaves out. If not, List meets it again.
		folders, err = map[string][]fsys.Info{}, nil
	}
	t.folders = folders
	return func() { t.folders = nil }, err
}

func isOutage(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, fsys.ErrUnavailable)
}
