package csvreader

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// describe returns the column that the settings mean; position is its place in
// the list.
func describe(c textfile.ColumnSpec, position int) (plugins.Column, error) {
	text := c.Type
	text = cmp.Or(text, "string")
	column, err := plugins.ParseType(text)
	if err != nil {
		return column, err
	}
	column.Name = cmp.Or(c.Name, fmt.Sprintf("c%d", position))
	column.Nullable, column.Constant = true, c.Value
	return column, nil
}

// pattern returns how dates are written in the file; nil for the usual way.
func pattern(c textfile.ColumnSpec) (*textfile.DatePattern, error) {
	if c.Format == "" {
		return nil, nil
	}
	return textfile.NewDatePatternWithNames(c.Format)
}

// field is where the value of one column comes from in the file that is open.
type field struct {
	plugins.Column
	// index is the place in the row; -1 for a constant, and absent for a column that the file lacks.
	index int
	// charset is what the file is saved in.
	charset textfile.Charset
	setup   *plugins.Setup
	// trim says that spaces around the text mean nothing.
	trim bool
	// pattern reads dates and times that are not in the usual form; nil without.
	pattern *textfile.DatePattern
	// speller reads other spellings of values; nil if the job has none for the column.
	speller *textfile.Speller
	// ambiguousMarks has the point if nothing says what 1.200 means in this column, and the comma for 1,200.
	ambiguousMarks string
	// mayMiss allows rows without the field. fallback replaces a missing or NULL field.
	mayMiss  bool
	fallback []byte
}

// bind finds the columns in a file.
func (l *layout) bind(f *file) error {
	c := l.config
	if l.width, l.delimiter = f.width, f.delimiter; l.width == 0 && c.everything() {
		l.width = len(l.columns)
	}
	if l.header = nil; c.isNative() && strings.Join(f.header, "") != "" {
		l.header = f.header
	}
	var places []int
	var err error
	names, hint := newHeader(f.header), remedy.None
	if c.found != nil && c.everything() {
		if c.found.MatchesSnakeCase {
			names = newHeader(c.found.respell(f.header))
		}
		places, l.unused, err = c.found.places(names, l.width, c.joinsByName())
	} else {
		places = make([]int, len(l.columns))
		for i := 0; i < len(places) && err == nil; i++ {
			places[i], err = c.place(i, l.columns[i], names)
		}
		if err == nil && names != nil && c.everything() && c.isNative() {
			err = refuseUnread(names, places)
		}
	}
	if err != nil && c.everything() && c.isNative() && !c.joinsByName() {
		hint = l.hintForOtherHeader(names)
	}
	if err == nil {
		l.fields, err = f.fields(c, l.setup, l.columns, places)
	}
	if err != nil {
		return filesource.Fatal(plugins.ReasonSchema, "open "+f.name(), hint, err)
	}
	return checkJoined(f, places)
}

// fields returns the fields of columns that are at these places.
func (f *file) fields(c *Config, setup *plugins.Setup, columns []plugins.Column, places []int) (_ []field, err error) {
	fields := make([]field, len(columns))
	for i, column := range columns {
		kind := column.Typed().Kind
		trim := kind != plugins.KindString && kind != plugins.KindBytes && kind != plugins.KindJSON
		fields[i] = field{Column: column, index: places[i], trim: trim, charset: f.charset, setup: setup,
			speller: c.Spelling.For(column, !c.everything() && c.Column[i].Format != "")}
		refusesPoints := (kind == plugins.KindInt64 || kind == plugins.KindUint64) && fields[i].speller == nil
		if c.found != nil && textfile.IsNumeric(kind) && !refusesPoints {
			fields[i].ambiguousMarks = c.found.AmbiguousMarks[i]
		}
		if c.Fallback != nil {
			fields[i].fallback = []byte(*c.Fallback)
		}
		if places[i] == absent {
			if value, isNull, ok := filesource.Partition(f.path, column.Name); ok && !isNull && !strings.Contains(column.Name, "/") {
				fields[i].Constant = &value
			}
		}
		if c.everything() {
			continue
		}
		if part := c.Column[i].Part(); part != "" {
			value, _, _ := filesource.Partition(f.path, part)
			fields[i].Constant = &value
		}
		if fields[i].mayMiss = c.isFlinkX; c.isFlinkX && c.Column[i].Value != nil {
			fields[i].fallback = []byte(*c.Column[i].Value)
		}
		if textfile.IsDated(column.Kind) {
			if fields[i].pattern, err = pattern(c.Column[i]); err != nil {
				return nil, err
			}
		}
	}
	return fields, nil
}

// place returns the field index of column i: from the job, from the header, or i. If all columns
// are read, duplicate names are matched in order.
func (c *Config) place(i int, column plugins.Column, names *header) (int, error) {
	if !c.everything() {
		switch {
		case column.Constant != nil, c.Column[i].Part() != "":
			return -1, nil
		case c.Column[i].Index >= 0:
			return c.Column[i].Index, nil
		case c.Column[i].Name == "":
			return i, nil
		}
	}
	if names == nil || !c.isOlder && (c.isFlinkX || c.isDataX && c.everything()) { // only Addax looks for names
		return i, nil
	}
	places := names.places(column.Name)
	if c.everything() {
		places = places[min(names.taken[column.Name], len(places)):]
		names.taken[column.Name]++
	} else if len(places) > 1 {
		return 0, fmt.Errorf("column %q is there %d times (%s): give its index", column.Name, len(places), names)
	}
	if len(places) == 0 && c.joinsByName() {
		return absent, nil
	}
	if len(places) == 0 {
		return 0, fmt.Errorf("no column %q in the header (%s)%s", column.Name, names, names.hint())
	}
	return places[0], nil
}

// refuseAmbiguous refuses a text such as 1.200 in a column of numbers, unless its meaning is known.
func (f *field) refuseAmbiguous(row [][]byte) *plugins.RowError {
	if f.ambiguousMarks == "" || f.index < 0 || f.index >= len(row) {
		return nil
	}
	mark := infer.AmbiguousMark(row[f.index])
	if strings.IndexByte(f.ambiguousMarks, mark) < 0 || f.speller != nil && f.speller.IsNull(row[f.index]) {
		return nil
	}
	return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion,
		Cause: fmt.Sprintf(`%.60q may be a fraction or more than a thousand: set decimalSeparator or thousandsSeparator to "%c"`, row[f.index], mark)}
}

// append appends the row's value, as text, to the column's vector.
func (f *field) append(v *plugins.Vector, row [][]byte) *plugins.RowError {
	if f.index < 0 && f.Constant == nil {
		v.AppendNull()
		return nil
	}
	if f.index < 0 {
		v.AppendString(*f.Constant)
		return nil
	}
	var text []byte
	if f.index < len(row) {
		text = row[f.index]
	} else if !f.mayMiss {
		return &plugins.RowError{Column: f.Name, Code: plugins.RowFormat,
			Cause: fmt.Sprintf("the row has %d fields, the column is number %d", len(row), f.index+1)}
	}
	if f.speller != nil {
		var e *plugins.RowError
		if text, e = f.speller.Respell(text); e != nil {
			return e
		}
	}
	if text == nil {
		text = f.fallback
	}
	if text == nil {
		v.AppendNull()
		return nil
	}
	if f.trim {
		if text = trim(text); len(text) == 0 { // no number or time, quoted or not
			v.AppendNull()
			return nil
		}
	}
	if f.pattern != nil && len(text) > 0 {
		var ok bool
		if v.Data, ok = f.pattern.Append(v.Data, text, false); !ok {
			return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion, Cause: fmt.Sprintf("%.60q does not match the format", text)}
		}
		v.EndValue()
		return nil
	}
	if f.Kind == plugins.KindBytes {
		return f.appendBytes(v, text)
	}
	if (!f.trim || f.ReadAs != nil) && !plugins.ValidUTF8(text) {
		return &plugins.RowError{Column: f.Name, Code: plugins.RowEncoding, Cause: textfile.NotIn(f.setup, f.charset, text)}
	}
	v.AppendBytes(text)
	return nil
}

// appendBytes decodes base64, or PostgreSQL's \x00ff. Bytes are only inferred from that, because many words are base64.
func (f *field) appendBytes(v *plugins.Vector, text []byte) *plugins.RowError {
	decode, form := base64.StdEncoding.AppendDecode, "no base64"
	digits, isHex := bytes.CutPrefix(trim(text), []byte(`\x`))
	if isHex || f.IsInferred {
		decode, form = hex.AppendDecode, `not like \x00ff`
	} else {
		digits = text
	}
	data, err := decode(v.Data, digits)
	if err != nil || f.IsInferred && !isHex && len(digits) > 0 {
		return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion, Cause: fmt.Sprintf("%.60q is %s", text, form)}
	}
	v.Data = data
	v.EndValue()
	return nil
}

func trim(text []byte) []byte {
	for len(text) > 0 && (text[0] == ' ' || text[0] == '\t') {
		text = text[1:]
	}
	for len(text) > 0 && (text[len(text)-1] == ' ' || text[len(text)-1] == '\t') {
		text = text[:len(text)-1]
	}
	return text
}
