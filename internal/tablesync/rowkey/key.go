package rowkey

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Key says which columns of a batch identify a row.
type Key []KeyColumn

// KeyColumn is the index of a column in a batch, and the digits of its fractional seconds.
type KeyColumn struct{ Index, Scale int }

// Append appends the key of a row. Each value is its length plus one as a varint, and its text; NULL is a 0. Bytes are
// hexadecimal, and booleans 0 or 1.
func (k Key) Append(dst []byte, b *plugins.Batch, row int) []byte {
	for _, c := range k {
		v, start := &b.Columns[c.Index], len(dst)
		dst = append(dst, 0)
		if v.IsNull(row) {
			continue
		}
		dst = appendValue(dst, v, row, c.Scale)
		if length := len(dst) - start; length < 0x80 {
			dst[start] = byte(length)
		} else {
			text := string(dst[start+1:])
			dst = append(binary.AppendUvarint(dst[:start], uint64(length)), text...)
		}
	}
	return dst
}

func appendValue(dst []byte, v *plugins.Vector, row, scale int) []byte {
	if v.Text {
		parsed := new(plugins.Vector)
		parsed.Reset(v.Kind)
		if plugins.ParseText(parsed, v.Bytes(row)) != nil {
			return append(dst, v.Bytes(row)...)
		}
		v, row = parsed, 0
	}
	switch v.Kind {
	case plugins.KindInt64:
		return strconv.AppendInt(dst, v.Ints[row], 10)
	case plugins.KindBytes:
		return hex.AppendEncode(dst, v.Bytes(row))
	case plugins.KindBool:
		return append(dst, '0'+byte(v.Ints[row]))
	}
	return special.AppendText(dst, v, row, scale)
}

// Values returns the texts of a key that Append has made; nil for NULL.
func Values(key string) (values []*string) {
	for rest := []byte(key); len(rest) > 0; {
		length, n := binary.Uvarint(rest)
		rest = rest[n:]
		if length == 0 {
			values = append(values, nil)
			continue
		}
		values, rest = append(values, new(string(rest[:length-1]))), rest[length-1:]
	}
	return values
}

// AppendRow adds the values of a key to a batch that has exactly its columns. After an error the batch is damaged.
func AppendRow(b *plugins.Batch, key string) (err error) {
	values := Values(key)
	if len(values) != len(b.Columns) {
		return errors.New("the key has another number of columns")
	}
	for i, value := range values {
		switch v := &b.Columns[i]; {
		case value == nil:
			v.AppendNull()
		case v.Kind == plugins.KindBytes:
			v.Data, err = hex.AppendDecode(v.Data, []byte(*value))
			v.EndValue()
		default:
			err = plugins.ParseText(v, []byte(*value))
		}
		if err != nil {
			return err
		}
	}
	b.EndRow(len(key))
	return nil
}

// JoinKey returns the key whose Values are the given texts.
func JoinKey(values ...string) (key []byte) {
	for _, value := range values {
		key = append(binary.AppendUvarint(key, uint64(len(value)+1)), value...)
	}
	return key
}

// IsKey reports whether Values can read a text.
func IsKey(text string) bool {
	for rest := []byte(text); len(rest) > 0; {
		length, n := binary.Uvarint(rest)
		size := max(length, 1) - 1
		if n <= 0 || size > uint64(len(rest)-n) {
			return false
		}
		rest = rest[n+int(size):]
	}
	return true
}
