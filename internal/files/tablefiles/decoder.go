package tablefiles

import (
	"bytes"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/serde"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// layout maps the fields of lines to the job's columns.
type layout struct {
	place   *Place
	dialect plugins.Dialect
	// setup words the hints of dirty rows.
	setup plugins.Setup
	// ownFiles: weft wrote the files, so a byte order mark is part of the first value.
	ownFiles bool
	// quote is the one that the writer has used in its own files; 0 for none.
	quote byte
	// isArray: the writer has made a JSON array of each of its own files.
	isArray bool
	// hasQuotes: fields may be quoted, as in DataX.
	hasQuotes   bool
	maxRowBytes int
	// headerLines and footerLines are how many lines at the start and the end of a file are not rows.
	headerLines, footerLines int
	spelling                 textfile.Spelling
	// onUTF8 is textfile.Options.OnUTF8.
	onUTF8 func(error) error
	// shortIsNull reads missing fields as NULL and an empty line as a row, as Hive does.
	shortIsNull bool

	// rows cuts lines into fields; nil if the decoder of the text has done it.
	rows serde.RowFormat

	fields []boundField
	// most is the most fields that a line may have; 0 for any number.
	most int
	// needed is the fewest fields that a line may have.
	needed int
}

// boundField is a field of the open file. Constants and partition values are fixed.
type boundField struct {
	field
	fixed bool
	value []byte // nil is NULL
	// charset is what the open file is saved in.
	charset textfile.Charset
	setup   *plugins.Setup
	// speller reads other spellings of values; nil if the job has none for the column.
	speller *textfile.Speller
}

// decoder returns a decoder of the fields.
func (l *layout) decoder(fields []field, zone *time.Location) (fileformat.Decoder, error) {
	texts := make([]plugins.Column, len(fields))
	columns := make([]plugins.Column, len(fields))
	l.fields = make([]boundField, len(fields))
	for i, f := range fields {
		l.fields[i].field = f
		if f.constant == nil && f.part == "" {
			l.needed = max(l.needed, f.index+1)
			l.fields[i].speller = l.spelling.For(f.Column, f.pattern != nil)
		}
		texts[i] = plugins.Column{Name: f.Name, Kind: rawKind(f.Kind), Nullable: true}
		columns[i] = f.Column
	}
	if err := l.bindRows(); err != nil {
		return nil, err
	}
	d, err := textfile.NewBatchDecoder(l, texts, columns, zone)
	if err != nil {
		return nil, err
	}
	if l.place.isSequence() {
		return d.OfSequenceFiles(), nil
	}
	return d, nil
}

// rawKind returns the kind of a field before conversion. All fields are text, except bytes, which
// are decoded from base64 at once.
func rawKind(kind plugins.Kind) plugins.Kind {
	if kind == plugins.KindBytes {
		return kind
	}
	return plugins.KindString
}

// format returns the text format that the job's dialect means. DataX reads files on HDFS
// like all others: spaces around fields do not count, and fields may be quoted.
func (l *layout) format() textfile.Format {
	f := l.place.format()
	f.Quote = l.quote
	if l.dialect == plugins.DialectDataX && !l.ownFiles {
		f.Loose = true
		if l.hasQuotes {
			f.LineQuote = '"'
		}
		if l.hasQuotes && l.place.isCSV && f.Escape == 0 && l.place.RowFormat == "" {
			f.Quote = '"'
		}
	}
	return f
}

// Traits implements textfile.Layout.
func (l *layout) Traits() fileformat.Traits {
	t := l.format().Traits()
	t.Splittable = t.Splittable && !l.isArray
	return t
}

// Options implements textfile.Layout.
func (l *layout) Options(p fileformat.Piece) (textfile.Options, error) {
	return textfile.Options{Name: p.Path, Codec: textfile.Codec(p.Codec), Charset: l.place.charset, Own: l.ownFiles, Lines: !l.isArray,
		UnwrapsList: l.isArray, HeaderLines: l.headerLines, FooterLines: l.footerLines, OnUTF8: l.onUTF8}, nil
}

// Begin implements textfile.Layout. It sets the values that the file's path decides.
func (l *layout) Begin(text *textfile.Text, p fileformat.Piece) (*textfile.Decoder, error) {
	for i := range l.fields {
		f := &l.fields[i]
		f.charset, f.setup = text.Charset, &l.setup
		switch {
		case f.constant != nil:
			f.fixed, f.value = true, []byte(*f.constant)
		case f.part != "":
			value, null, ok := filesource.Partition(p.Path, f.part)
			f.fixed, f.value = true, []byte(value)
			if null || !ok {
				f.value = nil
			}
		}
	}
	return textfile.NewDecoder(text, l.format(), text.Start(), l.maxRowBytes), nil
}

// IsBlank implements textfile.Layout.
func (l *layout) IsBlank(row textfile.Row) bool {
	return len(row.Fields) == 1 && (l.needed > 1 && !l.shortIsNull || l.place.RowFormat == rowsJSON) && len(bytes.TrimSpace(row.Raw)) == 0
}

// Plain implements textfile.Layout.
func (l *layout) Plain() *textfile.PlainLayout {
	plain := &textfile.PlainLayout{MinFields: l.needed, MaxFields: l.most}
	for _, f := range l.fields {
		if l.rows != nil || f.pattern != nil || f.speller != nil || f.Kind == plugins.KindBytes {
			return nil
		}
		column := textfile.PlainColumn{Field: f.index, IsText: f.Kind == plugins.KindString}
		if f.fixed {
			column.Constant = new(plugins.Vector)
			column.Constant.Reset(plugins.KindString)
			if f.value == nil {
				column.Constant.AppendNull()
			} else if f.append(column.Constant, f.value) != nil {
				return nil
			}
		}
		plain.Columns = append(plain.Columns, column)
	}
	return plain
}

// Append implements textfile.Layout.
func (l *layout) Append(b *plugins.Batch, row textfile.Row) *plugins.RowError {
	var broken *plugins.RowError
	if row.Fields, broken = l.fieldsOf(row); broken != nil {
		return broken
	}
	if l.most > 0 && len(row.Fields) > l.most {
		return &plugins.RowError{Code: plugins.RowFormat,
			Cause: fmt.Sprintf("the line has %d fields instead of %d", len(row.Fields), l.most)}
	}
	for i := range l.fields {
		f := &l.fields[i]
		v := &b.Columns[i]
		var text []byte
		switch {
		case f.fixed:
			text = f.value
		case f.index >= len(row.Fields) && l.shortIsNull: // the line is older than the table's column
		case f.index >= len(row.Fields):
			return &plugins.RowError{Column: f.Name, Code: plugins.RowFormat,
				Cause: fmt.Sprintf("the line has %d fields, the column is number %d", len(row.Fields), f.index+1)}
		default:
			text = row.Fields[f.index]
		}
		if f.speller != nil {
			if text, broken = f.speller.Respell(text); broken != nil {
				return broken
			}
		}
		if text == nil {
			v.AppendNull()
			continue
		}
		if e := f.append(v, text); e != nil {
			return e
		}
	}
	return nil
}

// append appends one text. Numbers and times are trimmed, and are NULL if empty, as in Hive. A text
// column with a pattern gets dates in the form yyyy-MM-dd HH:mm:ss.
func (f *boundField) append(v *plugins.Vector, text []byte) *plugins.RowError {
	if f.pattern != nil && len(text) > 0 && !f.fixed {
		var ok bool
		if v.Data, ok = f.pattern.Append(v.Data, bytes.TrimSpace(text), f.Kind == plugins.KindString && f.ReadAs == nil); !ok {
			return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion, Cause: fmt.Sprintf("%.60q does not match the format", text)}
		}
		v.EndValue()
		return nil
	}
	switch f.Kind {
	case plugins.KindString:
		if !plugins.ValidUTF8(text) {
			return &plugins.RowError{Column: f.Name, Code: plugins.RowEncoding, Cause: textfile.NotIn(f.setup, f.charset, text)}
		}
	case plugins.KindBytes:
		if err := hivetype.ParseBinary(v, text); err != nil {
			return &plugins.RowError{Column: f.Name, Code: plugins.RowConversion, Cause: err.Error()}
		}
		return nil
	default:
		if text = bytes.TrimSpace(text); len(text) == 0 {
			v.AppendNull()
			return nil
		}
	}
	v.AppendBytes(text)
	return nil
}
