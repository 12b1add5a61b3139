package cutover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/lostrows"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file finds the rows that the application would lose, although the moved tables are equal afterwards.

// checkLostRows shows the rows that the first sync would delete, and those that it would change while a table that stays
// refers to them. A data-only move shows them also without --take-over, because its hint for seeded rows offers that flag.
func (c *cutover) checkLostRows(ctx context.Context) error {
	isRefused, moved := len(c.report.Problems) > 0, c.targets()
	for _, t := range c.where(isUncopied) {
		o := plan.Options{Spec: t.spec, Run: runName, Registry: c.registry, Log: c.log}
		var referred []lostrows.Referred
		loss, err := lostrows.Find(ctx, o, c.spec.IsDataOnly())
		if err == nil {
			referred, err = lostrows.FindReferred(ctx, o, moved, c.spec.IsDataOnly())
		}
		if err != nil && (!isRefused || mayPass(ctx, err)) { // otherwise a problem has its cause, such as a missing column
			return fmt.Errorf("compare the keys of table %s: %w", t.name, err)
		}
		if err == nil && loss.Count > 0 {
			c.report.refuseOnce(c.findingOfLoss("lost", t, loss, loss.Refusal()))
		}
		for _, r := range referred {
			c.refuseReferred(t, r)
		}
	}
	return nil
}

// refuseReferred lets the user accept changed rows, which may differ only in the time of their seeding. The foreign key
// itself forbids deleted ones.
func (c *cutover) refuseReferred(t table, r lostrows.Referred) {
	f := c.findingOfLoss("referred", t, r.Loss, r.Refusal())
	switch {
	case r.Deletes:
	case slices.Contains(c.AcceptedObjects, r.Child):
		f.Hint = ""
		c.report.noteOnce(f)
		return
	default:
		f.Hint += ". If each of these keys means the same on both sides, add --accept " + r.Child
	}
	c.report.refuseOnce(f)
}

func (c *cutover) findingOfLoss(kind string, t table, loss lostrows.Loss, refusal *plugins.Error) Finding {
	text := refusal.Err.Error() + ": " + strings.Join(loss.Rows, ", ")
	if more := loss.Count - int64(len(loss.Rows)); more > 0 {
		text += fmt.Sprintf(" and %d more, which weft diff lists", more)
	}
	return Finding{Kind: kind, Text: text, Hint: c.spec.FrontEnd().Spell(remedy.OfError(refusal)).String(), Tables: []string{t.name}}
}

// checkUnselected refuses the tables whose rows the application would miss, because the job neither selects nor excludes them.
func (c *cutover) checkUnselected(ctx context.Context, list []catalogues.Unselected) error {
	// Such a job passes over only views and virtual tables. Within one system the target has its own, as of an extension.
	selectsAll := slices.ContainsFunc(c.spec.Rules, func(r job.Rule) bool { return !r.Skip && slices.Contains(r.Match, job.MatchAll) })
	var readable, unreadable, causes []string
	for _, u := range list {
		isEmpty, err := c.isEmptyInTarget(ctx, u)
		if err != nil {
			return err
		}
		if !isEmpty && (!selectsAll || c.isOneSystem()) {
			continue
		}
		switch hasRows, err := c.hasRowsInSource(ctx, u); {
		case mayPass(ctx, err):
			return err
		case err != nil:
			unreadable, causes = append(unreadable, u.Name), append(causes, err.Error())
		case hasRows:
			readable = append(readable, u.Name)
		}
	}
	advise := func(format string, names []string, first any) string {
		return c.spec.FrontEnd().Spell(remedy.Hint(format, first, remedy.Exclude.To(entriesOf(names)))).String()
	}
	if readable != nil {
		selection := entriesOf(readable)
		if selectsAll {
			selection = job.MatchAll + "," + selection
		}
		c.refuseNames("empty", "empty tables", readable, "the source has rows that the job does not select, so the application would get ",
			advise("a view or a virtual table moves only if the job names it, as with %s. If the application can fill them again, add %s", readable, remedy.Table.To(selection)),
			"goes on without their rows")
	}
	if unreadable != nil {
		c.refuseNames("empty", "empty tables", unreadable, "weft cannot read their rows in the source, so the application would get ",
			advise("%s. Add %s, and let the application fill them again after DONE, such as its search index", unreadable, causes[0]), "goes on without their rows")
	}
	return nil
}

func entriesOf(tables []string) string {
	var entries []string
	for _, name := range tables {
		entries = append(entries, naming.EscapeRanges(name))
	}
	return strings.Join(entries, ",")
}

func (m *mirror) isEmptyInTarget(ctx context.Context, u catalogues.Unselected) (isEmpty bool, _ error) {
	err := m.withDatabase(func(db *sqldb.Database) error {
		rows, err := db.QuerySchema(ctx, db.System.Limit("SELECT 1 FROM "+db.Quoted(u.Target), 1))
		isEmpty = len(rows) == 0
		return err
	})
	return isEmpty, err
}

// hasRowsInSource reads a table with the settings of the job, and with those of no rule.
func (m *mirror) hasRowsInSource(ctx context.Context, u catalogues.Unselected) (bool, error) {
	plain := *m.spec
	plain.Rules, plain.Transforms = []job.Rule{{Match: []string{u.Source.Name}}}, nil
	one, err := plain.ForTable(plain.NewTable(m.registry, 0, u.Name, []plugins.Table{u.Source}))
	if err != nil {
		return false, err
	}
	one.OnlyReads = true
	return plan.SourceHasRows(ctx, plan.Options{Spec: one, Run: runName, Registry: m.registry, Log: m.log})
}
