package cutover

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// This file checks and finishes the schema of the target.

func (m *mirror) schemaOptions() schemacopy.Options {
	spec := m.spec
	if spec.IsDataOnly() {
		spec = withSchema(spec)
	}
	return schemacopy.Options{Spec: spec, Run: runName, Registry: m.registry, Log: m.log}
}

// checkSchema finds the objects that the target lacks, and that the cut-over cannot add. Within one system it also finds
// all other differences.
func (c *cutover) checkSchema(ctx context.Context) error {
	if c.spec.IsDataOnly() {
		return c.checkSides(ctx)
	}
	if c.awaitsCopy() {
		c.refuseUncopied()
	}
	c.listings = schemacopy.NewListings(c.schemaOptions(), c.list)
	var differences []schemacopy.Difference
	var err error
	var comparing sync.WaitGroup
	comparing.Go(func() { differences, err = c.findDifferences(ctx) })
	items, extra := catalogues.MissingAndExtra(ctx, catalogues.Options(c.schemaOptions()), c.list, c.listings)
	if comparing.Wait(); err != nil {
		return err
	}
	c.report.Missing = slices.DeleteFunc(append(c.report.Missing[:0], items...), func(item catalogues.Item) bool { return item.AtCutover })
	if c.awaitsCopy() {
		c.report.Missing = c.withoutUncopied(c.report.Missing)
	}
	rehearsal, err := c.rehearse(ctx)
	if err != nil {
		return err
	}
	var first string
	if c.awaitsCopy() || c.last == nil && slices.ContainsFunc(c.tables, c.isOfOtherJob) {
		first = "a sync with --with schema, or weft cutover --prepare, adds all that weft can. For the rest, "
	}
	c.takeLargeObjects()
	c.takeFormerCollations()
	hasSQL := func(m schemacopy.Missing) bool {
		return (m.SourceSQL != "" || len(m.TargetSQL) > 0) && !c.accepts(catalogues.ItemOf(m))
	}
	c.refuseAllMissing(pick.If(slices.ContainsFunc(rehearsal.Missing, hasSQL), "first "+runScript+". If some remain, ", "") + first)
	c.refuseDifferences(differences, first)
	c.refusePrinted(rehearsal)
	if slices.ContainsFunc(c.report.Missing, func(item catalogues.Item) bool { return item.Kind == job.LackUnknown && !c.accepts(item) }) {
		if err := c.adviseListing(ctx); err != nil {
			return err
		}
	}
	return c.noteExtra(ctx, extra)
}

// noteExtra names the constraints that only a target in another system has. An old database keeps those that a migration has
// dropped in the new one. The tables that weft has created follow their source, and have checks in place of some types.
func (c *cutover) noteExtra(ctx context.Context, extra catalogues.Extra) error {
	if c.isOneSystem() || len(extra) == 0 {
		return ctx.Err()
	}
	created, err := c.readList(ctx, sqldb.CreatedTable)
	var items []catalogues.Item
	for _, t := range c.tables {
		if _, isOwn := created[t.target]; !isOwn {
			items = append(items, extra[t.spec.TableName()]...)
		}
	}
	if items != nil {
		slices.SortStableFunc(items, func(a, b catalogues.Item) int { return strings.Compare(a.Kind, b.Kind) })
		c.report.noteOnce(Finding{Kind: "extra", Text: "only the target has " + missingText(items),
			Hint: "they may refuse rows that the source takes. Drop those that a migration has removed from the source"})
	}
	return err
}

// refuseAllMissing gives each kind of missing objects its hint. first begins the usual one.
func (c *cutover) refuseAllMissing(first string) {
	var unseen, large, locales, collations, later, others []catalogues.Item
	actsOnRows := []inventory.Kind{inventory.Triggers, inventory.Events, inventory.Policies, inventory.Timestamps}
	for _, item := range c.report.Missing {
		switch {
		case item.Kind == job.LackUnknown:
			unseen = append(unseen, item)
		case item.Kind == sqlschema.KindLargeObjects:
			large = append(large, item)
		case item.Kind == schemacopy.Missing{Kind: sqlschema.KindLocale}.Plural():
			locales = append(locales, item)
		case item.Kind == string(inventory.ColumnCollations):
			collations = append(collations, item)
		case !c.isOneSystem() && slices.Contains(actsOnRows, inventory.Kind(item.Kind)):
			later = append(later, item)
		default:
			others = append(others, item)
		}
	}
	c.refuseMissing(unseen, "the target may be missing ", "let the account read them. In MySQL and MariaDB, the SQL of this report does that")
	if others != nil {
		shown := others[max(slices.IndexFunc(others, func(item catalogues.Item) bool { return !c.accepts(item) }), 0)]
		c.refuseMissing(others, "the target is missing ", shown.Name+": "+shown.Reason+"; "+first+
			"create them in the target: --missing-sql FILE writes their definitions, with the reason for each")
	}
	c.refuseMissing(later, "the target is missing ",
		"they would act on the copied rows. Translate the definitions of --missing-sql FILE, and create them after DONE, before the application starts")
	c.refuseItems("missing", collations, "only one side ignores upper and lower case in the ",
		"a query such as name = 'rene' finds other rows there. Choose a type or a collation with --type, such as citext in PostgreSQL", "keeps them as they are")
	if locales != nil {
		c.refuseMissing(locales, "the target database is missing ", locales[0].Reason)
	}
	c.refuseMissing(large, "weft neither copies nor compares ", "")
}

func (m *mirror) isOneSystem() bool { return m.spec.Reader.Plugin == m.spec.Writer.Plugin }

// suspendedTriggers returns the triggers, rules and events that are suspended in the target.
func (m *mirror) suspendedTriggers(ctx context.Context) (all []sqldb.Trigger, _ error) {
	err := m.eachSchema(func(database *sqldb.Database) error {
		list, err := database.Triggers().Suspended(ctx)
		all = append(all, list...)
		return err
	})
	return all, err
}

// resumeTriggers brings back all that is suspended in the target, except the outdated ones.
func (m *mirror) resumeTriggers(ctx context.Context, outdated []sqldb.Trigger) error {
	return m.eachSchema(func(database *sqldb.Database) error {
		err := database.Triggers().Forget(ctx, outdated)
		if err == nil {
			_, err = database.Triggers().ResumeAll(ctx)
		}
		return err
	})
}

// finishSchema brings back the triggers that a sync has suspended. Then it creates those that the target lacks, and
// replaces those that the source has changed.
func (c *cutover) finishSchema(ctx context.Context) error {
	if c.spec.IsDataOnly() {
		return c.finishDataOnly(ctx)
	}
	suspended, err := c.suspendedTriggers(ctx)
	if err != nil {
		return err
	}
	outdated, err := schemacopy.Adopt(ctx, c.schemaOptions(), c.list, suspended)
	if err != nil {
		return err
	}
	resumeErr := c.resumeTriggers(ctx, outdated)
	if resumeErr != nil && plugins.ClassOf(resumeErr) == plugins.Transient {
		return resumeErr
	}
	left, err := schemacopy.Finish(ctx, c.schemaOptions(), c.list)
	if err == nil && resumeErr != nil { // the old statement of a trigger may name a column that is gone. Now the new one exists
		err = c.resumeTriggers(ctx, outdated)
	}
	var failed []catalogues.Item
	for _, m := range left {
		item := catalogues.ItemOf(m)
		isKnown := func(known catalogues.Item) bool { return known.Kind == item.Kind && known.Name == item.Name }
		if !m.OfTables && m.Kind != sqlschema.KindLargeObjects && !slices.ContainsFunc(c.report.Missing, isKnown) {
			failed = append(failed, item)
		}
	}
	if failed != nil {
		c.report.Missing = append(c.report.Missing, failed...)
		c.refuseMissing(failed, "weft could not add ", failed[0].Name+": "+failed[0].Reason+". Remove the cause, or create them in the target, and repeat the command")
	}
	return err
}

// noteChangedPrivileges follows a sync. A REVOKE that has stopped the writers of the source stops them in the target too.
func (c *cutover) noteChangedPrivileges() {
	if c.onlyChecks() || c.last.ObjectChanges == nil || len(c.last.NewTables) > 0 {
		return
	}
	names := slices.DeleteFunc(slices.Clone(c.last.ObjectChanges.Altered), func(name string) bool { return !strings.HasPrefix(name, "privilege") })
	if len(names) > 0 {
		c.report.noteOnce(Finding{Kind: "privileges", Text: "the last sync has changed " + job.Lack{Count: len(names), Names: names}.Some(),
			Hint: "if you have revoked them to stop the application, grant them again in the target"})
	}
}
