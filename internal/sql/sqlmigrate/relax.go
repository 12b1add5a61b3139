package sqlmigrate

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// An index, a constraint or a type that weft has made must not refuse a valid row of the source. So weft drops or widens it,
// which is a relaxation; blame.go finds out which one. The process that meets the row does three steps, and then repeats its
// unit or its operation:
//
//	store the relaxation in CreatedTable, as pending
//	alter the staging table and the table
//	store that it is done
//
// After a kill, the commit or the next run completes what is pending. The plan of the run stays as it is, so the master
// reads the relaxations before it adds indexes and constraints to the table.

// MayRelax reports whether the run may widen the columns of its table, and drop its indexes and constraints.
func (m *Migrator) MayRelax() bool {
	p, _ := m.LoadPlan() // Open and Prepare report a damaged plan
	return p != nil && p.Made != nil && p.Made.Design != nil && m.allowsRelaxations()
}

// allowsRelaxations is the part of MayRelax that the job decides.
func (m *Migrator) allowsRelaxations() bool {
	policy := m.Config.SchemaChange
	return m.IsNativeJob() && policy != sqlddl.ChangeFail && policy != sqlddl.ChangeIgnore
}

// Relax widens a column, or drops an index or a constraint. The session must have no transaction.
func (m *Migrator) Relax(ctx context.Context, c sqlddl.Relaxation) error {
	c.Plan = m.PlanID()
	err := m.whileOthersWait(ctx, func(cr creator) error {
		before, _, err := cr.CreatedList().Load(ctx)
		if err != nil {
			return err
		}
		if before == nil || before.Design == nil {
			before = m.Plan.Made
		}
		c.Pending = sqlddl.LostBy(c, before.Design, m.Plan.Made.Design)
		if err := cr.CreatedList().ReplaceAfter(ctx, nil, before.Relax(c)); err != nil {
			return err
		}
		if err = m.completeRelaxations(ctx, cr); err != nil && m.System.IsPermanent(err) && ctx.Err() == nil { // a later run may not meet the row
			err = errors.Join(err, cr.CreatedList().ReplaceAfter(ctx, nil, before))
		}
		return err
	})
	if err != nil {
		err = m.System.WrapError("change table "+m.Target.String(), err)
		if !m.System.IsPermanent(err) || ctx.Err() != nil {
			return err
		}
		return sqlconn.Fatal("", plugins.ReasonSchema, "let the account alter the table, or make that change by hand. Then run the job again",
			"the table must change so that %s. That has failed: %w", c, err)
	}
	m.Setup.Log.Warn(c.String(), "subject", "writer", "hint", sqlddl.RelaxationHint)
	m.Plan.adopt(c)
	return nil
}

func (p *Plan) adopt(c sqlddl.Relaxation) {
	c.Pending = nil
	p.Design, p.Made, p.hasIndexes = p.Design.Relax(c), p.Made.Relax(c), false
}

// adoptRelaxations completes the pending relaxations, and gives the plan those that its run has made.
func (m *Migrator) adoptRelaxations(ctx context.Context) error {
	if !m.MayRelax() {
		return nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	stored, _, err := cr.CreatedList().Load(ctx)
	if err == nil && hasPending(stored) {
		err = m.whileOthersWait(ctx, func(cr creator) error { return m.completeRelaxations(ctx, cr) })
	}
	for _, c := range stored.Relaxations() {
		if c.Plan == m.PlanID() {
			m.Plan.adopt(c)
		}
	}
	return m.DDLError("change table "+m.Target.String(), err)
}

func hasPending(made *sqlddl.Made) bool {
	return slices.ContainsFunc(made.Relaxations(), func(c sqlddl.Relaxation) bool { return c.Pending != nil })
}

// whileOthersWait runs a step with the lock under which runs change the table. Several slots may meet rows at once.
func (m *Migrator) whileOthersWait(ctx context.Context, step func(creator) error) error {
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	lock := m.db.SchemaChangeTag()
	defer m.System.Untag(ctx, cr.Conn, lock)
	for try := 1; ; try++ {
		if m.System.Tag(ctx, cr.Conn, lock); !m.System.IsTagged(ctx, cr.Conn, lock) {
			m.System.Tag(ctx, cr.Conn, lock) // the other session may have left between the two calls
			defer m.System.Untag(ctx, cr.Conn, lock)
			return step(cr)
		}
		if err := retry.Sleep(ctx, sqldb.LockPauses.Pause(try)); err != nil {
			return err
		}
	}
}

// completeRelaxations alters the tables for each stored relaxation that is pending.
func (m *Migrator) completeRelaxations(ctx context.Context, cr creator) error {
	stored, _, err := cr.CreatedList().Load(ctx)
	if err != nil {
		return err
	}
	for _, c := range stored.Relaxations() {
		if c.Pending == nil {
			continue
		}
		if err := m.loosenStaging(ctx, cr, c); err != nil {
			return err
		}
		if c.Kind == sqlddl.OfEmptyMember {
			if err := cr.createTypes(ctx, stored.Design); err != nil {
				return err
			}
		}
		done := c
		done.Pending = nil
		stored = stored.Relax(done)
		alter := func() error { return m.loosenTarget(ctx, cr, c, stored) }
		if m.Plan.Creates && !m.IsStaged() { // only the other slots use the table, and they end their units
			err = cr.RepeatAfterConflict(ctx, alter)
		} else {
			err = m.db.Patiently(ctx, alter)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// loosenStaging precedes loosenTarget, because it finds the indexes and rules of the staging table by their twins in the target.
func (m *Migrator) loosenStaging(ctx context.Context, cr creator, c sqlddl.Relaxation) error {
	if !m.IsStaged() {
		return nil
	}
	if place, err := cr.Locate(ctx, m.LoadTable()); err != nil || place.Identity == "" {
		return err
	}
	return cr.RepeatAfterConflict(ctx, func() error {
		target, err := cr.Inspect(ctx, m.Target)
		if err != nil {
			return err
		}
		staging, err := cr.Inspect(ctx, m.LoadTable())
		if err != nil {
			return err
		}
		var dropped []string
		statements, err := cr.loosenStatements(c, target, staging, func(name string) string {
			// A twin may also stand for an index of the user, and must stay then.
			twins := slices.DeleteFunc(staging.Twins(target, name), func(twin string) bool { return slices.Contains(dropped, twin) })
			if len(twins) == 0 || len(staging.Twins(target, name)) < len(target.Twins(target, name)) {
				return ""
			}
			dropped = append(dropped, twins[0])
			return twins[0]
		})
		if err != nil {
			return err
		}
		return cr.ExecTogether(ctx, statements, nil)
	})
}

// loosenTarget alters the table, and stores a design.
func (m *Migrator) loosenTarget(ctx context.Context, cr creator, c sqlddl.Relaxation, done *sqlddl.Made) error {
	if err := m.db.DropOwnForeignKeysKeepingIdentity(ctx, cr.isForeignKeyInTheWay(c)); err != nil {
		return err
	}
	have, err := cr.Inspect(ctx, m.Target)
	if err != nil {
		return err
	}
	statements, err := cr.loosenStatements(c, have, have, func(name string) string { return name })
	if err != nil {
		return err
	}
	return cr.CreatedList().ReplaceAfter(ctx, statements, done)
}

// isForeignKeyInTheWay selects the foreign keys that go with a relaxation, or that hold what it changes. Those of weft's come
// back at the end of the run, if they can.
func (cr creator) isForeignKeyInTheWay(c sqlddl.Relaxation) func(name string, isChild bool, columns []string) bool {
	return func(name string, isChild bool, columns []string) bool {
		switch {
		case c.Kind == sqlddl.OfForeignKey:
			return isChild && cr.IsNamedAs(name, c.Name)
		case c.Kind == sqlddl.OfLength && slices.Contains(columns, c.Name):
			return true
		}
		return slices.ContainsFunc(c.Pending.Indexes, func(index plugins.Index) bool {
			names := sqlddl.ColumnsOf(index)
			if cr.Dialect.Traits().IndexesPrefixes && len(columns) <= len(names) && slices.Equal(columns, names[:len(columns)]) {
				return true // MySQL needs an index on each side, and takes any that begins with the columns
			}
			return index.Unique && !isChild && len(columns) == len(names) && !slices.ContainsFunc(columns, func(n string) bool { return !slices.Contains(names, n) })
		})
	}
}

// loosenStatements returns the SQL that a relaxation still needs in table t. That table is the target or its staging table.
// twinOf returns the name in t of an index or a rule of the target; "" if t lacks it.
func (cr creator) loosenStatements(c sqlddl.Relaxation, target, t *sqlddl.Table, twinOf func(name string) string) (list []string, _ error) {
	for _, r := range c.Pending.Rules {
		if stored, isThere := target.StoredRule(cr.Dialect.Traits(), r); isThere {
			stored.Name = twinOf(stored.Name)
			if stored.Name != "" {
				list = append(list, cr.Dialect.(sqlddl.RuleKeeper).DropRule(t, stored)...)
			}
		}
	}
	for _, index := range target.Indexes {
		if cr.losesIndex(c, index.Name) {
			if twin := t.Index(twinOf(index.Name)); twin != nil {
				list = append(list, cr.Dialect.DropIndex(t, *twin))
			}
		}
	}
	more, err := cr.loosenColumn(c, t)
	return append(list, more...), err
}

// losesIndex reports whether an index of the target goes with a relaxation. MySQL names the index that it makes for a
// foreign key after that key.
func (cr creator) losesIndex(c sqlddl.Relaxation, stored string) bool {
	return slices.ContainsFunc(c.Pending.Indexes, func(index plugins.Index) bool { return cr.IsNamedAs(stored, index.Name) }) ||
		c.Kind == sqlddl.OfLength && slices.ContainsFunc(c.Pending.ForeignKeys, func(k plugins.ForeignKey) bool { return cr.IsNamedAs(stored, k.Name) })
}

func (cr creator) loosenColumn(c sqlddl.Relaxation, t *sqlddl.Table) ([]string, error) {
	old := t.Column(c.Name)
	if old == nil {
		return nil, nil
	}
	next := *old
	switch c.Kind {
	case sqlddl.OfNotNull:
		next.NotNull = false
	case sqlddl.OfEmptyMember:
		next.Type = old.WithEmptyMember().Type
	case sqlddl.OfLength:
		t = new(*t)
		t.Indexes, t.ForeignKeys = nil, nil                                                        // those of the column go first
		if !sqlddl.SameType(old.Type, c.Wider.Type) && cr.Dialect.Covers(c.Wider.Type, old.Type) { // a rebuild changes any other type
			next.Type = c.Wider.Type
		}
	}
	if next.Type == old.Type && next.NotNull == old.NotNull {
		return nil, nil
	}
	return cr.Dialect.Alter(t, []sqlddl.Change{{Old: old, New: next}})
}

// AfterRelaxations returns the planned columns without the lengths and NOT NULLs that the table has lost since.
func (m *Migrator) AfterRelaxations(planned []plugins.Column, t *sqldb.Table) []plugins.Column {
	if !m.MayRelax() {
		return planned
	}
	p, columns := m.Plan, slices.Clone(planned)
	for i := range columns {
		c := &columns[i]
		stored, isThere := t.Column(c.Name)
		designed := p.Design.Column(c.Name)
		if !isThere || designed == nil || stored.Kind != c.Kind {
			continue
		}
		if (p.Risks.Wider[c.Name] != nil || designed.IsEnum()) && sqlddl.Covers(stored.Column, *c) {
			c.Length = stored.Length
		}
		if stored.Nullable && (designed.NotNull || hasPending(p.Known)) && !slices.Contains(slices.Concat(p.Design.IdentifyingKey(), p.ComparedKey), c.Name) {
			c.Nullable = true
		}
	}
	return columns
}

// relaxing repeats a step of the commit, as long as blame finds something to widen or drop after its failure.
func (m *Migrator) relaxing(ctx context.Context, blame func(context.Context, error) (*sqlddl.Relaxation, error), step func() error) error {
	for {
		failure := step()
		if isRelaxed, err := m.RelaxAfter(ctx, blame, failure); !isRelaxed {
			return err
		}
	}
}

// RelaxAfter widens or drops what has caused a failure. Otherwise it returns that failure, which may be nil.
func (m *Migrator) RelaxAfter(ctx context.Context, blame func(context.Context, error) (*sqlddl.Relaxation, error), failure error) (isRelaxed bool, _ error) {
	if failure == nil || ctx.Err() != nil || !m.MayRelax() || !m.System.IsPermanent(failure) {
		return false, failure
	}
	if cr, err := m.connectCreator(ctx); err == nil { // a slot may have died after it had altered only the staging table
		if stored, _, _ := cr.CreatedList().Load(ctx); hasPending(stored) { // the blame meets the same error
			err = m.adoptRelaxations(ctx)
			return err == nil, err
		}
	}
	c, err := blame(ctx, failure)
	switch {
	case err != nil && !m.System.IsPermanent(err):
		return false, err
	case err != nil || c == nil || slices.ContainsFunc(m.Plan.Made.Relaxations(), func(made sqlddl.Relaxation) bool { return made.Is(*c) && made.Plan == m.PlanID() }):
		return false, failure
	}
	err = m.Relax(ctx, *c)
	return err == nil, err
}

// PublishRelaxing runs the step that brings the staged rows into the table. If an index or a constraint of weft's refuses
// a valid row, it drops that and repeats the step.
func (m *Migrator) PublishRelaxing(ctx context.Context, step func() error) error {
	blame := func(ctx context.Context, failure error) (*sqlddl.Relaxation, error) {
		return m.BlameChanges(ctx, failure, false)
	}
	return m.relaxing(ctx, blame, step)
}
