package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the checks and steps of a data-only move. The application has created the schema of the target, so they take
// the place of those in schema.go.

// checkBeforeFirstCopy lets a cut-over name all obstacles of a data-only move before it writes a row.
func (c *cutover) checkBeforeFirstCopy(ctx context.Context) error {
	if !c.spec.IsDataOnly() || !c.lacksTables() {
		return c.checkLostRows(ctx)
	}
	return each(ctx, c.checkSides, c.checkLostRows)
}

// compareSides compares the tables and columns of a data-only mirror with those of its source.
func (m *mirror) compareSides(ctx context.Context) (*catalogues.DataOnly, error) {
	return catalogues.CompareDataOnly(ctx, catalogues.Options{Spec: m.spec, Run: runName, Registry: m.registry, Log: m.log}, m.list)
}

// checkSides names each table and column that only one side has, and the rows that the application has seeded.
func (c *cutover) checkSides(ctx context.Context) error {
	d, err := c.compareSides(ctx)
	if err != nil {
		return err
	}
	c.report.Missing = slices.Concat(itemsOf("tables", d.MissingTables), itemsOf("columns", d.MissingColumns), itemsOf("schemas", d.OtherSchemas))
	for _, refusal := range d.Refusals() {
		problem := Finding{Kind: "missing", Text: refusal.Err.Error(), Hint: c.spec.FrontEnd().Spell(remedy.OfError(refusal)).String()}
		switch {
		case refusal.Reason == plugins.ReasonForeignRows:
			problem.Kind, problem.Tables = "seeded", d.Seeded
		case slices.Contains(d.Unfit, refusal):
			problem.Kind = "sync"
		}
		c.report.Problems = append(c.report.Problems, problem)
	}
	if c.IsDryRun {
		c.report.note("copy", c.namesWhere(isUncopied), "no sync has copied %s yet, so weft cannot tell whether all values fit",
			"a follower or weft cutover --prepare shows that while the application runs")
	}
	c.report.refuse("mirror", d.Concealing, "the mirror masks or drops columns of %s, although the target has them",
		"an application needs the rows of its source: cut over without --mask, and give --drop only the columns that the target lacks")
	c.refuseNames("missing", "schemas", d.OtherSchemas, "the job moves no rows from the ", "add --schema '*'", "goes on without them")
	c.refuseNames("kept", "kept tables", d.KeptParents, "moved rows refer to the ",
		"an id may mean another row there than in the source. Move these tables too, with --take-over", "takes that risk")
	c.refuseNames("extra", "extra columns", d.ExtraColumnsWithTriggers, "a trigger may fill the ",
		"no trigger fires for the moved rows. Fill these columns after DONE, before the application starts", "goes on")
	c.noteNames("migrations", d.MigrationTables, "the tables of migration tools stay as the application has filled them")
	c.noteNames("kept", d.Kept, "these tables keep the rows of the target, and get none from the source")
	c.noteNames("missing", d.LeftOutTables, "only the source has these tables, and the job leaves them out")
	c.noteNames("missing", d.LeftOutColumns, "only the source has these columns, and the job leaves them out")
	c.noteNames("extra", d.ExtraTables, "only the target has these tables, which stay as they are")
	c.noteNames("extra", d.ExtraColumns, "only the target has these columns, which get their defaults")
	if err := c.checkUnselected(ctx, d.Unselected); err != nil {
		return err
	}
	return each(ctx, c.checkExtraSequences, c.findLargeObjects)
}

// checkExtraSequences refuses the sequences that weft cannot set, because they have neither a column nor a namesake in the
// source. The application may take its ids from them, and keep that counter in a table where the system has no sequences.
func (c *cutover) checkExtraSequences(ctx context.Context) error {
	return c.withBoth(func(source sqlschema.Database, target *sqldb.Database) error {
		found, err := c.findSequences(ctx, source, target)
		var names []string
		for _, sequence := range found.unset {
			names = append(names, sequence.Name)
			c.report.Missing = append(c.report.Missing, catalogues.Item{Kind: "counters", Name: sequence.Name,
				Reason: "no column and no sequence of the source tells its value. Replace NEXT by a number beyond all ids that the application takes from it",
				Ready:  target.SchemaSystem().Sequences.AdvanceSQL(sequence, "NEXT")})
		}
		c.refuseNames("counters", "counters", names, "no column and no sequence of the source tells the values of these ",
			"they may give an id that a moved row has. Name the columns that have their ids, with --sequence NAME=TABLE.COLUMN,TABLE.COLUMN. "+
				"As NAME, * stands for all of them, and as TABLE for each table with that column. "+
				"Or set them yourself after DONE, before the application starts: --missing-sql FILE writes a statement for each", "leaves that to you")
		return err
	})
}

// checkSidesOfWayBack finds what would make a data-only sync back fail, when the application has already started on the target.
func (c *cutover) checkSidesOfWayBack(ctx context.Context, r *reversal) error {
	if !r.spec.IsDataOnly() {
		return nil
	}
	d, err := r.compareSides(ctx)
	if err != nil {
		return err
	}
	d.Seeded = nil // the cut-over hands these rows to the way back
	for _, refusal := range d.Refusals() {
		c.report.Problems = append(c.report.Problems, Finding{Kind: "reverse", Text: wayBack + refusal.Err.Error(),
			Hint: "the sync back needs other flags than this move. Write it with weft sync TARGET SOURCE --data-only --by log --every 1s --save back.json, " +
				"and give --reverse-job back.json in place of --reverse. For that sync, " + remedy.CommandLine.Spell(remedy.OfError(refusal)).String()})
	}
	return nil
}

func itemsOf(kind string, names []string) (items []catalogues.Item) {
	for _, name := range names {
		items = append(items, catalogues.Item{Kind: kind, Name: name, Reason: "a data-only move creates nothing"})
	}
	return items
}

// noteNames adds a note with all names, unless there are none.
func (c *cutover) noteNames(kind string, names []string, text string) {
	if len(names) > 0 {
		c.report.noteOnce(Finding{Kind: kind, Text: text + ": " + strings.Join(names, ", ")})
	}
}

// findLargeObjects lets the cut-over copy the large objects of the source. They are data, although no table has them.
func (c *cutover) findLargeObjects(ctx context.Context) error {
	if c.list == nil || !schemacopy.Applies(c.schemaOptions(), c.list) {
		return nil
	}
	c.listings = schemacopy.NewListings(c.schemaOptions(), c.list)
	objects, err := c.listings.Missing(ctx)
	for _, object := range objects {
		if object.Kind == sqlschema.KindLargeObjects {
			c.report.Missing = append(c.report.Missing, catalogues.ItemOf(object))
		}
	}
	c.takeLargeObjects()
	return err
}

// finishDataOnly brings back the triggers of the application as they were, and fills its materialized views.
func (c *cutover) finishDataOnly(ctx context.Context) error {
	if err := c.resumeTriggers(ctx, nil); err != nil {
		return err
	}
	return c.eachSchema(func(database *sqldb.Database) error {
		system := database.SchemaSystem()
		if system == nil || system.RefreshesSQL == "" {
			return nil
		}
		rows, err := database.QuerySchema(ctx, system.RefreshesSQL, database.Target.Schema)
		for _, row := range rows {
			if err := database.ChangeSchema(ctx, []string{sqlconn.Text(row[0])}); err != nil {
				return err
			}
		}
		return err
	})
}
