package mysql

import (
	"encoding/binary"
	"math"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// decodeBlock decodes rows of the binary protocol that are complete in the buffer. It returns
// false, and has changed nothing, if the next packet must be read alone.
func (d *decoder) decodeBlock(in *packetReader, b *plugins.Batch, constants []sqlread.Constant, maxRowBytes int) bool {
	block, data := &d.block, in.Unread()
	if d.textProtocol || !block.Begin(data, b) {
		return false
	}
	starts, end, sequence := d.starts[:0], 0, in.sequence
	for ; block.HasRoom() && end+4 < len(data); sequence++ {
		header := binary.LittleEndian.Uint32(data[end:])
		start, size := end+4, int(header&maxPayload)
		if byte(header>>24) != sequence || data[start] != 0 || size <= d.bitmapBytes || size > maxRowBytes || start+size > len(data) {
			break
		}
		end, starts = start+size, append(starts, int32(start))
		block.Add(start+1+d.bitmapBytes, end, size)
	}
	if d.starts = starts; len(starts) == 0 {
		return false
	}
	var key []byte
	for i := range d.columns {
		if !d.decodeColumn(i, d.vector(i, b.Columns)) {
			block.Reject(b)
			return false
		}
		if last := len(starts) - 1; i+1 == d.KeyColumns {
			key = data[starts[last]:block.Rows[last].From]
		}
	}
	if !block.Accept(b, constants) {
		return false
	}
	d.LastRow, in.sequence = append(d.LastRow[:0], key...), sequence
	in.Take(end)
	return true
}

// decodeColumn appends a column of all rows of the block to v, and says whether all values were good.
func (d *decoder) decodeColumn(column int, v *plugins.Vector) bool {
	block, c := &d.block, &d.columns[column]
	switch {
	case c.Type == wire.TypeLongLong:
		return d.decodeInts(column, 8, false, v)
	case c.Type == wire.TypeLong || c.Type == wire.TypeInt24:
		return d.decodeInts(column, 4, c.Unsigned(), v)
	case (c.Type == wire.TypeDatetime || c.Type == wire.TypeTimestamp) && !v.InData() && v.Kind != plugins.KindDate:
		return d.findFields(column) && c.appendDatetimes(block, v)
	case v.Kind == plugins.KindDecimal && c.Type == wire.TypeNewDecimal:
		return d.findFields(column) && c.appendDecimals(block, v)
	case c.Type == wire.TypeDate || c.Type == wire.TypeDatetime || c.Type == wire.TypeTimestamp || c.Type == wire.TypeTime: // zeroKeep makes texts of them
	case v.Kind == plugins.KindString || v.Kind == plugins.KindJSON:
		return d.findFields(column) && block.AppendTexts(v)
	}
	data, rows := block.Data, block.Rows[:len(d.starts)]
	offset, mask := nullBit(column)
	for i, start := range d.starts {
		if data[start+offset]&mask != 0 {
			v.AppendNull()
			continue
		}
		next := c.decode(c, v, data[:rows[i].To], int(rows[i].From))
		if next < 0 {
			return false
		}
		rows[i].From = int32(next)
	}
	return true
}

// appendDecimals appends the fields of the block, which are decimals.
func (c *resultColumn) appendDecimals(block *sqlread.Block, v *plugins.Vector) bool {
	first := v.Len()
	block.AppendBytes(v)
	return plugins.CanonicalDecimals(v, first, math.MaxInt, c.column.Scale) || c.appendAgain(block, v, first)
}

// appendDatetimes appends the fields of the block, in the format of binaryDatetime.
func (c *resultColumn) appendDatetimes(block *sqlread.Block, v *plugins.Vector) bool {
	first, data := v.Len(), block.Data
	ints := block.AppendInts(v)[:len(block.Fields)]
	for i, f := range block.Fields {
		p := data[f.From:f.To]
		var micros int64
		switch {
		case len(p) == 7 || len(p) == 11:
			if len(p) == 11 {
				micros = int64(binary.LittleEndian.Uint32(p[7:]))
			}
			if p[4] > 23 || p[5] > 59 || p[6] > 59 || micros >= microsPerSecond {
				return false
			}
			micros += (int64(p[4])*3600 + int64(p[5])*60 + int64(p[6])) * microsPerSecond
		case f.To == 0:
			ints[i] = 0
			continue
		case len(p) != 4:
			return c.appendAgain(block, v, first)
		}
		year, month, day := int(binary.LittleEndian.Uint16(p)), int(p[2]), int(p[3])
		if month == 0 || month > 12 || day == 0 || day > plugins.DaysIn(year, month) {
			return c.appendAgain(block, v, first)
		}
		ints[i] = plugins.DaysOf(year, month, day)*microsPerDay + micros
	}
	return true
}

// appendAgain replaces the values from first on by decoding the fields one by one. Their lengths
// take one byte each.
func (c *resultColumn) appendAgain(block *sqlread.Block, v *plugins.Vector, first int) bool {
	v.Truncate(first)
	for _, f := range block.Fields {
		if f.To == 0 {
			v.AppendNull()
		} else if c.decode(c, v, block.Data[:f.To], int(f.From)-1) != int(f.To) {
			return false
		}
	}
	return true
}

// nullBit returns the byte of a row, and the bit in it, that says whether a column is NULL. The
// bitmap follows the first byte of the row, and the protocol reserves its first two bits.
func nullBit(column int) (offset int32, mask byte) {
	return int32(1 + (column+2)/8), 1 << ((column + 2) % 8)
}

func isNullInBitmap(row []byte, column int) bool {
	offset, mask := nullBit(column)
	return int(offset) < len(row) && row[offset]&mask != 0
}

// decodeInts is decodeColumn for integers of 4 or 8 bytes.
func (d *decoder) decodeInts(column int, width int32, unsigned bool, v *plugins.Vector) bool {
	block := &d.block
	data, rows, ints, nulls := block.Data, block.Rows[:len(d.starts)], v.Ints, block.Nulls[:0]
	offset, mask := nullBit(column)
	for i, start := range d.starts {
		if data[start+offset]&mask != 0 {
			ints, nulls = append(ints, 0), append(nulls, int32(i))
			continue
		}
		at := int(rows[i].From)
		switch rows[i].From += width; {
		case rows[i].From > rows[i].To:
			return false
		case width == 8:
			ints = append(ints, int64(binary.LittleEndian.Uint64(data[at:at+8])))
		case unsigned:
			ints = append(ints, int64(binary.LittleEndian.Uint32(data[at:at+4])))
		default:
			ints = append(ints, int64(int32(binary.LittleEndian.Uint32(data[at:at+4]))))
		}
	}
	v.Ints, block.Nulls = ints, nulls
	v.EndValues(len(rows), nulls)
	return true
}

// findFields sets the fields of the block to a column of length-encoded strings.
func (d *decoder) findFields(column int) bool {
	block := &d.block
	data, rows, fields := block.Data, block.Rows[:len(d.starts)], block.BeginColumn(len(d.starts))
	offset, mask := nullBit(column)
	for i, start := range d.starts {
		if data[start+offset]&mask != 0 {
			fields[i], block.Nulls = rowblock.Span{}, append(block.Nulls, int32(i))
			continue
		}
		at, limit := int(rows[i].From), int(rows[i].To)
		if at >= limit {
			return false
		}
		from, to := at+1, at+1+int(data[at])
		if data[at] > 250 || to > limit {
			if from, to = lengthEncodedField(data[:limit], at); to < 0 {
				return false
			}
		}
		fields[i], rows[i].From = rowblock.Span{From: int32(from), To: int32(to)}, int32(to)
	}
	return true
}
