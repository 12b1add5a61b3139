package sqlmigrate

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// PlannedObjects returns what the table gets from its design. An existing table gets no defaults and identities, and
// only one of weft's gets keys and indexes.
func (m *Migrator) PlannedObjects() (list []inventory.Object) {
	p := m.Plan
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
	add(p.LoadsAnew(), inventory.Tables, "", "")
	add(p.LoadsAnew(), inventory.Keys, "primary key", t.Key...)
	for _, c := range t.Columns {
		add(p.LoadsAnew() || p.Alters, inventory.Columns, c.Name, "")
		add(p.LoadsAnew() && c.Default != "", inventory.Defaults, c.Name, "")
		add(p.LoadsAnew() && c.Identity != nil, inventory.Sequences, c.Name, "")
		add(p.LoadsAnew() && (c.IsCustom || strings.HasPrefix(c.Type, "enum(")), inventory.Enums, c.Name, "")
		add(p.LoadsAnew() && strings.Contains(c.Default, "ON UPDATE "), inventory.Timestamps, c.Name, "")
		add(p.LoadsAnew() && c.Generated != nil, inventory.Generated, c.Name, "")
		add(p.LoadsAnew() && c.IsGiven && c.Collation != "", inventory.Collations, c.Name, "")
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
			continue // the catalog has it, and rules are counted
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
