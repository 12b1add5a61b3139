package sqlddl

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Relaxation says that a part which weft has made has refused a valid row of the source. The table does without that part
// from then on. A relaxation ends when the source changes the part, and with a rebuild that the user asks for.
type Relaxation struct {
	Kind string `json:"kind"`
	// Name is the designed name of the part, or the name of the column.
	Name string `json:"name"`
	// Form describes the part that has refused the row.
	Form string `json:"form,omitempty"`
	// Why has no values of rows.
	Why string `json:"why"`
	// Wider is set for OfLength.
	Wider *Wider `json:"wider,omitempty"`
	// Plan identifies the plan of the run that has met the row.
	Plan string `json:"plan,omitempty"`
	// Pending has the indexes, rules and foreign keys that go. It is nil when the table has been altered.
	Pending *Table `json:"pending,omitempty"`
}

// The values of Relaxation.Kind.
const (
	OfIndex       = "index"
	OfUniqueness  = "uniqueness"
	OfRule        = "rule"
	OfForeignKey  = "foreign key"
	OfNotNull     = "not null"
	OfLength      = "length"
	OfEmptyMember = "empty member"
)

// RelaxationHint follows each warning about a relaxation.
var RelaxationHint = remedy.Hint("all rows arrive without it. When the source has no such row any more, %s brings it back", remedy.Rebuild)

// String says what the table lacks, and why.
func (c Relaxation) String() string {
	what := fmt.Sprintf("%s %s is not copied", c.Kind, c.Name)
	switch c.Kind {
	case OfUniqueness:
		what = fmt.Sprintf("index %s is not unique", c.Name)
	case OfRule:
		what = fmt.Sprintf("%s is not copied", c.Name)
	case OfNotNull:
		what = fmt.Sprintf("column %q has no NOT NULL", c.Name)
	case OfLength:
		what = fmt.Sprintf("column %q becomes %s, without its unique and foreign keys", c.Name, c.Wider.Type)
	case OfEmptyMember:
		what = fmt.Sprintf("the enum of column %q gets the member ''", c.Name)
	}
	return what + ": " + c.Why
}

// Is reports whether two relaxations concern the same part.
func (c Relaxation) Is(other Relaxation) bool { return c.Kind == other.Kind && c.Name == other.Name }

// NewRelaxation returns the relaxation of a part of a design.
func (t *Table) NewRelaxation(kind, name, why string) Relaxation {
	c := Relaxation{Kind: kind, Name: name, Why: why}
	c.Form, _ = t.formOf(c)
	return c
}

// formOf describes the part that a relaxation concerns. Other relaxations do not change that description.
func (t *Table) formOf(c Relaxation) (form string, exists bool) {
	switch c.Kind {
	case OfIndex, OfUniqueness:
		if index := t.Index(c.Name); index != nil {
			return strings.Join(ColumnsOf(*index), ", "), c.Kind == OfIndex || RefusesDuplicates(*index)
		}
	case OfRule:
		if i := slices.IndexFunc(t.Rules, func(r Rule) bool { return r.Name == c.Name }); i >= 0 {
			return t.Rules[i].Text, true
		}
	case OfForeignKey:
		if i := slices.IndexFunc(t.ForeignKeys, func(k plugins.ForeignKey) bool { return k.Name == c.Name }); i >= 0 {
			return strings.Join(t.ForeignKeys[i].Columns, ", ") + " to " + t.ForeignKeys[i].Table, true
		}
	case OfNotNull, OfEmptyMember:
		if column := t.Column(c.Name); column != nil && c.Kind == OfNotNull {
			return "", column.NotNull && !slices.Contains(t.IdentifyingKey(), column.Name)
		} else if column != nil {
			return "", column.IsEnum()
		}
	case OfLength:
		return "", t.Risks.Wider[c.Name] != nil && !slices.Contains(t.IdentifyingKey(), c.Name)
	}
	return "", false
}

// Index finds an index by its exact name; nil if there is none.
func (t *Table) Index(name string) *plugins.Index {
	if i := slices.IndexFunc(t.Indexes, func(index plugins.Index) bool { return index.Name == name }); i >= 0 {
		return &t.Indexes[i]
	}
	return nil
}

// UniqueUnlessNull is the Method of a unique index without the rows that have NULL in it. It is not marked as Unique,
// because no foreign key can refer to it.
const UniqueUnlessNull = "unique unless null"

// RefusesDuplicates reports whether an index is unique, at least among the rows without NULL.
func RefusesDuplicates(index plugins.Index) bool {
	return index.Unique || index.Method == UniqueUnlessNull
}

// IsEnum reports whether a column has a translated enum, or one of MySQL.
func (c Column) IsEnum() bool { return c.Enum != nil || strings.HasPrefix(c.Type, "enum(") }

// WithEmptyMember returns an enum that takes the empty text, which MySQL stores in place of an invalid value.
func (c Column) WithEmptyMember() Column {
	switch isInType := strings.HasPrefix(c.Type, "enum("); {
	case isInType && !strings.Contains(c.Type, "('',") && !strings.Contains(c.Type, ",'',") && !strings.HasSuffix(c.Type, ",'')") && c.Type != "enum('')":
		c.Type = strings.TrimSuffix(c.Type, ")") + ",'')" // the server only appends members in place
	case !isInType && c.Enum != nil:
		c.Enum = withEmptyMember(c.Enum)
	}
	return c
}

// withEmptyMember puts the empty text first, where MySQL sorts it.
func withEmptyMember(members []string) []string {
	if slices.Contains(members, "") {
		return members
	}
	return slices.Concat([]string{""}, members)
}

// Relax returns a design without the part that a relaxation concerns. It may be repeated.
func (t *Table) Relax(c Relaxation) *Table {
	next := t.clone()
	next.Relaxations = slices.Clone(t.Relaxations)
	if i := slices.IndexFunc(next.Relaxations, c.Is); i >= 0 {
		next.Relaxations[i] = c
	} else {
		next.Relaxations = append(next.Relaxations, c)
	}
	switch column := next.Column(c.Name); {
	case c.Kind == OfIndex:
		next.Indexes = slices.DeleteFunc(next.Indexes, func(index plugins.Index) bool { return index.Name == c.Name })
	case c.Kind == OfUniqueness:
		for i, index := range next.Indexes {
			if index.Name == c.Name {
				next.Indexes[i] = plainIndex(index)
			}
		}
	case c.Kind == OfRule:
		next.Rules = slices.DeleteFunc(next.Rules, func(r Rule) bool { return r.Name == c.Name })
	case c.Kind == OfForeignKey:
		next.ForeignKeys = slices.DeleteFunc(next.ForeignKeys, func(k plugins.ForeignKey) bool { return k.Name == c.Name })
	case column == nil:
	case c.Kind == OfNotNull:
		column.NotNull = false
	case c.Kind == OfEmptyMember:
		*column = column.WithEmptyMember()
	case c.Kind == OfLength:
		next.widen(column, *c.Wider)
	}
	return next
}

func plainIndex(index plugins.Index) plugins.Index {
	return plugins.Index{Name: index.Name, Columns: slices.Clone(index.Columns)}
}

// widen gives a column a type that no index holds whole.
func (t *Table) widen(c *Column, wider Wider) {
	c.Type = wider.Type
	var kept []plugins.Index
	for _, index := range t.Indexes {
		at := slices.Index(ColumnsOf(index), c.Name)
		if at >= 0 && wider.Prefix == 0 {
			continue
		}
		if at >= 0 && index.Columns[at].Prefix == 0 {
			index = plainIndex(index)
			index.Columns[at].Prefix = wider.Prefix
		}
		kept = append(kept, index)
	}
	t.Indexes = kept
	t.Rules = slices.DeleteFunc(t.Rules, func(r Rule) bool { return r.Kind != RuleCheck && slices.Contains(r.Columns, c.Name) })
	t.ForeignKeys = slices.DeleteFunc(t.ForeignKeys, func(k plugins.ForeignKey) bool { return slices.Contains(k.Columns, c.Name) })
}

// Relax is Table.Relax for a stored design.
func (m *Made) Relax(c Relaxation) *Made {
	next := *m
	next.Design, next.Types = m.Design.Relax(c), maps.Clone(m.Types)
	if was := m.Design.Column(c.Name); was != nil && m.Types[was.Name] == was.Type {
		next.Types[was.Name] = next.Design.Column(c.Name).Type
	}
	return &next
}

// Relaxations lists the parts of a stored design that have given way to a row. m may be nil.
func (m *Made) Relaxations() []Relaxation { return m.design().Relaxations }

// LostBy returns the indexes, rules and foreign keys that a relaxation takes from some designs, or changes in them.
func LostBy(c Relaxation, designs ...*Table) *Table {
	lost := new(Table)
	for _, t := range designs {
		next := t.Relax(c)
		lost.Indexes = append(lost.Indexes, without(without(t.Indexes, next.Indexes), lost.Indexes)...)
		lost.Rules = append(lost.Rules, without(without(t.Rules, next.Rules), lost.Rules)...)
		lost.ForeignKeys = append(lost.ForeignKeys, without(without(t.ForeignKeys, next.ForeignKeys), lost.ForeignKeys)...)
	}
	return lost
}

// earlierRelaxations returns those that may still hold.
func (r Request) earlierRelaxations() []Relaxation {
	if r.Rebuild {
		return nil
	}
	return r.Known.Relaxations()
}

// keepRelaxations is the last step of a design. It applies the relaxations of earlier runs, and returns the columns that get
// a wider type by them.
func (d *designer) keepRelaxations() (widened []string) {
	designed := d.table
	for _, c := range d.earlierRelaxations() {
		c.Pending = nil // the run alters the table before it stores this design
		form, exists := designed.formOf(c)
		switch {
		case exists && form == c.Form:
			if c.Kind == OfLength {
				c.Wider = designed.Risks.Wider[c.Name]
				widened = append(widened, designed.Column(c.Name).Name)
			}
			d.table = d.table.Relax(c)
			d.report(Warning(RelaxationHint, "%s", c))
		case !exists && !d.CanRebuild: // a run that adds rows may design fewer parts than the table has
			d.table = d.table.clone()
			d.table.Relaxations = append(d.table.Relaxations, c)
		}
	}
	return widened
}
