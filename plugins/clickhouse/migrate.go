package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// migrator plans how an existing table follows the job's columns.
type migrator struct {
	*writer
	table  *table
	listed listedTable
	source []plugins.Column
	// wanted has the column of a new table for each of source. next has all columns that the table will have.
	wanted, next []column
	driver       *schemachange.Driver
	plan         schemachange.Plan
}

// outline returns columns as the planner sees them.
func outline(columns []column, key []string) *schemachange.Table {
	t := &schemachange.Table{Key: key, IsKeyKnown: true}
	for _, c := range columns {
		t.Columns = append(t.Columns, schemachange.Column{Name: c.name, Type: withoutNull(c.typeName), NotNull: c.refusesNull() || c.isRequired,
			IsMeasured: c.isMeasured, HasOddArrays: c.hasOddArrays, Former: c.former, Choice: c.choice})
	}
	return t
}

// madeOf returns what is stored for a new table.
func (w *writer) madeOf(columns []column) *schemachange.Stored {
	made := &schemachange.Stored{Table: *outline(columns, w.key()), IsSourceKey: len(w.config.Key) == 0, Choices: w.chosen.Stored()}
	for _, c := range columns {
		made.FollowComment(c.name, "", c.comment)
	}
	return made
}

// migrate completes the design. It returns the column that the table will have for each of the source.
func (w *writer) migrate(ctx context.Context, t *table, source []plugins.Column) (written []column, _ []plugins.Finding, err error) {
	m := &migrator{writer: w, table: t, source: source, next: slices.Clone(t.columns)}
	if m.listed, err = w.findListed(ctx); err != nil {
		return nil, nil, err
	}
	unmatched, err := w.chooseTypes(ctx, source, schemachange.ParseStored(m.listed.made))
	if err != nil {
		return nil, nil, err
	}
	m.makeRequest()
	if err := m.checkColumns(); err != nil {
		return nil, nil, err
	}
	m.plan, err = m.driver.Plan()
	if err != nil {
		return nil, nil, err
	}
	m.applySteps()
	if err := m.planVersions(); err != nil {
		return nil, nil, err
	}
	if m.config.syncs() && t.partitionKey != "" && m.listed.id != noID {
		w.design.SwappedID = m.listed.id
	}
	if m.plan.WhyRebuilt != "" {
		m.planRebuild()
	} else {
		m.planAlters()
	}
	m.noteMade()
	w.design.Changes = m.plan.Changes()
	if m.plan.Made != nil {
		w.design.Changes.ChosenTypes = append(w.design.Changes.ChosenTypes, w.chosen.Describe()...)
	}
	for _, c := range m.wanted {
		written = append(written, m.next[indexOf(m.next, c.name)])
	}
	w.noteOwnTypes(m.wanted, written, m.driver.MayRebuild())
	if err := m.planViews(ctx); err != nil {
		return nil, nil, err
	}
	found, err := m.planOwnColumns(ctx)
	if len(w.config.expressions) > 0 && compact(unwrapped(t.partitionKey, "")) != compact(strings.Join(plugins.PartitionColumns(w.config.Partition), ",")) {
		text := fmt.Sprintf("%s exists, so it keeps its PARTITION BY (%s)", w.subject(), t.partitionKey)
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "partition", Text: text, Hint: "remove the setting, or " + schemachange.DropHint(w.setup.Migration)})
	}
	return written, slices.Concat(unmatched, m.plan.Findings, found), err
}

func (m *migrator) makeRequest() {
	r := schemachange.NewDriver(schemachange.Request{Migration: m.setup.Migration, Name: m.subject(), Policy: m.config.SchemaChange,
		Have: outline(m.table.columns, keyColumns(m.table.sortingKey)), CanRebuild: m.config.WriteMode != modeAppend && len(m.config.part) == 0 && m.isStaged() && m.listed.id != noID,
		ConvertsValues: true, IsNullInType: true, Widen: m.widen, Obstacle: m.obstacle, Parse: m.valuesOf}, m.setup.Definition, m.source)
	m.driver = r
	m.numbers = nil
	if stored := schemachange.ParseStored(m.listed.made); stored != nil || r.Rebuild { // the table of a user gets none
		m.sizeNumbers(m.source, &cmp.Or(stored, new(schemachange.Stored)).Table, r.CanRebuild && m.config.SyncSettings().Removes())
	}
	m.setWanted(m.key())
	r.SetStored(m.findMade())
	m.setWanted(m.wantedKey())
	for i, c := range m.table.columns {
		if c.source != "" && indexOf(m.wanted, c.name) < 0 || !m.driver.MayRebuild() && !m.canModify(c.name) {
			r.Have.Columns[i].NotNull = false // so the planner does not ask for NULL
		}
	}
}

// setWanted designs a new table. A name that differs only in case keeps the spelling of the existing one.
func (m *migrator) setWanted(key []string) {
	m.wanted = m.wantedColumns(m.source, key)
	key = slices.Clone(key)
	for i, c := range m.wanted {
		have := m.driver.Have.Column(c.name)
		if have == nil || indexOf(m.wanted, have.Name) >= 0 {
			continue
		}
		m.wanted[i].name = have.Name
		if at := slices.Index(key, c.name); at >= 0 {
			key[at] = have.Name
		}
		if slices.Contains(key, have.Name) {
			m.wanted[i].typeName = withoutNull(c.typeName)
		}
	}
	m.driver.SetWanted(outline(m.wanted, key))
}

// findMade also judges a table of weft 0.4.0, which listed those that it had created and those that it had taken over
// alike. Such a table is weft's if it has the key and the types that weft would give it.
func (m *migrator) findMade() *schemachange.Stored {
	r := m.driver
	differs := func(want schemachange.Column) bool {
		have := r.Have.Column(want.Name)
		if have == nil {
			return false
		}
		hasOtherType := have.Type != want.Type || have.NotNull != want.NotNull
		return have.Name != want.Name || hasOtherType && have.Type != want.Former
	}
	switch {
	case m.isOld():
		return nil
	case m.listed.made != "" || m.listed.version == 0:
		return schemachange.ParseStored(m.listed.made)
	case r.CanRebuild && slices.Equal(r.Have.Key, r.Want.Key) && !slices.ContainsFunc(r.Want.Columns, differs):
		made := m.madeOf(m.wanted)
		for i, c := range made.Columns {
			made.Columns[i].Type = cmp.Or(r.Have.Column(c.Name), &c).Type
		}
		return made
	}
	return nil
}

func (m *migrator) mayChange() bool {
	isListed := m.listed.version != 0
	return m.driver.IsToldToFollow() || m.driver.Policy == "" && isListed
}

// followsKey reports whether ORDER BY is that of a new table. One that an earlier job or the user has chosen stays.
func (m *migrator) followsKey() bool {
	have := m.driver.Have.Key
	isLost := func(name string) bool { return m.driver.Made.Column(name) != nil && indexOf(m.wanted, name) < 0 }
	switch {
	case !m.driver.MayRebuild() || m.table.mergesRows() && !m.table.isVersioned():
		return false
	case len(m.config.Key) > 0, m.needsSourceKey(), m.driver.Rebuild && len(m.key()) > 0, slices.ContainsFunc(have, isLost):
		return true
	}
	made := m.driver.Stored
	return made != nil && made.IsSourceKey && schemachange.SameNames(made.Key, have)
}

func (m *migrator) wantedKey() []string {
	if m.followsKey() {
		return m.key()
	}
	return m.driver.Have.Key
}

func (m *migrator) checkColumns() error {
	for _, c := range m.wanted {
		switch at := indexOf(m.table.columns, c.name); {
		case at >= 0 && m.table.columns[at].isComputed():
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("leave it out with %s", remedy.Drop), "the server computes the column %q of %s", c.name, m.subject())
		case at < 0 && !m.mayChange():
			return m.driver.RefuseNewColumn(c.name)
		}
	}
	return nil
}

// canModify reports whether the server changes the type of a column in place, and no other table gets its rows.
func (m *migrator) canModify(name string) bool {
	return m.isStaged() && !parseDefinition(m.table.definition).dependsOn(name)
}

func (m *migrator) widen(have, want schemachange.Column) (string, bool) {
	if holds(have.Type, want.Type) {
		return have.Type, true
	}
	if m.driver.NeedsTextForCodes(want) {
		return want.Type, m.mayChange() && m.canModify(have.Name)
	}
	isInferred := m.source[indexOf(m.wanted, want.Name)].IsInferred
	isWider := holds(want.Type, have.Type) || want.IsMeasured && want.Type == "String" && strings.HasPrefix(have.Type, "Decimal")
	return want.Type, m.mayChange() && !isInferred && isWider && m.canModify(have.Name)
}

// obstacle prefers a rebuild to all steps that would rewrite the old rows, or show invented values in them.
func (m *migrator) obstacle(steps []schemachange.Step) (string, error) {
	for _, step := range steps {
		isFree := step.Kind == schemachange.Retire && !step.Old.NotNull ||
			step.Kind == schemachange.Add && m.wanted[indexOf(m.wanted, step.New.Name)].beginsEmpty()
		if !isFree && m.driver.MayRebuild() {
			return step.Text, nil
		}
	}
	return "", nil
}

func (m *migrator) applySteps() {
	for _, step := range m.plan.Steps {
		switch at := indexOf(m.next, step.Old.Name); step.Kind {
		case schemachange.Add:
			m.next = append(m.next, m.wanted[indexOf(m.wanted, step.New.Name)])
		case schemachange.Drop:
			m.next = slices.Delete(m.next, at, at+1)
		case schemachange.Widen, schemachange.Retype:
			m.next[at].typeName = step.New.Type
			if !step.New.NotNull {
				m.next[at].typeName = withNull(step.New.Type)
			}
		case schemachange.AllowNull, schemachange.Retire:
			if step.Old.NotNull {
				m.next[at].typeName = withNull(m.next[at].typeName)
			}
		}
	}
	if m.driver.MayRebuild() {
		m.followNulls()
	}
}

// followNulls does what only new rows allow: it forbids NULL where the source has begun to, and in a new key.
func (m *migrator) followNulls() {
	for _, want := range m.wanted {
		c, made := &m.next[indexOf(m.next, want.name)], m.driver.Made.Column(want.name)
		isInKey := slices.Contains(m.driver.Want.Key, c.name)
		isNewRule := m.driver.Rebuild || made != nil && !made.NotNull || isInKey && m.isRekeyed()
		switch {
		case want.refusesNull() && c.isNullable() && isNewRule:
			c.typeName = withoutNull(c.typeName)
			text := fmt.Sprintf("column %q cannot be NULL any more", c.name)
			m.plan.Steps = append(m.plan.Steps, schemachange.Step{Text: text})
			m.plan.WhyRebuilt = cmp.Or(m.plan.WhyRebuilt, text)
		case want.isNullable() && !isInKey && m.isRekeyed():
			c.typeName = withNull(c.typeName)
		}
	}
}

func (m *migrator) isRekeyed() bool {
	return slices.ContainsFunc(m.plan.Steps, func(s schemachange.Step) bool { return s.Kind == schemachange.Rekey })
}

func (m *migrator) alter(clause string) {
	if r := m.design.Rebuild; r != nil {
		r.Alters = append(r.Alters, clause)
		return
	}
	m.design.Statements = append(m.design.Statements, "ALTER TABLE "+identifier(m.Table)+" "+clause)
}

// planAlters changes the table in place.
func (m *migrator) planAlters() {
	add := "ADD COLUMN IF NOT EXISTS "
	if m.release() < 19 {
		add = "ADD COLUMN "
	}
	for i, c := range m.next {
		switch at := indexOf(m.table.columns, c.name); {
		case at < 0:
			m.next[i].typeName = withNull(c.typeName) // old rows have no value
			m.alter(add + m.next[i].declaration())
		case m.table.columns[at].typeName != c.typeName:
			m.alter("MODIFY COLUMN " + identifier(c.name) + " " + c.typeName)
		}
	}
	for _, c := range m.table.columns {
		if indexOf(m.next, c.name) < 0 {
			m.alter("DROP COLUMN IF EXISTS " + identifier(c.name))
		}
	}
}

// noteMade sets what the run stores for the next one.
func (m *migrator) noteMade() {
	made := m.driver.NextDesign(m.plan, m.chosen)
	if made == nil {
		return
	}
	if m.followsKey() {
		made.IsSourceKey = len(m.config.Key) == 0
	} else if last := m.driver.Stored; last != nil && !schemachange.SameNames(last.Key, m.driver.Have.Key) {
		made.IsSourceKey = false
	}
	if m.driver.MayRebuild() {
		m.followComments(made)
	}
	if text := made.Text(); text != m.listed.made {
		m.design.Made = text
	}
}

func (m *migrator) followComments(made *schemachange.Stored) {
	for _, want := range m.wanted {
		c := &m.next[indexOf(m.next, want.name)]
		if next, isChanged := m.plan.FollowComment(made, c.name, c.comment, want.commentFor(c.typeName)); isChanged {
			c.comment = next
			m.alter("COMMENT COLUMN " + identifier(c.name) + " " + literal(next))
		}
	}
}
