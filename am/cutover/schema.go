package cutover

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
)

// This file checks and finishes the schema of the target.

func (m *mirror) schemaOptions() schemacopy.Options {
	return schemacopy.Options{Spec: m.spec, Run: runName, Registry: m.registry, Log: m.log}
}

// checkSchema finds the objects that the target lacks, and that the cut-over cannot add. Within one system it also finds
// all other differences.
func (c *cutover) checkSchema(ctx context.Context) error {
	if c.last == nil && slices.ContainsFunc(c.tables, func(t table) bool { return !t.stored.HasRecord }) {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "missing", Text: "the schema can be checked only when the target has all tables"})
		return nil
	}
	var differences []schemacopy.Difference
	var err error
	var comparing sync.WaitGroup
	comparing.Go(func() { differences, err = c.findDifferences(ctx) })
	items := catalogues.Missing(ctx, catalogues.Options(c.schemaOptions()), c.list)
	if comparing.Wait(); err != nil {
		return err
	}
	c.report.Missing = slices.DeleteFunc(append(c.report.Missing[:0], items...), func(item catalogues.Item) bool { return item.AtCutover })
	var first string
	if c.last == nil && slices.ContainsFunc(c.tables, c.isOfOtherJob) {
		first = "a sync with --with schema, or weft cutover --prepare, adds all that weft can. For the rest, "
	}
	var unseen, large, others []catalogues.Item
	for _, item := range c.report.Missing {
		switch item.Kind {
		case job.LackUnknown:
			unseen = append(unseen, item)
		case sqlschema.KindLargeObjects:
			large = append(large, item)
		default:
			others = append(others, item)
		}
	}
	c.refuseMissing(unseen, "the target may be missing ", "let the account read them")
	c.refuseMissing(others, "the target is missing ", first+"create them in the target: --missing-sql FILE writes their definitions, with the reason for each")
	c.refuseItems("missing", large, "weft neither copies nor compares ", largeObjectsHint, "then goes on")
	c.refuseDifferences(differences, first)
	return ctx.Err()
}

const largeObjectsHint = "copy them when the writers of the source have stopped: run SELECT lo_unlink(oid) FROM pg_largeobject_metadata in the target, " +
	"and then pg_dump -a -b -T '*.*' SOURCE | psql TARGET"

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
		item := catalogues.Item{Kind: m.Plural(), Name: m.Name, Reason: m.Reason, SQL: m.SQL}
		isKnown := func(known catalogues.Item) bool { return known.Kind == item.Kind && known.Name == item.Name }
		if !m.OfTables && !slices.ContainsFunc(c.report.Missing, isKnown) {
			failed = append(failed, item)
		}
	}
	if failed != nil {
		c.report.Missing = append(c.report.Missing, failed...)
		c.refuseMissing(failed, "weft could not add ", failed[0].Name+": "+failed[0].Reason+". Remove the cause, or create them in the target, and repeat the command")
	}
	return err
}

// AllKinds in Options.Accepted accepts each missing object.
const AllKinds = "all"

// flagOf returns the word by which --accept-missing names a kind: "collations" for "collations of keys".
func flagOf(kind string) string {
	word, _, _ := strings.Cut(kind, " ")
	return word
}

func (c *cutover) accepts(kind string) bool {
	return slices.ContainsFunc(c.Accepted, func(accepted string) bool { return accepted == AllKinds || flagOf(accepted) == flagOf(kind) })
}

// refuseMissing adds a problem for the objects that the user has not accepted, and a note for the others.
func (c *cutover) refuseMissing(items []catalogues.Item, prefix, hint string) {
	c.refuseItems("missing", items, prefix, hint, "goes on without them")
}

// refuseItems adds a problem of a kind for the objects that the user has not accepted, and a note for the others. effect
// says what accepting them does.
func (c *cutover) refuseItems(kind string, items []catalogues.Item, prefix, hint, effect string) {
	var accepted, refused []catalogues.Item
	words := slices.Clone(c.Accepted)
	for _, item := range items {
		if c.accepts(item.Kind) {
			accepted = append(accepted, item)
			continue
		}
		refused = append(refused, item)
		if !slices.Contains(words, flagOf(item.Kind)) {
			words = append(words, flagOf(item.Kind))
		}
	}
	if accepted != nil {
		c.report.Notes = append(c.report.Notes, Finding{Kind: kind, Text: prefix + missingText(accepted)})
	}
	if refused != nil {
		c.report.Problems = append(c.report.Problems, Finding{Kind: kind, Text: prefix + missingText(refused),
			Hint: hint + ". --accept-missing=" + strings.Join(words, ",") + " " + effect})
	}
}
