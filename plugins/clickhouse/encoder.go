package clickhouse

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"slices"
	"strconv"
	"time"
	"uuid"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

var errNull = errors.New("the value is NULL, but the type is not Nullable")

// encode appends a value as RowBinary. The server checks nothing in that format.
func (t *valueType) encode(dst []byte, v *plugins.Vector, row int) ([]byte, error) {
	switch {
	case v.IsNull(row) && t.Nullable:
		return append(dst, 1), nil
	case v.IsNull(row) && t.zeroForNull:
		return append(dst, make([]byte, max(t.size, 1))...), nil
	case v.IsNull(row):
		return dst, errNull
	case v.Text:
		return t.encodeText(dst, v.Bytes(row))
	case t.Nullable:
		dst = append(dst, 0)
	}
	switch t.layout {
	case integerLayout:
		if x := v.Ints[row]; x >= t.lowest && x <= t.highest {
			return t.appendInteger(dst, x), nil
		}
	case floatLayout:
		if t.size == 4 {
			return binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(v.Floats[row]))), nil
		}
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Floats[row])), nil
	case timeLayout:
		if micros, exists := t.instant(v.Ints[row]); exists && micros >= t.lowest && micros <= t.highest && micros%int64(math.Pow10(6-t.Scale)) == 0 {
			return t.appendInteger(dst, t.ticks(micros)), nil
		}
	case arrayLayout, mapLayout, tupleLayout:
		return t.encodeNested(dst, gjson.ParseBytes(v.Bytes(row)))
	case jsonLayout:
		return t.encodeJSON(dst, v.Bytes(row))
	default:
		if extended, fits := t.appendText(dst, v.Bytes(row)); fits {
			return extended, nil
		}
	}
	return dst, fmt.Errorf("%.60q does not fit %s%s", plugins.AppendText(nil, v, row, plugins.AnyScale), t.SourceType, t.remedy())
}

func (t *valueType) encodeText(dst, text []byte) ([]byte, error) {
	t.leaf.Reset(t.Kind)
	if err := plugins.ParseText(&t.leaf, text); err != nil {
		instant, rfcErr := time.Parse(time.RFC3339, string(text))
		if t.Kind != plugins.KindTimestamp || rfcErr != nil || instant.Nanosecond()%1000 != 0 {
			return dst, err
		}
		t.leaf.Reset(t.Kind)
		t.leaf.AppendInt(instant.UnixMicro())
	}
	return t.encode(dst, &t.leaf, 0)
}

func (t *valueType) appendInteger(dst []byte, x int64) []byte {
	return binary.LittleEndian.AppendUint64(dst, uint64(x))[:len(dst)+t.size]
}

// instant reads a datetime in the zone of the column, so that queries show the same clock.
func (t *valueType) instant(micros int64) (_ int64, exists bool) {
	if t.Kind != plugins.KindDatetime || t.zone == time.UTC {
		return micros, true
	}
	clock := time.UnixMicro(micros).UTC()
	local := time.Date(clock.Year(), clock.Month(), clock.Day(), clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), t.zone)
	_, offset := local.Zone()
	return local.UnixMicro(), local.UnixMicro()+int64(offset)*1_000_000 == micros
}

func (t *valueType) appendText(dst, text []byte) (_ []byte, fits bool) {
	switch {
	case t.layout == decimalLayout:
		return t.appendDecimal(dst, text)
	case t.layout == enumLayout:
		number, ok := t.numbers[string(text)]
		return t.appendInteger(dst, number), ok
	case t.layout == uuidLayout:
		var id uuid.UUID
		err := id.UnmarshalText(text)
		id = swapHalves(id)
		return append(dst, id[:]...), err == nil
	case t.layout == addressLayout:
		address, err := netip.ParseAddr(string(text))
		wide := address.As16()
		data := wide[len(wide)-t.size:]
		if t.size == 4 {
			slices.Reverse(data)
		}
		return append(dst, data...), err == nil && address.Zone() == "" && (t.size > 4 || address.Is4())
	case t.size == 0:
		return append(binary.AppendUvarint(dst, uint64(len(text))), text...), true
	}
	padding := t.size - len(text) // it would change bytes
	return append(append(dst, text...), make([]byte, max(padding, 0))...), padding == 0 || padding > 0 && t.Kind != plugins.KindBytes
}

func (t *valueType) appendDecimal(dst, text []byte) (_ []byte, fits bool) {
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	if fraction = bytes.TrimRight(fraction, "0"); len(fraction) > t.Scale || len(bytes.TrimLeft(whole, "-0")) > t.Precision-t.Scale {
		return dst, false
	}
	digits := append(append(make([]byte, 0, 80), whole...), fraction...)
	for range t.Scale - len(fraction) {
		digits = append(digits, '0')
	}
	if t.size <= 8 {
		x, err := strconv.ParseInt(string(digits), 10, 64)
		return t.appendInteger(dst, x), err == nil
	}
	n, ok := new(big.Int).SetString(string(digits), 10)
	if !ok || n.BitLen() > 8*t.size {
		return dst, false
	}
	data := new(big.Int).Mod(n, t.modulus()).FillBytes(make([]byte, t.size))
	readsNegative := !t.isUnsigned && data[0] >= 0x80
	slices.Reverse(data)
	return append(dst, data...), readsNegative == (n.Sign() < 0)
}

func (t *valueType) encodeNested(dst []byte, value gjson.Result) (_ []byte, err error) {
	var members []gjson.Result
	switch {
	case t.layout == arrayLayout && value.IsArray():
		members = value.Array()
	case t.layout == mapLayout && value.IsObject():
		for key, member := range value.ForEach {
			members = append(members, key, member)
		}
	case t.layout == tupleLayout && value.IsArray() && len(value.Array()) == len(t.parts):
		members = value.Array()
	case t.names != nil && value.IsObject():
		fields := map[string]gjson.Result{}
		for key, member := range value.ForEach {
			if fields[key.Str].Exists() {
				return dst, fmt.Errorf("%.60q has the field %q twice", value.Raw, key.Str)
			}
			fields[key.Str] = member
		}
		for _, name := range t.names {
			members = append(members, fields[name])
			delete(fields, name)
		}
		if len(fields) > 0 {
			return dst, fmt.Errorf("%.60q has fields that %s lacks", value.Raw, t.SourceType)
		}
	default:
		return dst, fmt.Errorf("%.60q does not fit %s", value.Raw, t.SourceType)
	}
	if t.layout != tupleLayout {
		dst = binary.AppendUvarint(dst, uint64(len(members)/len(t.parts)))
	}
	for i := 0; i < len(members) && err == nil; i++ {
		switch part, member := t.parts[i%len(t.parts)], members[i]; {
		case member.Type == gjson.Null && part.Nullable:
			dst = append(dst, 1)
		case member.Type == gjson.Null:
			err = errNull
		case member.Type == gjson.String:
			dst, err = part.encodeString(dst, member.Str)
		default:
			dst, err = part.encodeText(dst, []byte(member.Raw))
		}
	}
	return dst, err
}

// protectTexts makes the numbers inside a nested type refuse the strings that they would change, such as "007".
func (t *valueType) protectTexts() (err error) {
	for _, part := range t.parts {
		switch part.Kind {
		case plugins.KindInt64, plugins.KindUint64, plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal:
			text := plugins.Column{Kind: plugins.KindString, KeepsSpelling: true}
			part.fromText, err = plugins.NewConverter(text, part.Column, nil)
		default:
			err = part.protectTexts()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// encodeString appends a string of a nested value.
func (t *valueType) encodeString(dst []byte, text string) ([]byte, error) {
	if t.fromText == nil {
		return t.encodeText(dst, []byte(text))
	}
	t.leaf.Reset(plugins.KindString)
	t.leaf.AppendString(text)
	t.refused.Reset(1)
	t.fromText.Convert(&t.leaf, &t.refused)
	if t.refused.Len() > 0 {
		return dst, errors.New(t.refused.Rows()[0].Cause)
	}
	return t.encode(dst, &t.leaf, 0)
}

// isRespelled reports whether a value may be read back with another text.
func (t *valueType) isRespelled() bool {
	return t.layout >= uuidLayout && t.layout != jsonLayout || t.layout == stringLayout && t.size > 0
}
