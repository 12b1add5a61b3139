package parquetfile

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"
	"uuid"

	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// valueType is how the values of a leaf become those of a vector.
type valueType struct {
	column plugins.Column
	// size of a value in PLAIN encoding; 0 for byte arrays.
	size   int
	append valueDecoder
}

// valueDecoder appends a value in PLAIN encoding, which comes without its length.
type valueDecoder func(v *plugins.Vector, value []byte)

func (t *valueType) set(kind plugins.Kind, hiveType string, decoder valueDecoder) {
	t.column, t.append = plugins.Column{Kind: kind, SourceType: hiveType, Nullable: true}, decoder
}

// valueOf returns how the values of a leaf are read.
func (o origin) valueOf(e format.SchemaElement) (t valueType, err error) {
	switch e.Type.V {
	case format.Boolean: // the page decodes its bits itself
		t.size = 1
		t.set(plugins.KindBool, "BOOLEAN", nil)
	case format.Int32:
		t.size = 4
		t.setInteger(32, true)
	case format.Int64:
		t.size = 8
		t.setInteger(64, true)
	case format.Int96:
		t.set(o.int96.Kind(), "TIMESTAMP", int96Decoder(o.int96))
		t.size, t.column.Scale = 12, 6
	case format.Float:
		t.size = 4
		t.set(plugins.KindFloat32, "FLOAT", appendFloat)
	case format.Double:
		t.size = 8
		t.set(plugins.KindFloat64, "DOUBLE", appendDouble)
	case format.ByteArray:
		if t.set(plugins.KindBytes, "BINARY", appendData); o.isImpala {
			t.set(plugins.KindString, "STRING", appendData)
		}
	case format.FixedLenByteArray:
		if t.size = int(e.TypeLength.V); t.size < 1 {
			return t, fmt.Errorf("%w: a fixed length of %d", errSchema, t.size)
		}
		t.set(plugins.KindBytes, "BINARY", appendData)
	default:
		return t, fmt.Errorf("%w: type %d", errSchema, e.Type.V)
	}
	// A logical type that is unknown, or that does not fit the physical type, is ignored.
	switch e.Type.V {
	case format.Int32, format.Int64:
		t.annotateInteger(logicalType(e), o)
	case format.ByteArray, format.FixedLenByteArray:
		t.annotateBytes(logicalType(e))
	}
	return t, nil
}

// intervalType stands for the converted type INTERVAL, which has no logical type.
type intervalType struct{}

// logicalType returns the logical type of a leaf. For older files it translates the converted type.
func logicalType(e format.SchemaElement) any {
	if e.LogicalType.Value != nil || !e.ConvertedType.Valid {
		return e.LogicalType.Value
	}
	millis := format.TimeUnit{Value: &format.MilliSeconds{}}
	switch converted := e.ConvertedType.V; converted {
	case deprecated.UTF8, deprecated.Enum, deprecated.Json:
		return &format.StringType{}
	case deprecated.Date:
		return &format.DateType{}
	case deprecated.Decimal:
		return &format.DecimalType{Precision: e.Precision.V, Scale: e.Scale.V}
	case deprecated.Uint8, deprecated.Uint16, deprecated.Uint32, deprecated.Uint64:
		return &format.IntType{BitWidth: 8 << (converted - deprecated.Uint8)}
	case deprecated.Int8, deprecated.Int16, deprecated.Int32, deprecated.Int64:
		return &format.IntType{BitWidth: 8 << (converted - deprecated.Int8), IsSigned: true}
	case deprecated.TimeMillis:
		return &format.TimeType{Unit: millis}
	case deprecated.TimeMicros:
		return &format.TimeType{}
	case deprecated.TimestampMillis:
		return &format.TimestampType{IsAdjustedToUTC: true, Unit: millis}
	case deprecated.TimestampMicros:
		return &format.TimestampType{IsAdjustedToUTC: true}
	case deprecated.Interval:
		return intervalType{}
	}
	return nil
}

func (t *valueType) annotateInteger(logical any, o origin) {
	switch l := logical.(type) {
	case *format.IntType:
		t.setInteger(int(l.BitWidth), l.IsSigned)
	case *format.DecimalType:
		t.setDecimal(true, int(l.Precision), int(l.Scale))
	case *format.DateType:
		if t.size == 4 {
			t.set(plugins.KindDate, "DATE", func(v *plugins.Vector, b []byte) { v.AppendInt(o.dates.Date(int32Of(b))) })
		}
	case *format.TimeType:
		t.setTime(plugins.KindTime, "STRING", l.Unit, hivetype.Clock{})
	case *format.TimestampType:
		if t.size == 8 && l.IsAdjustedToUTC {
			t.setTime(plugins.KindTimestamp, "TIMESTAMP", l.Unit, o.instants)
		} else if t.size == 8 {
			t.setTime(plugins.KindDatetime, "TIMESTAMP", l.Unit, hivetype.Clock{})
		}
	}
}

func (t *valueType) annotateBytes(logical any) {
	switch l := logical.(type) {
	case *format.StringType, *format.EnumType, *format.JsonType:
		t.set(plugins.KindString, "STRING", appendData)
	case *format.DecimalType:
		t.setDecimal(false, int(l.Precision), int(l.Scale))
	case *format.UUIDType:
		if t.size == 16 {
			t.set(plugins.KindString, "STRING", appendUUID)
			t.column.Length = 36
		}
	case *format.Float16Type:
		if t.size == 2 {
			t.set(plugins.KindFloat32, "FLOAT", appendHalfFloat)
		}
	case intervalType:
		if t.size == 12 {
			t.set(plugins.KindString, "STRING", appendInterval)
		}
	}
}

// integerNames are the types of Hive by their bits. An unsigned integer needs the next larger one.
var integerNames = map[int]string{8: "TINYINT", 16: "SMALLINT", 32: "INT", 64: "BIGINT", 128: "DECIMAL(20,0)"}

func (t *valueType) setInteger(bits int, isSigned bool) {
	switch {
	case integerNames[bits] == "":
		return
	case isSigned:
		t.set(plugins.KindInt64, integerNames[bits], appendInteger)
	case t.size == 4:
		t.set(plugins.KindUint64, integerNames[2*bits], appendUint32)
	default:
		t.set(plugins.KindUint64, integerNames[2*bits], appendInteger)
	}
	t.column.Length = bits / 8
}

func (t *valueType) setDecimal(isInteger bool, precision, scale int) {
	const mostDigits = 1000 // PostgreSQL's limit
	if precision < 1 || precision > mostDigits || scale < 0 || scale > precision {
		return
	}
	t.set(plugins.KindDecimal, fmt.Sprintf("DECIMAL(%d,%d)", precision, scale), decimalDecoder(isInteger, precision, scale))
	t.column.Precision, t.column.Scale = precision, scale
}

// setTime sets a time type. The default unit is microseconds.
func (t *valueType) setTime(kind plugins.Kind, hiveType string, unit format.TimeUnit, clock hivetype.Clock) {
	step := time.Microsecond
	if unit.Value != nil {
		step = unit.Value.Duration()
	}
	t.set(kind, hiveType, timeDecoder(step, clock))
	if t.column.Scale = 6; step == time.Millisecond {
		t.column.Scale = 3
	}
}

func int32Of(b []byte) int64  { return int64(int32(binary.LittleEndian.Uint32(b))) }
func uint32Of(b []byte) int64 { return int64(binary.LittleEndian.Uint32(b)) }
func int64Of(b []byte) int64  { return int64(binary.LittleEndian.Uint64(b)) }

// integerOf reads an INT32 or an INT64.
func integerOf(b []byte) int64 {
	if len(b) == 4 {
		return int32Of(b)
	}
	return int64Of(b)
}

func appendData(v *plugins.Vector, b []byte)    { v.AppendBytes(b) }
func appendInteger(v *plugins.Vector, b []byte) { v.AppendInt(integerOf(b)) }
func appendUint32(v *plugins.Vector, b []byte)  { v.AppendInt(uint32Of(b)) }

func appendFloat(v *plugins.Vector, b []byte) {
	v.AppendFloat(float64(math.Float32frombits(binary.LittleEndian.Uint32(b))))
}

func appendDouble(v *plugins.Vector, b []byte) {
	v.AppendFloat(math.Float64frombits(binary.LittleEndian.Uint64(b)))
}

func appendUUID(v *plugins.Vector, b []byte) {
	v.AppendString(uuid.UUID(b).String())
}

// appendInterval appends months, days and milliseconds as an ISO 8601 duration.
func appendInterval(v *plugins.Vector, b []byte) {
	millis := uint32Of(b[8:])
	v.AppendString(fmt.Sprintf("P%dM%dDT%d.%03dS", uint32Of(b), uint32Of(b[4:]), millis/1000, millis%1000))
}

// appendHalfFloat appends an IEEE 754 binary16.
func appendHalfFloat(v *plugins.Vector, b []byte) {
	h := binary.LittleEndian.Uint16(b)
	exponent, fraction := int(h>>10&31), float64(h&1023)
	var x float64
	switch exponent {
	case 0:
		x = math.Ldexp(fraction, -24)
	case 31:
		if x = math.Inf(1); fraction != 0 {
			x = math.NaN()
		}
	default:
		x = math.Ldexp(1024+fraction, exponent-25)
	}
	if h>>15 != 0 {
		x = -x
	}
	v.AppendFloat(x)
}
