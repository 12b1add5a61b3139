package cutover

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file has the steps that concern the source: whether it rests, its lag, and its replication slot.

const stopWriters = "stop the application and all other writers of the source, and repeat the command"

// openWriteWait is how long a transaction may stay open before it is a problem. One of another database is mostly shorter.
const openWriteWait = 2 * time.Second

// checkOpenWrites waits for the transactions that have written and are open now. The log then shows what they have done.
func (c *cutover) checkOpenWrites(ctx context.Context) error {
	var sources []cdc.Table
	for _, t := range c.tables {
		sources = append(sources, t.sources...)
	}
	return c.withReader(c.tables[0], func(reader plugins.Reader) error {
		lister := abilities.OfReader(reader).WriteLister
		if lister == nil {
			return nil
		}
		open, err := lister.OpenWrites(ctx, sources)
		if c.onlyChecks() { // the application still runs
			return err
		}
		for began := time.Now(); err == nil && len(open) > 0 && time.Since(began) < openWriteWait; {
			if err := retry.Sleep(ctx, openWriteWait/10); err != nil { // MySQL renews its list only after a rest of 100 ms
				return err
			}
			var now []changelog.OpenWrite
			now, err = lister.OpenWrites(ctx, sources)
			open = slices.DeleteFunc(now, func(w changelog.OpenWrite) bool {
				return !slices.ContainsFunc(open, func(earlier changelog.OpenWrite) bool { return earlier.ID == w.ID })
			})
		}
		for _, w := range open {
			const hint = "let that transaction commit or roll it back, and repeat the command"
			session := strings.ReplaceAll(w.Session, "%", "%%")
			if w.Tables == nil {
				c.report.Problems = append(c.report.Problems, Finding{Kind: "writes", Hint: hint,
					Text: w.Session + " has open writes on the server of the source, which does not tell their tables"})
			}
			c.report.refuse("writes", w.Tables, session+" has open writes in %s of the source", hint)
		}
		return err
	})
}

// checkWatch shows that the cut-over will be able to see the writers of the source.
func (c *cutover) checkWatch(ctx context.Context) error {
	return c.refuseLasting("writes", "", c.checkOpenWrites(ctx), &c.report.SourceSQL)
}

// checkIdle refuses a source that has changed since the last sync began. It watches the source for Options.Idle at least.
func (c *cutover) checkIdle(ctx context.Context) error {
	if err := retry.Sleep(ctx, time.Until(c.lastEnded.Add(c.Idle))); err != nil {
		return err
	}
	changed, err := c.changedTables(ctx)
	c.report.refuse("writes", changed, "the source is still written: %s changed after the last sync", stopWriters)
	if err != nil {
		return err
	}
	return c.checkSequences(ctx)
}

// checkLateWrites is the last look at the source, after the mirror was closed.
func (c *cutover) checkLateWrites(ctx context.Context) error {
	changed, err := c.changedTables(ctx)
	c.report.refuse("writes", changed, "the target is missing changes: %s changed in the source after the mirror was closed",
		"stop that writer, and do not start the application on the target. weft sync with --take-over opens the mirror again; then repeat the cut-over")
	if err != nil {
		return err
	}
	return c.checkSequences(ctx)
}

// changedTables returns the tables that the log has changed after their positions. It adds open writes to the problems.
func (c *cutover) changedTables(ctx context.Context) ([]string, error) {
	if err := c.checkOpenWrites(ctx); err != nil || c.byLog == nil {
		return nil, err
	}
	changed, err := c.byLog.ChangedTables(ctx, c.positions())
	return c.namesOfRun(changed), err
}

// namesOfRun returns the names for people of some tables of the run.
func (m *mirror) namesOfRun(inRun []string) []string {
	isNamed := map[string]bool{}
	for _, name := range inRun {
		isNamed[name] = true
	}
	return m.namesWhere(func(t table) bool { return isNamed[t.spec.TableName()] })
}

// compareUnlogged shows that the tables which no log covers have rested since the last sync.
func (c *cutover) compareUnlogged(ctx context.Context) error {
	var unlogged []job.Table
	for _, t := range c.where(func(t table) bool { return !t.hasPosition() }) {
		unlogged = append(unlogged, *cmp.Or(t.spec.Table, new(job.Table)))
	}
	if len(unlogged) == 0 {
		return nil
	}
	c.Step("checking the rows of %s without a log", phrase.Plural(len(unlogged), "table"))
	differing, err := c.Differing(ctx, c.spec, unlogged)
	c.report.refuse("writes", c.namesOfRun(differing), "the rows of %s differ from the source after the last sync",
		stopWriters+". If nothing writes, weft diff shows the rows")
	return err
}

// readLag is best effort, because the cut-over catches up anyway.
func (c *cutover) readLag(ctx context.Context) error {
	if c.byLog == nil || !slices.ContainsFunc(c.tables, table.hasPosition) {
		return nil
	}
	lag, err := c.byLog.Lag(ctx, func() (logsync.Positions, error) {
		err := c.readRecords(ctx)
		return c.positions(), err
	})
	if err != nil {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "lag", Text: "the replication lag is unknown: " + err.Error()})
		return ctx.Err()
	}
	c.report.LagSeconds = new(lag.Round(time.Millisecond).Seconds())
	return nil
}

// withSlots calls use with the name of the job's replication slot, and with the slots of the source. It does nothing for a
// source without slots.
func (c *cutover) withSlots(ctx context.Context, use func(keeper changelog.SlotKeeper, own string, all []changelog.Slot) error) error {
	return c.withReader(c.tables[0], func(reader plugins.Reader) error {
		keeper := abilities.OfReader(reader).SlotKeeper
		if keeper == nil || c.byLog == nil {
			return nil
		}
		retention, err := c.byLog.Retention(ctx)
		if err != nil {
			return err
		}
		all, err := keeper.Slots(ctx)
		if err != nil {
			return err
		}
		return use(keeper, retention.Slot, all)
	})
}

// checkSlot refuses a job with another name than that of the mirror. It would compare all tables, and leave the mirror's slot behind.
func (c *cutover) checkSlot(ctx context.Context) error {
	if !slices.ContainsFunc(c.tables, table.hasPosition) {
		return nil
	}
	return c.withSlots(ctx, func(_ changelog.SlotKeeper, own string, all []changelog.Slot) error {
		var others []string
		for _, slot := range all {
			if strings.HasPrefix(slot.Name, "weft_") || slot.Name == own {
				others = append(others, slot.Name)
			}
		}
		if len(others) > 0 && !slices.Contains(others, own) {
			c.report.Problems = append(c.report.Problems, Finding{Kind: "slot",
				Text: "the source has no replication slot " + own + " for this job, but it has " + strings.Join(others, ", "),
				Hint: "give the job file of the mirror, or its --name and the same address of the target. With another address, name its slot: --reader slot=" +
					others[0] + ". If its slot is lost, sync once before the cut-over"})
		}
		return nil
	})
}

func (c *cutover) removeSlot(ctx context.Context) error {
	return c.withSlots(ctx, func(keeper changelog.SlotKeeper, own string, all []changelog.Slot) error {
		if !slices.ContainsFunc(all, func(slot changelog.Slot) bool { return slot.Name == own }) {
			return nil
		}
		err := keeper.DropSlot(ctx, own)
		if err == nil {
			c.report.RemovedSlot = own
		}
		return err
	})
}
