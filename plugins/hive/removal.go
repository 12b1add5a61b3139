package hive

import (
	"context"

	"github.com/weft-hadoop/weft/internal/filetarget"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Remover = (*writer)(nil)

// Removes implements plugins.Remover. Before the table is known, a dynamic key counts only if the job names it.
func (w *writer) Removes() plugins.Removal {
	switch {
	case w.config.mode != filetarget.Overwrite:
		return plugins.Removal{}
	case len(w.config.keys) > len(w.config.static), w.planned != nil && w.planned.isDynamic():
		return plugins.Removal{Extent: plugins.RemovesPartitions, Key: "writeMode"}
	}
	return plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}
}

// CountRemoved implements plugins.Remover. With dynamic keys the rows decide what is removed.
func (w *writer) CountRemoved(ctx context.Context, most int64) (int64, error) {
	if w.config.mode != filetarget.Overwrite {
		return 0, nil
	}
	if err := w.load(ctx); err != nil || w.planned.IsNew {
		return 0, err
	}
	if w.planned.isDynamic() {
		return -1, nil
	}
	change, err := w.foretell(ctx)
	if err != nil || !change.Replaces {
		return 0, err
	}
	folder := w.folder.Settings
	folder.Location = change.Location
	return filetarget.New(folder).CountRemoved(ctx, most)
}
