package ftp

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Files has the file settings that reader and writer share.
type Files struct {
	FileType       string `json:"fileType" weft:"anycase,alias=fileFormat" values:"csv,text,json,jsonl,xlsx,orc,parquet,avro,sequence" values.writer:"csv,text,json,orc,parquet,avro,xlsx" also:"txt" also.reader:"txt,ndjson" doc:"The format of the files. text has no quotes. json has one object in each line." doc.reader:"The format of the files. text has no quotes. json and jsonl have one object in each line: json is read as by Hive, and jsonl infers its columns."`
	FieldDelimiter string `json:"fieldDelimiter" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx" weft:"filled" doc:"A literal string between the fields. \\t and \\u0001 are understood." doc.reader:"A literal string between the fields. \\t and \\u0001 are understood. whitespace stands for any run of spaces and tabs."`
	NullFormat     string `json:"nullFormat" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx" level:"advanced" doc:"The string that stands for NULL. Default: an empty field. In CSV an empty string is then \"\"."`
	Encoding       string `json:"encoding" when:"fileType!=orc,parquet,avro,xlsx" default:"UTF-8" doc:"The character set of the content, such as GBK or Windows-1252."`
	LineDelimiter  string `json:"columnDelimiter" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx" level:"old" doc:"In ChunJun jobs the line end, which must be LF or CR LF. In other jobs another name of fieldDelimiter."`
	Compress       string `json:"compress" when.reader:"fileType!=orc,parquet,avro,xlsx" weft:"anycase,alias=compressType" level.reader:"advanced" values:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zip" values.writer:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zlib" also:"gz,bz2,bzip,default,zlib,hadoop-snappy,framing-snappy,zst,zstandard,org.apache.hadoop.io.compress.*" also.writer:"gz,bz2,bzip,default,hadoop-snappy,framing-snappy,zst,zstandard,lz4_raw,uncompressed,org.apache.hadoop.io.compress.*" doc:"The compression of text files. Default: found by file extension and content." doc.writer:"The compression. Default: none for text, zlib for ORC, snappy for Parquet. bzip2 and deflate are only for text."`
	MarkerSuffix   string `json:"markerSuffix" doc:"Each complete file has a marker with this file extension, such as .ok."`
	MarkerFile     string `json:"markerFile" weft:"alias=markDoneFileName" doc:"A complete folder has a marker of this name."`

	isOlder bool // see plugins.OlderConfig
}

var _ plugins.OlderConfig = (*Files)(nil)

// UseOlderRules implements plugins.OlderConfig.
func (c *Files) UseOlderRules() { c.isOlder = true }

func newFiles() Files { return Files{FileType: "csv", FieldDelimiter: ","} }

// validate returns the markers.
func (c *Files) validate(f *fault.Findings, dialect plugins.Dialect) filesource.Markers {
	switch end := textfile.ParseDelimiter(c.LineDelimiter); {
	case dialect != plugins.DialectFlinkX || c.isOlder:
		c.FieldDelimiter = cmp.Or(c.LineDelimiter, c.FieldDelimiter)
	case end != "" && end != "\n" && end != "\r\n":
		f.Fail("columnDelimiter", "remove it; fieldDelimiter stands between the fields", "in ChunJun columnDelimiter ends a line, and weft takes only LF or CR LF, not %q", end)
	}
	if c.FileType = strings.ToLower(c.FileType); c.FileType == "txt" || c.FileType == "" {
		c.FileType = "text"
	}
	c.FieldDelimiter = cmp.Or(c.FieldDelimiter, ",")
	checkName(f, "markerSuffix", c.MarkerSuffix)
	checkName(f, "markerFile", c.MarkerFile)
	return filesource.Markers{Suffix: c.MarkerSuffix, File: c.MarkerFile}
}

// maxNameBytes leaves room for the run's part of a name within the usual limit of 255 bytes.
const maxNameBytes = 200

// checkName checks a setting that becomes part of the name of a file.
func checkName(f *fault.Findings, key, name string) {
	if strings.ContainsAny(name, "/\\\r\n\x00") || name == "." || name == ".." || len(name) > maxNameBytes {
		f.Fail(key, "folders belong in path", "%.60q cannot be part of the name of a file", name)
	}
}

// ReaderConfig is the reader's side of a job.
type ReaderConfig struct {
	Server
	Path tablefiles.Paths `json:"path" level:"required" type:"string or list of strings" doc:"Absolute paths of files, folders, or patterns with * ? [ab] and **, which stands for any folders. A string may hold several, with commas. Names that begin with . or _ are left out, and so are subfolders other than partitions such as dt=1. Links are followed."`
	Files
	Column         []textfile.ColumnSpec `json:"column" type:"list of strings or numbers or objects" doc:"The fields to read, as names, places or objects. Default: all, but json and sequence need a list."`
	Header         bool                  `json:"header" when:"fileType!=orc,parquet,avro" weft:"alias=skipHeader,isFirstLineHeader" doc:"The first line of each file names its columns."`
	Quote          string                `json:"quote" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx,sequence" level:"advanced" doc:"The character that encloses fields of csv. It is doubled inside them."`
	Escape         string                `json:"escapeChar" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx,sequence" level:"advanced" doc:"A character that removes the special meaning of the next one."`
	CSVReader      map[string]any        `json:"csvReaderConfig" when:"fileType!=orc,parquet,avro,json,jsonl,ndjson,xlsx,sequence" weft:"alias=fileConfig" level:"old" doc:"DataX's and ChunJun's useTextQualifier, textQualifier, escapeMode, delimiter, trimWhitespace and skipEmptyRecords."`
	Fallback       *string               `json:"nullIsReplacedWithValue" when:"fileType!=orc,parquet,avro" level:"old" doc:"In ChunJun jobs, the value of empty fields."`
	ListHidden     bool                  `json:"listHiddenFiles" level:"old" doc:"In FlinkX and DataX jobs, false leaves out names that begin with a dot."`
	MissingColumns string                `json:"missingColumns" weft:"anycase" level:"advanced" values:"null" doc:"With \"null\", files are joined by their column names, and a column that a file lacks is NULL. Text files need a header."`
	csvreader.Saved
	typedfile.Settings
	filesource.Selection

	MaxTraversalLevel any `json:"maxTraversalLevel" weft:"ignored" doc:"folders are read to any depth"`

	files   filesource.Config // made by Validate
	markers filesource.Markers
}

func newReaderConfig(protocol string) *ReaderConfig {
	return &ReaderConfig{Server: newServer(protocol), Files: newFiles(), Quote: `"`, ListHidden: true, Saved: csvreader.NewSaved()}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) {
	switch c.dialect = d; d {
	case plugins.DialectFlinkX:
		c.FileType, c.Path = "text", tablefiles.Paths{"/"}
	case plugins.DialectDataX:
		if c.NullFormat = textfile.NoNull; c.isOlder {
			c.NullFormat = `\N`
		}
	}
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.Server.validate(&f)
	c.markers = c.Files.validate(&f, c.dialect)
	if c.dialect == plugins.DialectNative && !c.ListHidden {
		f = append(f, c.Unused("in this kind of job", "listHiddenFiles")...)
	}
	var locations []string
	for _, name := range c.Path {
		locations = append(locations, c.location(&f, name))
	}
	if c.FileType == "json" && !c.Infer || c.FileType == "sequence" {
		return c.validateTable(f, locations)
	}
	files, delimiter := csvreader.NewConfig(c.dialect != plugins.DialectDataX), c.FieldDelimiter
	if c.dialect == plugins.DialectFlinkX {
		files, delimiter = csvreader.NewFlinkXConfig(), literalOf(&f, delimiter)
	}
	if c.isOlder {
		files.UseOlderRules()
	}
	files.Path = locations
	files.FileType, files.Compress, files.Encoding = c.FileType, c.Compress, c.Encoding
	files.FieldDelimiter, files.NullFormat, files.Quote, files.Escape = delimiter, c.NullFormat, c.Quote, c.Escape
	files.Column, files.Header, files.CSVReader = c.Column, c.Header, c.CSVReader
	files.MissingColumns, files.Saved = c.MissingColumns, c.Saved
	if c.Infer && !c.Has("fileType") {
		files.FileType = ""
	}
	files.Settings, files.Selection, files.Fallback = c.Settings, c.Selection, c.Fallback
	if c.dialect == plugins.DialectFlinkX || c.dialect == plugins.DialectDataX {
		files.Rule = c.pathRule(&f)
	}
	if c.dialect == plugins.DialectFlinkX {
		files.Column = withFileName(c.Column)
		if c.FileType == "text" {
			files.CSVReader = nil // ChunJun uses it only for csv
		}
	}
	if c.FileType == "text" && c.dialect != plugins.DialectDataX { // DataX reads quotes in both
		files.Quote = ""
		f = append(f, c.Unused(`with fileType "text"`, "quote")...)
	}
	c.files = files
	return append(f, files.Validate()...)
}

// pathRule returns what paths mean in the job's tool. DataX lists folders on an FTP server without
// asking for hidden names.
func (c *ReaderConfig) pathRule(f *fault.Findings) filesource.ServerPaths {
	rule := filesource.ServerPaths{Regexp: c.dialect == plugins.DialectFlinkX,
		SkipsDotNames: !c.ListHidden || c.dialect == plugins.DialectDataX && c.Protocol != "sftp"}
	for _, name := range c.Path {
		if rule.LooksLikeWildcard(name) {
			*f = append(*f, plugins.Finding{Severity: plugins.Warn, Key: "path", Hint: "any text is .* and any character is .",
				Text: fmt.Sprintf("the last part of %q is a regular expression, as in ChunJun: * and ? repeat the character before them", name)})
		}
	}
	return rule
}

// withFileName gives ChunJun's column internal_file_name the path of the file.
func withFileName(columns []textfile.ColumnSpec) []textfile.ColumnSpec {
	columns = slices.Clone(columns)
	if at := slices.IndexFunc(columns, func(c textfile.ColumnSpec) bool { return c.Name == "internal_file_name" }); at >= 0 {
		columns[at].FromFile, columns[at].Value = "path", nil
	}
	return columns
}

func (c *ReaderConfig) validateTable(f fault.Findings, locations []string) []plugins.Finding {
	t := tablefiles.NewReaderConfig()
	t.Path, t.Column, t.Compress, t.Encoding = locations, c.Column, c.Compress, c.Encoding
	t.Selection, t.MissingColumns = c.Selection, c.MissingColumns
	t.HeaderLines, t.SkipLastLines, t.Spelling = c.SkipLines, c.SkipLastLines, c.Spelling
	if c.Infer || c.SkipEmptyRows || c.Sheet != "" || c.MergedCells != "" || len(c.FieldTypes) > 0 || c.RowsPath != "" || c.Flatten || c.Explode != "" || c.CommentPrefix != "" {
		f.Fail("fileType", "remove these settings", "%s files have no infer, fieldTypes, rowsPath, flatten, explode, commentPrefix, skipEmptyRows, sheet and mergedCells", c.FileType)
	}
	if c.FileType == "json" {
		t.RowFormat = "json"
	} else {
		t.FileType, t.FieldDelimiter, t.NullFormat = c.FileType, c.FieldDelimiter, c.NullFormat
	}
	if c.Header {
		f.Fail("header", "remove it", "%s files have no header", c.FileType)
	}
	f = append(f, c.Unused(fmt.Sprintf("with fileType %q", c.FileType), "inferRows", "nullIsReplacedWithValue")...)
	c.files = t
	return append(f, t.Validate()...)
}

// literalOf converts a FlinkX delimiter, which is a regular expression, to the text that it
// matches. `\|` and `[|]` mean |. So does a bare |, although FlinkX then splits after every
// character.
func literalOf(f *fault.Findings, delimiter string) string {
	pattern, err := regexp.Compile(delimiter)
	if err != nil || !strings.ContainsAny(delimiter, `\[`) {
		return delimiter
	}
	literal, isWhole := pattern.LiteralPrefix()
	if !isWhole {
		f.Fail("fieldDelimiter", "give the text that stands between the fields", "the regular expression %q matches more than one text", delimiter)
		return delimiter
	}
	return strings.ReplaceAll(literal, `\`, `\\`)
}

// Header is the first line of written files: true for the names of the columns, or a list.
type Header struct {
	ofColumns bool
	names     []string
}

// UnmarshalJSON implements json.Unmarshaler.
func (h *Header) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) == nil { // old jobs put anything in quotes
		data = []byte(text)
	}
	if json.Unmarshal(data, &h.ofColumns) != nil && json.Unmarshal(data, &h.names) != nil {
		return errors.New("a header is true, false or a list of names")
	}
	return nil
}

// WriterConfig is the writer's side of a job.
type WriterConfig struct {
	Server
	Path        string           `json:"path" level:"required" doc:"The folder on the server that receives the files. It is made if it is missing."`
	FileName    string           `json:"fileName" when:"singleFile=" doc:"The beginning of the file names: <fileName>__part-<numbers>-<hash><suffix>. writeMode then concerns only such files."`
	SpoolDir    string           `json:"spoolDir" level:"advanced" doc:"A local folder in which the files wait if the server forbids mkdir or rename. All machines of the run must share it. Default: weft/uploads in the cache folder of the user."`
	Suffix      string           `json:"suffix" when:"singleFile=" level:"advanced" doc:"The file extension. Default: .csv or .json for these types."`
	SingleFile  string           `json:"singleFile" doc:"The whole name of one text file that gets all rows. It is written even without rows."`
	FTPFileName string           `json:"ftpFileName" when:"singleFile=" level:"old" doc:"ChunJun's name of the file. With several channels, a.csv gives a_0_0.csv, a_1_0.csv and so on."`
	WriteMode   string           `json:"writeMode" weft:"anycase" values:"append,overwrite,nonConflict,sync" also:"insert,truncate" default:"append" doc:"append adds files. overwrite replaces the files that are there. nonConflict refuses to run if there are any."`
	Sync        rowsync.Settings `json:"sync" keys:"allowMassDelete,takeOver,replaceOldDay,keepDays" when:"writeMode=sync" level:"advanced" doc:"The settings of writeMode sync. That mode overwrites, but refuses foreign files and a mass delete."`
	Files
	Column      []textfile.ColumnSpec `json:"column" level:"advanced" type:"list of strings or objects" keys:"name,type" doc:"Names and types, matched with the reader's columns by position. Default: the reader's columns."`
	Types       map[string]string     `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"price\": \"decimal(12,2)\", \"tinyint(1)\": \"boolean\"}. auto gives a column the type that weft chooses."`
	Header      Header                `json:"header" when:"fileType!=orc,parquet,avro,xlsx" type:"boolean or string or list of strings" doc:"The first line of each file: true for the names of the columns, or a list of names."`
	DateFormat  string                `json:"dateFormat" when:"fileType!=orc,parquet,avro,xlsx" weft:"alias=format" level:"advanced" doc:"How dates and times are written: a pattern of yyyy MM dd HH mm ss SSS."`
	ByteCoding  string                `json:"byteEncoding" when:"dialect=datax fileType!=orc,parquet,xlsx" weft:"anycase" level:"old" values:"base64" doc:"Without it DataX jobs write bytes as text. Other jobs always write base64."`
	LineEnd     string                `json:"lineDelimiter" level:"advanced" doc:"Ends each row: \"\\n\" or \"\\r\\n\". DataX jobs with csv take only \"\\n\". FlinkX jobs ignore it with a warning."`
	MaxFileSize int64                 `json:"maxFileSize" when:"singleFile=" level:"advanced" doc:"The size in bytes at which the next file begins."`
	OnDelimiter string                `json:"onDelimiter" when:"fileType!=orc,parquet,json,xlsx" weft:"anycase" level:"advanced" values:"dirty,escape,replace" default:"dirty" doc:"For values of fileType text with a delimiter or a line end: sets the row aside, escapes them, or puts replacement in their place."`
	Replacement string                `json:"replacement" when:"fileType!=orc,parquet,avro,xlsx onDelimiter=replace" level:"advanced" doc:"What onDelimiter replace puts in. It may be empty."`

	EscapeFormulas bool   `json:"escapeFormulas" doc:"Puts ' before each text of a CSV file that a spreadsheet would execute as a formula, such as =1+1."`
	JSONArray      bool   `json:"jsonArray" doc:"Writes each JSON file as one array of objects, in place of JSON Lines."`
	JSONKeys       string `json:"jsonKeys" when:"fileType=json" level:"advanced" values:"keep,lower" doc:"The case of the keys of JSON rows. Default: lower for hdfs. Other writers follow the folder of an append, or keep the case."`

	MixedSchemas bool `json:"mixedSchemas" level:"advanced" doc:"Lets an append write other columns, types or delimiters than the files in its folder have."`
	typedfile.Settings

	FirstLineHeader any `json:"isFirstLineHeader" weft:"ignored" doc:"FlinkX writes no header either; see header"`

	files *tablefiles.TxtfileConfig // made by Validate
}

func newWriterConfig(protocol string) *WriterConfig {
	usual := tablefiles.NewWriterConfig()
	return &WriterConfig{Server: newServer(protocol), Files: newFiles(), LineEnd: "\n", MaxFileSize: usual.MaxFileSize, Replacement: usual.Replacement}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *WriterConfig) DefaultsOf(d plugins.Dialect) {
	switch c.dialect = d; d {
	case plugins.DialectFlinkX:
		c.FileType, c.Path = "text", "/"
	case plugins.DialectDataX:
		c.FileType, c.NullFormat = "text", "null"
	}
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.Server.validate(&f)
	c.spoolDir = c.SpoolDir
	if c.SpoolDir == "" {
		if cache, err := os.UserCacheDir(); err == nil {
			c.spoolDir = filepath.Join(cache, "weft", "uploads")
		}
	} else if !filepath.IsAbs(c.SpoolDir) {
		f.Fail("spoolDir", "", "spoolDir must be an absolute path")
	}
	files := &tablefiles.TxtfileConfig{WriterConfig: *tablefiles.NewWriterConfig(),
		DateFormat: c.DateFormat, LineEnd: c.LineEnd, ByteCoding: c.ByteCoding, Header: tablefiles.Header{OfColumns: c.Header.ofColumns, Names: c.Header.names}}
	if c.isOlder {
		files.UseOlderRules()
	}
	files.DefaultsOf(c.dialect)
	files.Naming = c.naming(&f, c.Files.validate(&f, c.dialect))
	files.SingleFile, files.Sync = c.SingleFile, c.Sync
	files.MixedSchemas, files.Types, files.EscapeFormulas = c.MixedSchemas, c.Types, c.EscapeFormulas
	files.Path, files.WriteMode, files.MaxFileSize = c.location(&f, c.Path), c.WriteMode, c.MaxFileSize
	files.FileType, files.Compress, files.Encoding, files.Settings = c.FileType, c.Compress, c.Encoding, c.Settings
	files.FieldDelimiter, files.NullFormat, files.Column = c.FieldDelimiter, c.NullFormat, c.Column
	if c.dialect == plugins.DialectFlinkX && c.FileType == "text" && !c.Header.ofColumns {
		files.Column = withDistinctNames(c.Column)
	}
	files.JSONKeys, files.JSONArray = c.JSONKeys, c.JSONArray
	files.OnDelimiter, files.Replacement = c.OnDelimiter, c.Replacement
	switch c.FileType {
	case "json":
		files.FileType, files.RowFormat = "text", "json"
	case "csv":
		files.FileType, files.FileFormat = "text", "csv"
		if c.OnDelimiter != "" {
			f.Fail("onDelimiter", `remove it, or set fileType to "text"`, "csv puts values with a delimiter in quotes")
		}
	}
	c.files = files
	return append(f, slices.DeleteFunc(files.Validate(), func(found plugins.Finding) bool {
		// FlinkX too writes NULL as an empty text. The loader reports a nullFormat that a job gives for typed files.
		return found.Key == "nullFormat" && (c.dialect == plugins.DialectFlinkX || slices.Contains([]string{"orc", "parquet", "avro", "xlsx"}, c.FileType))
	})...)
}

// withDistinctNames appends the column number to repeated names. FlinkX ignores the names,
// and one of its samples uses one name for all columns.
func withDistinctNames(columns []textfile.ColumnSpec) []textfile.ColumnSpec {
	columns, seen := slices.Clone(columns), make(map[string]bool)
	for i, c := range columns {
		name := strings.ToLower(c.Name)
		if seen[name] {
			columns[i].Name = fmt.Sprintf("%s#%d", c.Name, i+1)
		}
		seen[name] = name != ""
	}
	return columns
}

func (c *WriterConfig) naming(f *fault.Findings, markers filesource.Markers) tablefiles.Naming {
	n := tablefiles.Naming{Suffix: strings.TrimSpace(c.Suffix), Markers: markers}
	if name := strings.TrimSpace(c.FTPFileName); name != "" {
		checkName(f, "ftpFileName", name)
		n.Single = filetarget.Single{Name: name, ClearsFolder: c.dialect == plugins.DialectFlinkX && c.FileName == "",
			Evades: strings.EqualFold(c.WriteMode, "insert"), Evasion: n.Suffix}
	}
	if c.dialect == plugins.DialectFlinkX {
		n.Suffix = cmp.Or(n.Suffix, ".csv")
	}
	if (c.FileType == "csv" || c.FileType == "json") && c.dialect == plugins.DialectNative {
		n.Suffix = cmp.Or(n.Suffix, "."+c.FileType)
	}
	checkName(f, "fileName", c.FileName)
	checkName(f, "suffix", c.Suffix)
	if len(c.FileName+c.Suffix+c.MarkerSuffix) > maxNameBytes {
		f.Fail("fileName", "", "fileName, suffix and markerSuffix together are longer than %d bytes", maxNameBytes)
	}
	if c.names != nil {
		if _, err := c.names.NewEncoder().String(c.FileName + c.Suffix + c.MarkerSuffix + c.MarkerFile + c.SingleFile + c.FTPFileName); err != nil {
			f.Fail("controlEncoding", "", "fileName, suffix or a marker has a character that does not exist in %s", c.ControlEncoding)
		}
	}
	if c.FileName != "" {
		if n.Prefix = c.FileName + "__"; filesource.Hidden(c.FileName) {
			f.Fail("fileName", "do not begin it with . or _", "%q is no name of visible files", c.FileName)
		}
	}
	if markers.Suffix != "" && strings.HasSuffix(cmp.Or(c.SingleFile, c.FTPFileName, n.Suffix), markers.Suffix) {
		f.Fail("markerSuffix", "", "data files end in %q too", markers.Suffix)
	}
	return n
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings {
	return syncconfig.Settings{Settings: c.Sync}
}
