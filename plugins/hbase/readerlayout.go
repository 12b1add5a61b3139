package hbase

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. A cell is inside its family.
func (r *reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	if r.versions != nil { // one column has all values
		return nil, nil
	}
	paths := make([][]string, len(columns))
	for i, f := range r.config.fields {
		switch {
		case f.constant != nil:
		case f.isRowKey():
			paths[i] = []string{rowKeyName}
		case f.cell.IsFamily():
			paths[i] = []string{f.cell.String()}
		default:
			paths[i] = []string{f.cell.WholeFamily().String(), f.cell.Qualifier()}
		}
	}
	return []plugins.Layout{{Paths: paths}}, nil
}
