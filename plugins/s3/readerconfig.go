package s3

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig is the reader's side of a job.
type ReaderConfig struct {
	Store
	Object       jobsetting.Strings    `json:"object" level:"required" type:"string or list of strings" doc:"The names of objects, or patterns. * stands for any text, also with slashes, and ? for one character." doc.oss:"The names of objects, or patterns. * stands for any text, also with slashes, and ? for one character or none."`
	Objects      jobsetting.Strings    `json:"objects" type:"string or list of strings" level:"hidden" doc:"In ChunJun jobs, the names of objects. A name that ends in .* selects all that begin like it."`
	ObjectsRegex string                `json:"objectsRegex" level:"hidden" doc:"In ChunJun jobs, a regular expression that must occur in the last part of the names that .* selects."`
	UseV2        bool                  `json:"useV2" level:"hidden" doc:"In ChunJun jobs, false turns objectsRegex off."`
	Column       []textfile.ColumnSpec `json:"column" type:"list of strings or numbers or objects" doc:"The fields to read, as names, places or objects. Default: all, as strings."`
	SkipHeader   bool                  `json:"skipHeader" when.oss:"fileFormat!=orc,parquet" weft:"alias=isFirstLineHeader" doc:"Skips the first line of each object."`
	NullFormat   string                `json:"nullFormat" doc:"A field with this content is NULL. Default: no field is."`
	Compress     string                `json:"compress" when.oss:"fileFormat!=orc,parquet" weft:"anycase" level:"advanced" values:"none,gzip,bzip2,deflate,snappy,lz4,zstd,lzop,zip" also:"gz,bz2,bzip,default,zlib,hadoop-snappy,framing-snappy,zst,zstandard" doc:"The compression of text. Default: found by extension and content."`

	FileFormat        string           `json:"fileFormat" weft:"anycase" level.s3:"hidden" values:"csv,text,orc,parquet" default:"csv" doc:"The format of the objects. csv and text are the same."`
	Path              tablefiles.Paths `json:"path" when.oss:"fileFormat=orc,parquet" level:"old" level.s3:"hidden" type:"string or list of strings" doc:"For orc and parquet, the paths in the bucket, as in the hdfs plugin. Default: object."`
	CSVReader         map[string]any   `json:"csvReaderConfig" when.oss:"fileFormat!=orc,parquet" level:"old" level.s3:"hidden" doc:"DataX's useTextQualifier, textQualifier, escapeMode, delimiter, trimWhitespace and skipEmptyRecords."`
	SuccessOnNoObject bool             `json:"successOnNoObject" when.oss:"fileFormat!=orc,parquet" level:"advanced" level.s3:"hidden" doc:"Missing objects of text are no error."`
	filesource.Selection

	files filesource.Config // made by Validate
}

var readerKeys = ownKeys{addax: "object nullFormat", chunJun: "objectsRegex useV2",
	dataX: "object nullFormat fileFormat path csvReaderConfig successOnNoObject"}

func newReaderConfig(usual tool) *ReaderConfig {
	return &ReaderConfig{Store: newStore(usual), UseV2: true}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) { c.useDialect(d) }

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.Store.validate(&f)
	c.reportForeign(&f, readerKeys)
	key, objects := "object", c.Object
	if c.tool == chunJun {
		key, objects = "objects", c.Objects
	} else if len(c.Objects) > 0 {
		f.Fail("objects", "for a job of ChunJun add --dialect flinkx", "here the setting is called object")
	}
	format := strings.ToLower(strings.TrimSpace(c.FileFormat))
	switch {
	case format == "" || format == "csv" || format == "text":
	case c.tool != dataX:
		f.Fail("fileFormat", "use the plugin hdfs with an s3:// path", "this reader takes only text")
	case format == "orc" || format == "parquet":
		return c.validateTable(f, format)
	default:
		f.Fail("fileFormat", "use csv, text, orc or parquet", "file format %q is not supported", c.FileFormat)
	}
	files := c.newFiles()
	rule := filesource.ObjectPaths{Patterns: map[string]filesource.ObjectPattern{}, MayBeEmpty: c.SuccessOnNoObject && c.tool == dataX}
	for i, object := range objects {
		if c.tool == chunJun && strings.TrimSpace(object) == "" {
			continue
		}
		at := fmt.Sprintf("%s[%d]", key, i)
		name := c.name(&f, at, object)
		if strings.HasSuffix(name, "/") {
			f.Fail(at, "add * for the objects in it, or .* in a job of ChunJun", "%q is a folder, and no object", object)
		}
		rule.Patterns[path.Clean(name)] = c.pattern(&f, name)
		files.Path = append(files.Path, c.root()+name)
	}
	files.Rule, files.Selection = rule, c.Selection
	files.FieldDelimiter, files.Encoding, files.Compress, files.Header = c.FieldDelimiter, c.Encoding, c.Compress, c.SkipHeader
	if files.NullFormat = textfile.NoNull; c.hasNullFormat() && c.tool != chunJun {
		files.NullFormat = c.NullFormat
	}
	c.files = files
	addRenamed(&f, files.Validate(), map[string]string{"path": key})
	return f
}

// hasNullFormat is also true for an empty text.
func (c *ReaderConfig) hasNullFormat() bool { return slices.Contains(c.given, "nullFormat") }

// newFiles returns the rules by which the tool cuts lines into fields.
func (c *ReaderConfig) newFiles() *csvreader.Config {
	files := csvreader.NewConfig(false)
	files.Column = c.Column
	switch c.tool {
	case dataX:
		files.CSVReader = c.CSVReader
	case addax:
		files.CSVReader, files.HeaderFollowsBlanks = map[string]any{"trimWhitespace": false}, true
	case chunJun: // it knows no quotes, and a value replaces the field
		files = csvreader.NewFlinkXConfig()
		files.CSVReader, files.Column = map[string]any{"trimWhitespace": true, "skipEmptyRecords": true}, slices.Clone(c.Column)
		for i, column := range files.Column {
			if column.Value != nil && strings.TrimSpace(*column.Value) != "" {
				files.Column[i].Index = -1
			} else {
				files.Column[i].Value = nil
			}
		}
	}
	return files
}

// pattern returns the objects that a name selects in the tool.
func (c *ReaderConfig) pattern(f *fault.Findings, name string) filesource.ObjectPattern {
	switch {
	case c.tool == dataX:
		return filesource.WildcardPattern(name, ".?")
	case c.tool == addax:
		p := filesource.WildcardPattern(name, ".")
		if p.Match != nil { // Addax lists only the names that begin with the text before the wildcard
			p.Prefix = name[:strings.IndexAny(name, "*?")]
		}
		return p
	case !strings.HasSuffix(name, ".*"):
		return filesource.ObjectPattern{Prefix: name}
	}
	filter, err := regexp.Compile(c.ObjectsRegex)
	if err != nil {
		f.Fail("objectsRegex", "write it without look-ahead and back references", "%v", err)
	}
	prefix, _, _ := strings.Cut(name, ".*")
	return filesource.ObjectPattern{Prefix: prefix, Match: func(name string) bool { return !c.UseV2 || filter.MatchString(path.Base(name)) }}
}

// validateTable follows ossreader, which leaves ORC and Parquet to hdfsreader.
func (c *ReaderConfig) validateTable(f fault.Findings, format string) []plugins.Finding {
	t := tablefiles.NewReaderConfig()
	t.DefaultsOf(c.dialect)
	key, names := "path", []string(c.Path)
	if len(names) == 0 {
		key, names = "object", c.Object
	}
	for _, name := range names {
		t.Path = append(t.Path, c.root()+c.name(&f, key, strings.TrimPrefix(strings.TrimPrefix(name, c.root()), "/")))
	}
	t.FileType, t.Column, t.Selection, t.Encoding = format, c.Column, c.Selection, c.Encoding
	if c.hasNullFormat() {
		t.NullFormat = c.NullFormat
	}
	c.files = t
	addRenamed(&f, t.Validate(), map[string]string{"path": key, "fileType": "fileFormat"})
	return f
}
