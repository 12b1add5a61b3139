package sqlmigrate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// findLosses names what the owner has added to the table, and what a rebuild cannot keep. It also returns the foreign keys
// that a rebuild must drop first.
func (m *Migrator) findLosses(ctx context.Context) (losses []string, keys sqlcatalog.ForeignKeys, _ error) {
	rebuilder := m.System.Rebuilder
	if rebuilder.FindLoss != nil {
		part, err := rebuilder.FindLoss(ctx, m.db.Session(), m.Target)
		if err != nil {
			return nil, nil, err
		}
		if part != "" {
			losses = append(losses, part)
		}
	}
	own, foreign, err := m.db.ForeignKeysByOwner(ctx, sqldb.AnyForeignKey)
	if err != nil {
		return nil, nil, err
	}
	if rebuilder.KeepsForeignKeys {
		foreign = nil
	}
	for _, l := range foreign {
		losses = append(losses, fmt.Sprintf("the foreign key %s of %s", l.Name, l.Child.Name))
	}
	defaults, err := m.findLostDefaults(ctx)
	return append(losses, defaults...), slices.Concat(own, foreign), err
}

// findLostDefaults names the defaults of the owner whose columns get another kind of type in the planned rebuild.
func (m *Migrator) findLostDefaults(ctx context.Context) (losses []string, _ error) {
	if !m.Plan.Rebuilds() {
		return nil, nil
	}
	cr := m.creatorOn(m.db.Session())
	have, err := cr.Inspect(ctx, m.Target)
	if err != nil {
		return nil, err
	}
	for _, old := range have.Columns {
		if m.Plan.hasStep(schemachange.Retype, old.Name) && m.Plan.hasOwnersDefault(old) && !keepsDefault(cr.Dialect, old, *m.Plan.Design.Column(old.Name)) {
			losses = append(losses, fmt.Sprintf("the default of column %q", old.Name))
		}
	}
	return losses, nil
}

// hasOwnersDefault reports whether a column of the table has a default, although weft has given it none and wants none.
func (p *Plan) hasOwnersDefault(c sqlddl.Column) bool {
	isPlain := func(design *sqlddl.Table) bool {
		designed := design.Column(c.Name)
		return designed == nil || designed.Default == "" && designed.Identity == nil && designed.Generated == nil
	}
	hasDefault := c.Default != "" && !strings.HasPrefix(strings.ToUpper(c.Default), "NULL") && c.Generated == nil && c.Identity == nil
	return hasDefault && isPlain(p.Design) && isPlain(p.Known.Design)
}

// keepsDefault reports whether the default of a column also suits its next type.
func keepsDefault(d sqlddl.Dialect, old, next sqlddl.Column) bool {
	return d.Parse(old.ValueType()).Kind == d.Parse(next.ValueType()).Kind
}

// WithLosses completes a hint that advises a rebuild with what that would drop. Any other hint stays as it is, and so does
// one whose table cannot be looked up.
func (m *Migrator) WithLosses(ctx context.Context, hint plugins.Advice) plugins.Advice {
	if !remedy.Offers(hint, remedy.Rebuild) || m.System.Rebuilder == nil || m.db.Session() == nil {
		return hint
	}
	losses, _, err := m.findLosses(ctx)
	if len(losses) == 0 || err != nil {
		return hint
	}
	return remedy.Hint("%s. A rebuild drops %s", hint, strings.Join(losses, ", "))
}
