package mysql

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// decodeResult is where decoding of a value ended: the index after it, or a
// negative number that says why the value was refused.
type decodeResult = int

// The refusals.
const (
	// malformed: the packet violates the protocol. The connection fails, and no row is dirty.
	malformed decodeResult = -1 - iota
	// notUTF8: the bytes of a text are not UTF-8.
	notUTF8
	// zeroDate: a zero date where the policy says error.
	zeroDate
	// partialDate: a date such as 2024-05-00, where the job has no policy.
	partialDate
	// noDate: a day that the calendar does not have, such as 30 February.
	noDate
	// noNumber: an invalid number, or one with other digits than declared.
	noNumber
)

var refusals = map[decodeResult]sqlread.Refusal{
	notUTF8:     {Code: plugins.RowEncoding, Text: "the bytes are no UTF-8 text"},
	zeroDate:    {Code: plugins.RowConversion, Text: "a zero date, which zeroDate: error refuses"},
	partialDate: {Code: plugins.RowConversion, Text: "a date with month or day 0; the reader's zeroDate can keep it as a text, or make it NULL"},
	noDate:      {Code: plugins.RowConversion, Text: "no day of the calendar"},
	noNumber:    {Code: plugins.RowConversion, Text: "not a number of the declared form"},
}

// resultColumn is one column of a result.
type resultColumn struct {
	wire.ColumnDefinition
	// column is what the reader delivers it as.
	column plugins.Column
	// batchIndex is its place in the batch; -1 for a key column that is only read
	// for the position.
	batchIndex int
	// zero is the policy for zero dates.
	zero zeroPolicy
	// onZero is called when the first zero date of a result becomes NULL. It may be nil.
	onZero func(column string)
	// decode appends the value at p[i] to v.
	decode func(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult
}

// decoder turns the rows of one result into vectors.
type decoder struct {
	sqlread.WireDecoder
	columns      []resultColumn
	textProtocol bool // text protocol instead of binary
	bitmapBytes  int  // bytes of the binary row's NULL bitmap

	// unselected takes the values of key columns that the job did not ask for.
	unselected []plugins.Vector

	block  sqlread.Block
	starts []int32 // of the rows of the block
}

func newDecoder(columns []resultColumn, keys int, text bool) *decoder {
	d := &decoder{columns: columns, textProtocol: text, bitmapBytes: (len(columns) + 9) / 8}
	d.Format, d.KeyColumns = d, keys
	d.unselected = make([]plugins.Vector, len(columns))
	for i := range columns {
		c := &columns[i]
		c.decode = binaryDecode(c.ColumnDefinition, c.column)
		if text {
			c.decode = textDecode(c.ColumnDefinition, c.column)
		}
	}
	return d
}

// decodeRow decodes one row into the vectors. If it refuses the row, it returns the bad column and the
// reason. The caller must then remove the partial row.
func (d *decoder) decodeRow(p []byte, out []plugins.Vector) (badColumn int, v decodeResult) {
	if d.textProtocol {
		return d.textRow(p, out)
	}
	return d.binaryRow(p, out)
}

// binaryRow decodes a row of the binary protocol ("ProtocolBinary::ResultsetRow"):
//
//	| 0x00 | NULL bitmap, bit 2 is the first column | values that are not NULL |
func (d *decoder) binaryRow(p []byte, out []plugins.Vector) (badColumn int, v decodeResult) {
	i := 1 + d.bitmapBytes
	if len(p) < i || p[0] != 0 {
		return 0, malformed
	}
	bitmap := p[1:i]
	var anyNull byte
	for _, b := range bitmap {
		anyNull |= b
	}
	for k := range d.columns {
		c := &d.columns[k]
		vector := d.vector(k, out)
		if anyNull != 0 && isNullInBitmap(p, k) {
			vector.AppendNull()
		} else if i = c.decode(c, vector, p, i); i < 0 {
			return k, i
		}
		if k+1 == d.KeyColumns {
			d.LastRow = append(d.LastRow[:0], p[:i]...)
		}
	}
	if i != len(p) {
		return 0, malformed
	}
	return 0, i
}

// textRow decodes a row of the text protocol: a length-encoded string for each
// value, 0xfb for NULL.
func (d *decoder) textRow(p []byte, out []plugins.Vector) (badColumn int, v decodeResult) {
	i := 0
	for k := range d.columns {
		c := &d.columns[k]
		vector := d.vector(k, out)
		if i < len(p) && p[i] == textNull {
			vector.AppendNull()
			i++
		} else if i = c.decode(c, vector, p, i); i < 0 {
			return k, i
		}
		if k+1 == d.KeyColumns {
			d.LastRow = append(d.LastRow[:0], p[:i]...)
		}
	}
	if i != len(p) {
		return 0, malformed
	}
	return 0, i
}

// vector returns where column k goes.
func (d *decoder) vector(k int, out []plugins.Vector) *plugins.Vector {
	if at := d.columns[k].batchIndex; at >= 0 {
		return &out[at]
	}
	hidden := &d.unselected[k]
	hidden.Reset(d.columns[k].column.Kind)
	return hidden
}

// Key implements sqlread.WireRows.
func (d *decoder) Key(p []byte) (sqlread.Tuple, error) {
	key := make([]string, 0, d.KeyColumns)
	i := 0
	if !d.textProtocol {
		i = 1 + d.bitmapBytes
	}
	for k := range d.KeyColumns {
		c := d.columns[k].asText()
		var v plugins.Vector
		v.Reset(c.column.Kind)
		if i > len(p) {
			return nil, fmt.Errorf("read key column %s: the row ends before it", c.Name)
		}
		if i = c.decode(&c, &v, p, i); i < 0 || v.Len() != 1 || v.IsNull(0) {
			return nil, fmt.Errorf("read key column %s: no value that could be a position", c.Name)
		}
		key = append(key, formatKeyValue(&v, c.column.Scale))
	}
	return key, nil
}

// asText returns a copy of c that decodes dates, including zero dates, as text.
func (c resultColumn) asText() resultColumn {
	if c.Type == wire.TypeDate || c.Type == wire.TypeDatetime || c.Type == wire.TypeTimestamp {
		c.column.Kind = plugins.KindString
	}
	return c
}

// formatKeyValue writes a value as sqlread.Tuple holds it.
func formatKeyValue(v *plugins.Vector, scale int) string {
	if v.Kind == plugins.KindBytes {
		return fmt.Sprintf("%x", v.Bytes(0))
	}
	return string(plugins.AppendText(nil, v, 0, scale))
}
