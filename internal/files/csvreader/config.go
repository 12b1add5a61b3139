package csvreader

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Config are the reader's settings.
type Config struct {
	Path           []string              `json:"path" level:"required" doc:"Files, folders, or patterns with * ? [ab] and **, which stands for any folders. A path without hdfs:// is local. Names that begin with . or _ are left out, and so are subfolders other than partitions such as dt=1." doc.txtfile:"Files, folders with all below them, or patterns. A path without hdfs:// is local."`
	FileType       string                `json:"fileType" weft:"anycase" level:"advanced" values:"csv,text,jsonl,xlsx,orc,parquet,avro" values.txtfile:"csv,text,orc,parquet,avro" also:"json,ndjson" also.txtfile:"" default:"csv" doc:"The format of the files. csv and text are the same. The settings of text do not concern the others."`
	Column         []textfile.ColumnSpec `json:"column" type:"list of strings or numbers or objects" doc:"The fields to read, as names, places or objects. Default: all, as strings."`
	Header         bool                  `json:"header" when:"fileType!=orc,parquet,avro" weft:"alias=skipHeader,isFirstLineHeader" doc:"The first line of each file names its columns." doc.txtfile:"Skips the first line of each file."`
	FieldDelimiter string                `json:"fieldDelimiter" when:"fileType!=orc,parquet,avro,jsonl,json,ndjson,xlsx" doc:"A literal string between the fields. \\t and \\u0001 are understood. whitespace stands for any run of spaces and tabs." doc.txtfile:"A literal string between the fields. \\t and \\u0001 are understood."`
	Quote          string                `json:"quote" when:"fileType!=orc,parquet,avro,jsonl,json,ndjson,xlsx" level:"advanced" doc:"The character that encloses fields. It is doubled inside them. Empty for none."`
	Escape         string                `json:"escapeChar" when:"fileType!=orc,parquet,avro,jsonl,json,ndjson,xlsx" level:"advanced" doc:"A character that removes the special meaning of the next one. Use \"\\\\\" for files of MySQL's INTO OUTFILE, where \\N is NULL."`
	NullFormat     string                `json:"nullFormat" when:"fileType!=orc,parquet,avro,jsonl,json,ndjson,xlsx" doc:"An unquoted field with this content is NULL. Default: an empty field." doc.txtfile:"A field with this content is NULL, also in quotes."`
	Compress       string                `json:"compress" when:"fileType!=orc,parquet,avro,xlsx" weft:"anycase" level:"advanced" values:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zip" also:"gz,bz2,bzip,default,zlib,hadoop-snappy,framing-snappy,zst,zstandard,org.apache.hadoop.io.compress.*" doc:"The compression of text files. Default: found by file extension and content."`
	Encoding       string                `json:"encoding" when:"fileType!=orc,parquet,avro,xlsx" default:"UTF-8" doc:"The character set, such as GB18030 or Windows-1252. A byte order mark in a file overrides it."`
	DefaultFS      string                `json:"defaultFS" level:"advanced" doc:"The file system of paths such as hdfs:///data. Default: the site's fs.defaultFS."`
	HadoopConfig   map[string]any        `json:"hadoopConfig" level:"advanced" doc:"Hadoop settings that override the site's."`
	CSVReader      map[string]any        `json:"csvReaderConfig" when:"fileType!=orc,parquet,avro,jsonl,json,ndjson,xlsx" level:"old" doc:"DataX's useTextQualifier, textQualifier, escapeMode, delimiter, trimWhitespace and skipEmptyRecords. Other keys give a warning."`
	MissingColumns string                `json:"missingColumns" weft:"anycase" level:"advanced" values:"null" doc:"With \"null\", files are joined by their column names, and a column that a file lacks is NULL. Text files need a header."`
	Saved
	typedfile.Settings
	filesource.Selection

	// Rule, if not nil, says what the paths mean.
	Rule filesource.PathRule `json:"-"`
	// Fallback, if not nil, replaces the empty fields of a FlinkX job.
	Fallback *string `json:"-"`
	// HeaderFollowsBlanks says that empty lines may precede the header.
	HeaderFollowsBlanks bool `json:"-"`

	isOlder     bool // see plugins.OlderConfig
	trims       bool // spaces around fields do not count
	guardTabs   bool // nor does a tab before a closing quote
	skipsEmpty  bool // an empty line is no row, even if rows have one field
	javaEscapes bool // see textfile.Format
	keepsEmpty  bool // an empty line is a row, even if rows have several fields

	isFlinkX bool     // Path, Header and values of columns mean what they do in FlinkX's ftpreader
	local    []string // entries of Path that are on this machine, as the job has them
	isDataX  bool     // Path, Header and spaces mean what they do in txtfilereader
	named    string   // the only path, as the job has it
	charset  textfile.Charset
	typed    *fileformat.TypedFormat // nil for text
	found    *inferred               // nil until the inferred settings are part of this Config
}

// NewConfig returns the defaults: of RFC 4180, or of DataX.
func NewConfig(rfc bool) *Config {
	f := textfile.CSV()
	c := &Config{FieldDelimiter: f.Delimiter, Quote: string(f.Quote), NullFormat: f.Null, Saved: NewSaved()}
	if !rfc {
		c.NullFormat, c.isDataX = `\N`, true
		c.trims, c.skipsEmpty = true, true
	}
	return c
}

// DefaultsOf implements plugins.DialectConfig. The readers of DataX have no text for NULL.
func (c *Config) DefaultsOf(d plugins.Dialect) {
	if c.isDataX && d == plugins.DialectDataX && !c.isOlder {
		c.NullFormat = textfile.NoNull
	}
}

var _ plugins.OlderConfig = (*Config)(nil)

// UseOlderRules implements plugins.OlderConfig.
func (c *Config) UseOlderRules() { c.isOlder = true }

// NewFlinkXConfig returns the defaults of FlinkX's ftpreader. It has no quotes, and the value of a
// column with an index is the default for empty or missing fields.
func NewFlinkXConfig() *Config {
	return &Config{FieldDelimiter: ",", isFlinkX: true, Saved: NewSaved()}
}

// isNative reports whether the job is neither a DataX nor a FlinkX job.
func (c *Config) isNative() bool { return !c.isDataX && !c.isFlinkX }

// everything says that no columns are listed.
func (c *Config) everything() bool {
	return len(c.Column) == 0 || len(c.Column) == 1 && c.Column[0].Name == "*"
}

// format returns the text format that the settings mean.
func (c *Config) format() textfile.Format {
	f := textfile.CSV()
	f.Delimiter, f.Null, f.Quote = textfile.ParseDelimiter(c.FieldDelimiter), textfile.ParseDelimiter(c.NullFormat), 0
	if c.Quote != "" {
		f.Quote = c.Quote[0]
	}
	if escape := textfile.ParseDelimiter(c.Escape); escape != "" {
		f.Backslash = escape[0]
	}
	f.Loose, f.QuotedNull, f.JavaEscapes = c.trims, c.isDataX, c.javaEscapes
	f.GuardTabs, f.Comment = c.guardTabs, c.CommentPrefix
	if c.dividesAtBlanks() {
		f.Delimiter, f.Runs = " ", true
	}
	return f
}

// codec returns the compression of a file.
func (c *Config) codec(name string) (textfile.Codec, error) {
	if codec, err := textfile.ParseReaderCodec(c.Compress); codec != textfile.Plain || err != nil {
		return codec, err
	}
	return textfile.CodecOf(name)
}

// Validate implements plugins.Config. It makes local paths absolute.
func (c *Config) Validate() []plugins.Finding {
	var findings []plugins.Finding
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, plugins.Misconfigured(key, fmt.Sprintf(format, args...), hint))
	}
	if len(c.Path) == 0 {
		bad("path", "", "no files to read")
	}
	c.useFileType(bad)
	c.validateSaved(bad)
	findings = append(findings, c.unusedWithoutInference()...)
	c.local = nil
	if len(c.Path) == 1 {
		c.named = c.Path[0]
	}
	for i, location := range c.Path {
		if at, err := fsys.Parse(location); err != nil || at.Scheme == "" || at.Scheme == "file" {
			c.local = append(c.local, strings.TrimPrefix(location, "file://"))
		}
		absolute, err := absolute(location)
		if err != nil {
			bad(fmt.Sprintf("path[%d]", i), "", "%v", err)
			continue
		}
		c.Path[i] = absolute
	}
	findings = append(findings, c.applyReader()...)
	c.validatePlainText(bad)
	if len(c.Quote) > 1 {
		bad("quote", "", "the quote %q is more than one character", c.Quote)
	}
	if err := c.format().Validate(); err != nil {
		bad("fieldDelimiter", "", "%v", err)
	}
	if len(textfile.ParseDelimiter(c.Escape)) > 1 {
		bad("escapeChar", "", "the escape %q is more than one character", c.Escape)
	}
	var err error
	if c.charset, err = textfile.FindCharset(c.Encoding); err != nil {
		bad("encoding", "", "%v", err)
	}
	if _, err := textfile.ParseReaderCodec(c.Compress); err != nil {
		bad("compress", textfile.CodecHint+", or zip", "%v", err)
	}
	switch {
	case c.MissingColumns == "":
	case !strings.EqualFold(c.MissingColumns, "null"):
		bad("missingColumns", `use "null", or leave it out`, "missingColumns %q is unknown", c.MissingColumns)
	case c.typed == nil && (!c.isNative() || !c.Infer && !c.Header):
		bad("missingColumns", "set header to true in the reader csv, or read the files with the hdfs plugin", "here missingColumns needs files that name their columns")
	case slices.ContainsFunc(c.Column, func(s textfile.ColumnSpec) bool { return s.Name == "" && s.Value == nil && s.FromFile == "" }):
		bad("column", "", "each column needs a name: with missingColumns columns are found by their names")
	}
	c.validateColumns(bad)
	return findings
}

// applyReader applies csvReaderConfig. It reports settings that have no effect in weft.
func (c *Config) applyReader() []plugins.Finding {
	var findings []plugins.Finding
	for _, key := range slices.Sorted(maps.Keys(c.CSVReader)) {
		if c.isOlder && key != "textQualifier" && key != "escapeMode" {
			continue
		}
		switch value := fmt.Sprint(c.CSVReader[key]); key {
		case "textQualifier":
			c.Quote = value
		case "escapeMode":
			if value == "2" { // CsvReader.ESCAPE_MODE_BACKSLASH
				c.Escape, c.javaEscapes = `\\`, c.isDataX && !c.isOlder
			}
		case "delimiter":
			c.FieldDelimiter = value
		case "trimWhitespace":
			c.trims = value == "true"
		case "skipEmptyRecords":
			c.skipsEmpty, c.keepsEmpty = value == "true", value != "true"
		case "useTextQualifier", "safetySwitch", "caseSensitive":
		default:
			findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: "csvReaderConfig." + key, Text: key + " has no effect"})
		}
	}
	if fmt.Sprint(c.CSVReader["useTextQualifier"]) == "false" {
		c.Quote = ""
	}
	return findings
}

func (c *Config) validateColumns(bad func(key, hint, format string, args ...any)) {
	if c.everything() {
		return
	}
	for i, column := range c.Column {
		key := fmt.Sprintf("column[%d]", i)
		if _, err := describe(column, i); err != nil {
			bad(key+".type", "", "%v", err)
		}
		if column.IsPart && c.typed == nil {
			bad(key+".isPart", "read the files with the hdfs plugin, with a file:/// path if they are local", "folder names are not read")
		}
		if _, err := pattern(column); err != nil {
			bad(key+".format", "", "%v", err)
		}
	}
}

// absolute returns a location with its file system; without one it is local.
func absolute(location string) (string, error) {
	if strings.TrimSpace(location) == "" {
		return "", fmt.Errorf("an empty path")
	}
	if p, err := fsys.Parse(location); err == nil && p.Scheme != "" {
		return location, nil
	}
	name, err := filepath.Abs(location)
	if err != nil {
		return "", err
	}
	return "file://" + name, nil
}
