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
	// before are the columns of the batch as they came: headers only, the
	// values stay where they are or move into the converters' spare vectors.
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

// BlankIsNull makes c take blank texts for NULL in columns that become something
// else than text, as FlinkX and DataX do; they are refused otherwise. To be
// called before the first Convert.
func (c *BatchConverter) BlankIsNull() {
	for _, column := range c.columns {
		column.blankIsNull()
	}
}

// Columns returns the converters, one a column. They are not to be used beside
// Convert.
func (c *BatchConverter) Columns() []*Converter { return c.columns }

// Convert replaces the columns of b by their converted form, and adds rows with
// a value that does not fit to refused, which was reset for b.Rows rows. What
// refused rows hold afterwards means nothing. This is the change in place that
// Writer.Write is allowed: what is left in b is what was written and is hashed.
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
