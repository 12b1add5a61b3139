package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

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
	// losses names what the owner has declared, and a rebuild cannot keep.
	losses []string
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
	if order := w.copied.sortingKey; order != "" {
		made.Key, made.IsSourceKey = keyColumns(order), false
	}
	for _, c := range columns {
		made.FollowComment(c.name, "", c.comment)
	}
	return made
}

// migrate completes the design. It returns the column that the table will have for each of the source.
func (w *writer) migrate(ctx context.Context, t *table, source []plugins.Column) ([]column, []plugins.Finding, error) {
	before := *w
	written, found, err := newMigrator(w, t, source).complete(ctx)
	if err != nil {
		return nil, nil, newMigrator(&before, t, source).warnInHint(ctx, err)
	}
	return written, found, nil
}

func newMigrator(w *writer, t *table, source []plugins.Column) *migrator {
	return &migrator{writer: w, table: t, source: source, next: slices.Clone(t.columns)}
}

func (m *migrator) complete(ctx context.Context) (written []column, _ []plugins.Finding, err error) {
	w, t, source := m.writer, m.table, m.source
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
	if err := m.checkComputed(); err != nil {
		return nil, nil, err
	}
	m.applySteps()
	if err := m.planVersions(); err != nil {
		return nil, nil, err
	}
	if m.config.syncs() && t.partitionKey != "" && m.listed.id != noID && !t.feedsViews {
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
	if err != nil {
		return nil, nil, err
	}
	lost, err := m.checkLosses(ctx)
	if err == nil {
		err = m.checkExpiry(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	layout, err := w.checkLayout(ctx, t)
	return written, slices.Concat(unmatched, m.plan.Findings, found, layout, lost), err
}

func (m *migrator) makeRequest() {
	canExchange := m.isStaged() && m.listed.id != noID && !m.table.feedsViews
	r := schemachange.NewDriver(schemachange.Request{Migration: m.setup.Migration, Name: m.subject(), Policy: m.config.SchemaChange,
		Have: outline(m.table.columns, keyColumns(m.table.sortingKey)), CanRebuild: m.config.WriteMode != modeAppend && len(m.config.part) == 0 && canExchange,
		ConvertsValues: true, IsNullInType: true, Widen: m.widen, Obstacle: m.obstacle, Parse: m.valuesOf}, m.setup.Definition, m.source)
	m.driver = r
	m.numbers = nil
	if stored := schemachange.ParseStored(m.listed.made); stored != nil || r.Rebuild { // the table of a user gets none
		m.sizeNumbers(m.source, &cmp.Or(stored, new(schemachange.Stored)).Table, r.CanRebuild && m.config.SyncSettings().Removes())
	}
	m.setWanted(m.key())
	r.SetStored(m.findMade())
	m.setWanted(m.wantedKey())
	d := parseDefinition(m.table.definition)
	for i, c := range m.table.columns {
		isWanted := indexOf(m.wanted, c.name) >= 0
		if c.source != "" && !isWanted || isWanted && d.needsValue(c.name) || !m.driver.MayRebuild() && !m.canModify(c.name) {
			r.Have.Columns[i].NotNull = false // so the planner does not ask for NULL
		}
	}
}

// setWanted designs a new table. A name that differs only in case keeps the spelling of the existing one.
func (m *migrator) setWanted(key []string) {
	withoutNulls := key
	if m.keepsOwnersOrder() { // the owner has decided whether its columns take NULL
		withoutNulls = m.sourceKey()
	}
	m.wanted = m.wantedColumns(m.source, withoutNulls)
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
		if slices.Contains(withoutNulls, have.Name) || slices.Contains(withoutNulls, c.name) {
			m.wanted[i].typeName = withoutNull(c.typeName)
		}
	}
	for i, c := range m.wanted {
		if at := indexOf(m.table.columns, c.name); at >= 0 && m.table.columns[at].isComputed() {
			m.wanted[i] = m.table.columns[at] // it gets no values, so it follows no type
		}
	}
	m.driver.SetWanted(outline(m.wanted, key))
}

// findMade also judges a listed table whose maker is unknown. Such a table is weft's if it has the key and the types that
// weft would give it.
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

func (m *migrator) checkColumns() error {
	for _, c := range m.wanted {
		if indexOf(m.table.columns, c.name) < 0 && !m.mayChange() {
			return m.driver.RefuseNewColumn(c.name)
		}
	}
	return nil
}

// canModify reports whether the server changes the type of a column in place, and no other table gets its rows.
func (m *migrator) canModify(name string) bool {
	return m.isStaged() && !m.table.feedsViews && !parseDefinition(m.table.definition).dependsOn(name)
}

func (m *migrator) widen(have, want schemachange.Column) (string, bool) {
	if holds(have.Type, want.Type) {
		return have.Type, true
	}
	if m.driver.NeedsTextForCodes(want) {
		return want.Type, m.mayChange() && m.canModify(have.Name)
	}
	isInferred := m.source[indexOf(m.wanted, want.Name)].IsInferred
	if made := m.driver.Made.Column(have.Name); made == nil || made.Type != have.Type && made.Left != have.Type {
		if wider := grown(have.Type, want.Type); wider != "" {
			return wider, m.mayChange() && !isInferred && m.canModify(have.Name)
		}
	}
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
	d := parseDefinition(m.table.definition)
	for _, c := range m.table.columns {
		if indexOf(m.wanted, c.name) >= 0 && c.refusesNull() && d.needsValue(c.name) { // a NULL makes its row dirty
			next := &m.next[indexOf(m.next, c.name)]
			next.typeName = withoutNull(next.typeName)
		}
	}
}

// followNulls does what only new rows allow: it forbids NULL where the source has begun to, and in a new key.
func (m *migrator) followNulls() {
	ownersNulls := m.ownersNulls()
	for _, want := range m.wanted {
		c, made := &m.next[indexOf(m.next, want.name)], m.driver.Made.Column(want.name)
		isInKey := slices.Contains(m.driver.Want.Key, c.name)
		wasInKey := slices.Contains(m.driver.Have.Key, c.name)
		isNewRule := made != nil && (m.driver.Rebuild || !made.NotNull) && !slices.Contains(ownersNulls, c.name) || isInKey && !wasInKey
		switch {
		case want.refusesNull() && c.isNullable() && isNewRule:
			c.typeName = withoutNull(c.typeName)
			text := fmt.Sprintf("column %q cannot be NULL any more", c.name)
			m.plan.Steps = append(m.plan.Steps, schemachange.Step{Text: text})
			m.plan.WhyRebuilt = cmp.Or(m.plan.WhyRebuilt, text)
		case want.isNullable() && wasInKey && !isInKey && made != nil:
			c.typeName = withNull(c.typeName)
		}
	}
}

func (m *migrator) isRekeyed() bool {
	return slices.ContainsFunc(m.plan.Steps, func(s schemachange.Step) bool { return s.Kind == schemachange.Rekey })
}

// alter adds a clause. A table gets all of them in one statement, so a refused one leaves it unchanged.
func (m *migrator) alter(clause string) {
	if r := m.design.Rebuild; r != nil {
		r.Alters = append(r.Alters, clause)
		return
	}
	if len(m.design.Statements) == 0 {
		m.design.Statements = []string{"ALTER TABLE " + identifier(m.Table) + " " + clause}
		return
	}
	m.design.Statements[0] += ", " + clause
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
	if text := m.designText(made); text != m.listed.made {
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
