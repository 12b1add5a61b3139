package sqlddl

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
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

// ScanForeignKeys fills ForeignKeys from the rows of a query, one for each column of a key in its order: the name of the
// key, the table that it refers to, and the column.
func (t *Table) ScanForeignKeys(rows [][]*string) {
	for _, row := range rows {
		var k plugins.ForeignKey
		var column string
		sqlconn.Scan(row, &k.Name, &k.Table, &column)
		if n := len(t.ForeignKeys); n == 0 || t.ForeignKeys[n-1].Name != k.Name {
			t.ForeignKeys = append(t.ForeignKeys, k)
		}
		last := &t.ForeignKeys[len(t.ForeignKeys)-1]
		last.Columns = append(last.Columns, column)
	}
}
