package ledger

import (
	"context"
	"errors"
	"path"
)

// releasedFilesOf names the files in which weft 0.7.0 has kept a text.
func (f *TableFolder) releasedFilesOf(name string) textFiles {
	files := f.filesOf(name)
	if name == headName {
		files.skips = isMark
	}
	return files
}

// moveReleased moves the texts of weft 0.7.0 to the place that the mark names. They keep their revisions, so any number of
// runs can do that at the same time.
func (f *TableFolder) moveReleased(ctx context.Context, found layout) error {
	for _, name := range found.released {
		old := f.releasedFilesOf(name)
		text, revision, err := f.read(ctx, old)
		if revision > 0 && err == nil {
			err = f.write(ctx, f.filesIn(found.texts, name), text, revision)
		}
		if err != nil && !errors.Is(err, ErrChanged) { // ErrChanged says that another run has moved it
			return err
		}
		entries, err := f.list(ctx, old.dir)
		if err != nil {
			return err
		}
		for _, e := range entries {
			if old.skips == nil || !old.skips(e) {
				_ = f.FS.Remove(ctx, path.Join(old.dir, e.Name)) // the next writer tries again
			}
		}
		if name != headName {
			_ = f.FS.Remove(ctx, old.dir) // the same
		}
	}
	return nil
}
