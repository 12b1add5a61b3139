package schemachange

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Table is a design in the words of its target.
type Table struct {
	Columns []Column `json:"columns"`
	// Key is the primary key, or what the target has in its place.
	Key []string `json:"key,omitempty"`
	// IsKeyKnown is false in a design of which only the columns were stored.
	IsKeyKnown bool `json:"key_known,omitempty"`
}

// Column is a column of a Table.
type Column struct {
	Name    string `json:"name"`
	Type    string `json:"type"`
	NotNull bool   `json:"not_null,omitempty"`
	// Variant has what only a rebuild can change beside the type, such as the collation. It counts only between the made
	// design and the wanted one.
	Variant string `json:"variant,omitempty"`
	// IsStale says, in a made design, that the source had lost the column already.
	IsStale bool `json:"stale,omitempty"`
	// Left is, in a made design, another type in which weft has left the column, such as a wider one. It is not the user's.
	Left string `json:"left,omitempty"`
	// IsMeasured says that weft has chosen the type by the values of the source; see NumberLimits.
	IsMeasured bool `json:"measured,omitempty"`
	// HasOddArrays says, in a made design, that the column is a text because a list has refused one of its arrays.
	HasOddArrays bool `json:"odd_arrays,omitempty"`
	// IsUntyped says that a column of an existing table is one of Request.Untyped.
	IsUntyped bool `json:"untyped,omitempty"`

	// The rest is set only in a wanted design.

	// Former is another type that weft has once chosen for such a column. An existing column keeps it until the user asks.
	Former string `json:"-"`
	// Choice is what the setting types says about the column.
	Choice Choice `json:"-"`
	// Source is the reader's column.
	Source *plugins.Column `json:"-"`
}

// Column finds a column by its exact name, or else ignoring case; nil if there is none. t may be nil.
func (t *Table) Column(name string) *Column {
	if t == nil {
		return nil
	}
	i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
	if i < 0 {
		i = slices.IndexFunc(t.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if i < 0 {
		return nil
	}
	return &t.Columns[i]
}

// SameNames reports whether two lists have the same names, in any order and case.
func SameNames(a, b []string) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(name string) bool {
		return !slices.ContainsFunc(b, func(other string) bool { return strings.EqualFold(name, other) })
	})
}

// Kind says what a step does.
type Kind string

// The kinds of steps.
const (
	// Add appends a column.
	Add Kind = "add"
	// Widen gives a column a type that holds its old values and those of the source.
	Widen Kind = "widen"
	// AllowNull removes NOT NULL.
	AllowNull Kind = "allowNull"
	// Retire lets a column that the source has lost get NULL. Drop drops it.
	Retire Kind = "retire"
	Drop   Kind = "drop"
	// Retype gives a column another type or variant, and Rekey gives the table another key. Both need a rebuild.
	Retype Kind = "retype"
	Rekey  Kind = "rekey"
)

// Step is one change of a table.
type Step struct {
	Kind Kind `json:"kind"`
	// Old is the column as the table has it, and New as it will be. Each is zero if there is none.
	Old Column `json:"old,omitzero"`
	New Column `json:"new,omitzero"`
	// Text describes the step for people.
	Text string `json:"text"`
}
