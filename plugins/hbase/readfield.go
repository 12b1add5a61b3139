package hbase

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// readField says where the values of a reader's column come from and how they are decoded. A field without a cell and
// without a constant is the row key.
type readField struct {
	column   plugins.Column
	cell     hbaseclient.Column
	constant []byte

	binary      bool
	escaped     bool // the type binary_string
	emptyIsNull bool
	charset     textfile.Charset
	pattern     *textfile.DatePattern // nil for dates in the usual form
	item        *readField            // of the cells, if the field is the JSON object of a family
}

func (f *readField) isRowKey() bool { return f.cell == "" && f.constant == nil }

// decoded returns the column that decode delivers. A converter then converts it to f.column.
func (f *readField) decoded() plugins.Column {
	c := plugins.Column{Name: f.column.Name, Kind: plugins.KindString, Nullable: f.column.Nullable}
	if f.binary || f.column.Kind == plugins.KindBytes {
		c.Kind = f.column.Kind
	}
	if c.Kind == plugins.KindTimestamp {
		c.Scale = 3
	}
	return c
}

// decode appends a value to v, or says why the row is refused. raw is nil if the row has no such cell.
func (f *readField) decode(v *plugins.Vector, raw []byte) *plugins.RowError {
	switch {
	case raw == nil, len(raw) == 0 && f.emptyIsNull:
		v.AppendNull()
	case f.binary:
		if err := decodeBinary(v, &f.column, raw); err != nil {
			return f.refusal(plugins.RowConversion, "%v", err)
		}
	case f.column.Kind == plugins.KindBytes:
		v.AppendBytes(raw)
	case f.escaped:
		v.Data = appendEscaped(v.Data, raw)
		v.EndValue()
	default:
		return f.decodeText(v, raw)
	}
	return nil
}

func (f *readField) decodeText(v *plugins.Vector, raw []byte) *plugins.RowError {
	text, ok := f.charset.Decode(raw)
	switch {
	case f.column.Kind != plugins.KindString && (!ok || bytes.HasPrefix(raw, []byte{0})):
		return f.refusal(plugins.RowConversion, `%.60q is not text: set "binary": true if it is a binary %s`, raw, f.column.SourceType)
	case !ok:
		return f.refusal(plugins.RowEncoding, "%.60q is not %s: set encoding, or use the type bytes; binary_string makes a text with \\xNN", raw, f.charset)
	case f.pattern == nil:
		v.AppendBytes(text)
		return nil
	}
	if v.Data, ok = f.pattern.Append(v.Data, text, false); !ok {
		return f.refusal(plugins.RowConversion, "%.60q does not match the format", text)
	}
	v.EndValue()
	return nil
}

func (f *readField) refusal(code plugins.RowCode, format string, args ...any) *plugins.RowError {
	return &plugins.RowError{Column: f.column.Name, Code: code, Cause: fmt.Sprintf(format, args...)}
}

// checkConstant returns an error if the constant would make every row dirty.
func (f *readField) checkConstant() error {
	var v plugins.Vector
	v.Reset(f.decoded().Kind)
	if refusal := f.decode(&v, f.constant); refusal != nil {
		return errors.New(refusal.Cause)
	}
	converter, err := plugins.NewConverter(f.decoded(), f.column, nil)
	if err != nil {
		return err
	}
	var refused plugins.Refusals
	refused.Reset(1)
	if converter.Convert(&v, &refused); refused.Len() > 0 {
		return errors.New(refused.Rows()[0].Cause)
	}
	return nil
}
