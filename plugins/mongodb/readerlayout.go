package mongodb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. All fields are inside the document, also _id.
func (r *reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	paths := make([][]string, len(columns))
	for i, c := range columns {
		paths[i] = []string{documentColumn}
		if !isWholeDocument(c) {
			paths[i] = fieldpath.Parse(c.Name).Below(documentColumn)
		}
	}
	return []plugins.Layout{{Paths: paths}}, nil
}
