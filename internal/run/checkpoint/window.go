package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Names in the folder of a run that reads the log of its source.
const (
	windowName = "window.json"
	spoolName  = "spool"
)

// PutWindow stores the window once. On fs.ErrExist, use the one that another generation has stored.
func (f Folder) PutWindow(ctx context.Context, w *changelog.Window) error {
	if err := f.raiseFormatTo(ctx, logFormat); err != nil {
		return err
	}
	return f.putNew(ctx, windowName, w)
}

// Window returns the window; fs.ErrNotExist if there is none yet.
func (f Folder) Window(ctx context.Context) (*changelog.Window, error) {
	return get[changelog.Window](ctx, f, windowName)
}

// RemoveWindow makes the next master read the log again.
func (f Folder) RemoveWindow(ctx context.Context) error {
	return ignoreAbsent(f.FS.Remove(ctx, path.Join(f.Dir, windowName)))
}

// WithSpool returns a copy of the job of this run whose readers find its spool.
func (f Folder) WithSpool(spec *job.Spec) *job.Spec {
	own := *spec
	own.Spool = changelog.Spool{FS: f.FS, Dir: path.Join(f.Dir, spoolName), Key: spec.Key}
	return &own
}
