package sqlserver

import (
	"context"
	"time"

	mssql "github.com/microsoft/go-mssqldb"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// bulkCopy is one INSERT BULK of some rows of a batch.
type bulkCopy struct {
	batch *plugins.Batch
	rows  []int32
	// bytes is about what the last run has sent.
	bytes int64

	names        []string
	batchIndexes []int // in the batch
	encoder      []encoder
}

// encoder returns a value that is not NULL as the driver takes it. The result is valid until
// the next call.
type encoder func(v *plugins.Vector, i int) any

// newBulkCopy returns a bulk copy into the target if direct is true, and otherwise into the temporary table.
func newBulkCopy(sent []sqldb.SentColumn, written []column, direct bool) *bulkCopy {
	b := new(bulkCopy)
	for i, c := range written {
		name, wire := c.Name, c.typ
		if !direct {
			name, wire = tempColumnName(i), c.tempType()
		}
		b.names, b.batchIndexes, b.encoder = append(b.names, name), append(b.batchIndexes, sent[i].BatchIndex), append(b.encoder, c.encoder(wire))
	}
	return b
}

// run sends the rows. Without its options bulk copy would skip constraints and triggers, and
// would replace NULL by the column's default.
func (b *bulkCopy) run(ctx context.Context, c *mssql.Conn, table string) (int64, error) {
	bulk := c.CreateBulkContext(ctx, table, b.names)
	bulk.Options = mssql.BulkOptions{CheckConstraints: true, FireTriggers: true, KeepNulls: true}
	values := make([]any, len(b.batchIndexes))
	b.bytes = int64(8 * len(values) * len(b.rows))
	for _, row := range b.rows {
		for n, at := range b.batchIndexes {
			v, i := &b.batch.Columns[at], int(row)
			if v.IsNull(i) {
				values[n] = nil
				continue
			}
			if values[n] = b.encoder[n](v, i); v.InData() {
				b.bytes += int64(len(v.Bytes(i)))
			}
		}
		if err := bulk.AddRow(values); err != nil {
			return 0, err
		}
	}
	stored, err := bulk.Done()
	if err == nil {
		err = sqldb.CheckRowCount(stored, int64(len(b.rows)))
	}
	return stored, err
}

// encoder returns the function that encodes the column's values as the type wire.
func (c column) encoder(wire sqlType) encoder {
	switch kinds[wire.name] {
	case plugins.KindBool:
		return func(v *plugins.Vector, i int) any { return v.Ints[i] != 0 }
	case plugins.KindInt64:
		return func(v *plugins.Vector, i int) any { return v.Ints[i] }
	case plugins.KindFloat32, plugins.KindFloat64:
		return func(v *plugins.Vector, i int) any { return v.Floats[i] }
	case plugins.KindDecimal:
		return func(v *plugins.Vector, i int) any { return string(v.Bytes(i)) }
	case plugins.KindDate:
		return func(v *plugins.Vector, i int) any { return time.UnixMicro(v.Ints[i] * microsPerDay).UTC() }
	case plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		return func(v *plugins.Vector, i int) any { return time.UnixMicro(v.Ints[i]).UTC() }
	}
	encode := func(dst, value []byte) []byte { return append(dst, value...) }
	switch {
	case c.typ.is("xml"):
		encode = func(dst, value []byte) []byte { return appendUTF16(dst, withoutDeclaration(value)) }
	case wire.is("nchar", "nvarchar"):
		encode = appendUTF16
	case wire.is("char", "varchar"):
		page := newCodePage(c.codePage)
		encode = func(dst, value []byte) []byte {
			encoded, _ := page.encode(value) // the column's check has passed
			return append(dst, encoded...)
		}
	case wire.is("uniqueidentifier"):
		encode = func(dst, value []byte) []byte {
			id, _ := parseGUID(value) // the column's check has passed
			return append(dst, id[:]...)
		}
	}
	buffer := []byte{} // the driver takes nil for NULL
	return func(v *plugins.Vector, i int) any {
		buffer = encode(buffer[:0], v.Bytes(i))
		return buffer
	}
}
