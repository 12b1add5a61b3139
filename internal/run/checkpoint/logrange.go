package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Names in the folder of a run that reads the log of its source.
const (
	logRangeName = "window.json"
	spoolName    = "spool"
)

// PutLogRange stores the log range once. On fs.ErrExist, use the one that another generation has stored.
func (f Folder) PutLogRange(ctx context.Context, w *changelog.LogRange) error {
	return f.putNew(ctx, logRangeName, w)
}

// LogRange returns the log range; fs.ErrNotExist if there is none yet.
func (f Folder) LogRange(ctx context.Context) (*changelog.LogRange, error) {
	return get[changelog.LogRange](ctx, f, logRangeName)
}

// RemoveLogRange makes the next master read the log again.
func (f Folder) RemoveLogRange(ctx context.Context) error {
	return ignoreAbsent(f.FS.Remove(ctx, path.Join(f.Dir, logRangeName)))
}

// WithSpool returns a copy of the job of this run whose readers find its spool.
func (f Folder) WithSpool(spec *job.Spec) *job.Spec {
	own := *spec
	own.Spool = changelog.Spool{FS: f.FS, Dir: path.Join(f.Dir, spoolName), Key: spec.Key}
	return &own
}
