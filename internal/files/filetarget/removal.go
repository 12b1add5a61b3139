package filetarget

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Remover = (*Target)(nil)

// Removes implements plugins.Remover.
func (t *Target) Removes() plugins.Removal {
	if t.Mode != Overwrite {
		return plugins.Removal{}
	}
	return plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}
}

// CountRemoved implements plugins.Remover. It counts the files that are not empty.
func (t *Target) CountRemoved(ctx context.Context, _ int64) (n int64, err error) {
	if t.Mode != Overwrite {
		return 0, nil
	}
	if err := t.openFS(ctx); err != nil {
		return 0, err
	}
	files, _, err := t.listExisting(ctx)
	for _, f := range files {
		if f.Size > 0 {
			n++
		}
	}
	return n, err
}
