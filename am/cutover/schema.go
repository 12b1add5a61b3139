package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/schemacopy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file checks and finishes the schema of the target.

func (m *mirror) schemaOptions() schemacopy.Options {
	return schemacopy.Options{Spec: m.spec, Run: runName, Registry: m.registry, Log: m.log}
}

// checkSchema finds the objects that the target lacks, and that the cut-over cannot add.
func (c *cutover) checkSchema(ctx context.Context) error {
	if c.last == nil && slices.ContainsFunc(c.tables, func(t table) bool { return !t.stored.HasRecord }) {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "missing", Text: "the schema can be checked only when the target has all tables"})
		return nil
	}
	items := catalogues.Missing(ctx, catalogues.Options(c.schemaOptions()), c.list)
	c.report.Missing = slices.DeleteFunc(append(c.report.Missing[:0], items...), func(item catalogues.Item) bool { return item.AtCutover })
	if len(c.report.Missing) == 0 {
		return ctx.Err()
	}
	hint := "create them in the target: --missing-sql FILE writes their definitions, with the reason for each"
	if c.last == nil && slices.ContainsFunc(c.tables, c.isOfOtherJob) {
		hint = "a sync with --with schema, or weft cutover --prepare, adds all that weft can. For the rest, " + hint
	}
	c.refuseMissing(c.report.Missing, "the target is missing ", hint)
	return ctx.Err()
}

// finishSchema brings back the triggers that a sync has suspended, and then creates those that the target lacks.
func (c *cutover) finishSchema(ctx context.Context) error {
	err := c.eachSchema(c.tables, func(writer plugins.Writer, _ []string) error {
		_, err := sqlWriterOf(writer).ResumeTriggers(ctx)
		return err
	})
	if err != nil {
		return err
	}
	left, err := schemacopy.Finish(ctx, c.schemaOptions(), c.list)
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
		c.report.Notes = append(c.report.Notes, Finding{Kind: "missing", Text: prefix + missingText(accepted)})
	}
	if refused != nil {
		c.report.Problems = append(c.report.Problems, Finding{Kind: "missing", Text: prefix + missingText(refused),
			Hint: hint + ". --accept-missing=" + strings.Join(words, ",") + " goes on without them"})
	}
}
