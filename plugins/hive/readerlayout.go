package hive

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts.
func (r *reader) columnLayouts(context.Context, []plugins.Column) ([]plugins.Layout, error) {
	return []plugins.Layout{{Query: r.config.Query, PicksByName: r.config.Column != nil}}, nil
}
