package hive

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/serde"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// lines finds the texts of columns in the lines of text files and SequenceFiles, as the SerDe of a partition does.
type lines struct {
	layout
	text        textfile.Format
	charset     textfile.Charset
	maxRowBytes int
	// split cuts a line into fields; nil if the decoder of the text does it.
	split  func(line []byte) ([][]byte, *plugins.RowError)
	fields []lineField
	rules  *hivetype.Rules
}

var _ textfile.Layout = (*lines)(nil)

// lineField is where a column stands in a line.
type lineField struct {
	at int
	// stored is the type as which the text is parsed.
	stored plugins.Column
	// isStrict says that weft's own rules parse it.
	isStrict bool
}

// lineDecoder returns the decoder of lines and the columns that it reads.
func (r *reader) lineDecoder(l layout, columns []plugins.Column, rules *hivetype.Rules) (fileformat.Decoder, []plugins.Column, error) {
	if len(columns) == 0 { // the lines are only counted
		columns = []plugins.Column{{Kind: plugins.KindString, Nullable: true}}
	}
	if l.Format.Rows == jsonRows {
		rules.Storage = hivetype.JSON
	}
	s := &lines{layout: l, rules: rules, maxRowBytes: textfile.MaxRowBytes(r.setup)}
	texts := make([]plugins.Column, len(columns))
	casts := make([]textfile.Converter, len(columns))
	for i, c := range columns {
		texts[i] = plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true}
		to, isOfJob := r.declared(l, c)
		var err error
		if casts[i], err = s.addField(texts[i], to, isOfJob, rules); err != nil {
			return nil, nil, r.fatal(plugins.ReasonSchema, "", "%w", err)
		}
	}
	if err := s.setFormat(); err != nil {
		return nil, nil, needsServer("%v", err)
	}
	rules.IsRecoded = !s.charset.IsUTF8()
	d, err := textfile.NewBatchDecoder(s, texts, columns, r.setup.Zone)
	if err != nil {
		return nil, nil, err
	}
	for i, cast := range casts {
		if cast != nil {
			d.ConvertWith(i, cast)
		}
	}
	if l.Format.FileType == sequence {
		return d.OfSequenceFiles(), columns, nil
	}
	return d, columns, nil
}

// addField returns the converter of a column's texts; nil for weft's own.
func (s *lines) addField(text, to plugins.Column, isOfJob bool, rules *hivetype.Rules) (textfile.Converter, error) {
	f := lineField{at: slices.Index(s.Columns, to.Name), stored: to}
	switch {
	case to.Name == "":
		f.at = len(s.Stored) // no value is needed
	case f.at < 0: // a split without Reading lists only the names of the partition
		f.at, s.Columns = len(s.Columns), append(slices.Clip(s.Columns), to.Name)
	}
	// OpenCSVSerde has only strings, so Hive has no rules for its other types.
	isOwn := isOfJob || s.Format.Rows == csvRows
	if f.isStrict = isOwn && to.Kind != plugins.KindString && to.Kind != plugins.KindBytes && to.Nested == ""; f.isStrict {
		s.fields = append(s.fields, f)
		return nil, nil
	}
	var err error
	if isOwn {
		f.stored.Length = 0
	} else if f.at < len(s.Stored) {
		if f.stored, err = columnOf(s.Stored[f.at]); err != nil {
			return nil, err
		}
		f.stored.Name = to.Name
	}
	if name := f.stored.Nested; !isOwn && rules.IsHive3 && s.Format.Rows == jsonRows && name != strings.ToLower(name) {
		return nil, fmt.Errorf("column %q has a field with capitals, for which JsonSerDe of Hive 3 shows NULL: give the column the type %s, in the table or in the job", to.Name, strings.ToLower(name))
	}
	s.fields = append(s.fields, f)
	if f.stored.Nested != "" && s.Format.Rows == "" {
		text.Kind, text.Nested = plugins.KindJSON, serde.OfTexts(f.stored).Nested
	}
	parse, err := hivetype.NewCast(text, f.stored, rules)
	if err != nil || f.stored.SourceType == to.SourceType {
		return parse, err
	}
	converting := *rules
	converting.Storage, converting.RawBytes, converting.TimeFormats = hivetype.Partition, true, nil
	convert, err := hivetype.NewCast(f.stored, to, &converting)
	return casts{parse, convert}, err
}

// casts converts in steps: from a text to the type of its partition, say, and from that to the type of the table.
type casts []textfile.Converter

// Convert implements textfile.Converter.
func (c casts) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	for _, step := range c {
		step.Convert(v, refused)
	}
}

// setFormat sets how lines are cut.
func (s *lines) setFormat() (err error) {
	f := s.Format
	if s.charset, err = textfile.FindCharset(f.Encoding); err != nil || f.FileType == sequence && !s.charset.IsUTF8() {
		return fmt.Errorf("the property serialization.encoding=%q is not supported with %s files", f.Encoding, f.FileType)
	}
	s.text = textfile.Hive()
	switch f.Rows {
	case jsonRows:
		names := slices.Clone(s.Columns)
		copy(names, namesOf(s.Stored))
		s.split = serde.NewJSONValues(names).Split
		return nil
	case csvRows:
		var marks [3]byte
		for i, setting := range []string{f.Delimiter, f.Quote, f.Escape} {
			if copy(marks[i:i+1], setting); marks[i] >= utf8.RuneSelf {
				return fmt.Errorf("the property %s=%q is not supported", []string{"separatorChar", "quoteChar", "escapeChar"}[i], setting)
			}
		}
		rows, err := serde.NewOpenCSV(nil, serde.CSVOptions{Separator: marks[0], Quote: marks[1], Escape: marks[2]})
		if err == nil {
			s.split = rows.Split
		}
		return err
	}
	return s.setDelimiters()
}

func (s *lines) setDelimiters() error {
	f := s.Format
	if s.text.Delimiter, s.text.Null, s.text.EscapeCRLF = byteOf(f.Delimiter), f.Null, f.EscapeCRLF; f.IsLiteral {
		s.text.Delimiter = f.Delimiter
	}
	if f.Escape != "" {
		if s.text.Escape = byteOf(f.Escape)[0]; len(s.text.Delimiter) > 1 || strings.IndexByte(s.text.Delimiter+"\x00", s.text.Escape) >= 0 {
			return fmt.Errorf("the property escape.delim=%q is not supported with the delimiter %q", f.Escape, s.text.Delimiter)
		}
	}
	var columns []plugins.Column
	hasNested := false
	for _, field := range s.fields {
		columns = append(columns, make([]plugins.Column, max(0, field.at+1-len(columns)))...)
		if field.stored.Nested != "" {
			columns[field.at], hasNested = field.stored, true
		}
	}
	if !hasNested {
		return nil
	}
	rows, err := serde.NewNestedTexts(columns, s.text, byteOf(f.Collection)[0], byteOf(f.MapKey)[0])
	if err == nil {
		s.split = rows.Split
	}
	return err
}

// Traits implements textfile.Layout.
func (s *lines) Traits() fileformat.Traits { return s.text.Traits() }

// Options implements textfile.Layout.
func (s *lines) Options(p fileformat.Piece) (textfile.Options, error) {
	return textfile.Options{Name: p.Path, Codec: textfile.Codec(p.Codec), Charset: s.charset, Lines: true, HeaderLines: s.Format.HeaderLines}, nil
}

// Begin implements textfile.Layout.
func (s *lines) Begin(text *textfile.Text, _ fileformat.Piece) (*textfile.Decoder, error) {
	return textfile.NewDecoder(text, s.text, text.Start(), s.maxRowBytes), nil
}

// IsBlank implements textfile.Layout.
func (s *lines) IsBlank(row textfile.Row) bool {
	return s.Format.Rows == jsonRows && !s.Reading.EmptyLineIsRow && len(bytes.TrimSpace(row.Raw)) == 0
}

// Plain implements textfile.Layout.
func (s *lines) Plain() *textfile.PlainLayout {
	if s.split != nil {
		return nil
	}
	plain := &textfile.PlainLayout{}
	for _, f := range s.fields {
		column := textfile.PlainColumn{Field: f.at, IsText: f.isText()}
		if f.stored.Name == "" {
			column.Constant = &plugins.Vector{}
			column.Constant.Reset(plugins.KindString)
			column.Constant.AppendNull()
		} else {
			plain.MinFields = max(plain.MinFields, f.at+1)
		}
		plain.Columns = append(plain.Columns, column)
	}
	return plain
}

// isText says that an empty field is a value, and not NULL.
func (f *lineField) isText() bool {
	return f.stored.Kind == plugins.KindString || f.stored.Kind == plugins.KindBytes
}

// Append implements textfile.Layout. Fields that a line lacks are NULL.
func (s *lines) Append(b *plugins.Batch, row textfile.Row) (broken *plugins.RowError) {
	isJSON := s.Format.Rows == jsonRows
	if isJSON && len(row.Raw) == 0 {
		row.Fields = nil
	} else if s.split != nil {
		if row.Fields, broken = s.split(row.Raw); broken != nil {
			return broken
		}
	}
	for i := range s.fields {
		f := &s.fields[i]
		var text []byte
		if f.at < len(row.Fields) && f.stored.Name != "" {
			text = row.Fields[f.at]
		}
		if isJSON && text != nil && f.isStrict {
			text = hivetype.Unquote(text)
		} else if isJSON && text != nil {
			text = hivetype.JSONText(text, f.stored.Kind, s.rules)
		}
		if f.isStrict {
			text = bytes.TrimSpace(text)
		}
		if text == nil || len(text) == 0 && !f.isText() && (f.isStrict || !isJSON) {
			b.Columns[i].AppendNull()
		} else {
			b.Columns[i].AppendBytes(text)
		}
	}
	return nil
}
