package cutover

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file checks that the target has all rows and counters of its source.

// refusedDeviations has the text of the problem for each way in which a target may lack rows or values.
var refusedDeviations = []struct {
	tablesync.Deviation
	text, flags string
}{
	{tablesync.Masked, "the mirror masks or drops columns of %s", "--mask and --drop"},
	{tablesync.SoftDeletes, "the mirror keeps the deleted rows of %s", "--deletes"},
	{tablesync.Filtered, "the mirror filters the rows of %s", "--where"},
}

// checkMirror refuses a target that differs from its source on purpose, by this job or by its last sync.
func (c *cutover) checkMirror(context.Context) error {
	for _, refused := range refusedDeviations {
		if refused.Deviation == tablesync.Masked && c.spec.IsDataOnly() { // checkSides allows the columns that the target lacks
			continue
		}
		names := c.namesWhere(func(t table) bool { return t.deviates(refused.Deviation) })
		c.report.refuse("mirror", names, refused.text, "an application needs the rows of its source: sync once without "+refused.flags+", and cut over without them")
	}
	forgotten := c.namesWhere(func(t table) bool { return t.stored.Deviation == tablesync.Transformed && t.deviation == "" })
	c.report.refuse("mirror", forgotten, "the mirror transforms %s, and this job would undo that", "give the job file of the mirror, or repeat its --column")
	return nil
}

// deviates reports whether the job or the last sync of a table has a deviation. Only a sync can tell a mask from a new column.
func (t table) deviates(d tablesync.Deviation) bool {
	mayBeNewColumn := d == tablesync.Masked && t.stored.Deviation == tablesync.Transformed
	return t.stored.Deviation == d || t.deviation == d && !mayBeNewColumn
}

// checkLastSync is what a dry run does in place of a sync. The cut-over would meet the cause of a failed one.
func (c *cutover) checkLastSync(ctx context.Context) error {
	isUnfinished := func(t table) bool { return t.stored.IsUnfinished }
	if !slices.ContainsFunc(c.tables, isUnfinished) {
		return nil
	}
	return c.withDatabase(func(database *sqldb.Database) error {
		wasActive, errBefore := database.IsRoundActive(ctx)
		err := c.readRecords(ctx)
		isActive, errAfter := database.IsRoundActive(ctx)
		if !wasActive && !isActive {
			c.failed = c.namesWhere(isUnfinished)
			c.report.refuse("sync", c.failed, "the last sync of %s has not succeeded",
				"weft cutover --prepare syncs again, and shows the cause if it is still there")
		}
		return cmp.Or(errBefore, err, errAfter)
	})
}

// forecast says in a dry run what would make the downtime long.
func (c *cutover) forecast(ctx context.Context) error {
	const prepare = "weft cutover --prepare does that while the application runs"
	r := c.report
	r.note("proof", c.namesWhere(c.isUnproved), "the cut-over must compare %s, whose proof is older than "+c.ProofAge.String(), prepare)
	r.note("compare", c.namesWhere(func(t table) bool { return t.stored.HasRecord && !t.hasPosition() }),
		"no log covers %s, so the cut-over reads all rows there twice", "weft sync --by log makes the downtime independent of the rows")
	if c.lacksTables() { // a new table changes the digest of the job
		return c.readLag(ctx)
	}
	// A position names no job until the round of the follower has ended. Nor does the first position of the way back.
	hasOtherSettings := func(t table) bool { return c.isOfOtherJob(t) && t.stored.Position.Log.Job != "" }
	r.note("job", c.namesWhere(hasOtherSettings), "the last sync of %s had other settings or other tables, so the cut-over must plan and perhaps rebuild that",
		"give the cut-over the flags of the follower"+pick.If(c.spec.IsDataOnly(), "", ", and give both --with schema")+
			". After a table was created or dropped, the next sync ends this note")
	return c.readLag(ctx)
}

// isOfOtherJob reports whether a table by log needs a run even without changes.
func (c *cutover) isOfOtherJob(t table) bool {
	return c.byLog != nil && t.hasPosition() && t.stored.Position.Log.Job != c.byLog.Digest()
}

// checkTarget has the checks that a dry run shares with the cut-over.
func (c *cutover) checkTarget(ctx context.Context) error {
	return c.eachCheck(ctx, c.checkMirror, c.checkRows, c.checkHiddenTables, c.checkSchema, c.checkStale, c.checkStaleOriginals, c.checkZone, c.checkAccount, c.checkReverse)
}

// checkRows refuses dirty rows. The target has their old versions, or lacks them.
func (c *cutover) checkRows(context.Context) error {
	isDirty := map[string]bool{}
	if c.last != nil {
		isDirty[""] = c.last.RowsDirty > 0
		for _, t := range c.last.Tables {
			isDirty[t.Table] = t.RowsDirty > 0
		}
	}
	c.report.refuse("dirty", c.namesWhere(func(t table) bool { return isDirty[t.spec.TableName()] || t.stored.HasDirtyRows }),
		"the target is missing dirty rows of %s", dirtyRowsHint(c.last))
	return nil
}

// dirtyRowsHint takes the sync that has met the rows, or nil.
func dirtyRowsHint(r *job.Result) string {
	hint := "correct these rows in the source, or give their columns a type that holds them"
	if r != nil {
		hint += "; weft dirty " + r.RunID + " shows them"
	}
	return hint
}

// checkCounters finds the sequences and auto-increments that would give a number twice. Each sync sets them, so a dry run
// only asks whether the account may read those of the source.
func (c *cutover) checkCounters(ctx context.Context) error {
	if err := c.moveSequences(ctx); err != nil {
		return err
	}
	counters, err := c.sourceCounters(ctx)
	if err != nil {
		return err
	}
	c.counters = counters
	var unreadable []string
	for i, list := range counters {
		for _, counter := range list {
			if counter.Unreadable != "" {
				unreadable = append(unreadable, c.tables[i].name)
				c.report.SourceSQL.add(counter.Grant)
			}
		}
	}
	if unreadable != nil {
		c.refuseCounters(about("counters", slices.Compact(unreadable), "the account cannot read the sequences of %s in the source, so the target may reuse the ids of deleted rows", runScript))
	}
	isWritten := slices.ContainsFunc(c.report.Problems, func(f Finding) bool { return f.Kind == "writes" })
	if unreadable != nil || c.onlyChecks() || isWritten { // beside a running application, the counters are always behind
		return nil
	}
	return c.withDatabase(func(database *sqldb.Database) error {
		indexes, err := database.FindSequencesBehind(ctx, c.targets(), counters)
		var behind []string
		for _, i := range indexes {
			behind = append(behind, c.tables[i].name)
		}
		if behind != nil {
			c.refuseCounters(about("counters", behind, "the sequences or auto-increments of %s are behind the source, so the target would give a number twice",
				"stop all writers of the source, and end long queries in the target. The warnings of the sync name a missing privilege"))
		}
		return err
	})
}

// matchCounters takes back the sequences that the mirror has kept above all rows, such as a row with a reserved id. It
// precedes the mark, because the application may have used them afterwards.
func (c *cutover) matchCounters(ctx context.Context) error {
	isChanged := func(t table) bool { return t.deviation != "" } // a transform may give the rows other ids
	if !c.isOneSystem() || slices.ContainsFunc(c.tables, isChanged) {
		return nil
	}
	return c.withDatabase(func(database *sqldb.Database) error {
		raised, err := database.MatchSequences(ctx, c.targets(), c.counters)
		if raised != nil {
			c.report.noteOnce(Finding{Kind: "counters", Text: "these sequences are ahead of the source, because a row has one of their next 1,000 numbers: " +
				job.Lack{Count: len(raised), Names: raised}.Some()})
		}
		return err
	})
}

// sourceCounters returns the counters of each table in the source. Merged tables have none.
func (c *cutover) sourceCounters(ctx context.Context) (counters [][]sqlconn.Counter, _ error) {
	counters = make([][]sqlconn.Counter, len(c.tables))
	err := c.withReader(c.tables[0], func(reader plugins.Reader) (err error) {
		lister := abilities.OfReader(reader).SequenceLister
		if lister == nil {
			return nil
		}
		var sources []sqlconn.Table
		for _, t := range c.tables {
			sources = append(sources, sqlconn.Table{Schema: t.sources[0].Schema, Name: t.sources[0].Name})
		}
		counters, err = lister.ListCounters(ctx, sources)
		return err
	})
	for i := range counters {
		if len(c.tables[i].sources) > 1 {
			counters[i] = nil
		}
	}
	return counters, err
}

// refuseCounters adds a problem, or a note if the user accepts it.
func (c *cutover) refuseCounters(f Finding) {
	if c.accepts(catalogues.Item{Kind: f.Kind, Name: f.Text}) {
		f.Hint = ""
		c.report.noteOnce(f)
		return
	}
	f.Hint += ". --accept-missing=counters goes on without them"
	c.report.Problems = append(c.report.Problems, f)
}

// restoreNames gives each index the name of its source, if another table has given that name up.
func (c *cutover) restoreNames(ctx context.Context) error {
	for _, group := range bySchema(c.tables) {
		var targets []sqlconn.Table
		for _, t := range group {
			targets = append(targets, t.target)
		}
		err := c.withDatabaseOf(group[0], func(database *sqldb.Database) error { return sqlmigrate.RestoreNames(ctx, database, targets) })
		if err != nil {
			return err
		}
	}
	return nil
}

// removeOwnTables also forgets the stale tables of the mirror, which no sync will write again.
func (c *cutover) removeOwnTables(ctx context.Context) error {
	if c.listings == nil {
		c.listings = schemacopy.NewListings(c.schemaOptions(), c.list)
	}
	if err := c.listings.Forget(ctx); err != nil {
		return err
	}
	records, err := c.readList(ctx, sqldb.SyncedTable)
	if err != nil {
		return err
	}
	var vanished []tables.Vanished
	if len(records) > len(c.tables) {
		vanished, err = c.findVanished(ctx)
	}
	if err != nil {
		return err
	}
	originals, err := c.findVanishedOriginals(ctx, records)
	if err != nil {
		return err
	}
	forgotten := append(c.targets(), originals...)
	for other := range records {
		if slices.ContainsFunc(vanished, func(v tables.Vanished) bool { return v.IsOfJob && v.Target == other.String() }) {
			forgotten = append(forgotten, other)
		}
	}
	return c.withDatabase(func(database *sqldb.Database) error { return database.ForgetTables(ctx, forgotten) })
}
