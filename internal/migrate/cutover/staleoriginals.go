package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// An original is a table of the old database that the way back syncs from another system. weft has not created it, so
// --prune drops neither the table nor its columns. This file refuses those that the new database has lost.

// staleOriginal is a table or a column that only the user may drop.
type staleOriginal struct {
	stalePart
	table sqlconn.Table
	// column is "" for a whole table.
	column string
	drop   []string
}

// isHeldBy reports whether a foreign key may keep the server from dropping the part.
func (o staleOriginal) isHeldBy(k sqlcatalog.ForeignKey) bool {
	isPart := func(t sqlconn.Table, columns []string) bool {
		return t.Name == o.table.Name && (o.table.Schema == "" || t.Schema == o.table.Schema) && (o.column == "" || slices.Contains(columns, o.column))
	}
	return isPart(k.Parent, k.References) || o.column != "" && isPart(k.Child, k.Columns)
}

// checkStaleOriginals keeps its statements out of the script, because they destroy rows.
func (c *cutover) checkStaleOriginals(ctx context.Context) error {
	if c.isOneSystem() {
		return nil
	}
	parts, err := c.findStaleOriginalTables(ctx)
	if err != nil {
		return err
	}
	columns, err := c.findStaleOriginalColumns(ctx)
	if parts = append(parts, columns...); err != nil || parts == nil {
		return err
	}
	var items []catalogues.Item
	for _, part := range parts {
		items = append(items, part.Item)
	}
	statements, err := c.dropStatements(ctx, slices.DeleteFunc(parts, func(o staleOriginal) bool { return c.accepts(o.Item) }))
	if err != nil {
		return err
	}
	c.report.Missing = append(c.report.Missing, items...)
	c.refuseItems(staleKind, items, "the old database keeps outdated rows or values of what the source has dropped or renamed: ",
		"weft has not created these tables, so --prune leaves them alone. Run in the target: "+strings.Join(statements, "; "), "keeps them, with their triggers")
	return nil
}

// dropStatements begins with the foreign keys that are in the way.
func (c *cutover) dropStatements(ctx context.Context, parts []staleOriginal) (statements []string, _ error) {
	err := c.withDatabase(func(database *sqldb.Database) error {
		d, err := database.ConnectDDL(ctx)
		if err != nil {
			return err
		}
		keys, err := database.ReadForeignKeys(ctx, database.Session())
		for _, k := range keys {
			if slices.ContainsFunc(parts, func(o staleOriginal) bool { return o.isHeldBy(k) }) {
				statements = append(statements, d.Dialect.DropForeignKey(k.Child, k.Name))
			}
		}
		return err
	})
	for _, part := range parts {
		statements = append(statements, part.drop...)
	}
	return statements, err
}

// findVanishedOriginals returns the originals whose table the source has lost, also those that the user has dropped since.
// records is the list of the synced tables.
func (c *cutover) findVanishedOriginals(ctx context.Context, records map[sqlconn.Table]string) ([]sqlconn.Table, error) {
	if c.list == nil || len(records) <= len(c.tables) {
		return nil, nil
	}
	originals := map[sqlconn.Table]string{}
	for table, text := range records {
		// The record of a newer weft belongs to another job.
		if stored, err := tablesync.StandingOf(text, func(string) string { return "" }); err == nil && stored.KeepsTypes {
			originals[table] = text
		}
	}
	for _, t := range c.tables {
		delete(originals, t.target)
	}
	var found []sqlconn.Table
	for _, group := range bySchema(c.tables) {
		schema := group[0].target.Schema
		var candidates []plugins.KeptTable
		for table, text := range originals {
			if table.Schema == schema {
				candidates = append(candidates, plugins.KeptTable{Name: table.Name, Record: text})
			}
		}
		names, err := tables.GoneAmong(ctx, c.tableOptions(), group[0].spec, candidates)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			found = append(found, sqlconn.Table{Schema: schema, Name: name})
		}
	}
	return found, nil
}

func (c *cutover) findStaleOriginalTables(ctx context.Context) (parts []staleOriginal, _ error) {
	records, err := c.readList(ctx, sqldb.SyncedTable)
	if err != nil {
		return nil, err
	}
	vanished, err := c.findVanishedOriginals(ctx, records)
	if err != nil || vanished == nil {
		return nil, err
	}
	created, err := c.readList(ctx, sqldb.CreatedTable)
	if err != nil {
		return nil, err
	}
	err = c.withDatabase(func(database *sqldb.Database) error {
		d, err := database.ConnectDDL(ctx)
		if err != nil {
			return err
		}
		for _, table := range vanished {
			place, err := d.Locate(ctx, table)
			if err != nil {
				return err
			}
			if _, isOwn := created[table]; place.Identity != "" && !isOwn { // --rebuild hands an original to weft
				parts = append(parts, staleOriginal{stalePart: newStalePart("tables", table.String(), ""), table: table,
					drop: []string{"DROP TABLE " + database.Quoted(table)}})
			}
		}
		return nil
	})
	return parts, err
}

// findStaleOriginalColumns leaves out the tables with transforms, whose columns need not be those of the source.
func (c *cutover) findStaleOriginalColumns(ctx context.Context) (parts []staleOriginal, _ error) {
	created, err := c.readList(ctx, sqldb.CreatedTable)
	if err != nil {
		return nil, err
	}
	for _, t := range c.tables {
		if _, isOwn := created[t.target]; isOwn || !t.stored.KeepsTypes || t.deviation != "" {
			continue
		}
		lost, err := c.lostColumnsOf(ctx, t)
		if err == nil && lost != nil {
			err = c.withDatabaseOf(t, func(database *sqldb.Database) error {
				found, err := remainingColumns(ctx, database, t, lost)
				parts = append(parts, found...)
				return err
			})
		}
		if err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// lostColumnsOf asks the source, unless a sync of this command has just done that.
func (c *cutover) lostColumnsOf(ctx context.Context, t table) ([]string, error) {
	columns := t.stored.OriginalColumns
	if c.last != nil {
		return columns.Lost, nil
	}
	err := c.withReader(t, func(reader plugins.Reader) error {
		now, err := describeSource(ctx, reader)
		columns = columns.With(now)
		return err
	})
	return columns.Lost, err
}

func describeSource(ctx context.Context, reader plugins.Reader) ([]plugins.Column, error) {
	return abilities.OfReader(reader).Describer.Describe(ctx) // each SQL reader is one
}

// remainingColumns returns the named columns that the target table still has. A generated column is never outdated.
func remainingColumns(ctx context.Context, database *sqldb.Database, t table, names []string) (parts []staleOriginal, _ error) {
	d, err := database.ConnectDDL(ctx)
	if err != nil {
		return nil, err
	}
	have, err := d.Inspect(ctx, t.target)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if column := have.Column(name); column != nil && column.Generated == nil {
			parts = append(parts, staleOriginal{stalePart: newStalePart("columns", t.name+"."+column.Name, ""), table: t.target, column: column.Name,
				drop: d.Dialect.DropColumn(have, *column)})
		}
	}
	return parts, nil
}
