package hbase

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Remover = (*writer)(nil)

// Removes implements plugins.Remover.
func (w *writer) Removes() plugins.Removal {
	if !w.config.Truncate {
		return plugins.Removal{}
	}
	return plugins.Removal{Extent: plugins.RemovesAll, Key: "truncate"}
}

// CountRemoved implements plugins.Remover. HBase does not know the number of rows of a table.
func (w *writer) CountRemoved(context.Context, int64) (int64, error) {
	if !w.config.Truncate {
		return 0, nil
	}
	return -1, nil
}
