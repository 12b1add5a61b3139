package iceberg

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

func (t *table) resources() []plugins.Resource {
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: cmp.Or(t.URI, t.Warehouse, "iceberg"), Name: t.fullName()},
		Servers: t.servers(), Database: t.Database, Table: t.Table, Identify: t.identify}}
}

// identify includes the location, because a copy of the table's files keeps its UUID.
func (t *table) identify(ctx context.Context) (plugins.Site, error) {
	m, err := t.catalog.load(ctx)
	if m == nil {
		return plugins.Site{}, err
	}
	return plugins.Site{IDs: []string{m.UUID + " " + m.Location}}, err
}
