package clickhouse

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. A DEFAULT counts as generated, because it may read other columns.
func (r *reader) columnLayouts(ctx context.Context, _ []plugins.Column) ([]plugins.Layout, error) {
	layout := plugins.Layout{Query: r.config.Query, PicksByName: len(r.config.Column.names()) > 0}
	if layout.Query != "" {
		return []plugins.Layout{layout}, nil
	}
	t, err := r.findTable(ctx, r.Table)
	if err != nil {
		return nil, err
	}
	if t != nil && strings.HasSuffix(t.engine, "View") {
		layout.Query = t.definition
	}
	all, err := r.describe(ctx, r.from())
	layout.Generated = map[string]string{}
	for _, c := range all {
		if c.expression != "" {
			layout.Generated[c.name] = c.expression
		}
	}
	return []plugins.Layout{layout}, err
}
