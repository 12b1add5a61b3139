package mysql

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// binaryDecode chooses, once per column, how values of the binary protocol
// are decoded into the kind of the column ("Binary Protocol Value").
func binaryDecode(d wire.ColumnDefinition, c plugins.Column) func(*resultColumn, *plugins.Vector, []byte, int) decodeResult {
	switch d.Type {
	case wire.TypeTiny:
		return pick.If(d.Unsigned(), binaryUint8, binaryInt8)
	case wire.TypeShort, wire.TypeYear:
		return pick.If(d.Unsigned() || d.Type == wire.TypeYear, binaryUint16, binaryInt16)
	case wire.TypeLong, wire.TypeInt24:
		return pick.If(d.Unsigned(), binaryUint32, binaryInt32)
	case wire.TypeLongLong:
		return binaryInt64
	case wire.TypeFloat:
		return binaryFloat32
	case wire.TypeDouble:
		return binaryFloat64
	case wire.TypeDate, wire.TypeDatetime, wire.TypeTimestamp:
		return binaryDatetime
	case wire.TypeTime:
		return binaryTime
	}
	return lengthDecode(c.Kind, d.Type)
}

// lengthDecode decodes what both protocols send as a length-encoded string.
func lengthDecode(kind plugins.Kind, typ byte) func(*resultColumn, *plugins.Vector, []byte, int) decodeResult {
	switch {
	case typ == wire.TypeBit:
		return lengthBit
	case kind == plugins.KindDecimal:
		return lengthDecimal
	case kind == plugins.KindBytes:
		return lengthBytes
	}
	return lengthText
}

func binaryInt8(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i >= len(p) {
		return malformed
	}
	v.AppendInt(int64(int8(p[i])))
	return i + 1
}

func binaryUint8(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i >= len(p) {
		return malformed
	}
	v.AppendInt(int64(p[i]))
	return i + 1
}

func binaryInt16(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+2 > len(p) {
		return malformed
	}
	v.AppendInt(int64(int16(binary.LittleEndian.Uint16(p[i:]))))
	return i + 2
}

func binaryUint16(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+2 > len(p) {
		return malformed
	}
	v.AppendInt(int64(binary.LittleEndian.Uint16(p[i:])))
	return i + 2
}

func binaryInt32(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+4 > len(p) {
		return malformed
	}
	v.AppendInt(int64(int32(binary.LittleEndian.Uint32(p[i:]))))
	return i + 4
}

func binaryUint32(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+4 > len(p) {
		return malformed
	}
	v.AppendInt(int64(binary.LittleEndian.Uint32(p[i:])))
	return i + 4
}

// binaryInt64 serves both signs: a uint64 is held as its bits.
func binaryInt64(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+8 > len(p) {
		return malformed
	}
	v.AppendInt(int64(binary.LittleEndian.Uint64(p[i:])))
	return i + 8
}

func binaryFloat32(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+4 > len(p) {
		return malformed
	}
	v.AppendFloat(float64(math.Float32frombits(binary.LittleEndian.Uint32(p[i:]))))
	return i + 4
}

func binaryFloat64(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i+8 > len(p) {
		return malformed
	}
	v.AppendFloat(math.Float64frombits(binary.LittleEndian.Uint64(p[i:])))
	return i + 8
}

// lengthEncodedField returns the bounds of the length-encoded string at p[i]; a negative
// end says that there is none.
func lengthEncodedField(p []byte, i int) (from, end int) {
	if i < len(p) && p[i] <= 250 { // nearly always
		from, end = i+1, i+1+int(p[i])
	} else {
		n, next := wire.LengthEncodedInt(p, i)
		if next < 0 {
			return 0, malformed
		}
		from, end = next, next+n
	}
	if end > len(p) {
		return 0, malformed
	}
	return from, end
}

func lengthText(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	text := p[from:end]
	if !plugins.ValidUTF8(text) {
		return notUTF8
	}
	v.AppendBytes(text)
	return end
}

func lengthBytes(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	v.AppendBytes(p[from:end])
	return end
}

// lengthBit decodes BIT(n): up to eight bytes, big endian.
func lengthBit(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 || end-from > 8 {
		return malformed
	}
	var bits uint64
	for _, b := range p[from:end] {
		bits = bits<<8 | uint64(b)
	}
	v.AppendInt(int64(bits))
	return end
}

// lengthDecimal decodes the server's text of a decimal. That is the canonical one, unless the
// column is ZEROFILL or the result of an expression.
func lengthDecimal(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	return decimalOf(c, v, p[from:end], end)
}

// decimalOf appends a decimal in canonical form. It removes leading zeros and pads the
// fraction to the scale. It removes extra fraction digits only if they are zero.
func decimalOf(c *resultColumn, v *plugins.Vector, text []byte, end int) decodeResult {
	row, scale := v.Len(), c.column.Scale
	if len(text) > 0 && text[0] == '-' {
		if text = text[1:]; len(bytes.Trim(text, "0.")) > 0 {
			v.Data = append(v.Data, '-')
		}
	}
	whole, fraction := text, []byte(nil)
	for i, b := range text {
		if b == '.' {
			whole, fraction = text[:i], text[i+1:]
			break
		}
	}
	for len(whole) > 1 && whole[0] == '0' {
		whole = whole[1:]
	}
	if len(whole) == 0 {
		whole = []byte{'0'}
	}
	for len(fraction) > scale && fraction[len(fraction)-1] == '0' {
		fraction = fraction[:len(fraction)-1]
	}
	v.Data = append(v.Data, whole...)
	if scale > 0 {
		v.Data = append(append(v.Data, '.'), fraction...)
		for range scale - len(fraction) {
			v.Data = append(v.Data, '0')
		}
	}
	if v.EndValue(); len(fraction) > scale || len(text) == 0 || !plugins.CanonicalDecimals(v, row, math.MaxInt, scale) {
		v.Truncate(row)
		return noNumber
	}
	return end
}
