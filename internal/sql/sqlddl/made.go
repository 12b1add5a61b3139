package sqlddl

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// Made is what weft has made of a table. All else in that table belongs to the user. It is nil for the user's own tables.
type Made struct {
	// Types has those of the columns by their names, also of the stale ones.
	Types      map[string]string `json:"types"`
	IsDeclared bool              `json:"declared,omitempty"`
	// Choices are those of the setting types. Later runs keep these.
	Choices []schemachange.Choice `json:"choices,omitempty"`
	// Left has schemachange.Column.Left by the name of the column.
	Left map[string]string `json:"left,omitempty"`

	// Design lacks the stale columns. It is nil if it is unknown, and so are the following fields then.
	Design *Table `json:"design,omitempty"`
	// With has the parts of createWith, and Key the key that a job has named. Later runs keep these, too.
	With []string `json:"with,omitempty"`
	Key  []string `json:"key,omitempty"`
	// NeedsRebuild says that the last run could not change the table in place, or has not finished building it anew.
	NeedsRebuild bool `json:"needs_rebuild,omitempty"`
	// MayBeNotNull names the columns whose NOT NULL a run is changing. Design says that they take NULL.
	MayBeNotNull []string `json:"may_be_not_null,omitempty"`
	// IsStale says that the source has lost the table. Other tables may then take the names of its indexes.
	IsStale bool `json:"stale,omitempty"`
}

// UnmarshalJSON implements json.Unmarshaler.
func (m *Made) UnmarshalJSON(data []byte) error {
	type plain Made
	if err := json.Unmarshal(data, (*plain)(m)); err != nil {
		return err
	}
	for _, c := range upgrade.CreatedChoicesInSQL(data) {
		m.Choices = append(m.Choices, schemachange.Choice{Column: c.Column, Type: c.Type})
	}
	return nil
}

// unknown stands for a value that a run is changing. It differs from all that a source can ask for.
const unknown = "?"

// NewMade returns what a run with this request makes of its design.
func NewMade(t *Table, r Request) *Made {
	m := &Made{Types: map[string]string{}, IsDeclared: t.IsDeclared, With: r.Parts(), Key: r.UpdateKey, Design: t.clone(),
		Choices: t.Chosen.Stored()}
	for i, c := range t.Columns {
		m.Types[c.Name] = c.Type
		if c.Identity != nil { // the counter moves each day
			m.Design.Columns[i].Identity = &plugins.Identity{IsAlways: c.Identity.IsAlways}
		}
	}
	for i := range m.Design.ForeignKeys { // a restored source may have another name
		m.Design.ForeignKeys[i].Schema = ""
	}
	return m
}

func (t *Table) clone() *Table {
	c := *t
	c.Columns, c.Indexes, c.ForeignKeys = slices.Clone(t.Columns), slices.Clone(t.Indexes), slices.Clone(t.ForeignKeys)
	c.Rules = slices.Clone(t.Rules)
	return &c
}

// design returns an empty table if none is stored. m may be nil.
func (m *Made) design() *Table {
	if m == nil || m.Design == nil {
		return new(Table)
	}
	return m.Design
}

// HasLeftNullable reports whether weft has made a column without NOT NULL. If it has one, that is the owner's. m may be nil.
func (m *Made) HasLeftNullable(name string) bool {
	was := m.design().Column(name)
	return was != nil && !was.NotNull && !slices.Contains(m.MayBeNotNull, was.Name) && !slices.Contains(m.Design.Key, was.Name)
}

// StaleColumns returns the columns that weft has made, and that the source has lost. m may be nil.
func (m *Made) StaleColumns() (names []string) {
	if m == nil || m.Design == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(m.Types)) {
		if m.Design.Column(name) == nil {
			names = append(names, name)
		}
	}
	return names
}

// Equal reports whether two values would be stored alike.
func (m *Made) Equal(other *Made) bool { return sameJSON(m, other) }

func sameJSON(a, b any) bool {
	one, _ := json.Marshal(a)   // designs have only strings, numbers and booleans
	other, _ := json.Marshal(b) // so has this one
	return bytes.Equal(one, other)
}

// Describes reports whether a table is still the one that weft has made: most of its columns are there. So it stays
// weft's through maintenance, an ALTER of the user, and a restore. In MySQL and SQLite, nothing tells an ALTER from a table
// that the user has created anew with most of the old columns, so such a table may count as weft's too.
func (m *Made) Describes(d Dialect, have *Table) bool {
	balance := 0
	for name, made := range m.Types {
		c := have.Column(name)
		switch {
		case c != nil && (made == unknown || m.awaitsType(name) || SameType(c.Type, made) || Covers(d.Parse(c.Type), d.Parse(made))):
			balance++
		case made != unknown && (m.Design == nil || m.Design.Column(name) != nil):
			balance--
		}
	}
	return balance > 0
}

// awaitsType reports whether a run has stored a wider type for a column, and may have died before it has altered the column.
func (m *Made) awaitsType(column string) bool {
	return slices.ContainsFunc(m.Relaxations(), func(c Relaxation) bool {
		return c.Pending != nil && (c.Kind == OfLength || c.Kind == OfEmptyMember) && strings.EqualFold(c.Name, column)
	})
}

// withDesign stands in for an unknown design. The table counts as up to date in all that its catalog cannot refute.
func (m *Made) withDesign(next *Made, have *Table) *Made {
	if m.Design != nil {
		return m
	}
	old := *m
	old.Design = next.Design.clone()
	old.Design.Columns, old.Design.IsExact = nil, false
	for _, stored := range have.Columns {
		c := *cmp.Or(next.Design.Column(stored.Name), &Column{Name: stored.Name})
		if _, isMade := m.Types[c.Name]; isMade {
			c.Collation = collationOf(stored, c)
			if stored.Generated == nil {
				c.Generated = nil
			}
			old.Design.Columns = append(old.Design.Columns, c)
		}
	}
	return &old
}

// setAsideMark begins the new name of a type, a collation or a function that could not be changed in place.
const setAsideMark = "_weft_old_"

// withoutSetAside forgets how weft has made the parts that still use such an object. So the run makes them again.
func (m *Made) withoutSetAside(traits Traits, have *Table) *Made {
	if !m.Design.IsExact {
		return m
	}
	result := *m
	result.Design = m.Design.clone()
	for i := range result.Design.Columns {
		c := &result.Design.Columns[i]
		stored := *cmp.Or(have.Column(c.Name), new(Column))
		if strings.Contains(stored.Type+stored.Collation+generationOf(stored), setAsideMark) {
			c.Collation = unknown
		}
		if strings.Contains(stored.Default, setAsideMark) {
			c.Default = unknown
		}
	}
	for i, r := range m.Design.Rules {
		if slices.ContainsFunc(have.Rules, func(stored Rule) bool {
			return traits.IsNamed(have.Name.Name, stored.Name, r.Name) && strings.Contains(stored.Text, setAsideMark)
		}) {
			result.Design.Rules[i].Text = unknown
		}
	}
	return &result
}

// withUnknownParts forgets the form of all defaults, comments, NOT NULL constraints, rules and indexes, so that the run
// makes them again. A restored table may have older ones under the source's names.
func (m *Made) withUnknownParts(traits Traits, have *Table) *Made {
	result := *m
	result.Design = m.Design.clone()
	t := result.Design
	t.Comment = unknown
	for i := range t.Columns {
		c := &t.Columns[i]
		c.Default, c.Comment, c.Attributes, c.NotNull = unknown, unknown, unknown, false
	}
	for i, r := range t.Rules {
		if slices.ContainsFunc(have.Rules, func(stored Rule) bool { return traits.IsNamed(have.Name.Name, stored.Name, r.Name) }) {
			t.Rules[i].Text = unknown
		}
	}
	for i, index := range t.Indexes {
		t.Indexes[i] = plugins.Index{Name: index.Name}
	}
	return &result
}

// collationOf returns the wanted collation, unless the stored column certainly has another one.
func collationOf(stored, wanted Column) string {
	spell := strings.NewReplacer("utf8mb3_", "utf8_").Replace
	if stored.Collation == "" || wanted.Collation == "" || strings.EqualFold(spell(stored.Collation), spell(wanted.Collation)) {
		return wanted.Collation
	}
	return stored.Collation
}

// OnTheWayTo returns what is stored while a run changes the table. A kill may leave any part in either state. So the
// result owns the parts of both, and the next run looks at each that differs.
func (m *Made) OnTheWayTo(next *Made) *Made {
	both := *next
	both.Types, both.Design = maps.Clone(m.Types), next.Design.clone()
	both.Left = m.Left
	both.MayBeNotNull = slices.Clone(m.MayBeNotNull)
	both.Choices = slices.DeleteFunc(m.choices(), func(c schemachange.Choice) bool { return c.Type == unknown }) // a new one may refuse the rows
	for name, wanted := range next.Types {
		both.Types[name] = agreed(m.Types[name], wanted)
	}
	old, t := m.Design, both.Design
	for i := range t.Columns {
		c := &t.Columns[i]
		was := cmp.Or(old.Column(c.Name), &Column{Collation: c.Collation})
		c.Default, c.Comment = agreed(was.Default, c.Default), agreed(was.Comment, c.Comment)
		if c.NotNull != was.NotNull && !slices.Contains(both.MayBeNotNull, c.Name) {
			both.MayBeNotNull = append(both.MayBeNotNull, c.Name)
		}
		c.NotNull = c.NotNull && was.NotNull
		if variantOf(*was) != variantOf(*c) {
			c.Collation = unknown
		}
		c.Attributes = agreed(was.Attributes, c.Attributes)
		if was.Identity != nil && c.Identity != nil {
			c.Identity = was.Identity
		}
	}
	for _, was := range old.Columns { // it is stale only when it has lost its NOT NULL and its default
		if t.Column(was.Name) == nil {
			if was.NotNull {
				both.MayBeNotNull = append(both.MayBeNotNull, was.Name)
			}
			was.Default, was.NotNull = agreed(was.Default, ""), false
			t.Columns = append(t.Columns, was)
		}
	}
	t.Comment, t.Collation = agreed(old.Comment, t.Comment), agreed(old.Collation, t.Collation)
	t.Options, t.Partitioning = agreed(old.Options, t.Options), agreed(old.Partitioning, t.Partitioning)
	if t.IsExact && !old.IsExact {
		t.Options = unknown
	}
	t.Rules = append(t.Rules, without(old.Rules, t.Rules)...)
	if !schemachange.SameNames(old.Key, t.Key) {
		t.Key = []string{unknown}
	}
	t.Indexes = append(t.Indexes, without(old.Indexes, t.Indexes)...)
	t.ForeignKeys = append(t.ForeignKeys, without(old.ForeignKeys, t.ForeignKeys)...)
	return &both
}

// keepParts is for a run that changes only the columns. It may add indexes and foreign keys, and drop the rules
// that the source has lost. All else stays as it was.
func (m *Made) keepParts(before *Made) {
	old, t := before.Design, m.Design.clone()
	for i := range t.Columns {
		c := &t.Columns[i]
		was := cmp.Or(old.Column(c.Name), &Column{Collation: c.Collation, Generated: c.Generated})
		c.Collation, c.Identity = was.Collation, was.Identity
		c.Generated, c.Attributes = was.Generated, was.Attributes
		c.Default, c.Comment = was.Default, was.Comment
		c.NotNull = c.NotNull && was.NotNull
	}
	t.Key, t.Comment, t.Collation = old.Key, old.Comment, old.Collation
	t.Indexes = slices.Concat(old.Indexes, without(t.Indexes, old.Indexes))
	t.ForeignKeys = slices.Concat(old.ForeignKeys, without(t.ForeignKeys, old.ForeignKeys))
	if (&Settings{CreateWith: m.With}).WithRules() {
		t.Rules = without(old.Rules, without(old.Rules, t.Rules))
	} else {
		t.Rules = old.Rules
	}
	if t.IsExact && t.Options != old.Options { // this run adds the new partitions, and a later one looks at the rest
		t.Options = unknown + t.Options
	} else {
		t.Options = old.Options
	}
	t.IsExact, t.Partitioning, t.RowKey = old.IsExact, old.Partitioning, old.RowKey
	m.Design, m.Key = t, before.Key
	m.MayBeNotNull = before.MayBeNotNull
	m.With = (&Settings{CreateWith: m.With}).Parts(before.With...)
}

func agreed(a, b string) string {
	if a != b {
		return unknown
	}
	return a
}

// without returns the items of a list that another one lacks.
func without[T any](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool {
		return slices.ContainsFunc(others, func(other T) bool { return sameJSON(item, other) })
	})
}

// variantOf returns what only a rebuild changes in a column, beside its type.
func variantOf(c Column) string {
	if c.Identity != nil {
		return strings.TrimSpace(c.Collation + " with a counter")
	}
	return strings.TrimSpace(c.Collation + generationOf(c))
}

// generationOf describes how the server computes a column; "" if it does not.
func generationOf(c Column) string {
	switch {
	case c.Generated == nil:
		return ""
	case c.Generated.IsStored:
		return " generated as " + c.Generated.Expression + " and stored"
	}
	return " generated as " + c.Generated.Expression
}

// IsNamed reports whether an index or a foreign key of a table was designed under a name. That name may have been taken.
func (t Traits) IsNamed(table, stored, designed string) bool {
	return strings.EqualFold(stored, designed) || strings.EqualFold(stored, t.OtherName(table, designed))
}

// HasPart reports whether weft has made the index, the rule or the foreign key with a name. m may be nil.
func (m *Made) HasPart(t Traits, table, name string) bool {
	hasIt := func(design *Table) bool {
		return slices.ContainsFunc(design.Indexes, func(x plugins.Index) bool { return t.IsNamed(table, name, x.Name) }) ||
			slices.ContainsFunc(design.Rules, func(r Rule) bool { return t.IsNamed(table, name, r.Name) }) ||
			slices.ContainsFunc(design.ForeignKeys, func(k plugins.ForeignKey) bool { return t.IsNamed(table, name, k.Name) })
	}
	return hasIt(m.design()) || slices.ContainsFunc(m.Relaxations(), func(c Relaxation) bool { return c.Pending != nil && hasIt(c.Pending) })
}
