package paimon

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/plugins"
)

// converter brings some columns of a job into the types of the table.
type converter struct {
	encoder fileformat.Encoder
	target  []plugins.Column
	// given has the field of each column. Other fields have their value in constants, or NULL.
	given     []int
	constants map[int]*plugins.Vector
	// checked has the columns whose values may not fit, although their kind does.
	checked map[int]*hivetype.Values
	refused plugins.Refusals

	fields []plugins.Column
	others []plugins.Vector
	all    []plugins.Vector
	rows   []int32
}

func (w *writer) newConverter(from, to []plugins.Column, given []int) (c *converter, err error) {
	d := w.design
	c = &converter{target: to, given: given, checked: map[int]*hivetype.Values{},
		others: make([]plugins.Vector, len(d.Fields)), all: make([]plugins.Vector, len(d.Fields))}
	format := &typedfile.Format{TypedFormat: &parquetfile.Format, Options: d.fileOptions(1), Zone: w.setup.Zone}
	if c.encoder, err = format.NewEncoder(plugins.Attempt{Columns: from, Target: to}); err != nil {
		return nil, err
	}
	var row *hivetype.Type
	if row, c.fields, err = rowType(d.Fields); err != nil {
		return nil, err
	}
	for i, at := range given {
		t := row.Parts[at]
		if d.Fields[at].Type.require(t); t.Nesting != hivetype.Primitive || t.IsRequired || t.Times == hivetype.InMillis {
			if c.checked[i], err = hivetype.NewValues(t); err != nil {
				return nil, err
			}
		}
	}
	c.constants, err = d.valuesOfPart(w.config.part)
	return c, err
}

// convert changes the batch in place. It returns one vector for each field of the table, and the rows that are not refused.
func (c *converter) convert(b *plugins.Batch) ([]plugins.Vector, []int32) {
	c.refused.Reset(b.Rows)
	c.encoder.Begin(b, &c.refused)
	for i := range b.Columns {
		values, v := c.checked[i], &b.Columns[i]
		if values == nil || v.Nulls == 0 && values.Type.Nesting == hivetype.Primitive && values.Type.Times != hivetype.InMillis {
			continue
		}
		for row := range b.Rows {
			if cause := lake.Misfit(values, v, row); cause != "" {
				c.refused.Add(plugins.RowError{Index: row, Column: c.target[i].Name, Code: plugins.RowConversion, Cause: cause})
			}
		}
	}
	for at := range c.all {
		if i := slices.Index(c.given, at); i >= 0 {
			c.all[at] = b.Columns[i]
			continue
		}
		other := &c.others[at]
		for other.Reset(c.fields[at].Kind); other.Len() < b.Rows; {
			if value := c.constants[at]; value != nil {
				other.Append(value, 0)
			} else {
				other.AppendNull()
			}
		}
		c.all[at] = *other
	}
	c.rows = c.rows[:0]
	for row := range b.Rows {
		if !c.refused.Has(row) {
			c.rows = append(c.rows, int32(row))
		}
	}
	return c.all, c.rows
}
