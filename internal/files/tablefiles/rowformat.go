package tablefiles

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/serde"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// RowSettings say how the values of a row make a line, as ROW FORMAT does in Hive.
type RowSettings struct {
	RowFormat           string `json:"rowFormat" weft:"anycase" level:"advanced" values:"delimited,opencsv,json,enclosed,optionally-enclosed" default:"delimited" doc:"The form of the lines of text files: that of Hive's LazySimpleSerDe, OpenCSVSerde or JsonSerDe."`
	QuoteChar           string `json:"quoteChar" level:"advanced" doc:"The quote of rowFormat opencsv. Default: the double quote."`
	JSONBinary          string `json:"jsonBinary" when:"rowFormat=json" level:"advanced" values:"base64,text" default:"base64" doc:"How rowFormat json stores bytes."`
	CollectionDelimiter string `json:"collectionDelimiter" when:"fileType!=orc,parquet,avro rowFormat!=json,opencsv,enclosed,optionally-enclosed" when.writer:"fileType!=orc,parquet,avro,xlsx rowFormat!=json,opencsv,enclosed,optionally-enclosed" level:"advanced" doc:"The character between the elements of arrays, maps and structs, usually \\002. Without it they are JSON."`
	MapKeyDelimiter     string `json:"mapKeyDelimiter" when:"fileType!=orc,parquet,avro rowFormat!=json,opencsv,enclosed,optionally-enclosed collectionDelimiter!=" when.writer:"fileType!=orc,parquet,avro,xlsx rowFormat!=json,opencsv,enclosed,optionally-enclosed collectionDelimiter!=" level:"advanced" default:"\\003" doc:"The character between a key of a map and its value."`
	// OnlyFinite is set by writers whose JSON rows cannot have NaN or infinity.
	OnlyFinite bool `json:"-"`
	// Times is set by writers whose Hive would change some times.
	Times *hivetype.TimeScreen `json:"-"`
}

const (
	rowsOpenCSV = "opencsv"
	rowsJSON    = "json"
	// These two are named like Sqoop's options.
	rowsEnclosed           = "enclosed"
	rowsOptionallyEnclosed = "optionally-enclosed"
)

func (s RowSettings) isEnclosed() bool {
	return s.RowFormat == rowsEnclosed || s.RowFormat == rowsOptionallyEnclosed
}

// validateRows returns what is wrong with the row settings. RowFormat becomes "" for delimited rows.
func (p *Place) validateRows() (findings []plugins.Finding) {
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, fail(key, hint, format, args...))
	}
	needsCharacter := func(key, value string) {
		if c := textfile.ParseDelimiter(value); c != "" && (len(c) > 1 || c[0] >= utf8.RuneSelf || c == "\n" || c == "\r") {
			bad(key, "use one ASCII character that is not a line end", "%s is %q", key, value)
		}
	}
	switch p.RowFormat = strings.ToLower(p.RowFormat); p.RowFormat {
	case "", "delimited":
		p.RowFormat = ""
	case rowsJSON:
	case rowsOpenCSV, rowsEnclosed, rowsOptionallyEnclosed:
		needsCharacter("fieldDelimiter", p.FieldDelimiter)
		if _, err := p.rowFormat(nil, false); err != nil {
			bad("quoteChar", "", "%v", err)
		}
	default:
		bad("rowFormat", "use delimited, opencsv or json; for the files of Sqoop, enclosed or optionally-enclosed", "row format %q is unknown", p.RowFormat)
	}
	if p.RowFormat != "" && p.typed != nil {
		bad("rowFormat", "leave it out", "%s files have no row format", p.typed.Name)
	}
	if p.QuoteChar != "" && p.RowFormat != rowsOpenCSV && !p.isEnclosed() {
		bad("quoteChar", `set rowFormat to "opencsv" or "enclosed"`, "this row format has no quotes")
	}
	if !slices.Contains([]string{"", "base64", "text"}, p.JSONBinary) {
		bad("jsonBinary", "use base64 or text", "jsonBinary %q is unknown", p.JSONBinary)
	}
	needsCharacter("quoteChar", p.QuoteChar)
	needsCharacter("collectionDelimiter", p.CollectionDelimiter)
	needsCharacter("mapKeyDelimiter", p.MapKeyDelimiter)
	return findings
}

// character returns the character that a setting names.
func character(setting string, ifEmpty byte) byte {
	if c := textfile.ParseDelimiter(setting); c != "" {
		return c[0]
	}
	return ifEmpty
}

// rowFormat returns the format of lines with the columns; nil if package textfile handles them alone.
func (p *Place) rowFormat(columns []plugins.Column, ownFiles bool) (serde.RowFormat, error) {
	switch {
	case p.RowFormat == rowsJSON:
		return serde.NewJSON(columns, p.JSONBinary == "text"), nil
	case p.RowFormat == rowsOpenCSV:
		o := serde.CSVOptions{Quote: character(p.QuoteChar, 0), Escape: character(p.EscapeChar, 0), EmptyIsNull: ownFiles}
		if p.FieldDelimiter != textfile.Hive().Delimiter { // the default of delimited rows
			o.Separator = character(p.FieldDelimiter, 0)
		}
		return serde.NewOpenCSV(columns, o)
	case p.isEnclosed():
		return serde.NewEnclosed(columns, serde.EnclosedOptions{Separator: character(p.FieldDelimiter, 0), Quote: character(p.QuoteChar, '"'),
			Escape: character(p.EscapeChar, 0), Null: textfile.ParseDelimiter(p.NullFormat), IsOptional: p.RowFormat == rowsOptionallyEnclosed})
	case p.CollectionDelimiter != "" && slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Nested != "" }):
		return serde.NewNested(columns, p.format(), character(p.CollectionDelimiter, 0), character(p.MapKeyDelimiter, '\x03'))
	}
	return nil, nil
}

// validateRowColumns checks that the columns of JSON rows have names.
func (c *ReaderConfig) validateRowColumns() []plugins.Finding {
	isNameless := func(s textfile.ColumnSpec) bool { return s.Value == nil && (s.Name == "" || s.Name == "*") }
	if c.RowFormat == rowsJSON && slices.ContainsFunc(c.Column, isNameless) {
		return []plugins.Finding{fail("column", "give each column its name", "the columns of JSON rows are found by their names")}
	}
	return nil
}

// validateRowPolicy is validateText for rows that are not delimited.
func (c *WriterConfig) validateRowPolicy() []plugins.Finding {
	switch {
	case strings.ContainsAny(c.Replacement, "\r\n"):
		return []plugins.Finding{fail("replacement", "", "the replacement has a line end")}
	case c.RowFormat == rowsOpenCSV:
		return []plugins.Finding{{Severity: plugins.Note, Key: "rowFormat", Text: "NULL is written as an empty field, which OpenCSVSerde reads as an empty text"}}
	}
	return nil
}

// bindRows sets the row format for the fields of the layout.
func (l *layout) bindRows() (err error) {
	columns := make([]plugins.Column, l.needed)
	first := map[string]int{}
	for i := range l.fields {
		f := &l.fields[i]
		if f.constant != nil || f.part != "" {
			continue
		}
		name := strings.ToLower(f.Name)
		if at, ok := first[name]; ok && l.place.RowFormat == rowsJSON {
			f.index = at // a key that is read twice
		}
		first[name], columns[f.index] = f.index, f.Column
	}
	if l.rows, err = l.place.rowFormat(columns, l.ownFiles); err != nil {
		return filesource.Fatal(plugins.ReasonSchema, "open source", "", err)
	}
	// OpenCSVSerde writes a single NULL as an empty line, which has no field.
	l.shortIsNull = l.shortIsNull || l.place.RowFormat == rowsOpenCSV && l.needed == 1
	return nil
}

// fieldsOf returns the fields of a row.
func (l *layout) fieldsOf(row textfile.Row) ([][]byte, *plugins.RowError) {
	if l.rows == nil {
		return row.Fields, nil
	}
	return l.rows.Split(row.Raw)
}

// lineEncoder turns the rows of batches into lines.
type lineEncoder interface {
	Begin(b *plugins.Batch, refused *plugins.Refusals)
	Append(dst []byte, row, limitBytes int) (_ []byte, next int)
}

// newLineEncoder returns the encoder of the row format, for batches with the columns of target.
func (c *WriterConfig) newLineEncoder(target []plugins.Column, o textfile.EncoderOptions) (lineEncoder, error) {
	rows, err := c.rowFormat(o.Columns, true)
	if err != nil {
		return nil, err
	}
	if rows == nil {
		return textfile.NewEncoder(o)
	}
	options := serde.EncoderOptions{Format: rows, Target: target, From: o.From, OnlyFinite: c.OnlyFinite}
	if o.OnDelimiter == textfile.Replace {
		options.Replacement = &o.Replacement
	}
	return serde.NewEncoder(options)
}
