package mysql

import (
	"encoding/binary"

	"github.com/weft-hadoop/weft/internal/rowblock"
	"github.com/weft-hadoop/weft/internal/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// decodeBlock decodes rows of the binary protocol that are complete in the buffer. It returns
// false, and has changed nothing, if the next packet must be read alone.
func (d *decoder) decodeBlock(in *packets, b *plugins.Batch, constants []sqlread.Constant, maxRowBytes int) bool {
	k, data := &d.block, in.Unread()
	if d.text || !k.Begin(data, b) {
		return false
	}
	starts, end, sequence := d.starts[:0], 0, in.sequence
	for ; k.HasRoom() && end+4 < len(data); sequence++ {
		header := binary.LittleEndian.Uint32(data[end:])
		start, size := end+4, int(header&fullPayload)
		if byte(header>>24) != sequence || data[start] != 0 || size <= d.nulls || size > maxRowBytes || start+size > len(data) {
			break
		}
		end, starts = start+size, append(starts, int32(start))
		k.Add(start+1+d.nulls, end, size)
	}
	if d.starts = starts; len(starts) == 0 {
		return false
	}
	var key []byte
	for i := range d.columns {
		if !d.decodeColumn(i, d.vector(i, b.Columns)) {
			k.Reject(b)
			return false
		}
		if last := len(starts) - 1; i+1 == d.keys {
			key = data[starts[last]:k.Rows[last].From]
		}
	}
	if !k.Accept(b, constants) {
		return false
	}
	d.last, in.sequence = append(d.last[:0], key...), sequence
	in.Take(end)
	return true
}

// decodeColumn appends a column of all rows of the block to v, and says whether all values were good.
func (d *decoder) decodeColumn(column int, v *plugins.Vector) bool {
	k, c := &d.block, &d.columns[column]
	switch {
	case c.typ == typeLongLong:
		return d.decodeInts(column, 8, false, v)
	case c.typ == typeLong || c.typ == typeInt24:
		return d.decodeInts(column, 4, c.unsigned(), v)
	case c.typ == typeDate || c.typ == typeDatetime || c.typ == typeTimestamp || c.typ == typeTime: // zeroKeep makes texts of them
	case v.Kind == plugins.KindString || v.Kind == plugins.KindJSON:
		return d.findFields(column) && k.AppendTexts(v)
	}
	data, rows := k.Data, k.Rows[:len(d.starts)]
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

// nullBit returns the byte of a row, and the bit in it, that says whether a column is NULL.
func nullBit(column int) (offset int32, mask byte) {
	return int32(1 + (column+2)/8), 1 << ((column + 2) % 8)
}

// decodeInts is decodeColumn for integers of 4 or 8 bytes.
func (d *decoder) decodeInts(column int, width int32, unsigned bool, v *plugins.Vector) bool {
	k := &d.block
	data, rows, ints, nulls := k.Data, k.Rows[:len(d.starts)], v.Ints, k.Nulls[:0]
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
	v.Ints, k.Nulls = ints, nulls
	v.EndValues(len(rows), nulls)
	return true
}

// findFields sets the fields of the block to a column of length-encoded strings.
func (d *decoder) findFields(column int) bool {
	k := &d.block
	data, rows, fields := k.Data, k.Rows[:len(d.starts)], k.BeginColumn(len(d.starts))
	offset, mask := nullBit(column)
	for i, start := range d.starts {
		if data[start+offset]&mask != 0 {
			fields[i], k.Nulls = rowblock.Span{}, append(k.Nulls, int32(i))
			continue
		}
		at, limit := int(rows[i].From), int(rows[i].To)
		if at >= limit {
			return false
		}
		from, to := at+1, at+1+int(data[at])
		if data[at] > 250 || to > limit {
			if from, to = field(data[:limit], at); to < 0 {
				return false
			}
		}
		fields[i], rows[i].From = rowblock.Span{From: int32(from), To: int32(to)}, int32(to)
	}
	return true
}
