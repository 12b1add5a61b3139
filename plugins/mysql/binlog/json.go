package binlog

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// The types of MySQL's binary JSON (json_binary.h). A large object or array has numbers of 4 bytes, a small one of 2.
const (
	jsonSmallObject = iota
	jsonLargeObject
	jsonSmallArray
	jsonLargeArray
	jsonLiteral
	jsonInt16
	jsonUint16
	jsonInt32
	jsonUint32
	jsonInt64
	jsonUint64
	jsonDouble
	jsonString
	jsonOpaque = 15
)

// jsonPrinter writes binary JSON as the server does.
type jsonPrinter struct {
	decoder *Rewriter
	text    []byte
	err     error
}

func (d *Rewriter) rewriteJSON(dst, value []byte) ([]byte, error) {
	if len(value) == 0 {
		return append(dst, "null"...), nil
	}
	j := jsonPrinter{decoder: d, text: dst}
	j.value(value[0], value[1:])
	return j.text, j.err
}

// part returns a part of p; nothing if p lacks it.
func (j *jsonPrinter) part(p []byte, offset, length int) []byte {
	if offset < 0 || length < 0 || length > len(p)-offset {
		j.err = cdc.ErrIncomplete
		return nil
	}
	return p[offset : offset+length]
}

func (j *jsonPrinter) number(p []byte, offset, length int) int {
	return int(littleEndian(j.part(p, offset, length)))
}

// counted returns the bytes that follow their length.
func (j *jsonPrinter) counted(p []byte) []byte {
	length, n := binary.Uvarint(p)
	return j.part(p, n, int(length))
}

func (j *jsonPrinter) value(kind byte, p []byte) {
	switch kind {
	case jsonSmallObject, jsonSmallArray:
		j.members(p, kind == jsonSmallObject, 2)
	case jsonLargeObject, jsonLargeArray:
		j.members(p, kind == jsonLargeObject, 4)
	case jsonLiteral:
		j.text = append(j.text, []string{"null", "true", "false"}[j.number(p, 0, 1)%3]...)
	case jsonInt16, jsonInt32, jsonInt64:
		size := 2 << ((kind - jsonInt16) / 2)
		j.text = strconv.AppendInt(j.text, int64(j.number(p, 0, size))<<(64-8*size)>>(64-8*size), 10)
	case jsonUint16, jsonUint32, jsonUint64:
		j.text = strconv.AppendUint(j.text, littleEndian(j.part(p, 0, 2<<((kind-jsonUint16)/2))), 10)
	case jsonDouble:
		j.double(math.Float64frombits(littleEndian(j.part(p, 0, 8))))
	case jsonString:
		j.quote(j.counted(p))
	case jsonOpaque:
		j.opaque(j.number(p, 0, 1), j.counted(j.part(p, 1, len(p)-1)))
	default:
		j.err = cdc.ErrIncomplete
	}
}

// members prints an object or an array, whose numbers have size bytes. A value that fits stands in the place of its offset.
//
//	| count | bytes | for each key: offset, length of 2 | for each value: type, offset | keys | values |
func (j *jsonPrinter) members(p []byte, isObject bool, size int) {
	count, brackets := j.number(p, 0, size), pick.If(isObject, "{}", "[]")
	key, entry := 2*size, 2*size+pick.If(isObject, count*(size+2), 0)
	j.text = append(j.text, brackets[0])
	for i := 0; i < count && j.err == nil; i, key, entry = i+1, key+size+2, entry+size+1 {
		if i > 0 {
			j.text = append(j.text, ", "...)
		}
		if isObject {
			j.quote(j.part(p, j.number(p, key, size), j.number(p, key+size, 2)))
			j.text = append(j.text, ": "...)
		}
		kind, offset := j.number(p, entry, 1), entry+1
		if kind < jsonLiteral || kind > pick.If(size == 2, jsonUint16, jsonUint32) {
			offset = max(j.number(p, entry+1, size), offset) // so that no value contains itself
		}
		j.value(byte(kind), j.part(p, offset, len(p)-offset))
	}
	j.text = append(j.text, brackets[1])
}

func (j *jsonPrinter) quote(text []byte) {
	j.text = append(j.text, '"')
	for _, c := range text {
		if c >= ' ' && c != '"' && c != '\\' {
			j.text = append(j.text, c)
		} else if i := strings.IndexByte("\"\\\b\f\n\r\t", c); i >= 0 {
			j.text = append(j.text, '\\', `"\bfnrt`[i])
		} else {
			j.text = fmt.Appendf(j.text, `\u%04x`, c)
		}
	}
	j.text = append(j.text, '"')
}

// double asks the server for the forms that depend on its version: exponents, and the end of a whole number.
func (j *jsonPrinter) double(f float64) {
	ask := func(f float64) string {
		text, err := j.decoder.askOnce("CAST(" + strconv.FormatFloat(f, 'e', -1, 64) + " AS JSON)")
		j.err = cmp.Or(j.err, err)
		return text
	}
	if size := math.Abs(f); size < 1e-4 || size >= 1e14 {
		j.text = append(j.text, ask(f)...)
	} else if j.text = strconv.AppendFloat(j.text, f, 'f', -1, 64); f == math.Trunc(f) {
		j.text = append(j.text, strings.TrimPrefix(ask(1), "1")...)
	}
}

// base64Line is the number of bytes after which the server breaks the line.
const base64Line = 57

// opaque prints a value that has a type of SQL.
func (j *jsonPrinter) opaque(typ int, p []byte) {
	signed := int64(littleEndian(p[:min(len(p), 8)]))
	n := uint64(max(signed, -signed))
	t := unpackDatetime(n>>24, int(n&(1<<24-1)))
	switch typ {
	case wire.TypeNewDecimal:
		precision, scale := j.number(p, 0, 1), j.number(p, 1, 1)
		if digits := j.part(p, 2, decimalBytes(precision-scale)+decimalBytes(scale)); len(digits) > 0 && precision >= scale {
			j.text = appendPackedDecimal(j.text, digits, precision, scale)
		} else {
			j.err = cdc.ErrIncomplete
		}
	case wire.TypeDate, wire.TypeDatetime, wire.TypeTimestamp:
		j.quote(t.AppendText(nil, byte(typ), 6))
	case wire.TypeTime:
		j.text = fmt.Appendf(j.text, `"%s%02d:%02d:%02d.%06d"`, pick.If(signed < 0, "-", ""), n>>36, t.Minute, t.Second, t.Micros)
	default:
		if j.text = fmt.Appendf(j.text, `"base64:type%d:%s"`, typ, base64.StdEncoding.EncodeToString(p)); len(p) > base64Line || typ == wire.TypeVarString {
			j.err = cdc.ErrIncomplete
		}
	}
}
