package tablefiles

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// TxtfileConfig is the writer's side of a job for DataX's txtfilewriter: the same
// files with other defaults, on the local disk. Source: DataX's
// UnstructuredStorageWriterUtil.
type TxtfileConfig struct {
	WriterConfig
	DateFormat     string `json:"dateFormat" when:"fileType!=orc,parquet,avro,xlsx" weft:"alias=format" doc:"How dates and times are written: a pattern of yyyy MM dd HH mm ss SSS."`
	FileFormat     string `json:"fileFormat" when:"fileType!=orc,parquet,avro,xlsx" weft:"anycase" values:"text,csv" default:"text" doc:"csv quotes the values that contain a delimiter, a quote or a line end."`
	Header         Header `json:"header" when:"fileType!=orc,parquet,avro,xlsx" type:"boolean or string or number or list of strings" doc:"The first line of each file: true for the names of the columns, or a list of names. In DataX jobs a run without rows writes only this line."`
	EscapeFormulas bool   `json:"escapeFormulas" doc:"Puts ' before each text of a CSV file that a spreadsheet would execute as a formula, such as =1+1."`
	JSONArray      bool   `json:"jsonArray" doc:"Writes each JSON file as one array of objects, in place of JSON Lines."`
	Extension      string `json:"extension" level:"advanced" doc:"The file extension, such as .csv. That of the compression follows it."`
	Suffix         any    `json:"suffix" weft:"ignored" doc:"the file extension says how the file is compressed"`
	ByteCoding     string `json:"byteEncoding" when:"dialect=datax fileType!=orc,parquet,avro,xlsx" weft:"anycase" level:"old" values:"base64" doc:"Without it DataX jobs write bytes as text. Other jobs always write base64."`
	LineEnd        string `json:"lineDelimiter" level:"advanced" doc:"Ends each row: \"\\n\" or \"\\r\\n\". DataX jobs with csv take only \"\\n\"."`

	isOlder bool // see plugins.OlderConfig
}

// Header is the first line of written files: the names of the columns, or other names.
type Header struct {
	OfColumns bool
	Names     []string
}

// UnmarshalJSON implements json.Unmarshaler. Old jobs write one name without a list, and numbers without quotes.
func (h *Header) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &h.OfColumns) == nil {
		return nil
	}
	var root any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&root); err != nil {
		return err
	}
	list, isList := root.([]any)
	if !isList {
		list = []any{root}
	}
	for _, item := range list {
		switch item.(type) {
		case string, json.Number, bool:
			h.Names = append(h.Names, fmt.Sprint(item))
		case nil:
			h.Names = append(h.Names, "")
		default:
			return errors.New("a header is true, false or a list of names")
		}
	}
	return nil
}

var _ plugins.OlderConfig = (*TxtfileConfig)(nil)

// UseOlderRules implements plugins.OlderConfig.
func (c *TxtfileConfig) UseOlderRules() { c.isOlder = true }

// DefaultsOf implements plugins.DialectConfig.
func (c *TxtfileConfig) DefaultsOf(d plugins.Dialect) { c.dialect = d }

// Txtfile gives a plugin the writer that DataX calls txtfilewriter.
func Txtfile(p *plugins.Plugin, find fsys.Find) {
	p.Traits.PartValues = plugins.PartInNames
	p.NewWriterConfig = func() plugins.Config {
		c := &TxtfileConfig{WriterConfig: *NewWriterConfig(), LineEnd: "\n"}
		c.DefaultFS, c.FieldDelimiter, c.NullFormat = "file:///", ",", txtfileNull
		return c
	}
	p.Target = func(c plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
		return c.(*TxtfileConfig).targetOf(t)
	}
	p.NewWriter = func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
		config, ok := c.(*TxtfileConfig)
		if !ok {
			return nil, fmt.Errorf("make txtfile writer: config is a %T", c)
		}
		return NewWriter(&config.WriterConfig, s, find)
	}
}

// txtfileNull is the default text for NULL.
const txtfileNull = "null"

// maxExtensionBytes leaves room for the run's part of a name.
const maxExtensionBytes = 40

// Validate implements plugins.Config. It makes a local path absolute.
func (c *TxtfileConfig) Validate() []plugins.Finding {
	c.FieldDelimiter = cmp.Or(c.FieldDelimiter, ",")
	var findings []plugins.Finding
	switch strings.ToLower(c.FileFormat) {
	case "", "text":
	case "csv":
		c.form.quote = '"'
	default:
		findings = append(findings, fail("fileFormat", "use text or csv", "file format %q is unknown", c.FileFormat))
	}
	if strings.ContainsAny(c.Extension, "/\\\r\n\x00") || len(c.Extension) > maxExtensionBytes {
		findings = append(findings, fail("extension", "", "%.60q cannot end the name of a file", c.Extension))
	}
	c.Naming.Suffix = cmp.Or(c.Extension, c.Naming.Suffix)
	findings = append(findings, c.validateLineEnd()...)
	findings = append(c.WriterConfig.Validate(), findings...)
	c.form.plain, c.form.headOfNames = true, c.Header.OfColumns
	switch strings.ToLower(c.ByteCoding) {
	case "":
		c.form.bytesAsText = c.dialect == plugins.DialectDataX
	case "base64":
	default:
		findings = append(findings, fail("byteEncoding", "use base64, or leave it out", "encoding of bytes %q is unknown", c.ByteCoding))
	}
	if at, err := fsys.Parse(c.Path); c.Path != "" && (err != nil || at.Scheme == "") {
		name, err := filepath.Abs(c.Path)
		if err != nil {
			return append(findings, fail("path", "", "%v", err))
		}
		c.given, c.Path = c.Path, "file://"+name
	}
	if c.form.escapesFormulas = c.EscapeFormulas; c.EscapeFormulas && (c.form.quote == 0 || c.typed != nil || c.CollectionDelimiter != "") {
		findings = append(findings, fail("escapeFormulas", "remove it, or write CSV; the texts of a workbook are never formulas", "escapeFormulas is only for CSV files"))
	}
	findings = slices.Concat(findings, c.validateDates(), c.validateJSONArray())
	if c.RowFormat != "" && (c.DateFormat != "" || c.form.quote != 0 || len(c.Header.Names) > 0 || c.Header.OfColumns) {
		findings = append(findings, fail("rowFormat", "", "dateFormat, fileFormat and header need delimited rows"))
	}
	isFail := func(f plugins.Finding) bool { return f.Severity == plugins.Fail }
	if len(c.Header.Names) > 0 && !slices.ContainsFunc(findings, isFail) {
		var err error
		if c.form.head, err = c.headOf(c.Header.Names); err != nil {
			findings = append(findings, fail("header", "", "%v", err))
		}
	}
	return findings
}

func (c *TxtfileConfig) validateLineEnd() []plugins.Finding {
	const key = "lineDelimiter"
	end := c.LineEnd
	if c.dialect == plugins.DialectNative { // a shell passes the backslashes of \r\n
		end = textfile.ParseDelimiter(end)
	}
	switch {
	case end == "" || end == "\n" || c.isOlder:
	case c.dialect == plugins.DialectFlinkX:
		return []plugins.Finding{{Severity: plugins.Warn, Key: key, Text: "lineDelimiter has no effect: FlinkX ends each row with a line feed", Hint: "remove it"}}
	case end != "\r\n":
		return []plugins.Finding{fail(key, `remove it, or write "\r\n"`, "rows end with LF or CR LF, not with %q", c.LineEnd)}
	case c.RowFormat != "" || !strings.EqualFold(c.FileType, "text"):
		return []plugins.Finding{fail(key, "remove it", "lineDelimiter needs delimited rows")}
	case c.dialect == plugins.DialectDataX && c.form.quote != 0:
		return []plugins.Finding{fail(key, `remove it, or set fileFormat to "text"`, "with fileFormat csv, DataX ends each row with CR alone")}
	default:
		c.form.crlf = true
	}
	return nil
}

func (c *TxtfileConfig) validateDates() []plugins.Finding {
	if c.DateFormat == "" {
		return nil
	}
	var err error
	if c.form.dates, err = textfile.NewDatePattern(c.DateFormat); err != nil {
		return []plugins.Finding{fail("dateFormat", "", "%v", err)}
	}
	if f := c.format(); strings.ContainsAny(c.DateFormat, "\r\n") || strings.Contains(c.DateFormat, f.Delimiter) {
		return []plugins.Finding{fail("dateFormat", "", "there is a delimiter in the date pattern %q", c.DateFormat)}
	}
	return nil
}

// headOf encodes the header in the same format as the rows.
func (c *WriterConfig) headOf(names []string) ([]byte, error) {
	columns := make([]plugins.Column, len(names))
	for i := range columns {
		columns[i] = plugins.Column{Name: names[i], Kind: plugins.KindString}
	}
	o := textfile.EncoderOptions{Format: c.text(), Columns: columns}
	if o.Format.Escape != 0 {
		o.OnDelimiter = textfile.Escape
	}
	e, err := textfile.NewEncoder(o)
	if err != nil {
		return nil, err
	}
	b := plugins.NewBatch(columns)
	for i, name := range names {
		b.Columns[i].AppendString(c.headerName(name))
	}
	b.EndRow(0)
	var refused plugins.Refusals
	refused.Reset(b.Rows)
	e.Begin(b, &refused)
	if err := refused.Err(); err != nil {
		return nil, err
	}
	head, _ := e.Append(nil, 0, 1<<20)
	return head, nil
}

// BeginWithNames makes each text file begin with a line that names the columns.
func (c *WriterConfig) BeginWithNames() { c.form.headOfNames = true }

// head returns the header of a file with these columns.
func (c *WriterConfig) head(columns []plugins.Column) ([]byte, error) {
	if !c.form.headOfNames {
		return c.form.head, nil
	}
	names := make([]string, len(columns))
	for i, column := range columns {
		names[i] = cmp.Or(column.NameInFiles, column.Name)
	}
	head, err := c.headOf(names)
	if err == nil {
		_, err = c.charset.Append(nil, head)
	}
	if err != nil && !c.form.plain { // Hive skips the line, whatever it holds
		return []byte("header\n"), nil
	}
	return head, err
}
