package hbase

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// versions makes a row of each version of a cell: rowkey, column, timestamp, value.
type versions struct {
	key    readField
	cells  *cellIndex
	fields []readField // by the numbers of cells
	// mixed says that the columns have different types. The value is then their text.
	mixed   bool
	scratch plugins.Vector

	rest []hbaseclient.Cell // of the current row
	// The last cell that was delivered. resumedKey is its row if that was before Open.
	resumedKey []byte
	column     hbaseclient.Column
	timestamp  int64
}

func checkVersionFields(fields []readField) error {
	switch {
	case slices.ContainsFunc(fields, func(f readField) bool { return f.constant != nil }):
		return errors.New("the mode " + modeVersions + " takes no constants")
	case !slices.ContainsFunc(fields, func(f readField) bool { return f.cell != "" }):
		return errors.New("the mode " + modeVersions + " needs a column of the form family:qualifier")
	}
	return nil
}

func textField(name string) readField {
	return readField{column: plugins.Column{Name: name, Kind: plugins.KindString}}
}

func newVersions(fields []readField, cells *cellIndex) *versions {
	v := &versions{key: textField(rowKeyName), cells: cells, fields: make([]readField, len(cells.columns))}
	for _, f := range fields {
		if f.isRowKey() {
			v.key = f
		} else {
			v.fields[cells.numbers[f.cell]] = f
		}
	}
	first := v.fields[0]
	v.mixed = slices.ContainsFunc(v.fields, func(f readField) bool { return f.binary != first.binary || !sameType(f.column, first.column) })
	return v
}

// delivered describes the four columns.
func (v *versions) delivered() []readField {
	value := v.fields[0]
	if v.mixed {
		value = textField("")
	}
	value.column.Name, value.column.Nullable = "value", true
	return []readField{v.key, textField("column"), {column: plugins.Column{Name: "timestamp", Kind: plugins.KindInt64}, binary: true}, value}
}

// position names the last cell.
// A column that the job does not name has the number of its family, and its qualifier follows in hexadecimal.
func (v *versions) position() string {
	if number, named := v.cells.numbers[v.column]; named {
		return fmt.Sprintf("%d %d", number, v.timestamp)
	}
	return fmt.Sprintf("%d %d %x", v.cells.numbers[v.column.WholeFamily()], v.timestamp, v.column.Qualifier())
}

// resume continues after a position in the row with this key. With an empty position it
// starts at the next row.
func (v *versions) resume(key []byte, position string) (err error) {
	v.rest, v.resumedKey = nil, nil
	if position == "" {
		return nil
	}
	var number uint
	if _, err = fmt.Sscan(position, &number, &v.timestamp); err != nil || number >= uint(len(v.cells.columns)) {
		return errors.New("the position names no cell")
	}
	if v.resumedKey, v.column = key, v.cells.columns[number]; v.column.IsFamily() {
		var qualifier []byte
		qualifier, err = hex.DecodeString(position[strings.LastIndexByte(position, ' ')+1:])
		v.column = v.column.With(string(qualifier))
	}
	return err
}

func (v *versions) begin(row *hbaseclient.Row) {
	resumed := bytes.Equal(row.Key, v.resumedKey)
	v.rest = slices.DeleteFunc(row.Cells, func(cell hbaseclient.Cell) bool {
		_, wanted := v.cells.numberOf(&cell)
		return !wanted || resumed && cmp.Or(compareColumns(hbaseclient.Column(cell.Column), v.column), cmp.Compare(v.timestamp, cell.Timestamp)) <= 0
	})
}

func (v *versions) hasMore() bool { return len(v.rest) > 0 }

// appendNext appends the next cell of the current row to the columns of b.
func (v *versions) appendNext(b *plugins.Batch, key []byte) (size int, refusal *plugins.RowError) {
	cell := v.rest[0]
	number, _ := v.cells.numberOf(&cell)
	f := &v.fields[number]
	if v.rest, v.column, v.timestamp = v.rest[1:], f.cell, cell.Timestamp; f.cell.IsFamily() {
		v.column = hbaseclient.Column(cell.Column)
		b.Columns[1].AppendString(v.column.Family() + ":" + qualifierText(v.column.Qualifier()))
	} else {
		b.Columns[1].AppendString(f.column.Name)
	}
	b.Columns[2].AppendInt(cell.Timestamp)
	if refusal = v.key.decode(&b.Columns[0], key); refusal == nil {
		refusal = v.appendValue(&b.Columns[3], f, cell.Value)
	}
	return len(key) + len(cell.Column) + 8 + len(cell.Value), refusal
}

func (v *versions) appendValue(to *plugins.Vector, f *readField, raw []byte) *plugins.RowError {
	if !v.mixed {
		return f.decode(to, raw)
	}
	v.scratch.Reset(f.decoded().Kind)
	if refusal := f.decode(&v.scratch, raw); refusal != nil {
		return refusal
	}
	if v.scratch.IsNull(0) {
		to.AppendNull()
		return nil
	}
	to.Data = plugins.AppendText(to.Data, &v.scratch, 0, plugins.AnyScale)
	to.EndValue()
	return nil
}
