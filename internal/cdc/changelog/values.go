package changelog

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// Values is a batch with its columns.
type Values struct {
	Columns []plugins.Column
	Batch   *plugins.Batch
}

// Pick copies some columns. It returns false if one is missing.
func (v Values) Pick(names []string) (picked Values, ok bool) {
	view := &plugins.Batch{Rows: v.Batch.Rows}
	for _, name := range names {
		at := slices.IndexFunc(v.Columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
		if at < 0 {
			return Values{}, false
		}
		picked.Columns = append(picked.Columns, v.Columns[at])
		view.Columns = append(view.Columns, v.Batch.Columns[at])
	}
	picked.Batch = CopyRows(picked.Columns, view, nil)
	return picked, true
}

// CopyRows returns a new batch with the rows of another one that are wanted. A nil isWanted takes all.
func CopyRows(columns []plugins.Column, from *plugins.Batch, isWanted func(row int) bool) *plugins.Batch {
	to := plugins.NewBatch(columns)
	UseForms(to, from)
	for row := range from.Rows {
		if isWanted == nil || isWanted(row) {
			AppendRow(to, from, row)
		}
	}
	return to
}

// Keys returns a text for each row.
func (v Values) Keys() []string {
	var all rowkey.Key
	for i, c := range v.Columns {
		all = append(all, rowkey.KeyColumn{Index: i, Scale: c.Scale})
	}
	keys := make([]string, v.Batch.Rows)
	for row := range keys {
		keys[row] = string(all.Append(nil, v.Batch, row))
	}
	return keys
}

// UseForms prepares an empty batch for rows of another one, which may have numbers as texts.
func UseForms(to, from *plugins.Batch) {
	for i := range from.Columns {
		if v := &from.Columns[i]; v.Text {
			to.Columns[i].ResetText(v.Kind)
		} else {
			to.Columns[i].Reset(v.Kind)
		}
	}
}

// AppendRow copies one row from a batch to another.
func AppendRow(to, from *plugins.Batch, row int) {
	for i := range to.Columns {
		to.Columns[i].Append(&from.Columns[i], row)
	}
	to.EndRow(0)
}
