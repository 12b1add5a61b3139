package lake

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"uuid"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// Single values have the binary form of appendix D in the specification of Iceberg.

// MicrosPerDay is the length of a day.
const MicrosPerDay = 86_400_000_000

// AppendValue appends a value that is not NULL. A nested one is its JSON.
func AppendValue(dst []byte, t *hivetype.Type, v *plugins.Vector, row int) []byte {
	switch {
	case v.Kind == plugins.KindDecimal:
		low, high, _ := orc.ParseDecimal(v.Bytes(row), t.Value.Scale) // it is converted to that scale
		var whole [16]byte
		binary.BigEndian.PutUint64(whole[:], uint64(high))
		binary.BigEndian.PutUint64(whole[8:], uint64(low))
		return append(dst, Shortest(whole[:])...)
	case IsUUID(t):
		var id uuid.UUID
		_ = id.UnmarshalText(v.Bytes(row)) // Misfit has looked at it
		return append(dst, id[:]...)
	case v.InData():
		return append(dst, v.Bytes(row)...)
	case v.Kind == plugins.KindBool:
		return append(dst, byte(v.Ints[row]))
	case v.Kind == plugins.KindFloat32:
		return binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(v.Floats[row])))
	case v.Kind == plugins.KindFloat64:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Floats[row]))
	}
	return AppendInteger(dst, t, v.Ints[row])
}

// IsUUID reports whether a text is stored as the 16 bytes of a UUID.
func IsUUID(t *hivetype.Type) bool { return t.FixedBytes > 0 && t.Value.Kind == plugins.KindString }

// IsInt32 reports whether the values of a type have 4 bytes.
func IsInt32(t *hivetype.Type) bool { return t.Value.Kind == plugins.KindDate || t.Value.Length == 4 }

// AppendInteger appends a number, a date or a time.
func AppendInteger(dst []byte, t *hivetype.Type, x int64) []byte {
	if IsInt32(t) {
		return binary.LittleEndian.AppendUint32(dst, uint32(x))
	}
	return binary.LittleEndian.AppendUint64(dst, uint64(x))
}

// IntegerOf undoes AppendInteger.
func IntegerOf(value []byte) int64 {
	switch len(value) {
	case 1:
		return int64(value[0])
	case 4:
		return int64(int32(binary.LittleEndian.Uint32(value)))
	}
	return int64(binary.LittleEndian.Uint64(value))
}

// FloatOf reads a float of 4 or 8 bytes.
func FloatOf(value []byte) float64 {
	if len(value) == 4 {
		return float64(math.Float32frombits(uint32(IntegerOf(value))))
	}
	return math.Float64frombits(uint64(IntegerOf(value)))
}

// Shortest removes the bytes that only repeat the sign of a big-endian integer.
func Shortest(value []byte) []byte {
	for len(value) > 1 && int8(value[0]) == int8(value[1])>>7 {
		value = value[1:]
	}
	return value
}

// UnscaledOf returns the 128 bits of a decimal without its point.
func UnscaledOf(value []byte) (low, high int64) {
	low = int64(int8(value[0]) >> 7)
	high = low
	for _, b := range value {
		high, low = high<<8|low>>56&0xff, low<<8|int64(b)
	}
	return low, high
}

// LoadValue undoes AppendValue. nil is NULL.
func LoadValue(v *plugins.Vector, t *hivetype.Type, value []byte) {
	switch {
	case value == nil:
		v.AppendNull()
	case v.Kind == plugins.KindDecimal:
		low, high := UnscaledOf(value)
		v.Data = orc.AppendDecimal(v.Data, low, high, t.Value.Scale)
		v.EndValue()
	case IsUUID(t) && len(value) == t.FixedBytes:
		v.AppendString(uuid.UUID(value).String())
	case v.InData():
		v.AppendBytes(value)
	case IsFloat(v.Kind):
		v.AppendFloat(FloatOf(value))
	default:
		v.AppendInt(IntegerOf(value))
	}
}

// IsFloat reports whether a kind is one of the two floats.
func IsFloat(k plugins.Kind) bool { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }

// TextOf spells a value for people.
func TextOf(t *hivetype.Type, value []byte) string {
	if value == nil {
		return "null"
	}
	var v plugins.Vector
	v.Reset(t.Column().Kind)
	LoadValue(&v, t, value)
	return string(plugins.AppendText(nil, &v, 0, plugins.AnyScale))
}

// CompareValues orders two values that are not NaN.
func CompareValues(t *hivetype.Type, a, b []byte) int {
	switch kind := t.Value.Kind; {
	case kind == plugins.KindDecimal:
		aLow, aHigh := UnscaledOf(a)
		bLow, bHigh := UnscaledOf(b)
		return cmp.Or(cmp.Compare(aHigh, bHigh), cmp.Compare(uint64(aLow), uint64(bLow)))
	case kind == plugins.KindString || kind == plugins.KindBytes:
		return bytes.Compare(a, b)
	case IsFloat(kind):
		return cmp.Or(cmp.Compare(FloatOf(a), FloatOf(b)), cmp.Compare(IntegerOf(a), IntegerOf(b))) // -0 is below 0
	}
	return cmp.Compare(IntegerOf(a), IntegerOf(b))
}

// UpTo returns the numbers from 0 to n-1.
func UpTo(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}
