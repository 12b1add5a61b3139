package cutover

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file prepares the way back: a sync from the new database into the old one, which begins without a copy.

const wayBack = "the way back: "

// reversal is the mirror in the other direction.
type reversal struct {
	*mirror
	// forward has the table of the cut-over for each of these tables, by its index. It lacks those that only the new database has.
	forward map[int]table
	// states describes the tables by log in the new database, by their names in the run.
	states map[string]cdc.TableState
	// designs has what weft has made of the tables in the new database. It is nil between systems.
	designs map[sqlconn.Table]string
	// old is what the old database needs.
	old sqldb.MirrorPlan
}

// planReversal returns nil if it has added a problem to the report. It changes nothing.
func (c *cutover) planReversal(ctx context.Context) (*reversal, error) {
	o := c.Options
	isEarly := c.onlyChecks() && c.lacksTables()
	if isEarly {
		o.ListTables = c.listWithUncopied
	}
	back, err := newMirror(ctx, &o, c.Reverse)
	if err != nil {
		return nil, c.refuseReverse(err)
	}
	r := &reversal{mirror: back, forward: map[int]table{}}
	problems := len(c.report.Problems)
	known := c.tables
	if isEarly && len(c.Reverse.Rules) > 1 { // only a listed table tells which rule takes it
		known = c.where(isCopied)
	}
	c.report.refuse("reverse", r.pair(known), wayBack+"no table of that sync returns the rows of %s to where they came from",
		"write a job for it, with the same addresses and a rule for each table whose name differs, and give it as --reverse-job FILE")
	for _, check := range []func(context.Context, *reversal) error{c.checkSidesOfWayBack, c.checkLogOfTarget, c.checkCatalogOfTarget, c.refuseOldTables, c.checkOldDatabase} {
		if err := c.refuseReverse(check(ctx, r)); err != nil {
			return nil, err
		}
	}
	return pick.If(len(c.report.Problems) > problems, nil, r), nil
}

// checkLogOfTarget sets r.states.
func (c *cutover) checkLogOfTarget(ctx context.Context, r *reversal) (err error) {
	if r.byLog == nil {
		return nil
	}
	staysOutside := map[string]bool{}
	for i, forward := range r.forward {
		staysOutside[r.tables[i].spec.TableName()] = c.isOneSystem() && c.byLog != nil && !forward.hasPosition()
	}
	r.states, err = r.byLog.States(ctx, staysOutside)
	c.noteUnlogged(r)
	refusal, isRefusal := errors.AsType[*changelog.Refusal](err)
	if !isRefusal {
		return c.refuseLasting("reverse", wayBack, err, &c.report.TargetSQL)
	}
	for _, f := range refusal.Findings {
		c.report.Problems = append(c.report.Problems, Finding{Kind: "reverse", Text: wayBack + "in the target, " + f.Text, Hint: c.report.TargetSQL.take(remedy.OfFinding(f))})
	}
	return nil
}

// checkCatalogOfTarget finds what the cut-over back would need to see the objects of the new database. The sync back needs
// none of that, so the cut-over itself does not ask.
func (c *cutover) checkCatalogOfTarget(ctx context.Context, _ *reversal) error {
	if !c.onlyChecks() {
		return nil
	}
	var schemas []string
	for _, t := range c.tables {
		schemas = append(schemas, t.target.Schema)
	}
	return c.withDatabase(func(target *sqldb.Database) error {
		statements, err := c.grantsToList(ctx, target, schemas)
		if statements != nil {
			c.report.TargetSQL.add(statements...)
			c.report.Problems = append(c.report.Problems, Finding{Kind: "reverse", Hint: runScript,
				Text: wayBack + "the account may not see all triggers, events, views and routines of the target, so a cut-over back would be refused"})
		}
		return err
	})
}

// checkOldDatabase sets r.old.
func (c *cutover) checkOldDatabase(ctx context.Context, r *reversal) error {
	err := r.withDatabase(func(database *sqldb.Database) (err error) {
		r.old, err = database.PlanMirror(ctx, r.targets(), c.onlyChecks())
		return err
	})
	if r.old.Grants != nil {
		c.report.SourceSQL.add(r.old.Grants...)
		c.report.Problems = append(c.report.Problems, Finding{Kind: "reverse", Text: wayBack + "the account may not change the old database", Hint: runScript})
	}
	if r.old.Changed != nil {
		c.report.noteOnce(about("reverse", r.old.Changed, wayBack+"the cut-over copies %s of the old database into InnoDB, because a sync needs transactions",
			pick.If(c.isOneSystem(), "a cut-over back restores the engine", "")))
	}
	if err != nil || r.old.Grants != nil {
		return err
	}
	return r.eachSchema(func(database *sqldb.Database) error { return database.Triggers().CheckSuspendAll(ctx) })
}

// noteUnlogged names the tables that each sync back would compare, with the SQL that ends that. It leaves out those that
// the log of the source has not covered either. Such a table may become UNLOGGED, which a published one cannot.
func (c *cutover) noteUnlogged(r *reversal) {
	var names, remedies []string
	for i, t := range r.tables {
		forward, isPaired := r.forward[i]
		state := r.states[t.spec.TableName()]
		wasLogged := forward.hasPosition() || c.byLog == nil
		if isPaired && isCopied(forward) && wasLogged && state.Unlogged != "" && state.Remedy != "" {
			names, remedies = append(names, t.name), append(remedies, state.Remedy)
			if c.onlyChecks() && strings.HasPrefix(state.Remedy, "ALTER ") { // another remedy is a step that needs a decision
				c.report.TargetSQL.add(state.Remedy)
			}
		}
	}
	const shown = 20
	hint := "run in the target: " + strings.Join(slices.Compact(remedies[:min(len(remedies), shown)]), "; ")
	if len(remedies) > shown {
		hint += ". The script of a dry run has the SQL for further tables"
	}
	c.report.note("reverse", names, wayBack+"the log of the target does not cover %s, so each sync back compares all rows there", hint)
}

// refuseOldTables adds a problem for the tables of the old database that no sync can write.
func (c *cutover) refuseOldTables(ctx context.Context, r *reversal) error {
	refusals := make([]error, len(r.tables))
	err := parallel.Each(ctx, handoversAtOnce, r.tables, func(ctx context.Context, i int, t table) error {
		err := r.withDatabaseOf(t, func(database *sqldb.Database) error { return database.CheckSyncInto(ctx) })
		if plugins.ReasonOf(err) == plugins.ReasonConfig {
			refusals[i], err = err, nil
		}
		return err
	})
	var names []string
	for i, refusal := range refusals {
		if refusal != nil {
			names = append(names, r.tables[i].name)
		}
	}
	if names != nil {
		c.report.refuse("reverse", names, wayBack+"no sync can write %s of the old database: "+strings.ReplaceAll(cmp.Or(refusals...).Error(), "%", "%%"),
			"cut over without --reverse. Then detach the child tables in the old database with ALTER TABLE ... NO INHERIT, and repeat the command with --reverse")
	}
	return err
}

// refuseReverse adds a lasting error to the problems, and returns any other.
func (c *cutover) refuseReverse(err error) error {
	if err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) {
		return err
	}
	c.report.refuseFor("reverse", wayBack, err)
	return nil
}

// pair fills forward. It returns the names of the tables that the way back does not return to their source.
func (r *reversal) pair(tables []table) (unpaired []string) {
	bySource := map[string][]int{}
	for i, back := range r.tables {
		bySource[back.from.Table] = append(bySource[back.from.Table], i)
	}
	for _, t := range tables {
		candidates := bySource[t.to.Table]
		at := slices.IndexFunc(candidates, func(i int) bool {
			back := r.tables[i]
			return len(t.sources) == 1 && len(back.sources) == 1 && isSameTable(back.from, t.to) && isSameTable(back.to, t.from)
		})
		if at < 0 {
			unpaired = append(unpaired, t.name)
			continue
		}
		r.forward[candidates[at]] = t
	}
	return unpaired
}

// isSameTable compares what two jobs say about a table. It does no I/O.
func isSameTable(a, b plugins.Resource) bool {
	shares := func(a, b []string) bool {
		return len(a)+len(b) == 0 || slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
	}
	return a.Table == b.Table && a.Database == b.Database && shares(a.Servers, b.Servers) && shares(a.Schemas, b.Schemas)
}

// checkReverse sets cutover.back. The cut-over itself needs all tables in the target for that.
func (c *cutover) checkReverse(ctx context.Context) error {
	if c.Reverse == nil || c.lacksTables() && !c.onlyChecks() {
		return nil
	}
	var err error
	c.back, err = c.planReversal(ctx)
	return err
}

// notePosition takes the end of the log in the new database. It precedes the events, which may write as soon as they exist.
func (c *cutover) notePosition(ctx context.Context) (err error) {
	if c.back != nil && c.back.byLog != nil {
		c.backFrom, err = c.back.byLog.End(ctx)
	}
	return err
}

// handoversAtOnce is the number of tables of the old database that are asked at the same time.
const handoversAtOnce = 4

// reverse makes the old database a mirror of the new one. Only the command that has closed the mirror knows that the
// application has not started yet. After any other, the first sync back compares all tables.
func (c *cutover) reverse(ctx context.Context) error {
	if c.Reverse == nil || c.report.IsReversed {
		return nil
	}
	c.Step("preparing the way back")
	r, err := c.planReversal(ctx)
	if r == nil {
		return cmp.Or(err, errProblems)
	}
	if err := c.prepareOldDatabase(ctx, r); err != nil {
		return err
	}
	if c.backFrom == "" && r.byLog != nil {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "reverse",
			Text: wayBack + "the application may have written to the target since the mirror was closed, so the first sync back compares all tables"})
	}
	if c.isOneSystem() && !c.spec.IsDataOnly() {
		if r.designs, err = c.readList(ctx, sqldb.CreatedTable); err != nil {
			return err
		}
	}
	if err := r.handOver(ctx, c.backFrom, c.proved); err != nil {
		return err
	}
	c.report.IsReversed = true
	return c.setState(ctx, c.state)
}

// prepareOldDatabase can be repeated.
func (c *cutover) prepareOldDatabase(ctx context.Context, r *reversal) error {
	err := r.eachSchema(func(database *sqldb.Database) error {
		_, err := database.Triggers().SuspendAll(ctx)
		return err
	})
	if err == nil && r.old.Changes != nil {
		err = r.withDatabase(func(database *sqldb.Database) error { return database.ChangeSchema(ctx, r.old.Changes) })
	}
	if err == nil && c.back != nil && !c.spec.IsDataOnly() {
		err = schemacopy.ClaimRespelled(ctx, r.schemaOptions(), r.list, func(kinds string) bool {
			return slices.ContainsFunc(c.report.Missing, func(item catalogues.Item) bool { return item.Kind == kinds })
		})
	}
	if err == nil && c.copiesLargeObjects {
		err = schemacopy.ClaimLargeObjects(ctx, r.schemaOptions(), r.list)
	}
	return err
}

// handOver gives the tables of the old database their records. It also removes the mark of an earlier cut-over into that database.
func (r *reversal) handOver(ctx context.Context, end cdc.Position, proved map[sqlconn.Table]time.Time) error {
	var mu sync.Mutex
	var servers tablesync.Servers
	records := map[sqlconn.Table]string{}
	err := parallel.Each(ctx, handoversAtOnce, r.tables, func(ctx context.Context, i int, t table) error {
		forward, isPaired := r.forward[i]
		if !isPaired {
			return nil
		}
		h := tablesync.Handover{Spec: t.spec, Servers: &servers, Proved: proved[forward.target]}
		if state, isByLog := r.states[t.spec.TableName()]; isByLog && state.Unlogged == "" && t.deviation+forward.deviation == "" {
			h.At, h.State = end, state
		}
		return r.withReader(t, func(reader plugins.Reader) (err error) {
			if !r.isOneSystem() {
				if h.Columns, err = describeSource(ctx, reader); err != nil {
					return err
				}
			}
			if made, isOwn := r.designs[forward.target]; isOwn && t.deviation+forward.deviation == "" {
				err := r.withDatabaseOf(t, func(database *sqldb.Database) error { return database.AdoptTable(ctx, made) })
				if err != nil {
					return err
				}
			}
			return t.spec.WithWriter(r.registry, runName, r.log, func(writer plugins.Writer) error {
				target, _ := tablesync.TargetOf(writer) // each SQL writer is one
				h.Reader = reader
				text, err := target.HandoverRecord(ctx, h)
				mu.Lock()
				defer mu.Unlock()
				records[t.target] = text
				return err
			})
		})
	})
	if err != nil {
		return err
	}
	return r.withDatabase(func(database *sqldb.Database) error {
		if err := database.WriteList(ctx, sqldb.SyncedTable, records); err != nil {
			return err
		}
		return database.RemoveFromList(ctx, sqldb.CutoverTable, r.targets())
	})
}
