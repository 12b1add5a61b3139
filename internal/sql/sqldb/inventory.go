package sqldb

import (
	"context"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// Scope implements inventory.Lister.
func (db *Database) Scope(context.Context) (inventory.Scope, error) {
	unasked := map[inventory.Kind]string{inventory.Keys: sqlddl.WithIndexes, inventory.Indexes: sqlddl.WithIndexes, inventory.Defaults: sqlddl.WithDefaults,
		inventory.Sequences: sqlddl.WithIdentity, inventory.ForeignKeys: sqlddl.WithForeignKeys}
	maps.DeleteFunc(unasked, func(_ inventory.Kind, part string) bool { return db.Config.With(part) })
	return inventory.Scope{Database: db.Endpoint.Targets[0].Database, Tables: []sqlconn.Table{db.Target}, Unasked: unasked}, nil
}

// ListCatalog returns the objects that the catalog has now.
func (db *Database) ListCatalog(ctx context.Context, r inventory.Request) ([]inventory.Object, error) {
	s, err := db.Connect(ctx)
	if err != nil || db.System.Inventory == nil {
		return nil, err
	}
	return db.System.Inventory(ctx, s.Query, r)
}

// ListObjects implements inventory.Lister. It adds the triggers that MySQL has dropped for their suspension, because the
// target does not lack them.
func (db *Database) ListObjects(ctx context.Context, r inventory.Request) ([]inventory.Object, error) {
	list, err := db.ListCatalog(ctx, r)
	if err != nil || r.Part != inventory.Contents || db.System.Triggers == nil || db.System.Triggers.Lookup == nil {
		return list, err
	}
	suspended, err := db.Beside(sqlconn.Table{Schema: r.Schema}).Triggers().Suspended(ctx)
	for _, t := range suspended {
		if t.Kind == KindTrigger && (r.Table == "" || strings.EqualFold(r.Table, t.Table)) {
			list = append(list, inventory.Object{Kind: inventory.Triggers, Table: t.Table, Name: t.Name})
		}
	}
	return list, err
}
