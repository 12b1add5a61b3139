package hivetype

import (
	"bytes"
	"encoding/hex"
	"math"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// SpellArrays changes the lists of a column into the texts that PostgreSQL prints for such arrays in the zone UTC. ListIn
// must describe the column.
func SpellArrays(lists *plugins.Vector, c plugins.Column) error {
	values, err := ValuesOf(c)
	if err != nil {
		return err
	}
	appender := NewAppender(values)
	var texts plugins.Vector
	texts.Reset(plugins.KindString)
	for row := range lists.Len() {
		if lists.IsNull(row) {
			texts.AppendNull()
			continue
		}
		if err := appender.Load(lists.Bytes(row)); err != nil {
			return err
		}
		texts.Data = appender.appendArray(texts.Data)
		texts.EndValue()
	}
	*lists = texts
	return nil
}

// appendArray appends the next value, which is an array or an element.
func (a *Appender) appendArray(dst []byte) []byte {
	v, i := a.values, a.next
	a.next++
	isElement := v.Type.Nesting == Primitive
	switch {
	case isElement && v.Leaf.IsNull(i), !isElement && v.Lengths[i] == Null:
		return append(dst, "NULL"...)
	case isElement:
		return appendQuotedElement(dst, elementText(&v.Leaf, i, v.Type.Value))
	}
	dst = append(dst, '{')
	for n := range v.Lengths[i] {
		if n > 0 {
			dst = append(dst, ',')
		}
		dst = a.parts[0].appendArray(dst)
	}
	return append(dst, '}')
}

// elementText returns the text that PostgreSQL prints for a value that is not NULL.
func elementText(v *plugins.Vector, i int, c plugins.Column) []byte {
	text := plugins.AppendText(nil, v, i, 6)
	switch v.Kind {
	case plugins.KindBool:
		return text[:1]
	case plugins.KindBytes:
		return hex.AppendEncode([]byte(`\x`), v.Bytes(i))
	case plugins.KindFloat32, plugins.KindFloat64:
		bits, plainBelow := 64, 1e15
		if v.Kind == plugins.KindFloat32 {
			bits, plainBelow = 32, 1e6
		}
		if size := math.Abs(v.Floats[i]); size > 0 && size < 1e-4 || size >= plainBelow && !math.IsInf(size, 0) {
			return strconv.AppendFloat(nil, v.Floats[i], 'e', -1, bits)
		}
	case plugins.KindDecimal:
		if c.Precision == elementPrecision && c.Scale == elementScale { // the source has declared no digits
			return withoutLastZeros(text)
		}
	case plugins.KindTime, plugins.KindDatetime:
		return withoutLastZeros(text)
	case plugins.KindTimestamp:
		return append(withoutLastZeros(text), "+00"...)
	}
	return text
}

// withoutLastZeros shortens the fraction with which a text ends.
func withoutLastZeros(text []byte) []byte {
	if !bytes.ContainsRune(text, '.') {
		return text
	}
	return bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
}

// appendQuotedElement adds quotes only where the text needs them.
func appendQuotedElement(dst, text []byte) []byte {
	if len(text) > 0 && !bytes.EqualFold(text, []byte("NULL")) && !bytes.ContainsAny(text, "{},\"\\ \t\n\r\v\f") {
		return append(dst, text...)
	}
	dst = append(dst, '"')
	for _, char := range text {
		if char == '"' || char == '\\' {
			dst = append(dst, '\\')
		}
		dst = append(dst, char)
	}
	return append(dst, '"')
}
