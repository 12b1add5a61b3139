package catalogues

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// compareObjects lets schemacopy name the missing objects beside the tables, if the job copies them. It knows more
// kinds, and why the target has refused one. A plan only leaves out those that the run will create.
func (c *comparison) compareObjects(ctx context.Context, copies []Copy) error {
	var tables []job.Table
	for _, one := range copies {
		if one.Spec.Table != nil {
			tables = append(tables, *one.Spec.Table)
		}
	}
	if len(tables) == 0 || !schemacopy.Applies(schemacopy.Options(c.Options), tables) {
		return nil
	}
	isPlan := slices.ContainsFunc(copies, func(one Copy) bool { return one.Planned != nil })
	c.missing = slices.DeleteFunc(c.missing, func(m missing) bool {
		switch m.kind {
		case inventory.Triggers, inventory.Events, inventory.Policies:
			return !isPlan
		case inventory.Tables: // schemacopy makes a table that has no values
			table := c.schemas[m.schema].source.table(m.table)
			return m.pair == nil && len(table[inventory.Columns]) == len(table[inventory.Generated])
		case inventory.Sequences:
			return m.table == ""
		case inventory.Partitions, inventory.Enums:
			return isPlan
		}
		return m.kind == inventory.Views || m.kind == inventory.Routines
	})
	if isPlan {
		return nil
	}
	if c.listings == nil {
		c.listings = schemacopy.NewListings(schemacopy.Options(c.Options), tables)
	}
	objects, err := c.listings.Missing(ctx)
	for _, o := range objects {
		switch item := ItemOf(o); {
		case o.Kind == job.LackUnknown:
			why := o.Reason
			if o.Name != "" {
				why = o.Name + ": " + why
			}
			c.lackUnknown(why)
		case !o.OfTables:
			c.missing = append(c.missing, missing{Item: item, place: place{kind: inventory.Kind(item.Kind)}, isExplained: true})
		}
	}
	return err
}

// ItemOf returns the item of an object that schemacopy has found missing.
func ItemOf(o schemacopy.Missing) Item {
	return Item{Kind: o.Plural(), Name: o.Name, Reason: o.Reason, SQL: o.SQL, AtCutover: o.AtCutover, Label: o.Label}
}

// markSuspended explains the triggers and events that a sync has taken out of the target until the cut-over.
func (c *comparison) markSuspended(ctx context.Context, copies []Copy) {
	mayBeSuspended := func(m missing) bool {
		return !m.isExplained && (m.kind == inventory.Triggers || m.kind == inventory.Events)
	}
	if !slices.ContainsFunc(c.missing, mayBeSuspended) {
		return
	}
	isRead, isSuspended := map[string]bool{"": true}, map[[2]string]bool{}
	for _, one := range copies {
		_ = targetdb.With(one.Spec, c.Registry, c.Run, c.Log, func(db *sqldb.Database) error { // without an answer they count as missing
			if isRead[db.Triggers().Schema()] {
				return nil
			}
			isRead[db.Triggers().Schema()] = true
			triggers, err := db.Triggers().Suspended(ctx)
			for _, t := range triggers {
				isSuspended[[2]string{t.Table, strings.ToLower(t.Name)}] = true
			}
			return err
		})
	}
	for i, m := range c.missing {
		table := ""
		if m.pair != nil {
			table = m.pair.target.Name
		}
		if mayBeSuspended(m) && isSuspended[[2]string{table, strings.ToLower(m.name)}] {
			c.missing[i].Reason, c.missing[i].AtCutover, c.missing[i].isExplained = "weft has suspended it in the target until the cut-over", true, true
		}
	}
}
