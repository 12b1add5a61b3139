package iceberg

import (
	"context"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ScratchTarget = (*writer)(nil)

// Scratch implements plugins.ScratchTarget. A catalog drops only its entry. The files of the table stay unless their folder
// has the mark, because a catalog may give several tables one location.
func (w *writer) Scratch(_ context.Context, mark string) (func(context.Context) error, error) {
	return func(ctx context.Context) error {
		m, err := w.catalog.load(ctx)
		if m == nil {
			return err
		}
		files, dir, err := w.Resolve(ctx, strings.TrimRight(m.Location, "/"))
		if err != nil {
			return err
		}
		if err := w.catalog.drop(ctx); err != nil || !strings.Contains(path.Base(dir), mark) {
			return err
		}
		return filesource.Classed("remove "+m.Location, files.RemoveAll(ctx, dir))
	}, nil
}
