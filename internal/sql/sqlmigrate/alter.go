package sqlmigrate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A table follows its source in place in two steps. Before the rows it loses what could refuse them. After the rows it
// gets NOT NULL, defaults, comments, indexes and foreign keys. Each step looks into the catalog, so it can be repeated.

// loosenTable is the first step. A table that is built anew only notes what the run is going to make.
func (m *Migrator) loosenTable(ctx context.Context, cr creator, p *Plan) error {
	if p.Migration == nil { // the stored plan does not say what changes
		if err := cr.replan(ctx, p); err != nil {
			return err
		}
	}
	made := p.Made
	if p.followsIndexesAndKeys() {
		made = p.Known.OnTheWayTo(p.Made)
		made.NeedsRebuild = p.Rebuilds() && (p.Known.NeedsRebuild || cr.Dialect.Traits().ForeignKeysInCreate) // the next run could not tell these reasons
		if err := cr.CreatedList().SetAfter(ctx, nil, made); err != nil || p.Rebuilds() {
			return err
		}
	}
	err := m.db.Patiently(ctx, func() error { return m.alterTable(ctx, cr, p, made) })
	if err == nil || !p.followsIndexesAndKeys() || !m.System.IsPermanent(err) || cr.Dialect.IsNameTaken(err) ||
		plugins.ReasonOf(m.System.WrapError("", err)) == plugins.ReasonPermission {
		return err
	}
	made.NeedsRebuild = true
	return errors.Join(sqldb.WithHint(m.System.WrapError("", err), "run the job again: it then builds the table anew"), cr.CreatedList().SetAfter(ctx, nil, made))
}

// replan gives an older plan its steps.
func (cr creator) replan(ctx context.Context, p *Plan) error {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	request := schemachange.Request{Name: "table " + cr.Target.String(), Policy: cr.Config.SchemaChange}
	m, err := sqlddl.Migrate(cr.Dialect, request, have, p.Known, sqlddl.NewMade(p.Design, sqlddl.Request{}))
	if err == nil {
		p.Migration = &m
	}
	return err
}

func (m *Migrator) alterTable(ctx context.Context, cr creator, p *Plan, made *sqlddl.Made) error {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	changes, dropped := sqlddl.ColumnChanges(cr.Dialect, p.Migration.Steps, p.Design, have)
	touched := sqldb.TouchedColumns(changes, dropped)
	statements := cr.dropRuleStatements(have, p.Migration.LostRules)
	for _, r := range p.Migration.LostRules {
		if r.Kind != sqlddl.RuleCheck {
			touched = append(touched, r.Columns...)
		}
	}
	for _, index := range cr.lostIndexes(p, have) {
		statements = append(statements, cr.Dialect.DropIndex(have, index))
		touched = append(touched, index.Columns[0].Name)
	}
	if p.followsIndexesAndKeys() && len(touched)+len(p.Migration.LostKeys) > 0 {
		// A foreign key holds the types and the indexes of its columns. It comes back at the end of the run.
		err := m.db.DropOwnForeignKeys(ctx, func(name string, isChild bool, columns []string) bool {
			return isChild && cr.IsNamedAs(name, p.Migration.LostKeys...) || slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(touched, c) })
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
		return cr.ExecTogether(ctx, statements, nil)
	}
	if !p.followsIndexesAndKeys() { // made will be final, so the next run would not look again
		err = cr.adjustBeforeRows(ctx, p)
	}
	if err == nil {
		err = cr.CreatedList().SetAfter(ctx, statements, made)
	}
	if err != nil || !p.followsIndexesAndKeys() {
		return err
	}
	return cr.adjustBeforeRows(ctx, p)
}

// tightenTable gives the columns the attributes that the source has changed. None is worth a failed run.
func (cr creator) tightenTable(ctx context.Context, old, next *sqlddl.Table) error {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	run := func(what string, statements []string, err error) error {
		if err == nil {
			err = cr.db.Patiently(ctx, func() error { return cr.ExecTogether(ctx, statements, nil) })
			if err == nil || !cr.System.IsPermanent(err) {
				return err
			}
		}
		cr.Setup.Log.Warn(fmt.Sprintf("%s does not get all attributes of its source: %v", what, err))
		return nil
	}
	for _, change := range sqlddl.AttributeChanges(old, next, have) {
		if change.New.NotNull && !change.Old.NotNull { // a marked row, or the old version of a dirty one, may lack a value
			query := "SELECT 1 AS one FROM " + cr.Quoted(cr.Target) + " WHERE " + cr.System.Quote(change.New.Name) + " IS NULL"
			nulls, err := cr.Conn.Query(ctx, cr.System.Limit(query, 1))
			if err != nil {
				return err
			}
			change.New.NotNull = len(nulls) == 0
		}
		statements, err := cr.Dialect.SetAttributes(have, change)
		if err := run(fmt.Sprintf("column %q", change.New.Name), statements, err); err != nil {
			return err
		}
	}
	return run("table "+cr.Target.String(), cr.Dialect.SetTableAttributes(old, next), nil)
}
