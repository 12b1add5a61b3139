package enginetest

import (
	"maps"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// Row is a row of a Source or a Store. All columns have whole numbers, and a missing one is NULL. A stored Row never
// changes, so that copies of a table can share it.
type Row map[string]int64

// KeyColumn is the primary key of each table that has one.
const KeyColumn = "id"

// Only returns the values of some columns.
func (r Row) Only(columns []string) Row {
	some := Row{}
	for name, value := range r {
		if slices.Contains(columns, name) {
			some[name] = value
		}
	}
	return some
}

// With returns a copy with the values of another row.
func (r Row) With(values Row) Row {
	changed := Row{}
	maps.Copy(changed, r)
	maps.Copy(changed, values)
	return changed
}

func (r Row) appendTo(b *plugins.Batch, columns []plugins.Column) {
	for i, c := range columns {
		if value, ok := r[c.Name]; ok {
			b.Columns[i].AppendInt(value)
		} else {
			b.Columns[i].AppendNull()
		}
	}
	b.EndRow(8 * len(columns))
}

// rowsOf returns the rows of some batches.
func rowsOf(columns []string, batches ...*plugins.Batch) (rows []Row) {
	for _, b := range batches {
		for n := range b.Rows {
			row := Row{}
			for i, name := range columns {
				if !b.Columns[i].IsNull(n) {
					row[name] = b.Columns[i].Ints[n]
				}
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func namesOf(columns []plugins.Column) (names []string) {
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names
}

// inOrder returns rows in the order of their ids.
func inOrder(rows map[int64]Row) (list []Row) {
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		list = append(list, rows[id])
	}
	return list
}

// keyOf returns the form of an id that package rowkey has, and idOf reverses that.
func keyOf(id int64) []byte { return rowkey.JoinKey(strconv.FormatInt(id, 10)) }

func idOf(key string) int64 {
	id, _ := strconv.ParseInt(*rowkey.Values(key)[0], 10, 64) // each key has one whole number
	return id
}
