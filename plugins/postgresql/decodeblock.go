package postgresql

import (
	"encoding/binary"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// decodeBlock decodes tuples that are complete in the buffer. It returns false, and has changed
// nothing, if the next message must be read alone.
func (d *decoder) decodeBlock(c *copyOut, b *plugins.Batch, constants []sqlread.Constant, maxRowBytes int) bool {
	k, data := &d.block, c.in.Unread()
	if !c.started || !k.Begin(data, b) {
		return false
	}
	start, end := 0, 0 // of the last tuple
	for k.HasRoom() && end+7 <= len(data) {
		header := data[end : end+7]
		size := int(binary.BigEndian.Uint32(header[1:])) - 4
		if header[0] != messageCopyData || int(binary.BigEndian.Uint16(header[5:])) != len(d.columns) ||
			size < 2 || size > maxRowBytes || end+5+size > len(data) {
			break
		}
		start, end = end+5, end+5+size
		k.Add(start+2, end, size)
	}
	if end == 0 {
		return false
	}
	var key []byte
	for i := range d.columns {
		if !findFields(k) || !d.columns[i].decodeFields(k, d.vector(i, b.Columns)) {
			k.Reject(b)
			return false
		}
		if i+1 == d.KeyColumns {
			key = data[start:k.Rows[len(k.Rows)-1].From]
		}
	}
	if !k.Accept(b, constants) {
		return false
	}
	d.LastRow = append(d.LastRow[:0], key...)
	c.in.Take(end)
	return true
}

// findFields sets the fields of the block to the next column. A NULL is the zero Span.
func findFields(k *sqlread.Block) bool {
	data, rows, fields := k.Data, k.Rows, k.BeginColumn(len(k.Rows))
	for i, row := range rows {
		from := row.From + 4
		if from > row.To {
			return false
		}
		switch size := int32(binary.BigEndian.Uint32(data[row.From:][:4])); {
		case uint32(size) <= uint32(row.To-from):
			fields[i], rows[i].From = rowblock.Span{From: from, To: from + size}, from+size
		case size == -1:
			fields[i], rows[i].From, k.Nulls = rowblock.Span{}, from, append(k.Nulls, int32(i))
		default:
			return false
		}
	}
	return true
}

// decodeFields appends the fields of the block to v, and says whether all values were good.
func (c *resultColumn) decodeFields(k *sqlread.Block, v *plugins.Vector) bool {
	data := k.Data
	switch c.oid {
	case oidText, oidVarchar, oidBPChar:
		return k.AppendTexts(v)
	case oidInt4, oidInt8:
		ints, wide := k.AppendInts(v), c.oid == oidInt8
		for i, f := range k.Fields {
			switch p := data[f.From:f.To]; {
			case wide && len(p) == 8:
				ints[i] = int64(binary.BigEndian.Uint64(p))
			case !wide && len(p) == 4:
				ints[i] = int64(int32(binary.BigEndian.Uint32(p)))
			case f.To == 0:
				ints[i] = 0
			default:
				return false
			}
		}
		return true
	}
	for _, f := range k.Fields {
		if f.To == 0 {
			v.AppendNull()
		} else if c.decode(c, v, data[f.From:f.To]) != decoded {
			return false
		}
	}
	return true
}
