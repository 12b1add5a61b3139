package sqlddl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Migration is the plan of the columns and the key, with what only tables of SQL have.
type Migration struct {
	schemachange.Plan
	// FollowsParts says that indexes, foreign keys, NOT NULL, defaults and comments follow the source, too.
	FollowsParts bool `json:"follows_parts,omitempty"`
	// LostIndexes and LostKeys name the parts of weft's that the source has dropped or changed. They go before the rows.
	LostIndexes []string `json:"lost_indexes,omitempty"`
	LostKeys    []string `json:"lost_keys,omitempty"`
	// LostRules go before the rows for the same reason.
	LostRules []Rule `json:"lost_rules,omitempty"`

	// Before and After are what weft has made before and after the run; nil in a table of the user.
	Before *Made `json:"-"`
	After  *Made `json:"-"`
	texts  []string
}

// Migrate plans how the table have follows its design. r needs no tables and no Widen. known may be nil.
func Migrate(d Dialect, r schemachange.Request, have *Table, known, next *Made) (m Migration, err error) {
	if known == nil && r.Rebuild { // the user hands the columns of the source over
		known, r.IsHandedOver = &Made{Types: maps.Clone(next.Types)}, true
	}
	r.Parse, r.IsExact = d.Parse, next.Design.IsExact
	r.Want, r.Have, r.IsDeclared = outlineOf(next.Design), outlineOf(have), next.IsDeclared
	r.WasDeclared = known != nil && known.IsDeclared
	r.Widen = func(old, want schemachange.Column) (string, bool) {
		if old.IsUntyped {
			return want.Type, true
		}
		wider, ok := widen(d, old.Type, want.Type)
		if ok && known == nil {
			wider = withSignOf(d, old.Type, wider)
		}
		if ok || r.CanRebuild && r.HasAllRows {
			return wider, ok
		}
		if becomesText(d, want) && !have.isSearchedBy(old.Name) || r.NeedsTextForCodes(want) {
			return want.Type, true
		}
		return wider, ok
	}
	for i, c := range have.Columns {
		isSerial := next.Design.IsExact && c.Default != ""
		r.Have.Columns[i].NotNull = c.NotNull && (c.Identity == nil || isSerial) // any other counter keeps it
		r.Have.Columns[i].IsUntyped = slices.Contains(r.Untyped, c.Name)
		want := next.Design.Column(c.Name)
		isOwners := known.HasLeftNullable(c.Name) || r.IsHandedOver && !next.Design.IsExact
		if want != nil && isOwners && (want.MayRefuseNull || !r.Rebuild || !next.Design.IsExact) {
			r.Have.Columns[i].NotNull = false // only the user can have set it, so it stays
		}
	}
	if known != nil {
		m.Before = known.withDesign(next, have).withoutSetAside(d.Traits(), have)
		if r.Rebuild && next.Design.IsExact {
			m.Before = m.Before.withUnknownParts(d.Traits(), have)
		}
		r.Made = m.Before.outline(next.Design, have)
	}
	if m.Plan, err = schemachange.Make(r); err != nil || known == nil {
		return m, err
	}
	left := m.noteTypes(d, r, next.Design, have)
	m.Made = &schemachange.Table{Columns: slices.DeleteFunc(m.Made.Columns, func(c schemachange.Column) bool { return !c.IsStale })} // After has the others
	if r.Policy == ChangeIgnore && !r.Rebuild {
		m.Before, m.After = known, known
		return m, refuseOtherGeneration(r, known.design(), next.Design, have)
	}
	m.After = new(*next)
	m.After.Types, m.After.Left = maps.Clone(next.Types), left
	for _, c := range m.Made.Columns {
		m.After.Types[c.Name] = c.Type
	}
	m.FollowsParts = r.Rebuild || r.CanRebuild && r.HasAllRows && r.IsDeclared && r.Policy != ChangeFail
	if !m.FollowsParts { // what this run leaves undone is left to one that replaces all rows
		m.After.keepParts(m.Before)
		m.compareRules()
		return m, refuseOtherGeneration(r, m.Before.Design, next.Design, have)
	}
	m.compareRules()
	m.compareParts(d.Traits(), have)
	return m, nil
}

// noteTypes completes the plan with the columns whose types differ from those of a new table. It returns Made.Left.
func (m *Migration) noteTypes(d Dialect, r schemachange.Request, design, have *Table) (left map[string]string) {
	for _, c := range design.Columns {
		if stored := have.Column(c.Name); c.Better != "" && stored != nil && d.Covers(c.Type, stored.Type) && d.Covers(stored.Type, c.Type) {
			m.BetterTypes = append(m.BetterTypes, r.BetterType(stored.Name, stored.Type, c.Better))
		}
	}
	for _, step := range m.Steps {
		if r.IsHandedOver && (step.Kind == schemachange.Retype || step.Kind == schemachange.Widen) { // the run may fail before this step
			m.Before.Types[design.Column(step.Old.Name).Name] = step.Old.Type
		}
	}
	left = map[string]string{}
	for _, c := range m.Made.Columns {
		if c.Left != "" {
			left[c.Name] = c.Left
		}
	}
	return left
}

// refuseOtherGeneration stops a run that cannot rebuild, if the table computes a column differently from its source.
func refuseOtherGeneration(r schemachange.Request, old, next, have *Table) error {
	for _, c := range next.Columns {
		was, stored := old.Column(c.Name), have.Column(c.Name)
		if was != nil && was.Generated != nil && stored != nil && stored.Generated != nil && generationOf(*was) != generationOf(c) {
			return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema,
				Err: fmt.Errorf("the source no longer fits %s: the table computes column %q, and the source has other values there", r.Name, c.Name)}).
				WithAdvice(remedy.Hint("make it a plain column in the target, or let a sync or a copy with %s rebuild the table", remedy.Replace.Named("mode").To("staging")))
		}
	}
	return nil
}

func (m *Migration) compareRules() {
	old, next := m.Before.Design, m.After.Design
	m.LostRules = without(old.Rules, next.Rules)
	for _, r := range m.LostRules {
		m.texts = append(m.texts, r.String()+" is dropped")
	}
	for _, r := range without(next.Rules, old.Rules) {
		m.texts = append(m.texts, r.String()+" is new")
	}
}

// RebuildBecause makes the run build the table anew. It does nothing without a reason.
func (m *Migration) RebuildBecause(why string) {
	if why != "" {
		m.texts = append(m.texts, why)
		m.WhyRebuilt = cmp.Or(m.WhyRebuilt, why)
	}
}

func outlineOf(t *Table) *schemachange.Table {
	outline := &schemachange.Table{Key: t.Key}
	for _, c := range t.Columns {
		outline.Columns = append(outline.Columns, schemachange.Column{Name: c.Name, Type: c.Type, NotNull: c.NotNull, Variant: variantOf(c),
			IsMeasured: c.IsMeasured, Former: c.Former, Choice: c.Choice, Source: &c.Source})
	}
	return outline
}

func (m *Made) outline(want, have *Table) *schemachange.Table {
	outline := &schemachange.Table{Key: m.Design.Key, IsKeyKnown: true}
	for _, name := range slices.Sorted(maps.Keys(m.Types)) {
		c := schemachange.Column{Name: name, Type: m.Types[name], IsStale: m.Design.Column(name) == nil, Left: m.Left[name]}
		if stored := have.Column(name); stored != nil && (c.Type == unknown || c.Type == "json" && stored.Type == "longtext") { // MariaDB's json is a longtext
			c.Left = stored.Type
		}
		if !c.IsStale {
			c.Variant, c.IsMeasured = variantOf(*m.Design.Column(name)), m.Design.Column(name).IsMeasured
		} else if stored, wanted := have.Column(name), want.Column(name); stored != nil && wanted != nil { // it has come back
			c.Variant = collationOf(*stored, *wanted)
		}
		outline.Columns = append(outline.Columns, c)
	}
	return outline
}

// compareParts finds the changes that concern neither the types nor the key.
func (m *Migration) compareParts(traits Traits, have *Table) {
	old, next := m.Before.Design, m.After.Design
	say := func(needsRebuild bool, format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		m.texts = append(m.texts, text)
		if needsRebuild {
			m.WhyRebuilt = cmp.Or(m.WhyRebuilt, text)
		}
	}
	for _, index := range without(old.Indexes, next.Indexes) {
		m.LostIndexes = append(m.LostIndexes, index.Name)
		say(false, "index %s is dropped", index.Name)
	}
	for _, index := range without(next.Indexes, old.Indexes) {
		say(false, "index %s is new", index.Name)
	}
	for _, k := range without(old.ForeignKeys, next.ForeignKeys) {
		m.LostKeys = append(m.LostKeys, k.Name)
		say(traits.ForeignKeysInCreate, "foreign key %s is dropped", k.Name)
	}
	for _, k := range without(next.ForeignKeys, old.ForeignKeys) {
		say(traits.ForeignKeysInCreate, "foreign key %s is new", k.Name)
	}
	for _, c := range next.Columns {
		was := *cmp.Or(old.Column(c.Name), new(Column))
		isNew := have.Column(c.Name) == nil
		if isNew && c.Identity != nil {
			say(true, "column %q has a counter", c.Name)
		}
		if isNew && c.BaseType != "" { // it may refuse the NULL of the old rows
			say(true, "column %q has a domain", c.Name)
		}
		if c.Default != was.Default && (!isNew || traits.DefaultsInCreate) {
			say(traits.DefaultsInCreate, "the default of column %q changes", c.Name)
		}
		if c.NotNull && !was.NotNull && !isNew {
			say(false, "column %q takes no NULL any more", c.Name)
		}
		if c.Comment != was.Comment && !isNew {
			say(false, "the comment of column %q changes", c.Name)
		}
		if !isNew && (c.isAlways() != was.isAlways() || c.Attributes != was.Attributes && old.IsExact) {
			say(false, "the attributes of column %q change", c.Name)
		}
	}
	switch {
	case next.IsExact && !old.IsExact:
		say(false, "the table gets the exact form of its source")
	case next.IsExact && (old.Options != next.Options || old.Partitioning != next.Partitioning):
		say(false, "the names, the options or the partitions of the table change")
	}
	if next.IsExact && !traits.MovesColumns && !have.HasOrderOf(next) {
		say(true, "the columns have another order in the source")
	}
	if old.Comment != next.Comment || old.Collation != next.Collation {
		say(false, "the comment or the collation of the table changes")
	}
	if m.Before.NeedsRebuild {
		say(true, "the last run has not completed its change")
	}
}

// Changes describes the migration for the engine.
func (m Migration) Changes() plugins.SchemaChanges {
	changes := m.Plan.Changes()
	changes.Steps = append(changes.Steps, m.texts...)
	return changes
}

// ColumnChanges returns what some steps still have to do in a table. The table may have changed since they were planned,
// so a type never gets narrower.
func ColumnChanges(d Dialect, steps []schemachange.Step, want, have *Table) (changes []Change, dropped []Column) {
	for _, step := range steps {
		if step.Kind == schemachange.Add && !slices.ContainsFunc(have.Columns, func(c Column) bool { return c.Name == step.New.Name }) {
			c := *want.Column(step.New.Name)
			c.NotNull, c.Default, c.Identity = false, "", nil // the old rows have no value
			changes = append(changes, Change{New: c})
		}
	}
	for i := range have.Columns {
		old, next := &have.Columns[i], have.Columns[i]
		isEmpty := false
		for _, step := range steps {
			if cmp.Or(step.Old.Name, step.New.Name) != old.Name {
				continue
			}
			switch step.Kind {
			case schemachange.Add, schemachange.Widen:
				if step.Old.IsUntyped && d.Parse(old.Type).Kind == plugins.KindString {
					next, isEmpty = FirstType(old, step.New.Type).New, true
				} else if wider, ok := widen(d, old.Type, step.New.Type); ok {
					next.Type = wider
				} else if becomesText(d, step.New) {
					next.Type = step.New.Type
				}
			case schemachange.AllowNull:
				next.NotNull = false
			case schemachange.Retire:
				next.NotNull, next.Default, next.Rest = false, "", ""
				next.Type, next.BaseType, next.Generated = old.ValueType(), "", nil // a domain may refuse NULL
			case schemachange.Drop:
				dropped = append(dropped, *old)
			}
		}
		if next.Type != old.Type || next.NotNull != old.NotNull || next.Default != old.Default || next.Generated != old.Generated {
			changes = append(changes, Change{Old: old, New: next, IsEmpty: isEmpty})
		}
	}
	return changes, dropped
}

// AttributeChanges returns those that follow the rows. Each has only what the source has changed, so a default or a
// comment of the user stays.
func AttributeChanges(old, want, have *Table) (changes []Change) {
	for _, c := range want.Columns {
		stored := have.Column(c.Name)
		if stored == nil {
			continue
		}
		was, change := *cmp.Or(old.Column(c.Name), new(Column)), Change{Old: stored, New: *stored}
		change.New.NotNull = stored.NotNull || c.NotNull && !was.NotNull
		if c.Default != was.Default && stored.Identity == nil {
			change.New.Default = c.Default
		}
		if c.Comment != was.Comment {
			change.Old = new(*stored)
			change.Old.Comment, change.New.Comment = was.Comment, c.Comment // not each Dialect inspects comments
		}
		if c.Identity != nil && stored.Identity != nil && c.isAlways() != stored.isAlways() && (c.isAlways() || was.isAlways()) {
			change.New.Identity = &plugins.Identity{IsAlways: c.isAlways()}
		}
		if change.New.NotNull != stored.NotNull || change.New.Default != stored.Default || c.Comment != was.Comment || change.New.Identity != stored.Identity {
			changes = append(changes, change)
		}
	}
	return changes
}
