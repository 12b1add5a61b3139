package postgresql

import (
	"encoding/binary"
	"math"
	"uuid"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// specialPolicy says what happens to values that no other system has: infinity
// of dates and times, NaN and infinity of numeric. (NaN and infinity of the
// floating types are ordinary values.)
type specialPolicy string

// The policies of the setting specialValue.
const (
	// specialError refuses the row.
	specialError specialPolicy = "error"
	// specialNull delivers NULL.
	specialNull specialPolicy = "null"
)

// specialKeep delivers the value. It is the default of a sync into PostgreSQL.
const specialKeep specialPolicy = "keep"

// decodeResult says whether a value was decoded, or why its row is refused.
type decodeResult uint8

const (
	decoded decodeResult = iota
	// malformed: the field violates the protocol. The connection fails, and no row is dirty.
	malformed
	// notUTF8: the bytes of a text are not UTF-8 (a database in SQL_ASCII).
	notUTF8
	// specialValue: a value that the policy refuses.
	specialValue
	// outOfRange: a time beyond what weft keeps.
	outOfRange
)

const specialAdvice = "--reader specialValue=null reads it as NULL. " +
	"A database keeps it with --type 'column %s=text' (ClickHouse: String, Iceberg: string)"

var refusals = map[decodeResult]sqlread.Refusal{
	notUTF8:      {Code: plugins.RowEncoding, Text: "the bytes are no UTF-8 text"},
	specialValue: {Code: plugins.RowConversion, Text: "infinity or NaN, which specialValue: error refuses", AdviceFormat: specialAdvice},
	outOfRange:   {Code: plugins.RowOverflow, Text: "a time beyond the year 294246"},
}

// decodeFunc appends the value of a field that is not NULL to v. The formats
// are those of the types' send functions (src/backend/utils/adt of PostgreSQL).
type decodeFunc func(c *resultColumn, v *plugins.Vector, p []byte) decodeResult

func decodeBool(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 1 {
		return malformed
	}
	v.AppendInt(int64(p[0] & 1))
	return decoded
}

func decodeInt2(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 2 {
		return malformed
	}
	v.AppendInt(int64(int16(binary.BigEndian.Uint16(p))))
	return decoded
}

func decodeInt4(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 4 {
		return malformed
	}
	v.AppendInt(int64(int32(binary.BigEndian.Uint32(p))))
	return decoded
}

func decodeInt8(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 8 {
		return malformed
	}
	v.AppendInt(int64(binary.BigEndian.Uint64(p)))
	return decoded
}

func decodeOID(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 4 {
		return malformed
	}
	v.AppendInt(int64(binary.BigEndian.Uint32(p)))
	return decoded
}

func decodeFloat4(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 4 {
		return malformed
	}
	v.AppendFloat(float64(math.Float32frombits(binary.BigEndian.Uint32(p))))
	return decoded
}

func decodeFloat8(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 8 {
		return malformed
	}
	v.AppendFloat(math.Float64frombits(binary.BigEndian.Uint64(p)))
	return decoded
}

func decodeText(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if !plugins.ValidUTF8(p) {
		return notUTF8
	}
	v.AppendBytes(p)
	return decoded
}

func decodeBytes(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	v.AppendBytes(p)
	return decoded
}

// decodeJSONB: a version, 1, before the text.
func decodeJSONB(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) < 1 || p[0] != 1 {
		return malformed
	}
	return decodeText(c, v, p[1:])
}

func decodeUUID(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 16 {
		return malformed
	}
	v.Data, _ = uuid.UUID(p).AppendText(v.Data) // it never fails
	v.EndValue()
	return decoded
}

// Days and microseconds from 1970-01-01 to 2000-01-01, where PostgreSQL counts
// from.
const (
	epochDays   = 10_957
	epochMicros = epochDays * 86_400_000_000
)

// decodeDate: days since 2000-01-01; the two ends of int32 are infinity.
func decodeDate(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 4 {
		return malformed
	}
	days := int32(binary.BigEndian.Uint32(p))
	if days == math.MinInt32 || days == math.MaxInt32 {
		return c.appendSpecial(v, specialName(v.Kind, p))
	}
	v.AppendInt(int64(days) + epochDays)
	return decoded
}

func decodeTime(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	return decodeInt8(nil, v, p)
}

// decodeTimestamp: microseconds since 2000-01-01; the two ends of int64 are
// infinity.
func decodeTimestamp(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) != 8 {
		return malformed
	}
	micros := int64(binary.BigEndian.Uint64(p))
	switch {
	case micros == math.MinInt64 || micros == math.MaxInt64:
		return c.appendSpecial(v, specialName(v.Kind, p))
	case micros > math.MaxInt64-epochMicros:
		return outOfRange
	}
	v.AppendInt(micros + epochMicros)
	return decoded
}

// appendSpecial follows the policy for a value that no other system has. name is the server's word for it.
func (c *resultColumn) appendSpecial(v *plugins.Vector, name string) decodeResult {
	isNegative := name[0] == '-'
	switch {
	case c.special == specialNull:
		v.AppendNull()
	case c.special != specialKeep:
		return specialValue
	case v.Kind != plugins.KindDecimal:
		special.AppendDay(v, pick.If[int64](isNegative, special.MinusInfinity, special.Infinity))
	case name == "NaN":
		v.AppendString(name)
	default:
		v.AppendString(pick.If(isNegative, "-Infinity", "Infinity"))
	}
	return decoded
}

// Signs of a numeric.
const (
	numericPositive      = 0x0000
	numericNegative      = 0x4000
	numericSpecial       = 0xc000 // these bits together: NaN, infinity, -infinity
	numericInfinity      = 0xd000
	numericMinusInfinity = 0xf000
)

// decodeNumeric writes the digits of a numeric, which come in groups of four:
//
//	| groups, 2 | weight, 2 | sign, 2 | digits after the point, 2 | group, 2 ... |
//
// The first group counts 10000^weight; groups of zeros at either end are left
// out.
func decodeNumeric(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if len(p) < 8 {
		return malformed
	}
	groups, weight := int(binary.BigEndian.Uint16(p)), int(int16(binary.BigEndian.Uint16(p[2:])))
	sign, scale := binary.BigEndian.Uint16(p[4:]), int(binary.BigEndian.Uint16(p[6:]))
	if sign&numericSpecial == numericSpecial {
		return c.appendSpecial(v, specialName(v.Kind, p))
	}
	digits := p[8:]
	if len(digits) != 2*groups || sign != numericPositive && sign != numericNegative {
		return malformed
	}
	d := v.Data
	if sign == numericNegative && groups > 0 {
		d = append(d, '-')
	}
	d, ok := appendWhole(d, digits, weight)
	if !ok {
		return malformed
	}
	if scale > 0 {
		if d, ok = appendFraction(append(d, '.'), digits, weight, scale); !ok {
			return malformed
		}
	}
	v.Data = d
	v.EndValue()
	return decoded
}

// appendWhole appends the digits before the point, at least one.
func appendWhole(d, digits []byte, weight int) ([]byte, bool) {
	if weight < 0 {
		return append(d, '0'), true
	}
	for i := range weight + 1 {
		group := 0
		if 2*i < len(digits) {
			group = int(binary.BigEndian.Uint16(digits[2*i:]))
		}
		if group > 9999 {
			return d, false
		}
		if i > 0 {
			d = appendGroup(d, group)
			continue
		}
		switch {
		case group > 999:
			d = appendGroup(d, group)
		case group > 99:
			d = append(d, byte('0'+group/100), byte('0'+group/10%10), byte('0'+group%10))
		case group > 9:
			d = append(d, byte('0'+group/10), byte('0'+group%10))
		default:
			d = append(d, byte('0'+group))
		}
	}
	return d, true
}

// appendFraction appends exactly scale digits after the point.
func appendFraction(d, digits []byte, weight, scale int) ([]byte, bool) {
	end := len(d) + scale
	for i := weight + 1; len(d) < end; i++ {
		group := 0
		if i >= 0 && 2*i < len(digits) {
			group = int(binary.BigEndian.Uint16(digits[2*i:]))
		}
		if group > 9999 {
			return d, false
		}
		d = appendGroup(d, group)
	}
	return d[:end], true
}

// appendGroup appends four digits.
func appendGroup(d []byte, group int) []byte {
	return append(d, byte('0'+group/1000), byte('0'+group/100%10), byte('0'+group/10%10), byte('0'+group%10))
}
