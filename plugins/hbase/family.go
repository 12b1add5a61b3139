package hbase

import (
	"encoding/base64"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// The column family:* is a JSON object with a member for each cell of the family. Bytes are in base64.
const (
	textFamily  = "map<string,string>"
	bytesFamily = "map<string,binary>"
)

// parseColumn reads family:qualifier or family:*. With escapes, \xNN in a qualifier is a byte.
func parseColumn(text string, escapes bool) (hbaseclient.Column, error) {
	column, err := hbaseclient.ParseColumn(text)
	switch {
	case err != nil:
		return "", fmt.Errorf("%w, or family:* for all its cells", err)
	case column.Qualifier() == "*":
		return column.WholeFamily(), nil
	case escapes:
		return column.With(parseQualifier(column.Qualifier())), nil
	}
	return column, nil
}

// parseQualifier reads what qualifierText writes. A text with a \x that is no byte stands for itself.
func parseQualifier(text string) string {
	if raw, err := unescape(text); err == nil {
		return string(raw)
	}
	return text
}

// qualifierText keeps printable characters, and writes other bytes as \xNN.
func qualifierText(qualifier string) string {
	if qualifier == "*" {
		return `\x2A`
	}
	var text []byte
	for qualifier != "" {
		r, size := utf8.DecodeRuneInString(qualifier)
		if r != utf8.RuneError && r != '\\' && unicode.IsPrint(r) {
			text = append(text, qualifier[:size]...)
		} else {
			text = appendEscaped(text, []byte(qualifier[:size]))
		}
		qualifier = qualifier[size:]
	}
	return string(text)
}

// asFamily turns a field that describes the values of a family into the field of their JSON object.
func (f *readField) asFamily() error {
	item := *f
	f.item = &item
	f.column = plugins.Column{Name: item.column.Name, Kind: plugins.KindJSON, Nested: textFamily, Nullable: true}
	switch item.column.Kind {
	case plugins.KindBytes:
		f.column.Nested = bytesFamily
	case plugins.KindString:
	default:
		return fmt.Errorf("%s takes the type string, bytes or binary_string; for other types use the mode %s with maxVersion 1", f.cell, modeVersions)
	}
	f.column.SourceType = f.column.Nested
	return nil
}

// decodeFamily appends the cells of the field's family to v. scratch is overwritten.
func (f *readField) decodeFamily(v, scratch *plugins.Vector, cells []hbaseclient.Cell) *plugins.RowError {
	family, object := f.cell.Family(), []byte(nil)
	for _, cell := range cells {
		column := hbaseclient.Column(cell.Column)
		if column.Family() != family {
			continue
		}
		scratch.Reset(f.item.decoded().Kind)
		if refusal := f.item.decode(scratch, cell.Value); refusal != nil {
			return refusal
		}
		object = append(appendJSONString(append(object, ','), qualifierText(column.Qualifier())), ':')
		if scratch.IsNull(0) {
			object = append(object, "null"...)
		} else if scratch.Kind == plugins.KindBytes {
			object = append(base64.StdEncoding.AppendEncode(append(object, '"'), scratch.Bytes(0)), '"')
		} else {
			object = appendJSONString(object, string(scratch.Bytes(0)))
		}
	}
	if object == nil {
		v.AppendNull()
		return nil
	}
	object[0] = '{'
	v.AppendBytes(append(object, '}'))
	return nil
}

// appendJSONString quotes a text as encoding/json does, but leaves <, > and &. The result is a part of a row's value, so a
// target that has it as a text would differ after any other spelling.
func appendJSONString(dst []byte, text string) []byte {
	quoted, _ := jsonv2.Marshal(text, jsontext.EscapeForJS(true), jsontext.AllowInvalidUTF8(true)) // every string can be encoded
	return append(dst, quoted...)
}

// familyField returns the field that writes a JSON object as the cells of a family.
func (l *layout) familyField(spec WriterColumn) (*writeField, error) {
	from, err := l.sourceAt(*spec.Index)
	if err != nil {
		return nil, err
	}
	f := &writeField{source: *spec.Index, column: plugins.Column{Kind: plugins.KindJSON, Nullable: true}, base64: from.Nested == bytesFamily}
	if spec.Type != "" {
		item, _ := l.config.parseType(spec.Type) // Validate has checked it
		if f.base64 = item.Kind == plugins.KindBytes; !f.base64 && item.Kind != plugins.KindString {
			return nil, fmt.Errorf("column %s takes the type string or bytes", spec.Name)
		}
	}
	return f, nil
}

// rowCell is a cell of the row that is being written.
type rowCell struct {
	column hbaseclient.Column
	value  []byte
}

// appendFamily appends a cell for each member of a JSON object. Values that are no strings keep their JSON text.
func (l *layout) appendFamily(cells []rowCell, f *writeField, text []byte) (_ []rowCell, err error) {
	object := gjson.ParseBytes(text)
	if !object.IsObject() && object.Type != gjson.Null {
		return cells, errors.New("the cells of a family must be a JSON object")
	}
	for key, value := range object.ForEach {
		var raw []byte
		switch {
		case value.Type == gjson.Null && (l.config.NullMode == nullSkip || !object.IsObject()):
			continue
		case value.Type == gjson.Null:
		case f.base64:
			raw, err = base64.StdEncoding.DecodeString(value.String())
		case value.Type == gjson.String:
			raw, err = l.config.charset.Append(nil, []byte(value.Str))
		default:
			raw, err = l.config.charset.Append(nil, []byte(value.Raw))
		}
		if err != nil {
			return cells, fmt.Errorf("member %.60q: %w", key.Str, err)
		}
		cells = append(cells, rowCell{f.cell.With(parseQualifier(key.Str)), raw})
	}
	return cells, nil
}
