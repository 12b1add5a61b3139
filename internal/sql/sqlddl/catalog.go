package sqlddl

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

// Inspected returns the answer of Dialect.Inspect for what a reader says about the table.
func Inspected(d *sqlread.TableDefinition) *Table {
	t := &Table{Key: d.Key, Indexes: d.Indexes, ForeignKeys: d.ForeignKeys, Rules: rulesOf(&d.Definition)}
	for _, from := range d.Declared {
		c := Column{Name: from.Name, Type: cmp.Or(from.OwnType, from.Type), Collation: from.Collation, NotNull: from.NotNull, Identity: from.Identity,
			Generated: from.Generated}
		if from.Default != nil {
			c.Default = from.Default.Expression
		}
		t.Columns = append(t.Columns, c)
	}
	return t
}

// InspectedColumn returns what Dialect.Inspect says about a column in all systems.
func InspectedColumn(c sqlcatalog.Column) Column {
	return Column{Name: c.Name, Type: c.Type, Collation: c.Collation, NotNull: !c.IsNullable, Default: c.Default}
}

// AddInspected adds an index of the catalog to the answer of Dialect.Inspect. It leaves out a partial one, which serves no key.
func (t *Table) AddInspected(index sqlcatalog.Index) {
	if index.IsPrimary {
		t.Key = index.ColumnNames()
	} else if !index.IsPartial {
		t.Indexes = append(t.Indexes, index.Defined())
	}
}
