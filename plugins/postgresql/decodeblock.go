package postgresql

import (
	"encoding/binary"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// decodeBlock decodes tuples that are complete in the buffer. It returns false, and has changed
// nothing, if the next message must be read alone.
func (d *decoder) decodeBlock(c *copyOut, b *plugins.Batch, constants []sqlread.Constant, maxRowBytes int) bool {
	block, data := &d.block, c.in.Unread()
	if !c.started || !block.Begin(data, b) {
		return false
	}
	start, end := 0, 0 // of the last tuple
	for block.HasRoom() && end+7 <= len(data) {
		header := data[end : end+7]
		size := int(binary.BigEndian.Uint32(header[1:])) - 4
		if header[0] != messageCopyData || int(binary.BigEndian.Uint16(header[5:])) != len(d.columns) ||
			size < 2 || size > maxRowBytes || end+5+size > len(data) {
			break
		}
		start, end = end+5, end+5+size
		block.Add(start+2, end, size)
	}
	if end == 0 {
		return false
	}
	var key []byte
	for i := range d.columns {
		if !findFields(block) || !d.columns[i].decodeFields(block, d.vector(i, b.Columns)) {
			block.Reject(b)
			return false
		}
		if i+1 == d.KeyColumns {
			key = data[start:block.Rows[len(block.Rows)-1].From]
		}
	}
	if !block.Accept(b, constants) {
		return false
	}
	d.LastRow = append(d.LastRow[:0], key...)
	c.in.Take(end)
	return true
}

// findFields sets the fields of the block to the next column. A NULL is the zero Span.
func findFields(block *sqlread.Block) bool {
	data, rows, fields := block.Data, block.Rows, block.BeginColumn(len(block.Rows))
	for i, row := range rows {
		from := row.From + 4
		if from > row.To {
			return false
		}
		switch size := int32(binary.BigEndian.Uint32(data[row.From:][:4])); {
		case uint32(size) <= uint32(row.To-from):
			fields[i], rows[i].From = rowblock.Span{From: from, To: from + size}, from+size
		case size == -1:
			fields[i], rows[i].From, block.Nulls = rowblock.Span{}, from, append(block.Nulls, int32(i))
		default:
			return false
		}
	}
	return true
}

// decodeFields appends the fields of the block to v, and says whether all values were good.
func (c *resultColumn) decodeFields(block *sqlread.Block, v *plugins.Vector) bool {
	data := block.Data
	switch c.oid {
	case oidText, oidVarchar, oidBPChar:
		return block.AppendTexts(v)
	case oidInt4, oidInt8:
		ints, wide := block.AppendInts(v), c.oid == oidInt8
		for i, f := range block.Fields {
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
	for _, f := range block.Fields {
		if f.To == 0 {
			v.AppendNull()
		} else if c.decode(c, v, data[f.From:f.To]) != decoded {
			return false
		}
	}
	return true
}
