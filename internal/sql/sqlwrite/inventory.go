package sqlwrite

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

var _ inventory.Lister = (*Mapper)(nil)

// Scope implements inventory.Lister.
func (m *Mapper) Scope(context.Context) (inventory.Scope, error) {
	unasked := map[inventory.Kind]string{inventory.Keys: sqlddl.WithIndexes, inventory.Indexes: sqlddl.WithIndexes, inventory.Defaults: sqlddl.WithDefaults,
		inventory.Sequences: sqlddl.WithIdentity, inventory.ForeignKeys: sqlddl.WithForeignKeys}
	maps.DeleteFunc(unasked, func(_ inventory.Kind, part string) bool { return m.Config.With(part) })
	return inventory.Scope{Database: m.endpoint.Targets[0].Database, Tables: []sqlconn.Table{m.Target}, Unasked: unasked}, nil
}

// ListObjects implements inventory.Lister.
func (m *Mapper) ListObjects(ctx context.Context, r inventory.Request) ([]inventory.Object, error) {
	if r.Part == inventory.Planned {
		return m.plannedObjects(), nil
	}
	s, err := m.connect(ctx)
	if err != nil || m.System.Inventory == nil {
		return nil, err
	}
	return m.System.Inventory(ctx, s.Query, r)
}

// plannedObjects returns what the table gets from its design. An existing table gets no defaults and identities, and
// only one of weft's gets keys and indexes.
func (m *Mapper) plannedObjects() (list []inventory.Object) {
	p := m.plan
	if p == nil {
		return nil
	}
	add := func(has bool, kind inventory.Kind, name string, details ...string) {
		for _, detail := range details {
			if has {
				list = append(list, inventory.Object{Kind: kind, Table: m.Target.Name, Name: name, Detail: detail})
			}
		}
	}
	t := p.Design
	add(p.loadsAnew(), inventory.Tables, "", "")
	add(p.loadsAnew(), inventory.Keys, "primary key", t.Key...)
	for _, c := range t.Columns {
		add(p.loadsAnew() || p.Alters, inventory.Columns, c.Name, "")
		add(p.loadsAnew() && c.Default != "", inventory.Defaults, c.Name, "")
		add(p.loadsAnew() && c.Identity != nil, inventory.Sequences, c.Name, "")
		add(p.loadsAnew() && (c.IsCustom || strings.HasPrefix(c.Type, "enum(")), inventory.Enums, c.Name, "")
		add(p.loadsAnew() && strings.Contains(c.Default, "ON UPDATE "), inventory.Timestamps, c.Name, "")
		add(p.loadsAnew() && c.Generated != nil, inventory.Generated, c.Name, "")
		add(p.loadsAnew() && c.IsGiven && c.Collation != "", inventory.Collations, c.Name, "")
	}
	if p.Made == nil {
		return list
	}
	for _, index := range t.Indexes {
		add(index.Unique, inventory.Keys, "planned "+index.Name, sqlddl.ColumnsOf(index)...)
		add(!index.Unique, inventory.Indexes, "planned "+index.Name, sqlddl.ColumnsOf(index)...)
		add(index.Deferral != "", inventory.Deferred, "planned "+index.Name, sqlddl.ColumnsOf(index)...)
	}
	for _, r := range t.Rules {
		if p.Known != nil && p.Known.Design != nil && slices.ContainsFunc(p.Known.Design.Rules, func(old sqlddl.Rule) bool { return old.Name == r.Name }) {
			continue // the catalogue has it, and rules are counted
		}
		add(r.Kind == sqlddl.RuleCheck, inventory.Checks, r.Name, "")
		add(r.ComparesRows(), inventory.Keys, r.Name, "")
		add(r.Kind == sqlddl.RuleIndex && !r.Unique, inventory.Indexes, r.Name, "")
	}
	for _, k := range t.ForeignKeys {
		add(true, inventory.ForeignKeys, "planned "+k.Name, k.Columns...)
		add(k.Deferral != "", inventory.Deferred, "planned "+k.Name, k.Columns...)
	}
	return list
}
