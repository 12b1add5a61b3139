package hbase

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
)

// cellIndex numbers columns in the order in which servers send their cells.
type cellIndex struct {
	columns []hbaseclient.Column
	numbers map[hbaseclient.Column]int
	values  [][]byte
	// families says that some of the columns are whole families.
	families bool
}

// newCellIndex returns the index of the cells that fields read.
func newCellIndex(fields []readField) *cellIndex {
	x := &cellIndex{numbers: map[hbaseclient.Column]int{}}
	for _, f := range fields {
		if f.cell != "" {
			x.columns, x.families = append(x.columns, f.cell), x.families || f.cell.IsFamily()
		}
	}
	slices.SortFunc(x.columns, compareColumns)
	x.columns = slices.Compact(x.columns)
	for i, column := range x.columns {
		x.numbers[column] = i
	}
	x.values = make([][]byte, len(x.columns))
	return x
}

func compareColumns(a, b hbaseclient.Column) int {
	return cmp.Or(cmp.Compare(a.Family(), b.Family()), cmp.Compare(a, b))
}

// numberOf returns the number of a cell's column, or else that of its whole family.
func (x *cellIndex) numberOf(cell *hbaseclient.Cell) (number int, ok bool) {
	if number, ok = x.numbers[hbaseclient.Column(cell.Column)]; ok || !x.families {
		return number, ok
	}
	number, ok = x.numbers[hbaseclient.Column(cell.Column).WholeFamily()]
	return number, ok
}

// valuesOf returns the value of each column, nil where the row has none, and the size of the key and these values.
func (x *cellIndex) valuesOf(row *hbaseclient.Row) (values [][]byte, size int) {
	clear(x.values)
	next := 0
	for i := range row.Cells {
		cell := &row.Cells[i]
		if next == len(x.columns) || x.columns[next] != hbaseclient.Column(cell.Column) {
			n, ok := x.numberOf(cell)
			if !ok {
				continue
			}
			next = n
		}
		x.values[next] = cell.Value
		size += len(cell.Value)
		next++
	}
	return x.values, size + len(row.Key)
}
