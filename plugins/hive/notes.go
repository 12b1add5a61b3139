package hive

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.NotebookUser = (*writer)(nil)

// The notes of a commit. A successor applies the commit plan from its beginning, but HiveServer2 changes what
// the earlier operations look for.
const (
	// notePlaced says that the operations on files and on the metastore are done.
	notePlaced = "placed"
	// noteInserted says that doInsert is done, so that its checkpoint table may be gone.
	noteInserted = "inserted"
)

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(notes plugins.Notebook) { w.notes = notes }

func (w *writer) note(ctx context.Context, name string) error {
	if err := w.notes.Add(ctx, name); !errors.Is(err, fs.ErrExist) {
		return filesource.Classed("write a note of the run", err)
	}
	return nil
}

func (w *writer) isNoted(ctx context.Context, name string) (bool, error) {
	there, err := w.notes.Has(ctx, name)
	return there, filesource.Classed("read a note of the run", err)
}

// isPlaced looks for notePlaced.
func (w *writer) isPlaced(ctx context.Context) (bool, error) {
	if !w.planned.IsStaged && len(w.config.PostSQL) == 0 {
		return false, nil
	}
	return w.isNoted(ctx, notePlaced)
}
