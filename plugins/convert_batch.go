package plugins

import (
	"fmt"
	"time"
)

// BatchConverter brings whole batches from the columns of a reader to those of
// a target: one Converter a column. Not safe for concurrent use.
type BatchConverter struct {
	from    []Column
	columns []*Converter
	// before is a shallow copy of the batch's vectors before the conversion. The values stay in
	// place, or move to the converters' spare vectors.
	before []Vector
}

// NewBatchConverter returns the converter of batches of the columns from into
// those of to, matched by position. zone is as for NewConverter. The error is
// Fatal with ReasonSchema: the numbers of columns differ, or two kinds do not
// go together.
func NewBatchConverter(from, to []Column, zone *time.Location) (*BatchConverter, error) {
	if len(from) != len(to) {
		return nil, &Error{
			Class:  Fatal,
			Reason: ReasonSchema,
			Op:     "convert columns",
			Err:    fmt.Errorf("the reader has %d, the writer %d", len(from), len(to)),
		}
	}
	b := &BatchConverter{from: from, columns: make([]*Converter, len(from)), before: make([]Vector, len(from))}
	for i := range from {
		c, err := NewConverter(from[i], to[i], zone)
		if err != nil {
			return nil, err
		}
		b.columns[i] = c
	}
	return b, nil
}

// BlankIsNull makes c convert blank texts to NULL for nullable non-text columns, as FlinkX
// and DataX do. By default they are refused. Call it before the first Convert.
func (c *BatchConverter) BlankIsNull() {
	for _, column := range c.columns {
		column.blankIsNull()
	}
}

// Columns returns the converter of each column. Do not use them to convert; call c.Convert.
func (c *BatchConverter) Columns() []*Converter { return c.columns }

// Convert converts the columns of b in place, as Writer.Write is allowed to: the engine
// hashes the converted values. Rows that do not fit are added to refused, which must have
// been reset for b.Rows rows. Their values in b are then undefined.
//
// Every row added to refused after this call gets its original form (RowError.Raw), until the next
// Reset or Convert. Until then a writer must not overwrite the memory of the old values.
func (c *BatchConverter) Convert(b *Batch, refused *Refusals) {
	copy(c.before, b.Columns)
	refused.columns, refused.before, refused.adjusted = c.from, c.before, &b.Adjusted
	for i, column := range c.columns {
		column.Convert(&b.Columns[i], refused)
	}
}
