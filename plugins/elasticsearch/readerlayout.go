package elasticsearch

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. All fields are inside _source.
func (r *reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	paths := make([][]string, len(columns))
	for i, c := range columns {
		switch {
		case c.Constant != nil:
		case c.Name == metaSource, c.Name == metaID, c.Name == metaIndex, c.Name == metaRouting:
			paths[i] = []string{c.Name}
		default:
			paths[i] = append([]string{metaSource}, strings.Split(c.Name, ".")...)
		}
	}
	return []plugins.Layout{{Paths: paths}}, nil
}
