package sqlddl

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ScanIndexes fills Key and Indexes from the rows of a query, one for each column of an index in its order: the name of
// the index, whether it is the primary key, whether it is unique, its method, and the column.
func (t *Table) ScanIndexes(rows [][]*string) {
	for _, row := range rows {
		var index plugins.Index
		var isPrimary bool
		var column string
		sqlconn.Scan(row, &index.Name, &isPrimary, &index.Unique, &index.Method, &column)
		if isPrimary {
			t.Key = append(t.Key, column)
			continue
		}
		if n := len(t.Indexes); n == 0 || t.Indexes[n-1].Name != index.Name {
			t.Indexes = append(t.Indexes, index)
		}
		last := &t.Indexes[len(t.Indexes)-1]
		last.Columns = append(last.Columns, plugins.IndexColumn{Name: column})
	}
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
