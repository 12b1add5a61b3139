package hbase

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// encoder turns batches of a layout's target into the bytes that HBase stores.
type encoder struct {
	*layout
	// stored has the row key and then a column for each cell; NULL is no cell. It shares memory with the last batch.
	stored     plugins.Batch
	keys       plugins.Vector
	timestamps []int64 // of each row, if they come from a column
}

// encode fills stored and timestamps. It does not change b.
func (e *encoder) encode(b *plugins.Batch, refused *plugins.Refusals) {
	e.encodeKeys(b, refused)
	e.stored.Rows, e.stored.Columns = b.Rows, append(e.stored.Columns[:0], e.keys)
	for _, f := range e.cells {
		f.encode(&b.Columns[f.source], refused)
		values := *f.encoded
		if values.Kind = plugins.KindBytes; e.config.NullMode == nullEmpty {
			values.Nulls = 0 // a NULL has no bytes
		}
		e.stored.Columns = append(e.stored.Columns, values)
	}
	if e.column != nil {
		e.column.encode(&b.Columns[e.column.source], refused)
	}
	if e.version != nil {
		e.encodeTimestamps(b, refused)
	}
}

func (e *encoder) encodeKeys(b *plugins.Batch, refused *plugins.Refusals) {
	nullIsEmpty := e.config.dialect == plugins.DialectDataX && e.config.NullMode == nullEmpty
	for _, f := range e.keyFields {
		if f.encode(&b.Columns[f.source], refused); !nullIsEmpty {
			f.refuseNulls(refused, "NULL cannot be part of a row key")
		}
	}
	e.keys.Reset(plugins.KindBytes)
	for i := range b.Rows {
		e.keys.Data = appendKey(e.keys.Data, e.key, i)
		e.keys.EndValue()
		if size := len(e.keys.Bytes(i)); size == 0 {
			e.keyFields[0].refuse(refused, i, plugins.RowNull, "the row key is empty")
		} else if size > hbaseclient.MaxKeyBytes {
			e.keyFields[0].refuse(refused, i, plugins.RowTooLong, fmt.Sprintf("the row key has %d bytes; HBase allows %d", size, hbaseclient.MaxKeyBytes))
		}
	}
}

func (e *encoder) encodeTimestamps(b *plugins.Batch, refused *plugins.Refusals) {
	f, zone := e.version, e.versionZone()
	f.encode(&b.Columns[f.source], refused)
	f.refuseNulls(refused, "NULL cannot be the timestamp of a cell")
	e.timestamps = e.timestamps[:0]
	for i := range b.Rows {
		millis, err := parseTimestamp(string(f.encoded.Bytes(i)), zone)
		if err != nil {
			f.refuse(refused, i, plugins.RowConversion, err.Error())
		}
		e.timestamps = append(e.timestamps, millis)
	}
}

// appendCells appends the cells of an encoded row. If one of them is wrong, it returns the field to blame.
func (e *encoder) appendCells(cells []rowCell, row int) (_ []rowCell, blamed *writeField, err error) {
	for n, f := range e.cells {
		values, column := &e.stored.Columns[1+n], f.cell
		if e.column != nil {
			if column, err = hbaseclient.ParseColumn(string(e.column.encoded.Bytes(row))); err != nil {
				return cells, e.column, err
			}
			column = column.With(parseQualifier(column.Qualifier()))
		}
		switch {
		case values.IsNull(row):
		case column.IsFamily():
			if cells, err = e.appendFamily(cells, f, values.Bytes(row)); err != nil {
				return cells, f, err
			}
		default:
			cells = append(cells, rowCell{column, values.Bytes(row)})
		}
	}
	return cells, nil, nil
}

func (f *writeField) refuseNulls(refused *plugins.Refusals, cause string) {
	for i := 0; f.encoded.Nulls > 0 && i < f.encoded.Len(); i++ {
		if f.encoded.IsNull(i) {
			f.refuse(refused, i, plugins.RowNull, cause)
		}
	}
}
