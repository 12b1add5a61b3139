package checkpoint

import (
	"context"
	"crypto/rand"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

const notesName = "notes"

// NoteReplayed says that the job of weft dirty --replay may have added dirty rows of the run to its target.
const NoteReplayed = "replay"

// Notebook returns the notes of the run's writer. Each is a file whose content does not matter.
func (f Folder) Notebook() plugins.Notebook { return notes{f} }

type notes struct{ folder Folder }

func (n notes) Path(name string) string { return path.Join(n.folder.Dir, notesName, name) }

func (n notes) Add(ctx context.Context, name string) error {
	if store, ok := fsys.AsObjectStore(n.folder.FS); ok {
		return store.PutOnce(ctx, n.Path(name), []byte(rand.Text()+"\n"))
	}
	if err := fsys.EnsureDir(ctx, n.folder.FS, n.Path(""), dirPerm); err != nil {
		return err
	}
	return fsys.WriteFileExclusive(ctx, n.folder.FS, n.Path(name), nil, filePerm)
}

func (n notes) Has(ctx context.Context, name string) (bool, error) {
	return fsys.Exists(ctx, n.folder.FS, n.Path(name))
}

func (n notes) Remove(ctx context.Context, name string) error {
	return ignoreAbsent(n.folder.FS.Remove(ctx, n.Path(name)))
}
