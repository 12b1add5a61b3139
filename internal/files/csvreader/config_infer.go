package csvreader

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/plugins"
)

// Saved has the settings for files as people and spreadsheets save them. The readers csv and ftp share it.
type Saved struct {
	Infer         bool              `json:"infer" level.txtfile:"hidden" doc:"Finds file type, delimiter, title lines, header and types, as far as the job does not give them. jsonl and xlsx always infer."`
	InferRows     int               `json:"inferRows" when:"fileType!=orc,parquet,avro" level:"advanced" level.txtfile:"hidden" range:"0" doc:"The number of rows from which types are inferred. 0 reads all files completely, before the run."`
	FieldTypes    map[string]string `json:"fieldTypes" level:"advanced" level.txtfile:"hidden" doc:"Types that replace inferred ones, by the name of the column: {\"zip\": \"string\"}."`
	Documents     bool              `json:"documents" level:"advanced" level.txtfile:"hidden" doc:"Reads JSON whose first object has an _id as whole documents, in the columns _id and _document. Other files are read as usual."`
	RowsPath      string            `json:"rowsPath" level.txtfile:"hidden" doc:"The keys that lead to the list of rows in a JSON object, with dots between them: data for {\"data\": [...]}."`
	Flatten       bool              `json:"flatten" level.txtfile:"hidden" doc:"Makes a column of each key of a nested JSON object, such as address_city. Lists stay JSON."`
	Explode       string            `json:"explode" level.txtfile:"hidden" doc:"The key of a list in each JSON object, such as items. Each element becomes a row, with the other keys of the object."`
	SkipLines     int               `json:"skipLines" range:"0" doc:"The number of title lines above the header, or above the first row, in each file."`
	SkipLastLines int               `json:"skipLastLines" range:"0,1000" doc:"The number of lines to skip at the end of each file, such as totals. Empty lines do not count."`
	CommentPrefix string            `json:"commentPrefix" doc:"Lines of delimited text that begin with this sign, such as #, are comments. They are skipped, and counted as filtered."`
	SkipEmptyRows bool              `json:"skipEmptyRows" level:"advanced" doc:"Leaves out rows that have only delimiters, and counts them as filtered. With infer the default is true."`
	ShortRows     bool              `json:"shortRows" level:"advanced" level.txtfile:"hidden" doc:"Reads rows without their last fields, which become NULL. It needs infer."`
	textfile.Spelling
	Sheet          string `json:"sheet" level.txtfile:"hidden" doc:"The name of the sheet of a workbook. It is needed if several sheets have values."`
	MergedCells    string `json:"mergedCells" level:"advanced" level.txtfile:"hidden" values:"first,repeat" default:"first" doc:"Which cells of a merged range have its value: the first, or all."`
	MaxUnpackedMiB int    `json:"maxUnpackedMiB" when:"fileType=,xlsx" level:"advanced" level.txtfile:"hidden" range:"1" doc:"A workbook that unpacks to more is refused."`

	given map[string]bool
}

// NewSaved returns the defaults.
func NewSaved() Saved {
	return Saved{InferRows: 100_000, MaxUnpackedMiB: xlsxfile.DefaultMaxUnpackedMiB}
}

// Given implements plugins.KeyedConfig.
func (s *Saved) Given(key string) {
	if s.given == nil {
		s.given = map[string]bool{}
	}
	s.given[key] = true
}

// Has reports whether the job has a setting.
func (s *Saved) Has(key string) bool { return s.given[key] }

// infersQuote reports whether the job leaves the quote to inference.
func (c *Config) infersQuote() bool {
	return !c.Has("quote") && c.Quote == `"` && c.CSVReader["textQualifier"] == nil
}

// The file types beside delimited text and those of package typedfile.
const (
	jsonLines = "jsonl"
	workbook  = "xlsx"
)

// fileTypes are the types that the extension of a name stands for. Other files are delimited text.
var fileTypes = map[string]string{".jsonl": jsonLines, ".ndjson": jsonLines, ".json": jsonLines, ".xlsx": workbook, ".xlsm": workbook, ".xls": workbook,
	".parquet": "parquet", ".orc": "orc", ".avro": "avro"}

// fileTypeOf returns the type that a name says, also before the extension of a compression.
func fileTypeOf(name string) string {
	name = strings.ToLower(name)
	if codec, _ := textfile.CodecOf(name); codec != textfile.Plain || path.Ext(name) == ".zip" {
		name = strings.TrimSuffix(name, path.Ext(name))
	}
	if fileType, ok := fileTypes[path.Ext(name)]; ok {
		return fileType
	}
	return "csv"
}

// settingsOf lists the settings that each kind of file has, of those that not all have.
var settingsOf = map[string][]string{
	"csv":     {"commentPrefix", "fieldTypes", "skipLines", "skipLastLines", "skipEmptyRows", "shortRows", "decimalSeparator", "thousandsSeparator", "currency", "dateOrder", "century", "nullValues"},
	jsonLines: {"rowsPath", "flatten", "explode", "fieldTypes", "skipLines", "skipLastLines", "decimalSeparator", "thousandsSeparator", "currency", "dateOrder", "century", "nullValues"},
	workbook:  {"fieldTypes", "skipLines", "skipLastLines", "decimalSeparator", "thousandsSeparator", "currency", "dateOrder", "century", "nullValues", "sheet", "mergedCells"},
}

type badFunc = func(key, hint, format string, args ...any)

// useFileType checks FileType and the settings that depend on it.
func (c *Config) useFileType(bad badFunc) {
	kind := strings.ToLower(strings.TrimSpace(c.FileType))
	switch c.typed = nil; kind {
	case "", "csv", "text":
		kind = "csv"
	case "json", "ndjson", jsonLines:
		kind, c.FileType, c.Infer = jsonLines, jsonLines, true
		if c.Header || slices.ContainsFunc(c.Column, func(s textfile.ColumnSpec) bool { return s.Index >= 0 || s.Name == "" }) {
			bad("column", "remove header and index", "the columns of JSON Lines are found by their names")
		}
	case workbook:
		c.FileType, c.Infer = workbook, true
	default:
		var hint string
		var err error
		if c.typed, hint, err = typedfile.Find(c.FileType, "csv", jsonLines, workbook); err != nil {
			bad("fileType", hint, "%v", err)
			return
		}
	}
	if c.Infer && c.FileType == "" {
		return // the names of the files will decide
	}
	for _, key := range slices.Concat(settingsOf[workbook], []string{"commentPrefix", "skipEmptyRows", "shortRows", "rowsPath", "flatten", "explode"}) {
		if c.Has(key) && !slices.Contains(settingsOf[kind], key) {
			bad(key, "remove it", "%s files have no setting %s", kind, key)
		}
	}
}

func (c *Config) validateSaved(bad badFunc) {
	c.Spelling.Check(bad)
	switch {
	case c.Infer && !c.isNative():
		bad("infer", `use the reader csv, or ftp in a job with "weft": 1`, "this reader follows the rules of FlinkX or DataX, which infer nothing")
	case c.Infer:
		c.SkipEmptyRows = c.SkipEmptyRows || !c.Has("skipEmptyRows")
	case c.ShortRows:
		bad("shortRows", "set infer to true", "shortRows needs the inferred number of fields")
	case len(c.FieldTypes) > 0:
		bad("fieldTypes", "set infer to true, or give the types in column", "fieldTypes replaces inferred types")
	default:
		c.CheckTypes(c.Column, bad)
	}
	for _, name := range slices.Sorted(maps.Keys(c.FieldTypes)) {
		if _, err := plugins.ParseType(c.FieldTypes[name]); err != nil {
			bad("fieldTypes", "", "column %q: %v", name, err)
		}
	}
	c.validateNesting(bad)
	within := func(key string, n, least, most int) {
		if n < least || n > most {
			bad(key, fmt.Sprintf("use %d to %d", least, most), "%s is %d", key, n)
		}
	}
	within("inferRows", c.InferRows, 0, 1<<31-1)
	within("skipLines", c.SkipLines, 0, 1<<31-1)
	within("skipLastLines", c.SkipLastLines, 0, textfile.MaxFooterLines)
	if c.Has("maxUnpackedMiB") {
		within("maxUnpackedMiB", c.MaxUnpackedMiB, 1, 1<<20)
	}
	if !slices.Contains([]string{"", "first", "repeat"}, c.MergedCells) {
		bad("mergedCells", "use first or repeat", "mergedCells %q is unknown", c.MergedCells)
	}
}

// validateNesting checks rowsPath, explode and flatten. A path may also be written as in JSONPath or jq: $.data[*] or .data[].
func (c *Config) validateNesting(bad badFunc) {
	keysOf := func(setting, given string) string {
		if setting == "rowsPath" && (given == textfile.WholeObject || given == "$") {
			return textfile.WholeObject
		}
		keys := strings.TrimPrefix(strings.TrimPrefix(given, "$."), ".")
		keys = strings.TrimSuffix(strings.TrimSuffix(keys, "[*]"), "[]")
		if given != "" && slices.Contains(strings.Split(keys, "."), "") {
			bad(setting, "write keys with dots between them, such as result.items", "%q has an empty key", given)
		}
		return keys
	}
	c.RowsPath, c.Explode = keysOf("rowsPath", c.RowsPath), keysOf("explode", c.Explode)
	if c.RowsPath != "" && c.SkipLines > 0 {
		bad("skipLines", "remove it", "with rowsPath a file begins with its JSON object")
	}
	if c.Flatten && !c.everything() {
		bad("flatten", "remove column, and drop the columns that you do not need", "flatten reads all keys, so it takes no list of columns")
	}
}

// Unused warns of those keys that the job has. It is for conditions that the tag when cannot express.
func (s *Saved) Unused(reason string, keys ...string) (found []plugins.Finding) {
	for _, key := range keys {
		if s.Has(key) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: key, Text: fmt.Sprintf("option %q has no effect %s", key, reason), Hint: "remove it"})
		}
	}
	return found
}

// unusedWithoutInference warns of the settings that delimited text does not use unless it is inferred.
func (c *Config) unusedWithoutInference() []plugins.Finding {
	if c.Infer || c.typed != nil || !c.isNative() {
		return nil
	}
	found := c.Unused("without infer", "inferRows")
	if !c.Has("fileType") {
		found = append(found, c.Unused("without fileType or infer", "orc", "parquet", "avro", "maxUnpackedMiB")...)
	}
	return found
}
