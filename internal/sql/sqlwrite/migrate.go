package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A table follows its source in place in two steps. Before the rows it loses what could refuse them. After the rows it
// gets NOT NULL, defaults, comments, indexes and foreign keys. Each step looks into the catalogue, so it can be repeated.

// loosenTable is the first step. A table that is built anew only notes what the run is going to make.
func (w *Writer) loosenTable(ctx context.Context, cr creator, p *tablePlan) error {
	if p.Migration == nil { // weft 0.4.0 has planned the run
		if err := cr.replan(ctx, p); err != nil {
			return err
		}
	}
	made := p.Made
	if p.followsParts() {
		made = p.Known.OnTheWayTo(p.Made)
		made.NeedsRebuild = p.rebuilds() && (p.Known.NeedsRebuild || cr.dialect.Traits().ForeignKeysInCreate) // the next run could not tell these reasons
		if err := cr.createdList().setAfter(ctx, nil, made); err != nil || p.rebuilds() {
			return err
		}
	}
	err := w.patiently(ctx, func() error { return w.alterTable(ctx, cr, p, made) })
	if err == nil || !p.followsParts() || !w.isPermanent(err) || cr.dialect.IsNameTaken(err) ||
		plugins.ReasonOf(w.System.WrapError("", err)) == plugins.ReasonPermission {
		return err
	}
	made.NeedsRebuild = true
	return errors.Join(withHint(w.System.WrapError("", err), "run the job again: it then builds the table anew"), cr.createdList().setAfter(ctx, nil, made))
}

// replan gives an older plan its steps.
func (cr creator) replan(ctx context.Context, p *tablePlan) error {
	have, err := cr.inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	request := schemachange.Request{Name: "table " + cr.Target.String(), Policy: cr.Config.SchemaChange}
	m, err := sqlddl.Migrate(cr.dialect, request, have, p.Known, sqlddl.NewMade(p.Design, sqlddl.Request{}))
	if err == nil {
		p.Migration = &m
	}
	return err
}

func (w *Writer) alterTable(ctx context.Context, cr creator, p *tablePlan, made *sqlddl.Made) error {
	have, err := cr.inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	changes, dropped := sqlddl.ColumnChanges(cr.dialect, p.Migration.Steps, p.Design, have)
	touched := touchedColumns(changes, dropped)
	statements := cr.dropRuleStatements(have, p.Migration.LostRules)
	for _, r := range p.Migration.LostRules {
		if r.Kind != sqlddl.RuleCheck {
			touched = append(touched, r.Columns...)
		}
	}
	for _, index := range cr.lostIndexes(p, have) {
		statements = append(statements, cr.dialect.DropIndex(have, index))
		touched = append(touched, index.Columns[0].Name)
	}
	if p.followsParts() && len(touched)+len(p.Migration.LostKeys) > 0 {
		// A foreign key holds the types and the indexes of its columns. It comes back at the end of the run.
		err := w.dropOwnLinks(ctx, func(name string, isChild bool, columns []string) bool {
			return isChild && cr.isAmong(name, p.Migration.LostKeys...) || slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(touched, c) })
		})
		if err != nil {
			return err
		}
	}
	more, err := cr.alterStatements(have, changes, dropped)
	if err != nil {
		return err
	}
	statements = append(statements, more...)
	if made == nil {
		return cr.execTogether(ctx, statements, nil)
	}
	if !p.followsParts() { // made will be final, so the next run would not look again
		err = cr.adjustBeforeRows(ctx, p)
	}
	if err == nil {
		err = cr.createdList().setAfter(ctx, statements, made)
	}
	if err != nil || !p.followsParts() {
		return err
	}
	return cr.adjustBeforeRows(ctx, p)
}

// tightenTable gives the columns the attributes that the source has changed. None is worth a failed run.
func (cr creator) tightenTable(ctx context.Context, p *tablePlan) error {
	have, err := cr.inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	run := func(what string, statements []string, err error) error {
		if err == nil {
			err = cr.patiently(ctx, func() error { return cr.execTogether(ctx, statements, nil) })
			if err == nil || !cr.isPermanent(err) {
				return err
			}
		}
		cr.Setup.Log.Warn(fmt.Sprintf("%s does not get all attributes of its source: %v", what, err))
		return nil
	}
	for _, change := range sqlddl.AttributeChanges(p.Known.Design, p.Design, have) {
		if change.New.NotNull && !change.Old.NotNull { // a marked row, or the old version of a dirty one, may lack a value
			query := "SELECT 1 AS one FROM " + cr.quoted(cr.Target) + " WHERE " + cr.System.Quote(change.New.Name) + " IS NULL"
			nulls, err := cr.conn.Query(ctx, cr.System.Limit(query, 1))
			if err != nil {
				return err
			}
			change.New.NotNull = len(nulls) == 0
		}
		statements, err := cr.dialect.SetAttributes(have, change)
		if err := run(fmt.Sprintf("column %q", change.New.Name), statements, err); err != nil {
			return err
		}
	}
	return run("table "+cr.Target.String(), cr.dialect.SetTableAttributes(p.Known.Design, p.Design), nil)
}

var lockPauses = retry.Backoff{First: 200 * time.Millisecond, Most: 5 * time.Second}

// patiently runs a step that needs exclusive locks. A session that waits for one blocks all later readers. So each try
// waits only briefly, and the readers pass between the tries.
func (m *Mapper) patiently(ctx context.Context, step func() error) error {
	if m.System.WithShortWaits == nil {
		return step()
	}
	c, err := m.connect(ctx)
	if err != nil {
		return err
	}
	for try := 1; ; try++ {
		if err := m.System.WithShortWaits(ctx, c, step); !m.System.IsLockConflict(err) {
			return err
		}
		if try == 3 {
			m.Setup.Log.Warn("the change of table "+m.Target.String()+" waits for the transactions that use it", "hint", "it goes on when they have ended")
		}
		if err := retry.Sleep(ctx, lockPauses.Pause(try)); err != nil {
			return err
		}
	}
}

// linksOf returns the foreign keys from and to the target, apart by who has made them. isWanted selects some by their name,
// by the side of the target, and by its columns. A server that has keys only in CREATE TABLE returns none.
func (w *Writer) linksOf(ctx context.Context, isWanted func(name string, isChild bool, columns []string) bool) (own, foreign linkList, _ error) {
	cr, err := w.connectCreator(ctx)
	if err != nil || cr.dialect.Traits().ForeignKeysInCreate {
		return nil, nil, err
	}
	list, err := w.readLinks(ctx, w.session)
	if err != nil || len(list) == 0 {
		return nil, nil, err
	}
	t, err := w.describeTarget(ctx)
	if err != nil {
		return nil, nil, err
	}
	family, err := w.familyOf(ctx, w.session, t.Table, nil)
	if err != nil {
		return nil, nil, err
	}
	for _, l := range list {
		if !(l.isAmong(l.child, family) && isWanted(l.name, true, l.columns) || l.isAmong(l.parent, family) && isWanted(l.name, false, l.references)) {
			continue
		}
		made, _, err := w.beside(l.child).creatorOn(w.session).createdList().load(ctx)
		if err != nil {
			return nil, nil, err
		}
		if made.HasPart(cr.dialect.Traits(), l.child.Name, l.name) {
			own = append(own, l)
		} else {
			foreign = append(foreign, l)
		}
	}
	return own, foreign, nil
}

func anyLink(string, bool, []string) bool { return true }

// dropOwnLinks drops the selected keys that weft has made.
func (w *Writer) dropOwnLinks(ctx context.Context, isWanted func(name string, isChild bool, columns []string) bool) error {
	own, _, err := w.linksOf(ctx, isWanted)
	if err != nil {
		return err
	}
	return w.dropLinks(ctx, own)
}

// dropLinks drops those of some foreign keys that still exist. The table at the other end of a key may drop it too.
func (w *Writer) dropLinks(ctx context.Context, links linkList) error {
	if len(links) == 0 || w.System.FindTable == nil || w.session.InTransaction() { // a transaction may have locks that others need
		return w.dropEachLink(ctx, links)
	}
	return inTurn(ctx, w.connectionName()+"foreign keys", func() error {
		left, err := w.readLinks(ctx, w.session)
		if err != nil {
			return err
		}
		isGone := func(l link) bool {
			return !slices.ContainsFunc(left, func(other link) bool { return other.id() == l.id() })
		}
		return w.dropEachLink(ctx, slices.DeleteFunc(slices.Clone(links), isGone))
	})
}

// dropEachLink accepts that another run drops a key at the same time.
func (w *Writer) dropEachLink(ctx context.Context, links linkList) error {
	for _, l := range links {
		_, err := w.session.Exec(ctx, w.System.DDL(w.session).DropForeignKey(l.child, l.name))
		if err == nil {
			continue
		}
		left, readErr := w.readLinks(ctx, w.session)
		if readErr != nil || slices.ContainsFunc(left, func(other link) bool { return other.id() == l.id() }) {
			return err
		}
	}
	return nil
}

// beside returns a writer of another table, on the open session of this one. It must not be closed.
func (w *Writer) beside(t sqlconn.Table) *Writer {
	other := &Writer{Mapper: w.Mapper, Database: w.Database, session: w.session}
	other.Target, other.plan = t, nil
	other.Setup.Survey = ""
	return other
}

// lostConstraintAdvice ends a message about a constraint that has refused rows. weft drops only those that it has made.
func (m *Mapper) lostConstraintAdvice() string {
	if m.System.Rebuilder == nil || !m.Setup.Migration.HasAllRows {
		return ". If the source no longer has this constraint, drop it in the target"
	}
	return ". If the source no longer has this constraint, drop it in the target, or " + schemachange.RebuildHint(m.Setup.Migration)
}

// explainConstraint gives a hint to the failure of a sync whose changes violate a constraint.
func (w *Writer) explainConstraint(failure error) error {
	classed, ok := errors.AsType[*plugins.Error](failure)
	if !ok || classed.Hint != "" || w.plan.rebuilds() {
		return failure
	}
	if w.isViolation(failure) {
		classed.Hint = "the table has its old rows" + w.lostConstraintAdvice()
		if advice := w.repeatedMaskAdvice(nil, failure.Error()); advice != "" {
			classed.Hint = "the table has its old rows. " + advice
		}
	}
	return failure
}

// isViolation reports whether a statement has failed because rows violate a constraint.
func (m *Mapper) isViolation(failure error) bool {
	row, _ := m.System.RowError(&Load{Table: new(Table)}, failure)
	return row.Code == plugins.RowDuplicate || row.Code == plugins.RowConstraint
}
