package cutover

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// This file refuses a target that keeps what its source has dropped. No sync can drop that after the mirror is closed.

// staleKind is the kind of the problem, and begins the kind of each item.
const staleKind = "stale"

// stalePart is a table, a column or another object that weft has made, and that the source has lost.
type stalePart struct {
	catalogues.Item
	// keptBecause says why --prune does not drop the part; "" if it does.
	keptBecause string
}

func newStalePart(kinds, name, keptBecause string) stalePart {
	return stalePart{catalogues.Item{Kind: staleKind + " " + kinds, Name: name, Reason: "the source has dropped it"}, keptBecause}
}

// checkStale follows checkSchema, which has read the catalogs.
func (c *cutover) checkStale(ctx context.Context) error {
	parts, err := c.findStale(ctx)
	if err != nil {
		return err
	}
	if c.listings != nil {
		objects, err := c.listings.Stale(ctx)
		if err != nil {
			return err
		}
		for _, o := range objects {
			parts = append(parts, newStalePart(o.Plural(), o.Name, o.Reason))
		}
	}
	c.refuseStale(parts)
	return nil
}

// refuseStale adds a problem for the parts that only lack --prune, and notes for the others.
func (c *cutover) refuseStale(parts []stalePart) {
	const prefix = "the target keeps what the source has dropped: "
	var droppable []catalogues.Item
	var reasons []string
	kept := map[string][]catalogues.Item{}
	for _, part := range parts {
		if part.keptBecause == "" {
			droppable = append(droppable, part.Item)
			continue
		}
		if kept[part.keptBecause] == nil {
			reasons = append(reasons, part.keptBecause)
		}
		kept[part.keptBecause] = append(kept[part.keptBecause], part.Item)
	}
	for _, why := range reasons {
		c.report.noteOnce(Finding{Kind: staleKind, Text: prefix + missingText(kept[why]), Hint: "--prune does not drop that, because " + why})
	}
	switch {
	case droppable == nil:
	case !c.spec.Setting.Prune:
		c.report.Missing = append(c.report.Missing, droppable...)
		c.refuseItems(staleKind, droppable, prefix, "add --prune, which drops them. It cannot do that after the cut-over", "keeps them")
	case c.last == nil:
		c.report.noteOnce(Finding{Kind: staleKind, Text: "the cut-over will drop " + missingText(droppable)})
	default:
		c.report.noteOnce(Finding{Kind: staleKind, Text: prefix + missingText(droppable), Hint: "--prune has left that. Drop it in the target"})
	}
}

// checkPrune precedes the first sync. It refuses a --prune that would drop a table or a column which the user asks to keep.
func (c *cutover) checkPrune(ctx context.Context) error {
	namesStale := func(word string) bool { return strings.HasPrefix(word, staleKind) }
	if !c.spec.Setting.Prune || len(c.AcceptedObjects) == 0 && !slices.ContainsFunc(c.Accepted, namesStale) {
		return nil
	}
	parts, err := c.findStale(ctx)
	c.refusePruneOfAccepted(parts)
	return err
}

// refusePruneOfAccepted ignores AllKinds, which names no part.
func (c *cutover) refusePruneOfAccepted(parts []stalePart) {
	var accepted []catalogues.Item
	for _, part := range parts {
		namesKind := func(word string) bool { return word == staleKind || word == narrowWord(part.Item) }
		if part.keptBecause == "" && (slices.Contains(c.AcceptedObjects, part.Name) || slices.ContainsFunc(c.Accepted, namesKind)) {
			accepted = append(accepted, part.Item)
		}
	}
	if accepted != nil {
		c.report.Problems = append(c.report.Problems, Finding{Kind: staleKind, Text: "--prune would drop what you have accepted: " + missingText(accepted),
			Hint: "to keep them, leave --prune out. To drop them, do not accept them"})
	}
}

// checkMassDrop is for a dry run. The sync of the cut-over would refuse to drop most tables.
func (c *cutover) checkMassDrop(ctx context.Context) error {
	if !c.spec.Setting.Prune {
		return nil
	}
	vanished, err := c.findVanished(ctx)
	if err != nil {
		return err
	}
	if refusal := tables.RefuseMassDrop(vanished, c.list); refusal != nil {
		c.report.refuseFor(staleKind, "", refusal)
	}
	return nil
}

// findStale returns the stale tables and columns, whether or not a sync has met their loss.
func (c *cutover) findStale(ctx context.Context) ([]stalePart, error) {
	parts, err := c.findStaleTables(ctx)
	if err != nil {
		return nil, err
	}
	columns, err := c.findStaleColumns(ctx)
	return append(parts, columns...), err
}

func (c *cutover) findVanished(ctx context.Context) ([]tables.Vanished, error) {
	if c.list == nil {
		return nil, nil
	}
	return tables.FindVanished(ctx, c.tableOptions(), c.list)
}

func (c *cutover) tableOptions() tables.Options {
	return tables.Options{Spec: c.spec, Run: runName, Registry: c.Registry, Log: c.Log}
}

// findStaleTables takes those of the last sync, because a second search would add to the downtime.
func (c *cutover) findStaleTables(ctx context.Context) (parts []stalePart, err error) {
	var found job.StaleTargets
	if c.last != nil {
		found = c.last.StaleTargets
	} else {
		var vanished []tables.Vanished
		vanished, err = c.findVanished(ctx)
		found = tables.StaleTargets(vanished, func(tables.Vanished) bool { return false })
	}
	for _, t := range found.StaleTables {
		parts = append(parts, newStalePart("tables", t.Target, t.KeptBecause))
	}
	return parts, err
}

// findStaleColumns looks only at the tables that weft has created, because --prune changes no other.
func (c *cutover) findStaleColumns(ctx context.Context) (parts []stalePart, _ error) {
	designs, err := c.readList(ctx, sqldb.CreatedTable)
	if err != nil {
		return nil, err
	}
	dropped, err := c.findDroppedColumns(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range c.tables {
		var made *sqlddl.Made
		if json.Unmarshal([]byte(designs[t.target]), &made) != nil { // a sync reports a damaged design
			continue
		}
		unmet := designedColumns(made, dropped[t.spec.TableName()])
		if made.StaleColumns() == nil && unmet == nil {
			continue
		}
		err := c.withDatabaseOf(t, func(database *sqldb.Database) error {
			var keptBecause string
			if policy := database.Config.SchemaChange; policy == sqlddl.ChangeIgnore || policy == sqlddl.ChangeFail {
				keptBecause = "schemaChange is " + policy
			}
			columns, err := database.StaleColumns(ctx)
			for _, name := range append(columns, unmet...) {
				parts = append(parts, newStalePart("columns", t.name+"."+name, keptBecause))
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// findDroppedColumns returns the columns whose loss no sync has met yet, by the names of their tables in the run. Only
// the position in a log tells which columns the source had.
func (c *cutover) findDroppedColumns(ctx context.Context) (map[string][]string, error) {
	if c.last != nil || c.byLog == nil || !slices.ContainsFunc(c.tables, table.hasPosition) {
		return nil, nil
	}
	dropped, err := c.byLog.DroppedColumns(ctx, c.positions())
	if plugins.ClassOf(err) != plugins.Transient && ctx.Err() == nil { // the check of the log says better what is wrong with it
		err = nil
	}
	return dropped, err
}

// designedColumns returns the target's names of some columns of the source. It leaves out those that weft has not made.
func designedColumns(made *sqlddl.Made, inSource []string) (names []string) {
	if made == nil || made.Design == nil {
		return nil
	}
	for _, name := range inSource {
		if column := made.Design.Column(name); column != nil {
			names = append(names, column.Name)
		}
	}
	return names
}
