package filetarget

import (
	"encoding/binary"
	"math"

	"github.com/weft-hadoop/weft/plugins"
)

// A packed row has its values one after the other. Each begins with an unsigned varint: 0 for NULL, 1 before a number,
// or the length of a text plus 1. Unlike a batch, a few such rows need no more memory than their values.

func isFloat(k plugins.Kind) bool { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }

// packRow appends a row of a batch whose columns are not in text form.
func packRow(packed []byte, b *plugins.Batch, row int) []byte {
	for i := range b.Columns {
		switch v := &b.Columns[i]; {
		case v.IsNull(row):
			packed = append(packed, 0)
		case v.InData():
			packed = append(binary.AppendUvarint(packed, uint64(len(v.Bytes(row))+1)), v.Bytes(row)...)
		case isFloat(v.Kind):
			packed = binary.LittleEndian.AppendUint64(append(packed, 1), math.Float64bits(v.Floats[row]))
		default:
			packed = binary.AppendVarint(append(packed, 1), v.Ints[row])
		}
	}
	return packed
}

// unpackRow adds the first row to a batch, and returns the others.
func unpackRow(b *plugins.Batch, packed []byte) (rest []byte) {
	rest = packed
	for i := range b.Columns {
		v := &b.Columns[i]
		head, n := binary.Uvarint(rest)
		switch rest = rest[n:]; {
		case head == 0:
			v.AppendNull()
		case v.InData():
			v.AppendBytes(rest[:head-1])
			rest = rest[head-1:]
		case isFloat(v.Kind):
			v.AppendFloat(math.Float64frombits(binary.LittleEndian.Uint64(rest)))
			rest = rest[8:]
		default:
			x, n := binary.Varint(rest)
			v.AppendInt(x)
			rest = rest[n:]
		}
	}
	b.EndRow(len(packed) - len(rest) + valueBytes*len(b.Columns))
	return rest
}
