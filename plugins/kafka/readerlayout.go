package kafka

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. All fields are inside the value of the record.
func (r *reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	paths := make([][]string, len(columns))
	for i, c := range columns {
		switch {
		case r.config.hasRowsOfTables():
			paths[i] = strings.Split(c.Name, ".")
		case isOfRecord(c):
			paths[i] = []string{c.Name}
		case r.config.Format != formatText:
			paths[i] = fieldpath.Parse(c.Name).Below(valueColumn)
		default:
			paths[i] = []string{valueColumn, c.Name}
		}
	}
	return []plugins.Layout{{Paths: paths}}, nil
}
