package hive

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// The file types and row formats, as package tablefiles names them.
const (
	text     = "text"
	orc      = "orc"
	parquet  = "parquet"
	avro     = "avro"
	sequence = "sequence"

	csvRows  = "opencsv"
	jsonRows = "json"
)

// format says how the rows of a table or partition are encoded. It is stored in plans. Delimiters are
// the metastore's texts; see byteOf.
type format struct {
	FileType string `json:"fileType"`
	Rows     string `json:"rows,omitempty"` // "" for delimited fields

	Delimiter   string `json:"delimiter,omitempty"`
	IsLiteral   bool   `json:"literal,omitempty"` // Delimiter is meant as it stands
	Collection  string `json:"collection,omitempty"`
	MapKey      string `json:"mapKey,omitempty"`
	Quote       string `json:"quote,omitempty"`
	Escape      string `json:"escape,omitempty"`
	EscapeCRLF  bool   `json:"escapeCrlf,omitempty"`
	Null        string `json:"null,omitempty"`
	Encoding    string `json:"encoding,omitempty"`
	Binary      string `json:"binary,omitempty"`
	HeaderLines int    `json:"headerLines,omitempty"`
	// IsProleptic: ORC files that name no calendar have the Gregorian one also before 1582.
	IsProleptic bool `json:"proleptic,omitempty"`
	// ByPosition: the names of columns in the files do not count.
	ByPosition bool `json:"byPosition,omitempty"`
}

// isTyped says that the files name their columns and types.
func (f format) isTyped() bool { return f.FileType != text && f.FileType != sequence }

func simpleName(class string) string { return class[strings.LastIndexByte(class, '.')+1:] }

// fileTypes has the file type of each input format.
var fileTypes = map[string]string{"TextInputFormat": text, "SequenceFileInputFormat": sequence, "OrcInputFormat": orc,
	"MapredParquetInputFormat": parquet, "DeprecatedParquetInputFormat": parquet, "AvroContainerInputFormat": avro}

// formatOf returns the format of a table, or of one of its partitions.
func (w *warehouse) formatOf(t *metastore.Table, s metastore.Storage, workaround string) (format, error) {
	f, what := w.findFormat(t, s)
	if what != "" {
		return f, w.fatal(plugins.ReasonConfig, "", "%s is not supported; %s", what, workaround)
	}
	return f, nil
}

// findFormat is formatOf. what names the thing that weft does not support.
func (w *warehouse) findFormat(t *metastore.Table, s metastore.Storage) (_ format, what string) {
	p := propertiesOf(t, s)
	f := format{FileType: fileTypes[simpleName(s.InputFormat)]}
	if f.FileType == "" {
		return format{}, "the input format " + s.InputFormat
	}
	f.HeaderLines, what = headerLines(t, f.FileType)
	if what = cmp.Or(what, p.firstUnsupported(f.FileType)); what != "" {
		return format{}, what
	}
	switch f.FileType {
	case orc:
		p[metastore.ORCProleptic] = cmp.Or(p[metastore.ORCProleptic], jobsetting.FlattenHadoopConfig(w.HadoopConfig)[metastore.ORCProleptic])
		return format{FileType: orc, IsProleptic: p.isTrue(metastore.ORCProleptic), ByPosition: p.isTrue(metastore.ORCByPosition)}, ""
	case parquet:
		return format{FileType: parquet, ByPosition: tableProperties(t).isTrue("parquet.column.index.access")}, ""
	case avro:
		return f, ""
	}
	switch serde := simpleName(s.Serializer); {
	case serde == "LazySimpleSerDe", serde == "MultiDelimitSerDe":
		f.Delimiter, f.IsLiteral = cmp.Or(p["field.delim"], p["serialization.format"], "1"), serde != "LazySimpleSerDe"
		f.Collection = cmp.Or(p["collection.delim"], p["colelction.delim"], "2") // Hive 2 spells it so
		f.MapKey, f.Encoding = cmp.Or(p["mapkey.delim"], "3"), p["serialization.encoding"]
		if escape, ok := p["escape.delim"]; ok {
			f.Escape, f.EscapeCRLF = cmp.Or(escape, `\`), p.isTrue("serialization.escape.crlf")
		}
		var ok bool
		if f.Null, ok = p["serialization.null.format"]; !ok {
			f.Null = `\N`
		}
	case serde == "OpenCSVSerde":
		f.Rows, f.Delimiter, f.Quote, f.Escape = csvRows, p["separatorChar"], p["quoteChar"], p["escapeChar"]
		if t.IsOfHive4() { // Hive 3 ignores it
			f.Encoding = p["serialization.encoding"]
		}
	case serde == "JsonSerDe" && strings.HasPrefix(s.Serializer, "org.apache."):
		f.Rows = jsonRows
		isRaw := !t.IsOfHive4() || strings.Contains(s.Serializer, "hcatalog") || strings.EqualFold(p["json.binary.format"], "rawstring")
		if isRaw && !s.HasJSONOfHive41 { // Hive 4.1 decodes each text that looks like base64, so only base64 is safe there
			f.Binary = "text"
		}
	default:
		return format{}, "the SerDe " + s.Serializer
	}
	return f, ""
}

// byteOf returns the byte that a delimiter of LazySimpleSerDe means: a number is its code, and of
// other texts only the first character counts (LazyUtils.getByte).
func byteOf(setting string) string {
	if code, err := strconv.ParseInt(setting, 10, 8); err == nil {
		return string([]byte{byte(code)})
	}
	for _, first := range setting {
		return string([]byte{byte(first)})
	}
	return ""
}

// literal returns a text in the notation of job files.
func literal(s string) string { return strings.ReplaceAll(s, `\`, `\\`) }

// configure sets what the reader and the writer of files both need.
func (f format) configure(p *tablefiles.Place, a *Address) {
	p.DefaultFS, p.HadoopConfig, p.FileType, p.Encoding = a.DefaultFS, a.HadoopConfig, f.FileType, f.Encoding
	p.RowFormat, p.JSONBinary = f.Rows, f.Binary
	switch {
	case f.Rows == csvRows:
		first := func(s string) string { return literal(fmt.Sprintf("%.1s", s)) }
		p.FieldDelimiter, p.QuoteChar, p.EscapeChar = first(cmp.Or(f.Delimiter, ",")), first(f.Quote), first(f.Escape)
	case f.Delimiter != "":
		if p.FieldDelimiter = literal(byteOf(f.Delimiter)); f.IsLiteral {
			p.FieldDelimiter = literal(f.Delimiter)
		}
		p.CollectionDelimiter, p.MapKeyDelimiter = literal(byteOf(f.Collection)), literal(byteOf(f.MapKey))
		p.NullFormat, p.EscapeChar, p.EscapeCRLF = literal(f.Null), literal(byteOf(f.Escape)), f.EscapeCRLF
	}
}

// valid returns the first thing that is wrong with the settings of the table's files.
func (w *warehouse) valid(c plugins.Config) error {
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			return w.fatal(plugins.ReasonConfig, f.Hint, "%s: %s", f.Key, f.Text)
		}
	}
	return nil
}

// whyServerIsNeeded says why only Hive knows the rows of a table; "" if its kind is no obstacle.
func whyServerIsNeeded(t *metastore.Table) string {
	switch {
	case t.Kind == metastore.View:
		return fmt.Sprintf("it is a view of: %.300s", t.Query)
	case t.Transactional():
		return "it is transactional (ACID)"
	case t.Parameters["storage_handler"] != "":
		return "it is stored by " + t.Parameters["storage_handler"]
	}
	return ""
}

// refuseSpecial refuses a table whose rows are not simply those in its files. workaround is the HiveQL that
// the user can run instead.
func (w *warehouse) refuseSpecial(t *metastore.Table, workaround string) error {
	provider := strings.ToLower(cmp.Or(t.Parameters["table_type"], t.Parameters["spark.sql.sources.provider"]))
	what := whyServerIsNeeded(t)
	switch {
	case t.Kind == metastore.View:
		return w.fatal(plugins.ReasonConfig, "use a table; Hive makes one by: "+copyStatement(t), "%s", what)
	case what != "":
	case !slices.Contains([]string{"", "hive", orc, parquet, avro}, provider):
		what, workaround = "it is stored by "+provider, sparkWorkaround(t, provider)
	case strings.HasSuffix(t.Storage.Location, "__PLACEHOLDER__"):
		what, workaround = "only Spark knows its columns", sparkWorkaround(t, provider)
	default:
		return nil
	}
	return w.fatal(plugins.ReasonConfig, "", "%s; %s", what, workaround)
}
