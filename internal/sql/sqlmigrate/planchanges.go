package sqlmigrate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// planChanges plans how an existing table follows its source. It returns the table that the rows are loaded into.
func (cr creator) planChanges(ctx context.Context, p *Plan, next *sqlddl.Made) (t *sqldb.Table, found []plugins.Finding, err error) {
	if t, err = cr.db.DescribeTarget(ctx); err != nil || t.Unwritable != nil {
		return t, nil, err
	}
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return nil, nil, err
	}
	request := schemachange.Request{Migration: cr.Setup.Migration, Name: "table " + cr.Target.String(), Policy: cr.Config.NamedSchemaChange(),
		CanRebuild: cr.Config.ReplacesTable() && cr.System.Rebuilder != nil,
		Obstacle:   func(steps []schemachange.Step) (string, error) { return cr.findObstacle(ctx, steps, p.Design, have) }}
	if p.Known == nil && cr.Config.Syncs() && !request.Rebuild && (cr.Config.With(sqlddl.WithSchema) || !sqlddl.Holds(cr.Dialect, have, p.Design) || mayPadNumbers(p.Design, t)) {
		if request.KeepsTypes, err = cr.KeepsTypes(ctx); err != nil {
			return nil, nil, err
		}
		p.IgnoresZeros = request.KeepsTypes
		p.CompletesOriginal = request.KeepsTypes && cr.canRebuild() && lacksParts(p.Design, have)
	}
	m, err := cr.migrate(ctx, p, request, have, next)
	if err != nil {
		return nil, nil, err
	}
	if m.FollowsParts && cr.Config.Syncs() && !cr.Setup.Migration.Rebuild && p.Known.Design != nil {
		if err := cr.refuseTakenColumns(ctx, p, have); err != nil {
			return nil, nil, err
		}
	}
	p.Migration, p.Known, p.Made = &m, m.Before, m.After
	if p.followsIndexesAndKeys() && p.IsExact() && !p.Rebuilds() {
		why, err := cr.whyExactIsRebuilt(ctx, p)
		if err != nil {
			return nil, nil, cr.System.WrapError("look up table "+cr.Target.String(), err)
		}
		m.RebuildBecause(why)
	}
	if cr.Config.DataOnly && len(m.Ignored) > 0 {
		return nil, nil, cr.missingColumnsError(m.Ignored)
	}
	found = m.Findings
	for _, name := range m.Ignored { // it is treated like a column that the server computes
		t.Columns = append(t.Columns, sqldb.IgnoredColumn(name))
		found = append(found, sqlddl.Warning("", "column %q is not written: the table lacks it, and schemaChange is ignore", name))
	}
	if p.Made != nil {
		more, err := cr.planForeignKeys(ctx, p.Design)
		if err != nil {
			return nil, nil, err
		}
		found = append(found, more...)
	}
	for _, step := range m.Steps {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "schemaChange", Text: "the table follows its source: " + step.Text})
	}
	if p.Rebuilds() {
		cr.keepChosenTypes(p, have)
		p.statements = cr.createStatements(p.Design, nil)
		return cr.designedTable(p.Design), found, nil
	}
	return t, found, cr.planAlter(ctx, p, t, have)
}

// mayPadNumbers reports whether the source could add zeros to a decimal that has no scale in the table.
func mayPadNumbers(design *sqlddl.Table, t *sqldb.Table) bool {
	return slices.ContainsFunc(design.Columns, func(c sqlddl.Column) bool {
		stored, _ := t.Column(c.Name)
		return c.Source.Kind == plugins.KindDecimal && sqldb.HasAnyScale(stored.Column)
	})
}

// refuseTakenColumns keeps a new column of the source from overwriting the values of the user's column of that name.
func (cr creator) refuseTakenColumns(ctx context.Context, p *Plan, have *sqlddl.Table) error {
	made := slices.Collect(maps.Keys(p.Known.Types))
	for _, c := range p.Design.Columns {
		isIt := func(name string) bool { return strings.EqualFold(name, c.Name) }
		stored := have.Column(c.Name)
		if stored == nil || isIt(cr.MarkColumn()) || slices.ContainsFunc(made, isIt) {
			continue
		}
		query := "SELECT 1 AS one FROM " + cr.Quoted(cr.Target) + " WHERE " + cr.System.Quote(stored.Name) + " IS NOT NULL"
		values, err := cr.Conn.Query(ctx, cr.System.Limit(query, 1))
		if err != nil {
			return cr.System.WrapError("read table "+cr.Target.String(), err)
		}
		if len(values) > 0 {
			return sqlconn.Fatal("", plugins.ReasonLoss, remedy.Hint("rename your column. To overwrite it, %s", schemachange.RebuildHint(cr.Setup.Migration)),
				"the source has a new column %q, but table %s has your values under that name", c.Name, cr.Target)
		}
	}
	return nil
}

// keepChosenTypes gives the design of a rebuild the narrower types and the NOT NULL that the user has chosen. Values that do not fit then
// make dirty rows in the staging table. On their way from there, the server would round them.
func (cr creator) keepChosenTypes(p *Plan, have *sqlddl.Table) {
	for i, c := range p.Design.Columns {
		old := have.Column(c.Name)
		if old != nil && old.NotNull && p.Known.HasLeftNullable(c.Name) && !slices.Contains(have.Key, old.Name) && !p.hasStep(schemachange.AllowNull, old.Name) {
			p.Design.Columns[i].NotNull = true
		}
		if old == nil || p.hasStep(schemachange.Retype, old.Name) || p.hasStep(schemachange.Widen, old.Name) {
			continue
		}
		if !sqlddl.SameType(old.Type, c.Type) && !cr.Dialect.Covers(old.Type, c.Type) && cr.Dialect.Parse(c.Type).Kind != plugins.KindJSON {
			p.Design.Columns[i].Type, p.Design.Columns[i].Collation = old.Type, old.Collation
			p.Design.Columns[i].BaseType = old.BaseType
		}
	}
}

// findObstacle says why the server cannot do some steps in place; "" if nothing is known to stop it.
func (cr creator) findObstacle(ctx context.Context, steps []schemachange.Step, design, have *sqlddl.Table) (string, error) {
	changes, dropped := sqlddl.ColumnChanges(cr.Dialect, steps, design, have)
	if _, err := cr.alterStatements(have, changes, dropped); err != nil {
		return err.Error(), nil
	}
	for _, step := range steps {
		if step.Kind == schemachange.Retire && have.Column(step.Old.Name).Identity != nil {
			return fmt.Sprintf("the source has no column %q, which identifies the rows", step.Old.Name), nil
		}
	}
	columns := sqldb.TouchedColumns(changes, dropped)
	if rebuilder := cr.System.Rebuilder; rebuilder != nil && rebuilder.FindObstacle != nil && len(columns) > 0 {
		why, err := rebuilder.FindObstacle(ctx, cr.Conn, cr.Target, columns)
		return why, cr.System.WrapError("look up table "+cr.Target.String(), err)
	}
	return "", nil
}

func (cr creator) alterStatements(have *sqlddl.Table, changes []sqlddl.Change, dropped []sqlddl.Column) (list []string, err error) {
	if len(changes) > 0 {
		if list, err = cr.Dialect.Alter(have, changes); err != nil {
			return nil, err
		}
	}
	for _, c := range slices.Backward(dropped) { // a generated column holds the columns that it reads
		if c.Generated != nil {
			list = append(list, cr.Dialect.DropColumn(have, c)...)
		}
	}
	for _, c := range dropped {
		if c.Generated == nil {
			list = append(list, cr.Dialect.DropColumn(have, c)...)
		}
	}
	return list, nil
}

// planAlter lists the statements that change a table in place, and applies them to t.
func (cr creator) planAlter(ctx context.Context, p *Plan, t *sqldb.Table, have *sqlddl.Table) error {
	p.statements = append(p.statements, cr.dropRuleStatements(have, p.Migration.LostRules)...)
	for _, r := range p.Migration.LostRules {
		stored, _ := have.StoredRule(cr.Dialect.Traits(), r)
		cr.forgetIndex(t, have, stored.Name)
		have.Rules = slices.DeleteFunc(have.Rules, func(other sqlddl.Rule) bool { return other.Name == stored.Name })
	}
	for _, name := range p.Migration.LostKeys {
		p.statements = append(p.statements, cr.Dialect.DropForeignKey(cr.Target, name))
	}
	for _, index := range cr.lostIndexes(p, have) {
		p.statements = append(p.statements, cr.Dialect.DropIndex(have, index))
		cr.forgetIndex(t, have, index.Name)
	}
	changes, dropped := sqlddl.ColumnChanges(cr.Dialect, p.Migration.Steps, p.Design, have)
	statements, err := cr.alterStatements(have, changes, dropped)
	p.statements = append(p.statements, statements...)
	p.Alters = len(statements) > 0
	for _, change := range changes {
		changed := expectedColumn(cr.Dialect, change.New)
		if change.Old == nil {
			t.Columns = append(t.Columns, changed)
			have.Columns = append(have.Columns, change.New)
		} else if i := sqldb.ColumnIndex(t.Columns, change.Old.Name); i >= 0 {
			changed.Optional = changed.Optional || t.Columns[i].Optional
			t.Columns[i] = changed
		}
	}
	for _, c := range dropped {
		t.Columns = slices.DeleteFunc(t.Columns, func(other sqldb.TargetColumn) bool { return other.Name == c.Name })
	}
	if p.Alters {
		t.CheckColumns = nil // an account that may alter the table may write it
	}
	if p.Made != nil && err == nil {
		err = cr.planAdjustments(ctx, p)
		p.statements = append(p.statements, cr.laterStatements(p, have)...)
	}
	return err
}

// forgetIndex removes an index that the run drops from both descriptions of the table.
func (cr creator) forgetIndex(t *sqldb.Table, have *sqlddl.Table, name string) {
	i := slices.IndexFunc(have.Indexes, func(index plugins.Index) bool { return index.Name == name })
	if i < 0 {
		return
	}
	index := have.Indexes[i]
	have.Indexes = slices.Delete(have.Indexes, i, i+1)
	t.Keys = slices.DeleteFunc(t.Keys, func(key []string) bool {
		return index.Unique && slices.Equal(key, sqlddl.ColumnsOf(index)) && !slices.Equal(key, have.Key)
	})
}

// lostIndexes returns the indexes of a table that go before the rows. MySQL names the index that it makes for a foreign
// key after that key.
func (cr creator) lostIndexes(p *Plan, have *sqlddl.Table) []plugins.Index {
	return slices.DeleteFunc(slices.Clone(have.Indexes), func(index plugins.Index) bool { return !cr.isLostIndex(p, index.Name) })
}

func (cr creator) isLostIndex(p *Plan, name string) bool {
	isWanted := slices.ContainsFunc(p.Design.Indexes, func(index plugins.Index) bool { return cr.IsNamedAs(name, index.Name) })
	return cr.IsNamedAs(name, p.Migration.LostIndexes...) || cr.IsNamedAs(name, p.Migration.LostKeys...) && !isWanted
}

// SchemaChanges describes what Map has planned.
func (m *Migrator) SchemaChanges() (changes plugins.SchemaChanges) {
	if m.Plan == nil {
		return changes
	}
	if m.Plan.Migration != nil {
		changes = m.Plan.Migration.Changes()
	}
	if m.Plan.Made != nil {
		changes.ChosenTypes = slices.Concat(changes.ChosenTypes, m.Plan.Design.Chosen.Describe())
	}
	return changes
}
