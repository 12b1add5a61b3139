package cutover

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file finds the privileges and the settings without which a sync fails. A dry run has no sync that would show them,
// and it cannot see the output of the follower. All these checks work before the first copy.

// checkAccess has all checks of this file.
func (c *cutover) checkAccess(ctx context.Context) error {
	return c.eachCheck(ctx, c.checkReading, c.checkWriting, c.checkLog)
}

// checkReading finds the tables of the source that the account may not read.
func (c *cutover) checkReading(ctx context.Context) error {
	var sources, partlyRead []sqlconn.Table
	var names []string
	for _, t := range c.tables {
		for _, from := range t.sources {
			sources = append(sources, sqlconn.Table{Schema: from.Schema, Name: from.Name})
			names = append(names, t.name)
			if t.namesColumns {
				partlyRead = append(partlyRead, sources[len(sources)-1])
			}
		}
	}
	return c.withBoth(func(source sqlschema.Database, _ *sqldb.Database) error {
		if source == nil {
			return nil
		}
		lack, err := source.SchemaSystem().Access.ToRead(ctx, source.QuerySchema, sources, partlyRead, c.list != nil)
		c.report.SourceSQL.add(lack.Statements...)
		c.report.refuse("privileges", namesAt(names, lack.Tables), "a sync fails, because the account may not read %s of the source", runScript)
		return err
	})
}

// checkHiddenTables refuses a job that selects tables by a pattern, if the source may hide some from the account. No sync
// fails for such a table, so the cut-over itself makes this check too.
func (c *cutover) checkHiddenTables(ctx context.Context) error {
	return c.withBoth(func(source sqlschema.Database, _ *sqldb.Database) error {
		if source == nil {
			return nil
		}
		var items []catalogues.Item
		for _, schema := range c.searchedSchemas() {
			grant, err := source.SchemaSystem().Access.ToSeeTables(ctx, source.QuerySchema, schema)
			if err != nil {
				return err
			}
			if grant == "" {
				continue
			}
			item := catalogues.Item{Kind: "hidden tables", Name: cmp.Or(schema, c.tables[0].from.Database) + ".*"}
			items = append(items, item)
			if !c.accepts(item) {
				c.report.SourceSQL.add(grant)
			}
		}
		c.refuseItems("hidden", items, "the account has no privilege on the whole database, so the source may have ",
			runScript+", or name the tables of the job", "moves only the tables that the account sees")
		return nil
	})
}

// searchedSchemas returns the schemas of the source in which the job selects tables that it does not name.
func (m *mirror) searchedSchemas() (schemas []string) {
	isPattern := func(entry string) bool { return entry == job.MatchAll || naming.IsRegexp(entry) }
	for i, rule := range m.spec.Rules {
		if rule.Skip || !slices.ContainsFunc(rule.Match, isPattern) {
			continue
		}
		if len(rule.Schemas) == 0 {
			schemas = append(schemas, "")
			continue
		}
		schemas = append(schemas, slices.DeleteFunc(slices.Clone(rule.Schemas), isPattern)...)
		for _, t := range m.list {
			for _, source := range t.Sources {
				if t.Rule == i {
					schemas = append(schemas, source.Schema)
				}
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(schemas)))
}

// checkWriting finds the tables of the target that the account may not write. A table that no sync has completed needs more.
func (c *cutover) checkWriting(ctx context.Context) error {
	isIncomplete := func(t table) bool { return isUncopied(t) || slices.Contains(c.failed, t.name) }
	incomplete, complete := c.where(isIncomplete), c.where(func(t table) bool { return !isIncomplete(t) })
	return c.withDatabase(func(target *sqldb.Database) error {
		if target.SchemaSystem() == nil {
			return nil
		}
		access := target.SchemaSystem().Access
		if len(incomplete) > 0 {
			statements, err := access.ToLoad(ctx, target.QuerySchema, targetsOf(incomplete))
			if err != nil {
				return err
			}
			if len(statements) > 0 {
				c.report.TargetSQL.add(statements...)
				c.report.refuse("privileges", namesOf(incomplete), "the account lacks privileges in the target for the sync of %s", runScript)
			}
		}
		if len(complete) == 0 {
			return nil
		}
		lack, err := access.ToWrite(ctx, target.QuerySchema, targetsOf(complete))
		c.report.TargetSQL.add(lack.Statements...)
		c.report.refuse("privileges", namesAt(namesOf(complete), lack.Tables), "a sync fails, because the account may not write %s of the target", runScript)
		return err
	})
}

func namesAt(names []string, indexes []int) (some []string) {
	for _, i := range indexes {
		some = append(some, names[i])
	}
	return slices.Compact(some)
}

// shownUnlogged is the number of tables outside of the log that get a note with their remedy.
const shownUnlogged = 10

// checkLog finds what the source lacks for its log. Before the first copy nothing shows whether a follower will read that log.
// A cut-over needs none, so the findings are then notes.
func (c *cutover) checkLog(ctx context.Context) error {
	byLog, list, prefix := c.byLog, &c.report.Problems, "a sync fails, because "
	if byLog == nil && !slices.ContainsFunc(c.tables, isCopied) {
		byLog, list, prefix = c.unusedLog, &c.report.Notes, "a follower would fail, because "
	}
	if byLog == nil {
		return nil
	}
	found, err := byLog.Check(ctx)
	unlogged := 0
	for _, f := range found {
		switch f.Severity {
		case plugins.Fail:
			*list = append(*list, Finding{Kind: "log", Text: prefix + f.Text, Hint: c.report.SourceSQL.take(remedy.OfFinding(f))})
		case plugins.Warn:
			c.report.noteOnce(Finding{Kind: "log", Text: "in the source, " + f.Text, Hint: f.Hint})
		case plugins.Note:
			if f.Hint != "" && unlogged < shownUnlogged {
				unlogged++
				c.report.noteOnce(Finding{Kind: "log", Text: f.Text, Hint: "in the source: " + f.Hint})
			}
		}
	}
	if plugins.ReasonOf(err) == plugins.ReasonConfig && c.byLog == nil { // this server has no log that weft can read
		return nil
	}
	return err
}

// grantsToList returns the statements that let the account see all objects in some schemas of a database.
func (m *mirror) grantsToList(ctx context.Context, database sqlschema.Database, schemas []string) (statements Script, _ error) {
	if database == nil || database.SchemaSystem() == nil {
		return nil, nil
	}
	for _, schema := range slices.Compact(slices.Sorted(slices.Values(schemas))) {
		some, err := database.SchemaSystem().Access.ToList(ctx, database.QuerySchema, schema, m.isOneSystem() && m.list != nil)
		if err != nil {
			return nil, err
		}
		statements.add(some...)
	}
	return statements, nil
}

// adviseListing adds the statements that let the account see the hidden objects of the source.
func (c *cutover) adviseListing(ctx context.Context) error {
	var schemas []string
	for _, both := range c.schemaPairs() {
		schemas = append(schemas, both[0])
	}
	return c.withBoth(func(source sqlschema.Database, _ *sqldb.Database) error {
		statements, err := c.grantsToList(ctx, source, schemas)
		c.report.SourceSQL.add(statements...)
		return err
	})
}
