package paimon

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"

	"github.com/twmb/murmur3"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// tuple selects columns of primitive types, such as those of a key.
type tuple struct {
	types   []*hivetype.Type
	columns []int
}

// within returns the tuple for rows that have each field in another column.
func (t tuple) within(columnOf []int) tuple { return tuple{t.types, pick.At(columnOf, t.columns)} }

// Paimon hashes and stores a tuple as a BinaryRow. A byte for its kind and the bits for NULL fill words of 8 bytes. Each
// field then has one word. A longer value follows at the end, and its word has the offset and the size.

func headerBytes(fields int) int { return (fields + 8 + 63) / 64 * 8 }

// isLongDecimal and isLongTime report whether the values of a type follow the words.
func isLongDecimal(t *hivetype.Type) bool {
	return t.Value.Kind == plugins.KindDecimal && t.Value.Precision > 18
}
func isLongTime(t *hivetype.Type) bool { return hasClock(t.Value.Kind) && t.Times != hivetype.InMillis }

func millisOf(micros int64) (millis, rest int64) {
	rest = (micros%1000 + 1000) % 1000
	return (micros - rest) / 1000, rest
}

// appendRow appends the BinaryRow of one row.
func (t tuple) appendRow(dst []byte, columns []plugins.Vector, row int) []byte {
	start, header := len(dst), headerBytes(len(t.types))
	dst = append(dst, make([]byte, header+8*len(t.types))...)
	for i, at := range t.columns {
		var word uint64
		if columns[at].IsNull(row) {
			dst[start+1+i/8] |= 1 << (i % 8)
			if room := pick.If(isLongDecimal(t.types[i]), 16, pick.If(isLongTime(t.types[i]), 8, 0)); room > 0 {
				word = uint64(len(dst)-start) << 32
				dst = append(dst, make([]byte, room)...)
			}
		} else {
			dst, word = appendField(dst, uint64(len(dst)-start)<<32, t.types[i], &columns[at], row)
		}
		binary.LittleEndian.PutUint64(dst[start+header+8*i:], word)
	}
	return dst
}

// appendField returns the word of a value, and appends what does not fit into that. offset is shifted to its place in the word.
func appendField(dst []byte, offset uint64, t *hivetype.Type, v *plugins.Vector, row int) (_ []byte, word uint64) {
	switch v.Kind {
	case plugins.KindString, plugins.KindBytes:
		value := v.Bytes(row)
		if len(value) < 8 {
			short := [8]byte{7: 0x80 | byte(len(value))}
			copy(short[:], value)
			return dst, binary.LittleEndian.Uint64(short[:])
		}
		return append(append(dst, value...), make([]byte, -len(value)&7)...), offset | uint64(len(value))
	case plugins.KindDecimal:
		if !isLongDecimal(t) {
			low, _, _ := orc.ParseDecimal(v.Bytes(row), t.Value.Scale) // it is converted to that scale
			return dst, uint64(low)
		}
		before := len(dst)
		dst = lake.AppendValue(dst, t, v, row)
		size := len(dst) - before
		return append(dst, make([]byte, 16-size)...), offset | uint64(size)
	case plugins.KindFloat32:
		return dst, uint64(math.Float32bits(float32(v.Floats[row])))
	case plugins.KindFloat64:
		return dst, math.Float64bits(v.Floats[row])
	case plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		millis, rest := millisOf(v.Ints[row])
		if isLongTime(t) {
			return binary.LittleEndian.AppendUint64(dst, uint64(millis)), offset | uint64(rest*1000)
		}
		return dst, uint64(millis)
	}
	unused := unusedBits(t)
	return dst, uint64(v.Ints[row]) << unused >> unused
}

// unusedBits returns how much of its word an integer, a date or a boolean leaves empty.
func unusedBits(t *hivetype.Type) int {
	switch t.Value.Kind {
	case plugins.KindBool:
		return 56
	case plugins.KindDate:
		return 32
	}
	return 64 - 8*t.Value.Length
}

// hashOf returns the hash of a BinaryRow.
func hashOf(row []byte) int32 { return int32(murmur3.SeedSum32(42, row)) }

// bucketOf returns one of some buckets for a hash.
func bucketOf(hash int32, buckets int) int {
	bucket := int(hash) % buckets
	return max(bucket, -bucket)
}

// appendStored appends a row as a manifest has it: after the number of its fields.
func (t tuple) appendStored(dst []byte, columns []plugins.Vector, row int) []byte {
	return t.appendRow(binary.BigEndian.AppendUint32(dst, uint32(len(t.types))), columns, row)
}

// dense returns the tuple for vectors that have only its fields, as those of decode.
func (t tuple) dense() tuple { return tuple{t.types, lake.UpTo(len(t.types))} }

// decode undoes appendStored. It returns one vector with one value for each field.
func (t tuple) decode(stored []byte) ([]plugins.Vector, error) {
	header := headerBytes(len(t.types))
	damaged := func() error {
		return fault.Fatal("", "", "a manifest has a key or a partition that does not fit the schema of the table")
	}
	if len(stored) < 4+header+8*len(t.types) || int(binary.BigEndian.Uint32(stored)) != len(t.types) {
		return nil, damaged()
	}
	row, values := stored[4:], make([]plugins.Vector, len(t.types))
	for i, of := range t.types {
		values[i].Reset(of.Value.Kind)
		if row[1+i/8]>>(i%8)&1 == 1 {
			values[i].AppendNull()
		} else if !decodeField(&values[i], of, row, row[header+8*i:][:8]) {
			return nil, damaged()
		}
	}
	return values, nil
}

// decodeField is false if the word points beyond the row.
func decodeField(v *plugins.Vector, t *hivetype.Type, row, word []byte) bool {
	number := int64(binary.LittleEndian.Uint64(word))
	offset, size := int(uint64(number)>>32), int(uint32(number))
	isBytes := v.Kind == plugins.KindString || v.Kind == plugins.KindBytes
	switch {
	case isBytes && number < 0:
		v.AppendBytes(word[:word[7]&7])
	case isBytes || isLongDecimal(t):
		if size == 0 || offset+size > len(row) {
			return false
		}
		lake.LoadValue(v, t, row[offset:offset+size])
	case isLongTime(t):
		if offset+8 > len(row) {
			return false
		}
		v.AppendInt(lake.IntegerOf(row[offset:offset+8])*1000 + int64(size)/1000)
	case v.Kind == plugins.KindDecimal:
		v.AppendBytes(orc.AppendDecimal(nil, number, number>>63, t.Value.Scale))
	case lake.IsFloat(v.Kind):
		v.AppendFloat(lake.FloatOf(word[:pick.If(v.Kind == plugins.KindFloat32, 4, 8)]))
	case hasClock(v.Kind):
		v.AppendInt(number * 1000)
	default:
		v.AppendInt(number << unusedBits(t) >> unusedBits(t))
	}
	return true
}

// appendOrder appends bytes that compare as Paimon compares the keys. No value may be NULL.
func (t tuple) appendOrder(dst []byte, columns []plugins.Vector, row int) []byte {
	const sign = 1 << 63
	for i, at := range t.columns {
		switch v := &columns[at]; v.Kind {
		case plugins.KindString, plugins.KindBytes:
			value := v.Bytes(row)
			if i == len(t.columns)-1 {
				return append(dst, value...)
			}
			for zero := bytes.IndexByte(value, 0); zero >= 0; zero = bytes.IndexByte(value, 0) {
				dst, value = append(append(dst, value[:zero+1]...), 1), value[zero+1:]
			}
			dst = append(append(dst, value...), 0, 0)
		case plugins.KindDecimal:
			low, high, _ := orc.ParseDecimal(v.Bytes(row), t.types[i].Value.Scale) // it is converted to that scale
			if isLongDecimal(t.types[i]) {
				dst = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, uint64(high)^sign), uint64(low))
			} else {
				dst = binary.BigEndian.AppendUint64(dst, uint64(low)^sign)
			}
		case plugins.KindFloat32, plugins.KindFloat64:
			bits := math.Float64bits(v.Floats[row] + 0) // -0 becomes 0
			dst = binary.BigEndian.AppendUint64(dst, bits^(uint64(int64(bits)>>63)|sign))
		default:
			dst = binary.BigEndian.AppendUint64(dst, uint64(v.Ints[row])^sign)
		}
	}
	return dst
}

// orderOf is appendOrder for a key in a manifest.
func (t tuple) orderOf(stored []byte) ([]byte, error) {
	values, err := t.decode(stored)
	if err != nil {
		return nil, err
	}
	return t.dense().appendOrder(nil, values, 0), nil
}

// text spells the values of a row for a message.
func (t tuple) text(columns []plugins.Vector, row int) string {
	var texts []string
	for _, at := range t.columns {
		texts = append(texts, string(plugins.AppendText(nil, &columns[at], row, plugins.AnyScale)))
	}
	return fmt.Sprintf("%.60q", texts)
}
