package sqlmigrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A table that is built anew is loaded like a new one, into a staging table with today's design. The commit then empties
// the table or a copy of it, changes the columns, and fills it. So all stays that nothing has to change.

// rebuildSteps is one rebuild of a table.
type rebuildSteps struct {
	*sqldb.TableChange
	migrator *Migrator
	rows     *keptRows
}

// computes reports whether the rebuilt table computes a column.
func (r *rebuildSteps) computes(name string) bool {
	stored, _ := r.rows.Old.Column(name)
	if i := slices.IndexFunc(r.Changes, func(c sqlddl.Change) bool { return c.New.Name == cmp.Or(stored.Name, name) }); i >= 0 {
		return r.Changes[i].New.Generated != nil
	}
	return stored.Generated
}

// NeedsOldRows implements RebuildSteps.
func (r *rebuildSteps) NeedsOldRows() bool { return len(r.rows.columns) > 0 || r.rows.deletedRows > 0 }

// Patiently implements RebuildSteps.
func (r *rebuildSteps) Patiently(ctx context.Context, step func() error) error {
	return r.migrator.db.Patiently(ctx, step)
}

// Confirm implements RebuildSteps.
func (r *rebuildSteps) Confirm(ctx context.Context) error {
	return r.migrator.db.RequireOwnRow(ctx, r.migrator.db.Session())
}

// IsOwn implements RebuildSteps.
func (r *rebuildSteps) IsOwn(name string) bool {
	m := r.migrator
	traits := m.System.DDL(m.db.Session()).Traits()
	return m.Plan.Known.HasPart(traits, m.Target.Name, name) || m.Plan.Made.HasPart(traits, m.Target.Name, name)
}

// Restore implements RebuildSteps.
func (r *rebuildSteps) Restore(ctx context.Context, kind, name string, statements ...string) error {
	m := r.migrator
	isOwn := (kind == "index" || kind == "constraint") && r.IsOwn(name)
	if isOwn && m.creatorOn(m.db.Session()).isLostIndex(m.Plan, name) {
		return nil
	}
	failure, err := m.tryStatements(ctx, statements...)
	if failure == nil || isOwn {
		return err
	}
	return m.RefuseLoss(kind+" "+name, failure.Error())
}

// Lose implements RebuildSteps.
func (r *rebuildSteps) Lose(what, why string) error { return r.migrator.RefuseLoss(what, why) }

// tryStatements runs statements. After a failure they are undone as far as the server can, and a transaction can go on.
func (m *Migrator) tryStatements(ctx context.Context, statements ...string) (failure, err error) {
	if m.db.Session().InTransaction() {
		words := cmp.Or(m.System.Linker.Savepoints, sqldb.StandardSavepoints)
		if err := sqldb.ExecAll(ctx, m.db.Session(), words.Set+" weft_part"); err != nil {
			return nil, err
		}
		defer func() {
			if failure != nil && sqldb.ExecAll(ctx, m.db.Session(), words.Undo+" weft_part") != nil {
				failure, err = nil, failure
			}
		}()
	}
	err = sqldb.ExecAll(ctx, m.db.Session(), statements...)
	if err == nil || !m.System.IsPermanent(err) || m.System.IsLockConflict(err) {
		return nil, err
	}
	return err, nil
}

// RefuseLoss refuses a rebuild that cannot keep something, unless the user has asked for it.
func (m *Migrator) RefuseLoss(what, why string) error {
	if m.Setup.Migration.Rebuild {
		m.Setup.Log.Warn(fmt.Sprintf("the rebuilt table does not keep %s: %s", what, why))
		return nil
	}
	return sqlconn.Fatal("", plugins.ReasonLoss, remedy.Hint("the table is as it was. To go on without that, %s", schemachange.RebuildHint(m.Setup.Migration)),
		"table %s must be rebuilt, because %s. That cannot keep %s: %s", m.Target, m.Plan.Migration.WhyRebuilt, what, why)
}

// CreateDesignedStaging makes the staging table of a rebuild. It has only the columns and the key.
func (m *Migrator) CreateDesignedStaging(ctx context.Context, s sqldb.Session) error {
	cr := m.creatorOn(s)
	place, err := cr.Locate(ctx, m.LoadTable())
	if err == nil && place.Identity == "" {
		err = cr.ExecTogether(ctx, cr.Dialect.Create(m.designOfStaging()), nil)
	}
	if revoke := m.System.Rebuilder.RevokePrivileges; err == nil && revoke != nil {
		return revoke(ctx, s, m.LoadTable())
	}
	return err
}

func (m *Migrator) designOfStaging() *sqlddl.Table {
	design := m.Plan.Design
	t := &sqlddl.Table{Name: m.LoadTable(), Collation: design.Collation, Key: design.IdentifyingKey(), Columns: slices.Clone(design.Columns)}
	for i := range t.Columns {
		t.Columns[i].Identity, t.Columns[i].Comment = nil, ""
	}
	return t
}

// DropKeysForRebuild drops the foreign keys that would hold the old table, and the rules that the source has lost. It refuses
// a loss first, so that nothing changes then.
func (m *Migrator) DropKeysForRebuild(ctx context.Context) error {
	losses, keys, err := m.findLosses(ctx)
	if err == nil && len(losses) > 0 {
		err = m.RefuseLoss(strings.Join(losses, ", "), "it would stay with the old table")
	}
	if err != nil {
		return err
	}
	return m.db.Patiently(ctx, func() error {
		if err := m.db.DropForeignKeys(ctx, keys); err != nil {
			return err
		}
		return m.creatorOn(m.db.Session()).dropRules(ctx, m.Plan.Migration.LostRules)
	})
}

// Rebuild gives the target its new design and the staged rows. It may be repeated until the staging table is gone.
func (m *Migrator) Rebuild(ctx context.Context, s sqldb.Session) error {
	cr := m.creatorOn(s)
	staging, spare := m.StagingTables()
	if err := m.adoptRelaxations(ctx); err != nil {
		return err
	}
	rows, err := m.FindKeptRows(ctx)
	if err != nil {
		return err
	}
	if err := m.DropKeysForRebuild(ctx); err != nil {
		return err
	}
	r := &rebuildSteps{TableChange: &sqldb.TableChange{Design: new(*m.Plan.Design), Spare: spare}, migrator: m, rows: rows}
	r.Design.ForeignKeys = cr.expectedForeignKeys(r.Design)
	if r.Have, err = cr.Inspect(ctx, m.Target); err != nil {
		return err
	}
	r.planColumns(cr.Dialect)
	if err := m.db.DropIfExists(ctx, s, spare); err != nil {
		return err
	}
	m.db.MarkSessionAltered()
	if err := m.System.Rebuilder.Run(ctx, s, &sqldb.Rebuild{TableChange: r.TableChange, RebuildSteps: r}); err != nil {
		return err
	}
	if err := sqldb.WithTransaction(ctx, s, func() error { return m.db.MarkApplied(ctx, s) }); err != nil {
		return err
	}
	return m.db.DropIfExists(ctx, s, staging)
}

// planColumns sets what changes in the empty table.
func (r *rebuildSteps) planColumns(d sqlddl.Dialect) {
	p := r.migrator.Plan
	r.ChangesKey = p.hasStep(schemachange.Rekey, "")
	r.Changes, r.Dropped = sqlddl.ColumnChanges(d, p.Migration.Steps, p.Design, r.Have)
	for i, change := range r.Changes {
		if p.hasStep(schemachange.Retire, change.New.Name) {
			r.Changes[i].New.Identity = nil
		}
	}
	for _, c := range p.Design.Columns {
		old := r.Have.Column(c.Name)
		was := cmp.Or(p.Known.Design.Column(c.Name), new(sqlddl.Column))
		if old != nil {
			leavesKey := r.ChangesKey && slices.Contains(r.Have.Key, old.Name) && !c.NotNull
			if !p.hasStep(schemachange.Retype, old.Name) && !leavesKey && (was.Default == c.Default || !d.Traits().DefaultsInCreate) {
				continue
			}
			c.Name = old.Name
			if was.Comment == c.Comment {
				c.Comment = old.Comment
			}
			c.NotNull = c.NotNull || old.NotNull && !leavesKey && p.Known.HasLeftNullable(was.Name)
			if p.hasOwnersDefault(*old) && keepsDefault(d, *old, c) {
				c.Default = old.Default
			}
		}
		if r.rows.deletedRows > 0 && !slices.Contains(p.Design.Key, c.Name) && c.Identity == nil { // those rows may have no value
			mayBeEmptied := r.migrator.Setup.Migration.Rebuild && p.hasStep(schemachange.Retype, c.Name)
			c.NotNull = c.NotNull && old != nil && old.NotNull && !mayBeEmptied
		}
		r.Changes = slices.DeleteFunc(r.Changes, func(other sqlddl.Change) bool { return other.New.Name == c.Name })
		r.Changes = append(r.Changes, sqlddl.Change{Old: old, New: c})
	}
}
