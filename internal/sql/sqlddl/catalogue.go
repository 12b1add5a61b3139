package sqlddl

import (
	"cmp"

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
