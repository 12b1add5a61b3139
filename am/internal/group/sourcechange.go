package group

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/tablerun"
)

// HasSchemaChanged reports whether a table has other columns or keys in the source than in its plan. A target asks that
// before it gives up a foreign key, which the source may just have dropped.
func (s *source) HasSchemaChanged(ctx context.Context) bool {
	return slices.ContainsFunc(s.tables, func(table *tablerun.Target) bool { return table.HasSourceChanged(ctx) })
}
