package postgresql

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// encodeFunc appends value i, which is not NULL, in the binary format of the
// column's type (the receive functions in src/backend/utils/adt of PostgreSQL),
// without its length.
type encodeFunc func(dst []byte, v *plugins.Vector, i int) []byte

// encoders of the types that have one. A column of any other type makes all
// rows go as text, which the type's own input function reads.
var encoders = map[uint32]encodeFunc{
	oidBool: func(d []byte, v *plugins.Vector, i int) []byte { return append(d, byte(v.Ints[i])) },
	oidInt2: func(d []byte, v *plugins.Vector, i int) []byte {
		return binary.BigEndian.AppendUint16(d, uint16(v.Ints[i]))
	},
	oidInt4: func(d []byte, v *plugins.Vector, i int) []byte {
		return binary.BigEndian.AppendUint32(d, uint32(v.Ints[i]))
	},
	oidInt8: func(d []byte, v *plugins.Vector, i int) []byte {
		return binary.BigEndian.AppendUint64(d, uint64(v.Ints[i]))
	},
	oidOID: func(d []byte, v *plugins.Vector, i int) []byte {
		return binary.BigEndian.AppendUint32(d, uint32(v.Ints[i]))
	},
	oidFloat4:  encodeFloat4,
	oidFloat8:  encodeFloat8,
	oidNumeric: encodeNumeric,
	oidText:    encodeData,
	oidVarchar: encodeData,
	oidBPChar:  encodeData,
	oidName:    encodeData,
	oidBytea:   encodeData,
	oidJSON:    encodeData,
	oidJSONB:   func(d []byte, v *plugins.Vector, i int) []byte { return append(append(d, 1), v.Bytes(i)...) },
	oidDate:    encodeDate,
	oidTime: func(d []byte, v *plugins.Vector, i int) []byte {
		return binary.BigEndian.AppendUint64(d, uint64(v.Ints[i]))
	},
	oidTimestamp:   encodeTimestamp,
	oidTimestamptz: encodeTimestamp,
	oidUUID:        encodeUUID,
}

func encodeData(d []byte, v *plugins.Vector, i int) []byte { return append(d, v.Bytes(i)...) }

func encodeFloat4(d []byte, v *plugins.Vector, i int) []byte {
	return binary.BigEndian.AppendUint32(d, math.Float32bits(float32(v.Floats[i])))
}

func encodeFloat8(d []byte, v *plugins.Vector, i int) []byte {
	return binary.BigEndian.AppendUint64(d, math.Float64bits(v.Floats[i]))
}

func encodeDate(d []byte, v *plugins.Vector, i int) []byte {
	switch v.Ints[i] {
	case special.Infinity:
		return binary.BigEndian.AppendUint32(d, math.MaxInt32)
	case special.MinusInfinity:
		return binary.BigEndian.AppendUint32(d, 1<<31)
	}
	return binary.BigEndian.AppendUint32(d, uint32(v.Ints[i]-epochDays))
}

func encodeTimestamp(d []byte, v *plugins.Vector, i int) []byte {
	switch v.Ints[i] {
	case special.Infinity * microsPerDay:
		return binary.BigEndian.AppendUint64(d, math.MaxInt64)
	case special.MinusInfinity * microsPerDay:
		return binary.BigEndian.AppendUint64(d, 1<<63)
	}
	return binary.BigEndian.AppendUint64(d, uint64(v.Ints[i]-epochMicros))
}

// encodeUUID requires a value that passed isUUID.
func encodeUUID(d []byte, v *plugins.Vector, i int) []byte {
	var digits [32]byte
	n := 0
	for _, c := range v.Bytes(i) {
		if c != '-' && n < len(digits) {
			digits[n] = c
			n++
		}
	}
	d, _ = hex.AppendDecode(d, digits[:]) // isUUID has seen that these are 32 digits
	return d
}

// isUUID reports whether text is 32 hexadecimal digits in groups of 8, 4, 4, 4, 12, or
// in one.
func isUUID(text []byte) bool {
	if len(text) != 36 && len(text) != 32 {
		return false
	}
	for i, c := range text {
		dash := len(text) == 36 && (i == 8 || i == 13 || i == 18 || i == 23)
		digit := c >= '0' && c <= '9' || c >= 'a' && c <= 'f' || c >= 'A' && c <= 'F'
		if dash != (c == '-') || !dash && !digit {
			return false
		}
	}
	return true
}

var specialSigns = map[string]uint16{"NaN": numericSpecial, "Infinity": numericInfinity, "-Infinity": numericMinusInfinity}

func encodeNumeric(d []byte, v *plugins.Vector, i int) []byte {
	if !special.Is(v, i) {
		return appendNumeric(d, v.Bytes(i))
	}
	d = binary.BigEndian.AppendUint16(append(d, 0, 0, 0, 0), specialSigns[string(v.Bytes(i))])
	return append(d, 0, 0)
}

// appendNumeric appends a canonical decimal in the format of decodeNumeric.
func appendNumeric(d, text []byte) []byte {
	sign := uint16(numericPositive)
	if len(text) > 0 && text[0] == '-' {
		sign, text = numericNegative, text[1:]
	}
	whole, fraction := text, []byte(nil)
	if point := bytes.LastIndexByte(text, '.'); point >= 0 {
		whole, fraction = text[:point], text[point+1:]
	}
	head := len(d)
	d = append(d, 0, 0, 0, 0, 0, 0, 0, 0)
	weight := (len(whole)+3)/4 - 1
	first := len(whole) - 4*weight // digits of the first group
	d = appendBase10000(d, whole, first)
	d = appendBase10000(d, fraction, 4)
	d, weight = trimNumeric(d, head+8, weight)
	groups := (len(d) - head - 8) / 2
	if groups == 0 {
		sign, weight = numericPositive, 0
	}
	binary.BigEndian.PutUint16(d[head:], uint16(groups))
	binary.BigEndian.PutUint16(d[head+2:], uint16(int16(weight)))
	binary.BigEndian.PutUint16(d[head+4:], sign)
	binary.BigEndian.PutUint16(d[head+6:], uint16(len(fraction)))
	return d
}

// appendBase10000 appends groups of four digits. The first group has first digits, and the last is
// padded with zeros.
func appendBase10000(d, digits []byte, first int) []byte {
	group, missing := uint16(0), first
	for _, digit := range digits {
		group = group*10 + uint16(digit-'0')
		if missing--; missing == 0 {
			d, group, missing = binary.BigEndian.AppendUint16(d, group), 0, 4
		}
	}
	if missing == 4 {
		return d
	}
	for range missing {
		group *= 10
	}
	return binary.BigEndian.AppendUint16(d, group)
}

// trimNumeric takes groups of zeros off both ends of the groups from d[from] on.
func trimNumeric(d []byte, from, weight int) ([]byte, int) {
	for len(d) > from && d[len(d)-1] == 0 && d[len(d)-2] == 0 {
		d = d[:len(d)-2]
	}
	zeros := 0
	for from+zeros+1 < len(d) && d[from+zeros] == 0 && d[from+zeros+1] == 0 {
		zeros += 2
	}
	if zeros == 0 {
		return d, weight
	}
	return append(d[:from], d[from+zeros:]...), weight - zeros/2
}

// appendTuple appends row i in the binary format of COPY. The most frequent types need no call.
func (s *sender) appendTuple(dst []byte, b *plugins.Batch, i int) []byte {
	const short = len(rowblock.Short{})
	dst = binary.BigEndian.AppendUint16(dst, s.fields)
	columns, vectors := s.columns, b.Columns
	for n := range columns {
		c, at := &columns[n], len(dst)
		if at+4+short > cap(dst) {
			dst = slices.Grow(dst, 4+short)
		}
		v, free, size := &vectors[c.batchIndex], (*[4 + short]byte)(dst[at:at+4+short]), 0
		switch {
		case v.IsNull(i):
			dst = append(dst, 0xff, 0xff, 0xff, 0xff)
			continue
		case c.oid == oidInt4:
			binary.BigEndian.PutUint32(free[4:], uint32(v.Ints[i]))
			size = 4
		case c.oid == oidInt8:
			binary.BigEndian.PutUint64(free[4:], uint64(v.Ints[i]))
			size = 8
		case c.oid == oidVarchar || c.oid == oidText:
			from := int(v.Offsets[i])
			if size = int(v.Offsets[i+1]) - from; size <= short && from+short <= len(v.Data) {
				rowblock.CopyShort((*rowblock.Short)(free[4:]), (*rowblock.Short)(v.Data[from:from+short]))
				break
			}
			fallthrough
		default:
			dst = c.encode(dst[:at+4], v, i)
			binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
			continue
		}
		binary.BigEndian.PutUint32(free[:], uint32(size))
		dst = dst[:at+4+size]
	}
	return dst
}

// appendLine appends row i in the text format of COPY.
func (s *sender) appendLine(dst []byte, b *plugins.Batch, i int) []byte {
	for c := range s.columns {
		if c > 0 {
			dst = append(dst, '\t')
		}
		v := &b.Columns[s.columns[c].batchIndex]
		switch {
		case v.IsNull(i):
			dst = append(dst, '\\', 'N')
		case v.Kind == plugins.KindBytes:
			dst = hex.AppendEncode(append(dst, `\\x`...), v.Bytes(i))
		case s.columns[c].isText(v):
			dst = appendEscaped(dst, v.Bytes(i))
		default:
			dst = s.columns[c].appendPlain(dst, v, i)
		}
	}
	return dst
}

// isText reports whether the values of a vector may have any character.
func (c *targetColumn) isText(v *plugins.Vector) bool {
	return c.oid != oidMoney && (v.Kind == plugins.KindString || v.Kind == plugins.KindJSON)
}

// appendPlain appends a number, a truth value or a time.
func (c *targetColumn) appendPlain(dst []byte, v *plugins.Vector, i int) []byte {
	switch {
	case c.oid == oidMoney:
		return c.money.appendText(dst, v, i)
	case v.Kind == plugins.KindTimestamp:
		return append(dst, instantText(string(special.AppendText(nil, v, i, 6)))...)
	case v.Kind == plugins.KindDate || v.Kind == plugins.KindDatetime:
		return append(dst, yearWithEra(string(special.AppendText(nil, v, i, 6)))...)
	}
	return plugins.AppendText(dst, v, i, 6)
}

func appendEscaped(dst, text []byte) []byte {
	for _, c := range text {
		switch c {
		case '\\', '\t':
			dst = append(dst, '\\', c)
		case '\n':
			dst = append(dst, '\\', 'n')
		case '\r':
			dst = append(dst, '\\', 'r')
		default:
			dst = append(dst, c)
		}
	}
	return dst
}
