package sqlmigrate

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// expectedTable is the target as the first row will find it.
type expectedTable struct {
	*sqldb.Table
	// Names are those of the reader's columns in the table; nil if the ordinary rules match them.
	Names []string
}

// PlanTable decides what the run creates or changes. The table is nil after a Fail.
func (m *Migrator) PlanTable(ctx context.Context, source []plugins.Column, listed []string) (expectedTable, []plugins.Finding, error) {
	m.Plan = nil
	unchanged := func(found ...plugins.Finding) (expectedTable, []plugins.Finding, error) {
		t, err := m.db.DescribeTarget(ctx)
		return expectedTable{Table: t}, found, err
	}
	if !m.MayCreate() {
		return unchanged(m.noteUnusedDesign()...)
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return expectedTable{}, nil, err
	}
	place, err := cr.Locate(ctx, m.Target)
	vacate := ""
	if err == nil {
		vacate, err = cr.vacateStatement(ctx, place)
	}
	if vacate != "" {
		place.Identity = ""
	}
	isMissing := place.Identity == ""
	var known *sqlddl.Made
	if err == nil {
		err = m.refuseForDataOnly(isMissing)
	}
	if err == nil && !m.Config.DataOnly { // otherwise each table counts as the application's, also if weft has created it
		known, err = cr.CreatedList().MadeOf(ctx, place.Identity)
	}
	switch {
	case err != nil:
		return expectedTable{}, nil, err
	case isMissing && !m.CreatesMissingTable():
		return unchanged()
	case isMissing && place.Denied != nil:
		return expectedTable{}, nil, place.Denied
	case m.Setup.Migration.Rebuild:
	case !isMissing && known == nil && m.Config.SchemaChange == "":
		return unchanged(append(cr.noteForeignTable(), schemachange.UnusedChoices(m.Config.Types, source, m.Setup)...)...)
	case !isMissing && m.Config.SchemaChange == "" && known.IsDeclared && m.Setup.Definition == nil:
		return unchanged() // a file or a query that adds rows says nothing about the table's source
	}
	if source, err = cr.fitUUIDsToParents(ctx, source, known); err != nil {
		return expectedTable{}, nil, m.System.WrapError("design table "+m.Target.String(), err)
	}
	m.KeepChoices(known, source)
	request := sqlddl.Request{Settings: m.Config.Settings, Name: m.Target, Columns: source, Definition: m.Setup.Definition,
		Listed: listed, KeepsNames: m.Config.Names == sqlddl.NamesKeep, ManyTables: m.Setup.Table != "", NeedsKey: m.Config.FindsRowsByKey() || m.Config.Syncs(), UpdateKey: m.Config.KeyColumns(),
		IsPlainCopy: m.Config.AsksForKey(), IsNew: isMissing, Known: known, CanRebuild: m.canRebuild(), Rebuild: m.Setup.Migration.Rebuild, MayRelax: m.allowsRelaxations(),
		KeepsOldRows: m.keepsOldRows(isMissing), MissesDeletes: m.Config.Sync.HasColumn(), IsUTC: m.Setup.Zone.String() == "UTC"}
	if err := cr.addExistingTypes(ctx, &request); err != nil {
		return expectedTable{}, nil, m.System.WrapError("design table "+m.Target.String(), err)
	}
	design, found, err := sqlddl.Design(ctx, cr.Conn.Query, cr.Dialect, request)
	if err != nil || sqlddl.Failed(found) {
		return expectedTable{}, found, m.System.WrapError("design table "+m.Target.String(), err)
	}
	p := &Plan{Design: design, Risks: design.Risks, Creates: isMissing, Known: known, Vacates: vacate != ""}
	if p.Vacates {
		p.statements = []string{vacate}
	}
	t := expectedTable{}
	for _, c := range design.Columns {
		t.Names = append(t.Names, c.Name)
	}
	var more []plugins.Finding
	made := sqlddl.NewMade(design, request) // it also has the foreign keys that this run cannot add
	if isMissing {
		p.Made = made
		t.Table, more, err = cr.planCreation(ctx, p, place)
	} else {
		t.Table, more, err = cr.planChanges(ctx, p, made)
	}
	if err == nil {
		err = cr.planTypes(ctx, p)
	}
	if err == nil && !isMissing && p.Known == nil {
		found = cr.noteForeignTable() // the others concern a table that weft would create
	}
	for _, c := range design.Columns {
		if t.Table == nil || p.Made == nil || p.Made.Types[c.Name] != c.Type {
			continue
		}
		if i := sqldb.ColumnIndex(t.Columns, c.Name); i >= 0 {
			t.Columns[i].CoversSource = c.CoversSource && sqlddl.Covers(t.Columns[i].Column, cr.Dialect.Parse(c.ValueType()))
			t.Columns[i].IsNarrowed = c.IsNarrowed
			t.Columns[i].RefusesNullLikeSource = c.BaseType != "" || (design.IsExact || design.Risks.IsTranslated) && c.NotNull
		}
	}
	m.Plan = p
	return t, append(found, more...), err
}

// keepsOldRows reports whether the job leaves rows in the table that the source has deleted. A run that only adds rows
// gives no rule to an existing table, and must not take away those that it has.
func (m *Migrator) keepsOldRows(isMissing bool) bool {
	if m.Config.Syncs() {
		return !m.Config.Sync.Removes()
	}
	return isMissing && (m.Config.FindsRowsByKey() || !m.Setup.Migration.HasAllRows)
}

// canRebuild reports whether the run may build its table anew without being asked.
func (m *Migrator) canRebuild() bool {
	follows := m.Config.SchemaChange != sqlddl.ChangeFail && m.Config.SchemaChange != sqlddl.ChangeIgnore
	return follows && m.Config.ReplacesTable() && m.System.Rebuilder != nil && m.Setup.Migration.HasAllRows
}

// noteUnusedDesign reports the settings of created tables in a job that neither creates nor changes one.
func (m *Migrator) noteUnusedDesign() (found []plugins.Finding) {
	const reason = `without "create": "missing" or schemaChange`
	c := m.Config
	if c.CreateWith != nil {
		found = append(found, c.Unused("createWith", reason))
	}
	if len(c.Types) > 0 {
		found = append(found, c.Unused("types", reason))
	}
	if c.Names == sqlddl.NamesKeep && m.Setup.Table == "" { // in a job with tables it also spells their names
		found = append(found, c.Unused("names", reason))
	}
	return found
}

// noteForeignTable warns of settings that have no effect, because the table is not weft's. A job that copies the whole
// schema names the objects that are really missing.
func (cr creator) noteForeignTable() []plugins.Finding {
	c, source := cr.Config, cr.Setup.Definition
	copiesSchema := c.With(sqlddl.WithSchema) && cr.Setup.Table != "" && source != nil && source.System == cr.Dialect.Traits().System
	if copiesSchema || !c.With(sqlddl.WithIndexes) && !c.With(sqlddl.WithForeignKeys) {
		return nil
	}
	return []plugins.Finding{sqlddl.Warning("", "createWith adds no index and no foreign key to the table: weft has not created it, or somebody has changed it since")}
}

func (cr creator) planCreation(ctx context.Context, p *Plan, place sqlddl.Place) (*sqldb.Table, []plugins.Finding, error) {
	design := p.Design
	if cr.Config.SkipExisting && len(design.Key) == 0 {
		return nil, []plugins.Finding{sqlddl.Failure(remedy.JobHint("name the columns of the key in %s", remedy.Key.Named("updateKey")),
			"table %s would be created without a key, so no row would be skipped", cr.Target)}, nil
	}
	if cr.Config.FindsRowsByKey() && len(design.Key) == 0 {
		return nil, []plugins.Finding{sqlddl.Failure(remedy.JobHint("name the columns of the key in %s, or leave %s out",
			remedy.Key.Named("updateKey"), remedy.Upsert),
			"table %s would be created without a key, by which %s could find rows", cr.Target, cr.Config.Writes())}, nil
	}
	found, err := cr.planForeignKeys(ctx, design)
	if err != nil {
		return nil, nil, err
	}
	found = append(found, cr.checkOtherSpelling(ctx)...)
	if p.CreatesSchema = place.CreateSchema != ""; p.CreatesSchema {
		p.statements = append(p.statements, place.CreateSchema)
		p.typesAt = len(p.statements)
	}
	created := &sqlddl.Table{Name: cr.Target, Columns: slices.Clone(design.Columns), Key: design.Key, Indexes: cr.earlyIndexes(design)}
	for i, c := range created.Columns {
		if c.Identity != nil {
			created.Columns[i].Identity = &plugins.Identity{}
		}
	}
	p.statements = append(p.statements, cr.createStatements(design, created.Indexes)...)
	err = cr.planAdjustments(ctx, p)
	p.statements = append(p.statements, cr.laterStatements(p, created)...)
	return cr.designedTable(design), found, err
}

// designedTable describes a table that does not exist yet.
func (cr creator) designedTable(design *sqlddl.Table) *sqldb.Table {
	t := &sqldb.Table{Table: cr.Target, System: cr.Dialect.Traits().Rules}
	for _, c := range design.Columns {
		t.Columns = append(t.Columns, expectedColumn(cr.Dialect, c))
	}
	if key := design.IdentifyingKey(); len(key) > 0 {
		t.Keys = [][]string{key}
	}
	return t
}

func expectedColumn(d sqlddl.Dialect, c sqlddl.Column) sqldb.TargetColumn {
	column := d.Parse(c.ValueType())
	column.Name, column.SourceType, column.Nullable = c.Name, c.Type, !c.NotNull
	return sqldb.TargetColumn{Column: column, Optional: !c.NotNull, Generated: c.Generated != nil}
}

// FindMissing names the table if the run would create it.
func (m *Migrator) FindMissing(ctx context.Context) (string, error) {
	if !m.MayCreate() || !m.CreatesMissingTable() {
		return "", nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return "", err
	}
	if place, err := cr.Locate(ctx, m.Target); err != nil || place.Identity != "" {
		return "", err
	}
	return "table " + m.Target.String(), nil
}
