package sqlwrite

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ plugins.TableCreator   = (*Mapper)(nil)
	_ plugins.TargetRecorder = (*Mapper)(nil)
)

// tablePlan says what a run does to its table, beside writing rows. Map makes it, and it is the Survey of the run's plan.
type tablePlan struct {
	Design *sqlddl.Table `json:"design"`
	// Creates says that the table was missing, Alters that it needs other columns.
	Creates       bool `json:"creates,omitempty"`
	Alters        bool `json:"alters,omitempty"`
	CreatesSchema bool `json:"creates_schema,omitempty"`
	// Vacates says that a partition which the source has detached still has the name of the missing table.
	Vacates bool `json:"vacates,omitempty"`
	// Known is what weft has made of the table before the run, and Made that after it. Both are nil in a table of the user.
	Known *sqlddl.Made `json:"known,omitempty"`
	Made  *sqlddl.Made `json:"mark,omitempty"`
	// Risks are those of Design.
	Risks sqlddl.Risks `json:"risks,omitzero"`
	// Migration is how an existing table follows its source. The plans of weft 0.4.0 have none.
	Migration *sqlddl.Migration `json:"migration,omitempty"`
	// ComparedKey is the key by which a sync compares the columns Written. It is empty for a new table, and for one without a key.
	ComparedKey []string         `json:"compared_key,omitempty"`
	Written     []plugins.Column `json:"written,omitempty"`
	// ComparesContents says that the server compares the whole rows of an existing table without a key.
	ComparesContents bool `json:"compares_contents,omitempty"`

	// IgnoresZeros says that 9.5 and 9.50 are equal in a decimal without a scale. The source is a former mirror of this
	// table, in which each number has got the zeros of a fixed scale.
	IgnoresZeros bool `json:"ignores_zeros,omitempty"`

	newKey         []string // the key by which later syncs will compare a new table
	oldMarkColumns []string // those in which weft 0.4.0 has marked deleted rows
	statements     []string // for weft plan
	hasIndexes     bool     // this value has created the table with all of them
}

// Creates reports whether a missing table is created.
func (c *Config) Creates(setup plugins.Setup) bool {
	return c.Create == createMissing || c.Create == "" && setup.Table != ""
}

func (m *Mapper) creates() bool { return m.Config.Creates(m.Setup) }

// MayCreate implements plugins.TableCreator.
func (m *Mapper) MayCreate() bool {
	return m.System.DDL != nil && (m.creates() || m.Config.SchemaChange != "" || m.Setup.Migration.Rebuild || m.Setup.Migration.Prune)
}

// Survey implements plugins.TargetRecorder.
func (m *Mapper) Survey(context.Context) (string, error) {
	if m.plan == nil {
		return "", nil
	}
	text, err := json.Marshal(m.plan)
	return string(text), err
}

// PlannedDDL implements plugins.TableCreator.
func (m *Mapper) PlannedDDL(context.Context) ([]string, error) {
	if m.plan == nil {
		return nil, nil
	}
	return m.plan.statements, nil
}

// tablePlan returns the plan that Map has made, here or in another process; nil if the run leaves its table as it is.
func (m *Mapper) tablePlan() (*tablePlan, error) {
	if m.plan != nil || m.Setup.Survey == "" {
		return m.plan, nil
	}
	p := &tablePlan{Design: &sqlddl.Table{}}
	if err := json.Unmarshal([]byte(m.Setup.Survey), p); err != nil {
		return nil, fmt.Errorf("read the planned design of %s: %w", m.Target, err)
	}
	p.Design.Name, m.plan = m.Target, p
	m.keepChoices(p.Made, m.Setup.Columns)
	return p, nil
}

// expectedTable is the target as the first row will find it.
type expectedTable struct {
	*Table
	// names are those of the reader's columns in the table; nil if the ordinary rules match them.
	names []string
}

// planTable decides what the run creates or changes. The table is nil after a Fail.
func (m *Mapper) planTable(ctx context.Context, source []plugins.Column, listed []string) (expectedTable, []plugins.Finding, error) {
	m.plan = nil
	unchanged := func(found ...plugins.Finding) (expectedTable, []plugins.Finding, error) {
		t, err := m.describeTarget(ctx)
		return expectedTable{Table: t}, found, err
	}
	if !m.MayCreate() {
		return unchanged(m.noteUnusedDesign()...)
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return expectedTable{}, nil, err
	}
	place, err := cr.locate(ctx, m.Target)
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
		known, err = cr.createdList().madeOf(ctx, place.Identity)
	}
	switch {
	case err != nil:
		return expectedTable{}, nil, err
	case isMissing && !m.creates():
		return unchanged()
	case isMissing && place.Denied != nil:
		return expectedTable{}, nil, place.Denied
	case m.Setup.Migration.Rebuild:
	case !isMissing && known == nil && m.Config.SchemaChange == "":
		return unchanged(append(cr.noteForeignTable(), schemachange.UnusedChoices(m.Config.Types, source, m.Setup.Migration)...)...)
	case !isMissing && m.Config.SchemaChange == "" && known.IsDeclared && m.Setup.Definition == nil:
		return unchanged() // a file or a query that adds rows says nothing about the table's source
	}
	if source, err = cr.fitUUIDsToParents(ctx, source, known); err != nil {
		return expectedTable{}, nil, m.System.WrapError("design table "+m.Target.String(), err)
	}
	m.keepChoices(known, source)
	request := sqlddl.Request{Settings: m.Config.Settings, Name: m.Target, Columns: source, Definition: m.Setup.Definition,
		Listed: listed, KeepsNames: m.Config.Names == sqlddl.NamesKeep, ManyTables: m.Setup.Table != "", NeedsKey: m.Config.Writes() != Insert || m.Config.Syncs(), UpdateKey: m.Config.updateKey,
		IsNew: isMissing, Known: known, CanRebuild: m.canRebuild(), Rebuild: m.Setup.Migration.Rebuild,
		KeepsOldRows: m.keepsOldRows(isMissing), MissesDeletes: m.Config.Sync.HasColumn(), IsUTC: m.Setup.Zone.String() == "UTC"}
	if err := cr.addExistingTypes(ctx, &request); err != nil {
		return expectedTable{}, nil, m.System.WrapError("design table "+m.Target.String(), err)
	}
	design, found, err := sqlddl.Design(ctx, cr.conn.Query, cr.dialect, request)
	if err != nil || sqlddl.Failed(found) {
		return expectedTable{}, found, m.System.WrapError("design table "+m.Target.String(), err)
	}
	p := &tablePlan{Design: design, Risks: design.Risks, Creates: isMissing, Known: known, Vacates: vacate != ""}
	if p.Vacates {
		p.statements = []string{vacate}
	}
	t := expectedTable{}
	for _, c := range design.Columns {
		t.names = append(t.names, c.Name)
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
		if i := columnIndex(t.Columns, c.Name); i >= 0 {
			t.Columns[i].coversSource = c.CoversSource && sqlddl.Covers(t.Columns[i].Column, cr.dialect.Parse(c.ValueType()))
			t.Columns[i].isNarrowed = c.IsNarrowed
			t.Columns[i].refusesNullLikeSource = c.BaseType != "" || design.IsExact && c.NotNull
		}
	}
	m.plan = p
	return t, append(found, more...), err
}

// keepsOldRows reports whether the job leaves rows in the table that the source has deleted. A run that only adds rows
// gives no rule to an existing table, and must not take away those that it has.
func (m *Mapper) keepsOldRows(isMissing bool) bool {
	if m.Config.Syncs() {
		return !m.Config.Sync.Removes()
	}
	return isMissing && (m.Config.Writes() != Insert || !m.Setup.Migration.HasAllRows)
}

// canRebuild reports whether the run may build its table anew without being asked.
func (m *Mapper) canRebuild() bool {
	follows := m.Config.SchemaChange != sqlddl.ChangeFail && m.Config.SchemaChange != sqlddl.ChangeIgnore
	return follows && m.Config.Staging() && m.System.Rebuilder != nil && m.Setup.Migration.HasAllRows
}

// noteUnusedDesign reports the settings of created tables in a job that neither creates nor changes one.
func (m *Mapper) noteUnusedDesign() (found []plugins.Finding) {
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
// schema names the parts that are really missing.
func (cr creator) noteForeignTable() []plugins.Finding {
	c, source := cr.Config, cr.Setup.Definition
	copiesSchema := c.With(sqlddl.WithSchema) && cr.Setup.Table != "" && source != nil && source.System == cr.dialect.Traits().System
	if copiesSchema || !c.With(sqlddl.WithIndexes) && !c.With(sqlddl.WithForeignKeys) {
		return nil
	}
	return []plugins.Finding{sqlddl.Warning("", "createWith adds no index and no foreign key to the table: weft has not created it, or somebody has changed it since")}
}

func (cr creator) planCreation(ctx context.Context, p *tablePlan, place sqlddl.Place) (*Table, []plugins.Finding, error) {
	design := p.Design
	if cr.Config.Writes() != Insert && len(design.Key) == 0 {
		return nil, []plugins.Finding{sqlddl.Failure("name the columns of the key in updateKey, or use writeMode insert",
			"table %s would be created without a key, by which %s could find rows", cr.Target, cr.Config.Writes())}, nil
	}
	found, err := cr.planForeignKeys(ctx, design)
	if err != nil {
		return nil, nil, err
	}
	found = append(found, cr.checkOtherSpelling(ctx)...)
	if p.CreatesSchema = place.CreateSchema != ""; p.CreatesSchema {
		p.statements = append(p.statements, place.CreateSchema)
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
func (cr creator) designedTable(design *sqlddl.Table) *Table {
	t := &Table{Table: cr.Target, System: cr.dialect.Traits().Rules}
	for _, c := range design.Columns {
		t.Columns = append(t.Columns, expectedColumn(cr.dialect, c))
	}
	if key := design.IdentifyingKey(); len(key) > 0 {
		t.Keys = [][]string{key}
	}
	return t
}

// checkOtherSpelling reports that a missing table exists in the spelling of the source. A sync would leave that one stale.
func (cr creator) checkOtherSpelling(ctx context.Context) []plugins.Finding {
	source := cr.Setup.Definition
	if source == nil || source.Name == cr.Target.Name || !strings.EqualFold(source.Name, cr.Target.Name) || cr.Config.Names != "" {
		return nil
	}
	place, err := cr.locate(ctx, sqlconn.Table{Schema: cr.Target.Schema, Name: source.Name})
	if err != nil || place.Identity == "" { // the next query reports a lost connection
		return nil
	}
	report := sqlddl.Warning
	if cr.Config.Syncs() {
		report = sqlddl.Failure
	}
	return []plugins.Finding{report("--writer names=keep writes to the existing table, and names=target creates the other",
		"the run would create table %q, although the target has %q", cr.Target.Name, source.Name)}
}

func expectedColumn(d sqlddl.Dialect, c sqlddl.Column) TargetColumn {
	column := d.Parse(c.ValueType())
	column.Name, column.SourceType, column.Nullable = c.Name, c.Type, !c.NotNull
	return TargetColumn{Column: column, Optional: !c.NotNull, Generated: c.Generated != nil}
}

// notWritten is the planned type of a source column that schemaChange ignore leaves out.
const notWritten = "(not written)"

// ignoredColumn stands for such a column. It is treated like one that the server computes.
func ignoredColumn(name string) TargetColumn {
	return TargetColumn{Column: plugins.Column{Name: name, Kind: plugins.KindJSON, Nullable: true, SourceType: notWritten}, Generated: true, Form: Computed}
}

// changesTable reports whether the run starts by changing the table, or its row of CreatedTable.
func (p *tablePlan) changesTable() bool {
	return p.Creates || p.Alters || p.rebuilds() || !p.Known.Equal(p.Made)
}

// rebuilds reports whether the commit builds the table anew. p may be nil.
func (p *tablePlan) rebuilds() bool {
	return p != nil && p.Migration != nil && p.Migration.WhyRebuilt != ""
}

// loadsAnew reports whether the staged rows are all that the table will have of its source.
func (p *tablePlan) loadsAnew() bool { return p.Creates || p.rebuilds() }

// followsParts reports whether the indexes, keys and attributes of the table follow its source.
func (p *tablePlan) followsParts() bool { return p.Migration != nil && p.Migration.FollowsParts }

// hasStep reports whether the migration does something to an old column.
func (p *tablePlan) hasStep(kind schemachange.Kind, column string) bool {
	return slices.ContainsFunc(p.Migration.Steps, func(s schemachange.Step) bool { return s.Kind == kind && s.Old.Name == column })
}

// hasInferredType reports whether an earlier run has guessed the type of a column from the texts of its source.
func (m *Mapper) hasInferredType(column string) bool {
	if m.plan == nil || m.plan.Made == nil || m.plan.loadsAnew() {
		return false
	}
	_, isMade := m.plan.Made.Types[column]
	return isMade && !m.plan.Made.IsDeclared && !m.plan.Made.IsChosen(column)
}

// keepChoices lets a run that replaces all rows go on with what earlier runs have chosen. known may be nil.
func (m *Mapper) keepChoices(known *sqlddl.Made, source []plugins.Column) {
	if known == nil || !m.Config.Staging() {
		return
	}
	switch {
	case m.Config.CreateWith == nil:
		m.Config.CreateWith = known.With
	case !m.Setup.Migration.Rebuild: // a rebuild is the way to fewer parts
		m.Config.CreateWith = m.Config.Parts(known.With...)
	}
	isLost := func(name string) bool {
		return !slices.ContainsFunc(source, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if m.Config.Syncs() && len(m.Config.updateKey) == 0 && !slices.ContainsFunc(known.Key, isLost) && !m.Setup.Migration.Rebuild {
		m.Config.updateKey = known.Key
	}
}

// keepsValues reports whether a column takes the values of a planned one, whose type weft has only predicted.
func keepsValues(now, planned plugins.Column) bool {
	return now.Kind == planned.Kind && sqlddl.Covers(now, planned) && (now.Kind != plugins.KindDecimal || now.Precision == 0 || now.Scale == planned.Scale)
}
