package tablefiles

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Place has the settings that reader and writer share: file system and file format.
type Place struct {
	DefaultFS      string         `json:"defaultFS" level.txtfile:"advanced" doc:"The file system of paths that name none, such as hdfs://ns1 or file:///. Default: the site's fs.defaultFS." doc.txtfile:"The file system of a path such as hdfs:///data."`
	FileType       string         `json:"fileType" weft:"anycase" level.txtfile:"advanced" values:"text,orc,parquet,avro,sequence" also.reader:"seq,sequencefile" values.writer:"text,orc,parquet,avro,xlsx" doc:"The format of the files."`
	FieldDelimiter string         `json:"fieldDelimiter" when:"fileType!=orc,parquet,avro rowFormat!=json" when.writer:"fileType!=orc,parquet,avro,xlsx rowFormat!=json" weft:"filled,alias=columnDelimiter" doc:"A literal string between the fields, not a set of characters. \\001, \\u0001 and \\t are understood."`
	NullFormat     string         `json:"nullFormat" when:"rowFormat!=json,opencsv" doc:"The string that stands for NULL. If it is empty, an empty string is read as NULL."`
	Encoding       string         `json:"encoding" when:"fileType!=orc,parquet,avro" when.writer:"fileType!=orc,parquet,avro,xlsx" weft:"alias=charsetName" level:"advanced" default:"UTF-8" doc:"The character set, such as GB18030 or Windows-1252. A byte order mark in a file overrides it."`
	HadoopConfig   map[string]any `json:"hadoopConfig" level:"advanced" doc:"Hadoop settings that override the site's. hadoop.user.name sets the user."`
	EscapeChar     string         `json:"escapeChar" when:"fileType!=orc,parquet,avro rowFormat!=json" when.writer:"fileType!=orc,parquet,avro,xlsx rowFormat!=json" level:"advanced" doc:"The escape.delim of the Hive table. With onDelimiter escape the default is a backslash."`
	EscapeCRLF     bool           `json:"escapeCrlf" when:"fileType!=orc,parquet,avro rowFormat!=json,opencsv" when.writer:"fileType!=orc,parquet,avro,xlsx rowFormat!=json,opencsv,enclosed,optionally-enclosed" level:"advanced" level.reader:"hidden" doc:"The serialization.escape.crlf of the Hive table. Leave it off for Hive 1, which ignores that property and shows n or r for a line end."`
	HaveKerberos   bool           `json:"haveKerberos" level:"old" doc:"Turns Kerberos on for the job's HDFS if there are no site files."`
	Keytab         string         `json:"kerberosKeytabFilePath" level:"old" doc:"A keytab to log in with if the caller gives no credentials."`
	Principal      string         `json:"kerberosPrincipal" level:"old" doc:"The principal of that keytab. Default: its first."`
	KerberosConf   string         `json:"kerberosConfFilePath" level:"old" doc:"The krb5.conf for that keytab. KRB5_CONFIG overrides it."`
	RemoteDir      any            `json:"remoteDir" weft:"ignored" doc:"keytabs are not fetched from elsewhere"`
	SftpConf       any            `json:"sftpConf" weft:"ignored" doc:"keytabs are not fetched from elsewhere"`

	typedfile.Settings
	RowSettings

	charset textfile.Charset // what Encoding means
	// typed is the format of files that are not text; nil for text.
	typed *fileformat.TypedFormat
	// isUnknown says that FileType is wrong.
	isUnknown bool
	// isCSV is the fileType csv of DataX's hdfsreader: text whose quoted fields may have line ends.
	isCSV bool
}

func newPlace() Place {
	f := textfile.Hive()
	return Place{FileType: "text", FieldDelimiter: f.Delimiter, NullFormat: f.Null}
}

// format returns the text format that the settings mean.
func (p *Place) format() textfile.Format {
	f := textfile.Hive()
	if p.RowFormat != "" {
		return f // only its line ends count
	}
	f.Delimiter = textfile.ParseDelimiter(p.FieldDelimiter)
	f.Null = textfile.ParseDelimiter(p.NullFormat)
	f.EscapeCRLF = p.EscapeCRLF
	if escape := textfile.ParseDelimiter(p.EscapeChar); escape != "" {
		f.Escape = escape[0]
	}
	return f
}

// local returns those of the job's locations that are on this machine.
func (p *Place) local(locations ...string) []string {
	var list []string
	for _, location := range locations {
		at, err := fsys.Parse(location)
		if err == nil && (at.Scheme == "file" || at.Scheme == "" && strings.HasPrefix(p.DefaultFS, "file:")) {
			list = append(list, strings.TrimPrefix(location, "file://"))
		}
	}
	return list
}

// unusedNullFormat warns of a job's own nullFormat for files that store their NULLs themselves.
func (p *Place) unusedNullFormat(d plugins.Dialect) []plugins.Finding {
	isDefault := p.NullFormat == newPlace().NullFormat || p.NullFormat == txtfileNull || d == plugins.DialectDataX && p.NullFormat == ""
	if p.typed == nil || d == "" || isDefault {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "nullFormat", Text: fmt.Sprintf("nullFormat has no effect on %s files, which store NULL as such", p.FileType)}}
}

// validate adds to findings what is wrong with the place. own is a format that only this side has, or nil.
func (p *Place) validate(findings []plugins.Finding, own *fileformat.TypedFormat) []plugins.Finding {
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, fail(key, hint, format, args...))
	}
	var hint string
	var err error
	if p.typed, hint, err = typedfile.Find(p.FileType); own != nil && strings.EqualFold(p.FileType, own.Name) {
		p.typed = own
	} else if err != nil && !p.isSequence() && !p.isCSV {
		if strings.EqualFold(p.FileType, "csv") {
			hint = "text takes fields without quotes; the csv plugin reads quoted ones, on HDFS too"
		}
		bad("fileType", hint, "%v", err)
		p.isUnknown = true
	}
	if p.charset, err = textfile.FindCharset(p.Encoding); err != nil {
		bad("encoding", "", "%v", err)
	}
	if len(textfile.ParseDelimiter(p.EscapeChar)) > 1 {
		bad("escapeChar", "", "the escape character %q is more than one byte", p.EscapeChar)
	}
	p.FieldDelimiter = cmp.Or(p.FieldDelimiter, textfile.Hive().Delimiter)
	return append(findings, p.validateRows()...)
}

// fail is a finding about the job's own settings.
func fail(key, hint, format string, args ...any) plugins.Finding {
	return plugins.Misconfigured(key, fmt.Sprintf(format, args...), hint)
}

// WriterConfig is the writer's side of a job.
type WriterConfig struct {
	Place
	Path             string                 `json:"path" level:"required" doc:"The folder that receives the files. It must be outside the folders that the job reads." doc.txtfile:"The folder that receives the files. Without a file system it is local to the process that moves the rows: on YARN, to each node."`
	FileName         string                 `json:"fileName" doc:"A folder below path, such as pt=1. In DataX jobs it is the beginning of the file names."`
	WriteMode        string                 `json:"writeMode" weft:"anycase" values:"append,overwrite,nonConflict,sync" also:"insert,truncate" default:"append" doc:"append adds files. overwrite replaces the files that are there. nonConflict refuses a target that is not empty."`
	Partition        jobsetting.Strings     `json:"partition" type:"string or list of strings" when:"dialect=native" level:"advanced" doc:"The columns whose values name subfolders, such as city. dt=2026-03-01 names the one subfolder that the run loads. The files lack these columns."`
	SyncWays         rowsync.RecentSettings `json:"sync" keys:"allowMassDelete,takeOver,replaceOldDay,keepDays,by,compareEvery,onGap" when:"writeMode=sync" level:"advanced" doc:"The settings of writeMode sync. That mode overwrites, but refuses foreign files and a mass delete."`
	Column           []textfile.ColumnSpec  `json:"column" type:"list of strings or objects" keys:"name,type" doc:"Names and types, matched with the reader's columns by position. Names must differ in more than case. Default: the reader's columns."`
	FullColumnName   []string               `json:"fullColumnName" level:"advanced" doc:"All columns of the table, in its order. Those that are not in column are NULL."`
	FullColumnType   []string               `json:"fullColumnType" when:"fullColumnName!=" level:"advanced" doc:"The types of fullColumnName."`
	Compress         string                 `json:"compress" weft:"anycase" values:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zlib" also:"gz,bz2,bzip,default,hadoop-snappy,framing-snappy,zst,zstandard,lz4_raw,uncompressed,org.apache.hadoop.io.compress.*" doc:"The compression. Default: none for text, zlib for ORC, snappy for Parquet. bzip2 and deflate are only for text."`
	MaxFileSize      int64                  `json:"maxFileSize" when:"singleFile=" level:"advanced" doc:"The size in bytes at which the next file begins. The row that reaches it is the last one."`
	OnDelimiter      string                 `json:"onDelimiter" when:"fileType!=orc,parquet,avro,xlsx rowFormat!=json" weft:"anycase" values:"dirty,escape,replace" default:"dirty" doc:"For values with a delimiter, a line end or the NULL marker. dirty sets the row aside. escape writes them as LazySimpleSerDe reads them, but line ends only with escapeCrlf. replace puts replacement in their place. FlinkX and DataX jobs write them unchanged by default."`
	Replacement      string                 `json:"replacement" when:"fileType!=orc,parquet,avro,xlsx onDelimiter=replace" level:"advanced" doc:"What onDelimiter replace puts in. It may be empty."`
	WriteSuccessFile bool                   `json:"writeSuccessFile" level:"advanced" doc:"Writes a file _SUCCESS with run, rows, bytes and files when all files are visible."`
	NestedJSON       bool                   `json:"nestedJson" level:"advanced" doc:"Writes JSON columns and the arrays of PostgreSQL as nested values, and not as strings."`
	JSONKeys         string                 `json:"jsonKeys" when:"rowFormat=json" level:"advanced" values:"keep,lower" doc:"The case of the keys of JSON rows. Default: lower for hdfs. Other writers follow the folder of an append, or keep the case."`
	NameSettings

	RowGroupSize     any `json:"rowGroupSize" weft:"ignored,alias=rowGroupSIze" doc:"a row group has 32 MiB, which bounds the memory"`
	EnableDictionary any `json:"enableDictionary" weft:"ignored" doc:"see parquet.dictionary"`
	ParquetSchema    any `json:"parquetSchema" weft:"ignored" doc:"the schema follows from column"`
	FlushInterval    any `json:"flushInterval" weft:"ignored,alias=flushIntervalMills" doc:"files become visible at the commit, all at once"`
	NextCheckRows    any `json:"nextCheckRows" weft:"ignored" doc:"the size of a file is known exactly"`
	Semantic         any `json:"semantic" weft:"ignored" doc:"files become visible at the commit, all at once"`
	JobIdentifier    any `json:"jobIdentifier" weft:"ignored" doc:"every run has a folder of its own"`

	// Sync is the part of SyncWays that all file writers have. It counts if SyncWays is zero, and Validate fills it.
	Sync rowsync.Settings `json:"-"`
	// Naming is set by plugins whose jobs say more about the names of files.
	Naming Naming `json:"-"`
	// HasDefaultTimes is set by a plugin that fills in parquet.timestamps where the job has none.
	HasDefaultTimes bool `json:"-"`
	// IsJulian is fileformat.TypedOptions.IsJulian.
	IsJulian bool `json:"-"`

	given   string // Path as the job has it, where Validate changes it
	dialect plugins.Dialect
	part    plugins.Part // the entries of Partition with a value, which Validate takes out of it
	mode    filetarget.Mode
	sync    *rowsync.Settings // nil unless the job syncs
	policy  textfile.Policy
	codec   textfile.Codec
	form    form
}

// form says how the text differs from a Hive table. The zero value means no difference.
type form struct {
	dates *textfile.DatePattern // how dates are written; nil for the canonical form
	quote byte                  // encloses values with something special in them; 0 for none
	head  []byte                // stands at the beginning of each file
	plain bool                  // nobody reads the files as a Hive table
	// crlf ends rows with CR LF; else with LF.
	crlf bool
	// headOfNames builds the header from the column names.
	headOfNames bool
	// bytesAsText writes bytes as the text that they are; else as base64.
	bytesAsText bool
	// escapesFormulas puts a quote before texts that a spreadsheet would execute.
	escapesFormulas bool
	// isArray makes one JSON array of the rows of each file.
	isArray bool
}

// text returns the text format of the files.
func (c *WriterConfig) text() textfile.Format {
	f := c.format()
	f.Quote = c.form.quote
	if c.form.crlf {
		f.LineEnd = "\r\n"
	}
	return f
}

// defaultMaxFileBytes is FlinkX's default of maxFileSize.
const defaultMaxFileBytes = 1 << 30

// NewWriterConfig returns the defaults, which are those of a Hive table.
func NewWriterConfig() *WriterConfig {
	return &WriterConfig{Place: newPlace(), MaxFileSize: defaultMaxFileBytes, Replacement: " "}
}

// DefaultsOf implements plugins.DialectConfig. DataX's hdfswriter writes NULL as an
// empty field.
func (c *WriterConfig) DefaultsOf(d plugins.Dialect) {
	c.dialect = d
	if d == plugins.DialectDataX {
		c.NullFormat = ""
	}
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	findings := c.validate(nil, &xlsxfile.Format)
	findings = append(findings, c.validateNames()...)
	findings = append(findings, c.unusedNullFormat(c.dialect)...)
	for i := range c.Column {
		switch sized := c.Column[i].SizedType(); {
		case c.dialect == plugins.DialectDataX:
			c.Column[i].Type = sized
		case sized != c.Column[i].Type:
			findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: fmt.Sprintf("column[%d]", i),
				Text: "precision and scale have no effect, as in FlinkX", Hint: fmt.Sprintf(`write "type": %q`, sized)})
		}
	}
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, fail(key, hint, format, args...))
	}
	if c.Path == "" {
		bad("path", "", "no path")
	}
	if strings.Contains(c.FileName, "..") || strings.HasPrefix(c.FileName, ".") || strings.HasPrefix(c.FileName, "_") {
		bad("fileName", "", "%q is no name of visible files", c.FileName)
	}
	if !slices.Contains([]string{"", keepKeys, lowerKeys}, c.JSONKeys) {
		bad("jsonKeys", "use keep or lower", "jsonKeys %q is unknown", c.JSONKeys)
	}
	if c.MaxFileSize <= 0 {
		c.MaxFileSize = defaultMaxFileBytes
	}
	var err error
	if c.mode, err = filetarget.ParseMode(c.WriteMode); err != nil {
		bad("writeMode", "", "%v", err)
	}
	c.Sync = c.SyncSettings().Settings
	sync, found := filetarget.ParseSync(c.WriteMode, c.SyncSettings())
	c.sync = sync
	findings = slices.Concat(findings, found, c.validateLog(), c.validatePartition())
	if c.isSequence() {
		bad("fileType", "use text, orc, parquet, avro or xlsx", "file type %q is not supported for writing", c.FileType)
		return findings
	}
	if c.typed != nil {
		if err := c.typed.Check(c.Options(c.typed, c.Compress, nil)); err != nil {
			bad("compress", "", "%v", err)
		}
		return c.validateColumns(findings)
	}
	if c.codec, err = textfile.ParseCodec(c.Compress); err != nil && !c.isUnknown { // an unknown format may have other codecs
		bad("compress", textfile.CodecHint, "%v for text files", err)
	}
	return c.validateColumns(c.validateText(findings))
}

func (c *WriterConfig) validateText(findings []plugins.Finding) []plugins.Finding {
	var err error
	if c.policy, err = textfile.ParsePolicy(c.OnDelimiter); err != nil {
		return append(findings, fail("onDelimiter", "", "%v", err))
	}
	if c.RowFormat != "" {
		return append(findings, c.validateRowPolicy()...)
	}
	if c.OnDelimiter == "" && c.dialect != "" && c.dialect != plugins.DialectNative {
		c.policy = textfile.Keep
	}
	if c.policy == textfile.Escape && c.EscapeChar == "" {
		c.EscapeChar = `\\`
	}
	if c.policy != textfile.Escape && c.policy != textfile.Replace && c.EscapeChar != "" {
		return append(findings, fail("escapeChar", `set onDelimiter to "escape"`, "an escape character needs onDelimiter escape"))
	}
	_, err = textfile.NewEncoder(textfile.EncoderOptions{Format: c.format(), OnDelimiter: c.policy, Replacement: c.Replacement,
		Columns: []plugins.Column{{Name: "any", Kind: plugins.KindString}}})
	if err != nil {
		return append(findings, fail("fieldDelimiter", "", "%v", err))
	}
	if _, err := c.charset.Append(nil, []byte(c.format().Delimiter+c.format().Null+c.Replacement)); err != nil {
		return append(findings, fail("encoding", "", "fieldDelimiter, nullFormat or replacement does not exist there: %v", err))
	}
	if c.format().Null == "" && c.dialect != plugins.DialectDataX && c.form.quote == 0 && !c.isUnknown {
		findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: "nullFormat",
			Text: "NULL is written as an empty text, so empty texts become NULL"})
	}
	return findings
}

func (c *WriterConfig) validateColumns(findings []plugins.Finding) []plugins.Finding {
	if len(c.Column) == 1 && c.Column[0].Name == "*" && c.Column[0].Type == "" {
		c.Column = nil
	}
	for i, column := range c.Column {
		if column.Name == "" {
			findings = append(findings, fail(fmt.Sprintf("column[%d]", i), "", "the column has no name"))
		}
		if column.Type == "" {
			continue
		}
		if _, err := hivetype.Parse(column.Type); err != nil {
			findings = append(findings, fail(fmt.Sprintf("column[%d].type", i), "", "column %q: %v", column.Name, err))
		}
	}
	ignoresNames := c.dialect == plugins.DialectDataX && c.typed == nil && c.RowFormat == "" && len(c.FullColumnName) == 0 // as its text files do
	for i, column := range c.Column {                                                                                      // a Hive table cannot have a name twice either
		if first := indexFold(names(c.Column), column.Name); column.Name != "" && first < i && !ignoresNames {
			findings = append(findings, fail(fmt.Sprintf("column[%d]", i), "", "column %q is given twice", column.Name))
		}
	}
	if len(c.FullColumnName) == 0 {
		return findings
	}
	if len(c.Column) == 0 {
		return append(findings, fail("fullColumnName", "", "fullColumnName needs column, which says what the reader's columns are called"))
	}
	for _, column := range c.Column {
		if indexFold(c.FullColumnName, column.Name) < 0 {
			findings = append(findings, fail("fullColumnName", "", "column %q is not in fullColumnName", column.Name))
		}
	}
	return findings
}

func names(columns []textfile.ColumnSpec) []string {
	list := make([]string, 0, len(columns))
	for _, c := range columns {
		list = append(list, c.Name)
	}
	return list
}

// indexFold finds name in list, whatever the case, as Hive does.
func indexFold(list []string, name string) int {
	return slices.IndexFunc(list, func(s string) bool { return strings.EqualFold(s, name) })
}

// ReaderConfig is the reader's side of a job.
type ReaderConfig struct {
	Place
	Path        Paths                 `json:"path" level:"required" type:"string or list of strings" doc:"Files, folders with all below them, or patterns with * ? [a-z] {a,b} and **, which stands for any folders. A string may hold several, with commas. A name that exists is not read as a pattern."`
	FileName    string                `json:"fileName" level:"advanced" doc:"A name that is appended to each path."`
	FilterRegex string                `json:"filterRegex" level:"advanced" doc:"A regular expression that the whole name of a file must match. For text in FlinkX jobs the names of subfolders must match too."`
	Column      []textfile.ColumnSpec `json:"column" level:"required" type:"list of strings or numbers or objects" doc:"The fields to read, as names, places or objects. [\"*\"] reads all fields of text files as strings."`
	Compress    string                `json:"compress" when:"fileType!=orc,parquet,avro" weft:"anycase" level:"advanced" values:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zip" also:"gz,bz2,bzip,default,zlib,hadoop-snappy,framing-snappy,zst,zstandard,org.apache.hadoop.io.compress.*" doc:"The compression of text files. Default: found by file extension and content."`

	SkipHeader     bool   `json:"skipHeader" when:"fileType!=orc,parquet,avro" level:"old" doc:"DataX's form of headerLines 1."`
	HeaderLines    int    `json:"headerLines" when:"fileType!=orc,parquet,avro" weft:"alias=skipLines" range:"0" doc:"Lines to skip at the start of each text file, as the table's skip.header.line.count."`
	SkipLastLines  int    `json:"skipLastLines" level:"advanced" range:"0,1000" doc:"Lines to skip at the end of each text file, such as totals. Empty lines do not count."`
	MissingColumns string `json:"missingColumns" weft:"anycase" level:"advanced" values:"null" doc:"With \"null\", a column that a file or line lacks is NULL, and typed files are read by names alone. Otherwise the run fails, or the row is dirty."`

	CSVReaderConfig map[string]any `json:"csvReaderConfig" when:"dialect=datax" level:"old" doc:"In DataX jobs, \"useTextQualifier\": false leaves quotes in the values."`

	textfile.Spelling
	filesource.Selection

	filter  *regexp.Regexp
	codec   textfile.Codec
	dialect plugins.Dialect
	isOlder bool // see plugins.OlderConfig
}

// NewReaderConfig returns the defaults, which are those of a Hive table.
func NewReaderConfig() *ReaderConfig { return &ReaderConfig{Place: newPlace()} }

// DefaultsOf implements plugins.DialectConfig. DataX's hdfsreader splits at commas, and has no text for NULL.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) {
	c.dialect = d
	if d == plugins.DialectDataX && !c.isOlder {
		c.FieldDelimiter, c.NullFormat = ",", textfile.NoNull
	}
}

var _ plugins.OlderConfig = (*ReaderConfig)(nil)

// UseOlderRules implements plugins.OlderConfig.
func (c *ReaderConfig) UseOlderRules() { c.isOlder = true }

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	c.isCSV = c.dialect == plugins.DialectDataX && strings.EqualFold(c.FileType, "csv")
	if c.isCSV && c.isOlder {
		c.FileType, c.isCSV = "text", false
	}
	if c.SkipHeader && !c.isOlder {
		c.HeaderLines = max(c.HeaderLines, 1)
	}
	findings := c.validate(nil, nil)
	if c.dialect != plugins.DialectDataX {
		findings = append(findings, c.unusedNullFormat(c.dialect)...)
	}
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, fail(key, hint, format, args...))
	}
	if len(c.Path) == 0 || slices.Contains(c.Path, "") {
		bad("path", "", "no path")
	}
	if err := c.format().Validate(); err != nil {
		bad("fieldDelimiter", "", "%v", err)
	}
	if c.FilterRegex != "" {
		var err error
		if c.filter, err = regexp.Compile("^(?:" + c.FilterRegex + ")$"); err != nil {
			bad("filterRegex", "", "%v", err)
		}
	}
	var err error
	if c.codec, err = textfile.ParseReaderCodec(c.Compress); err != nil && c.typed == nil && !c.isUnknown { // a typed file names its own codec
		bad("compress", "", "%v", err)
	}
	if len(c.Column) == 0 {
		bad("column", `["*"] reads all fields as texts`, "no column")
	}
	if _, err := resolve(c.Column, 1); err != nil {
		bad("column", "", "%v", err)
	}
	if c.HeaderLines < 0 {
		bad("headerLines", "", "headerLines is %d", c.HeaderLines)
	}
	c.Spelling.Check(bad)
	switch {
	case c.SkipLastLines < 0 || c.SkipLastLines > textfile.MaxFooterLines:
		bad("skipLastLines", fmt.Sprintf("use 0 to %d", textfile.MaxFooterLines), "skipLastLines is %d", c.SkipLastLines)
	case c.SkipLastLines > 0 && (c.typed != nil || c.isSequence()):
		bad("skipLastLines", "remove it", "%s files have no lines", c.FileType)
	case c.Spelling.IsSet() && (c.typed != nil || c.RowFormat == rowsJSON):
		bad("fileType", "remove them", "decimalSeparator, thousandsSeparator, currency, dateOrder, century and nullValues are only for delimited text")
	default:
		c.CheckTypes(c.Column, bad)
	}
	if c.MissingColumns != "" && !c.missingIsNull() {
		bad("missingColumns", `use "null", or leave it out`, "missingColumns %q is unknown", c.MissingColumns)
	}
	if c.typed != nil && c.missingIsNull() {
		for i, column := range c.Column {
			if column.Name == "" && column.Index < 0 && column.Value == nil {
				bad(fmt.Sprintf("column[%d]", i), "", "the column needs a name or an index")
			}
		}
	}
	return slices.Concat(findings, c.validateRowColumns(), c.validateSequence())
}

// missingIsNull reports whether columns that are not there are NULL.
func (c *ReaderConfig) missingIsNull() bool { return strings.EqualFold(c.MissingColumns, "null") }

// everything reports whether all fields are wanted, as texts.
func (c *ReaderConfig) everything() bool { return len(c.Column) == 1 && c.Column[0].Name == "*" }

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings {
	if c.SyncWays.IsZero() {
		return syncconfig.Settings{Settings: c.Sync}
	}
	return c.SyncWays
}
