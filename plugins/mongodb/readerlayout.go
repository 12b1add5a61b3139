package mongodb

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. All fields are inside the document, also _id.
func (r *reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	paths := make([][]string, len(columns))
	for i, c := range columns {
		paths[i] = []string{documentColumn}
		isWhole := c.Name == documentColumn || c.Name == bsonColumn && c.Kind == plugins.KindBytes
		if !isWhole {
			paths[i] = append(paths[i], strings.Split(c.Name, ".")...)
		}
	}
	return []plugins.Layout{{Paths: paths}}, nil
}
