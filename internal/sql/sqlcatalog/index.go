package sqlcatalog

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Index is what all systems say about an index. A plugin embeds it in a type with its own fields.
type Index struct {
	Name string
	// Columns are those of its key, without the included ones.
	Columns []IndexColumn
	// Method and Deferral are in the words of plugins.Index.
	Method, Deferral    string
	IsPrimary, IsUnique bool
	// IsConstraint says that a unique index is declared as a constraint.
	IsConstraint bool
	// IsPartial says that a condition selects its rows.
	IsPartial bool
}

// IndexColumn is a column of an Index.
type IndexColumn struct {
	// Name is empty for an expression.
	Name         string
	IsDescending bool
	// ReadsRanges says that the index has the whole values, in the order of a comparison with a literal.
	ReadsRanges bool
}

// ColumnNames returns the names of the columns; "" for an expression.
func (x Index) ColumnNames() (names []string) {
	for _, c := range x.Columns {
		names = append(names, c.Name)
	}
	return names
}

// HasExpression reports whether one of the columns is an expression.
func (x Index) HasExpression() bool {
	return slices.ContainsFunc(x.Columns, func(c IndexColumn) bool { return c.Name == "" })
}

// IsPlain reports whether the index has all rows, and no expression.
func (x Index) IsPlain() bool { return !x.IsPartial && !x.HasExpression() }

// Defined returns the index as the definition of its table has it.
func (x Index) Defined() plugins.Index {
	index := plugins.Index{Name: x.Name, Unique: x.IsUnique, Method: x.Method, IsConstraint: x.IsConstraint, Deferral: x.Deferral}
	for _, c := range x.Columns {
		index.Columns = append(index.Columns, plugins.IndexColumn{Name: c.Name, Descending: c.IsDescending})
	}
	return index
}
