package cli

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/weft-hadoop/weft/plugins"
)

// These tests change each setting of a plugin in each file type and mode. The result must differ, or weft must refuse
// the job, or say that the setting has no effect. If it says so, the result must be the same.

// testedElsewhere are the settings that say where the files are and who reads them, and those that need other sources.
// They are skipped unless a test has a change for them.
var testedElsewhere = strings.Fields(`path defaultFS hadoopConfig haveKerberos kerberosKeytabFilePath kerberosPrincipal kerberosConfFilePath
	fileType rowFormat nestedJson mixedSchemas column allFiles avro url connection host port database table username password tls ssh queryTimeOut connectTimeout
	spoolDir protocol timeout controlEncoding connectPattern implicitTls endpoint bucket object accessId accessKey region pathStyleAccessEnabled`)

// typedRows has values for which each setting of a writer matters.
const typedRows = `{"id":1,"name":"é,\u0001\n\"x","raw":"YQ==","at":"1500-01-02 03:04:05","tags":{"k":1}}
{"id":2,"name":"é","raw":"YWI=","at":"1500-01-02 03:04:05","tags":{"k":1}}
{"id":4,"name":"a,\u0001","raw":null,"at":null,"tags":null}
{"id":3,"name":null,"raw":"YWI=","at":"2026-01-02 03:04:05","tags":null}
`

const typedColumns = `[{"name": "id", "type": "int"}, {"name": "name", "type": "string"}, {"name": "raw", "type": "binary"},
	{"name": "at", "type": "timestamp"}, {"name": "tags", "type": "map<string,int>"}]`

// changes has for each setting the settings that change it, with those that it needs.
type changes map[string]string

// moot is the change of a setting that a test cannot observe.
const moot = "moot"

func (c changes) and(more changes) changes {
	all := maps.Clone(c)
	maps.Copy(all, more)
	return all
}

var writerChanges = changes{
	"fieldDelimiter": `"fieldDelimiter": ";"`, "nullFormat": `"nullFormat": "nil"`, "encoding": `"encoding": "GB18030"`,
	"escapeChar": `"escapeChar": "^"`, "escapeCrlf": `"escapeCrlf": true`, "quoteChar": `"quoteChar": "'"`, "jsonBinary": `"jsonBinary": "text"`,
	"collectionDelimiter": `"collectionDelimiter": "#"`, "mapKeyDelimiter": `"mapKeyDelimiter": "="`,
	"orc": `"orc": {"bloomFilters": ["id"]}`, "parquet": `"parquet": {"timestamps": "int64"}`,
	"fileName": `"fileName": "pt=1"`, "writeMode": `"writeMode": "overwrite"`, "compress": `"compress": "zstd"`, "maxFileSize": `"maxFileSize": 1`,
	"fullColumnName": `"fullColumnName": ["more", "id", "name", "raw", "at", "tags"]`, "fullColumnType": `"fullColumnType": ["string"]`,
	"onDelimiter": `"onDelimiter": "replace"`, "replacement": `"replacement": "_"`, "writeSuccessFile": `"writeSuccessFile": true`,
	"singleFile": `"singleFile": "all.txt"`, "markerFile": `"markerFile": "done"`, "dateFormat": `"dateFormat": "yyyy/MM/dd"`,
	"fileFormat": `"fileFormat": "csv"`, "header": `"header": true`, "extension": `"extension": ".dat"`, "byteEncoding": `"byteEncoding": "base64"`, "partition": `"partition": "id"`,
	"jsonKeys":       moot, // see TestJSONKeysKeepTheirCase
	"jsonArray":      moot, // see TestJSONArray
	"escapeFormulas": moot, "lineDelimiter": `"lineDelimiter": "\r\n"`, "sync": `"sync": {"takeOver": true}`, "types": `"types": {"id": "decimal(9,2)"}`,
}

// txtfileKeys are the settings that the writer txtfile does not share with hdfs.
var txtfileKeys = strings.Fields("nullFormat dateFormat fileFormat header extension byteEncoding lineDelimiter")

var (
	runPartOfName = regexp.MustCompile(`[0-9a-f]{12}`)
	isTyped       = regexp.MustCompile(`"orc"|"parquet"`)
)

// resultOf runs a job into a folder that has one file. It returns the folder's files, and what weft has printed.
func (l localJobs) resultOf(reader, plugin, settings string) (files string, got ran) {
	l.t.Helper()
	out := l.t.TempDir()
	write(l.t, out+"/old", "")
	got = l.run(reader, side(plugin, `"path": "file://`+out+`", `+settings))
	return filesBelow(l.t, out), got
}

// filesBelow returns the names and contents of the files in a folder.
func filesBelow(t *testing.T, out string) (files string) {
	t.Helper()
	err := filepath.WalkDir(out, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.Contains(name, "/.weft-") { // replaced files are kept under the id of the run
			return err
		}
		content, err := os.ReadFile(name)
		files += fmt.Sprintf("%s %q\n", runPartOfName.ReplaceAllString(strings.TrimPrefix(name, out), ""), content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// changeEach compares the result of a side with that of each change. The later of two equal keys counts.
func changeEach(t *testing.T, plugin, which, base string, all changes, result func(settings string) (string, ran)) {
	t.Helper()
	var d plugins.Description
	if err := json.Unmarshal([]byte(weft(t, nil, "plugins", "show", plugin, "-o", "json").stdout), &d); err != nil {
		t.Fatal(err)
	}
	before, got := result(base)
	if got.code != 0 || strings.Contains(got.stderr, "has no effect") {
		t.Errorf("%s: %s", base, got.stderr)
	}
	for _, s := range map[string][]plugins.Setting{"reader": d.Reader, "writer": d.Writer}[which] {
		// The size of a typed file is known only after a batch, and these rows are one batch.
		isMoot := all[s.Key] == moot || s.Key == "maxFileSize" && isTyped.MatchString(base)
		isElsewhere := all[s.Key] == "" && slices.Contains(testedElsewhere, s.Key) || plugin == "txtfile" && !slices.Contains(txtfileKeys, s.Key)
		if s.Ignored || isMoot || isElsewhere || strings.Contains(s.Key, ".") {
			continue
		}
		var settings, change map[string]json.RawMessage
		if json.Unmarshal([]byte("{"+base+"}"), &settings) != nil || json.Unmarshal([]byte("{"+all[s.Key]+"}"), &change) != nil || len(change) == 0 {
			t.Errorf("%s has no change of %s", plugin, s.Key)
			continue
		}
		if string(settings[s.Key]) == string(change[s.Key]) {
			continue // the mode itself
		}
		maps.Copy(settings, change)
		text, _ := json.Marshal(settings) // it was JSON before
		after, got := result(string(text[1 : len(text)-1]))
		if isReported := strings.Contains(got.stderr, "has no effect"); got.code == 0 && isReported != (after == before) {
			t.Errorf("%s, with %.70s and %s: reported as unused: %t; the same result: %t", plugin, base, all[s.Key], isReported, after == before)
		}
	}
}

func typedReader(t *testing.T) string {
	return side("hdfs", `"path": "file://`+write(t, t.TempDir()+"/rows", typedRows)+`", "rowFormat": "json", "column": `+typedColumns)
}

func TestEachSettingOfFileWritersActsOrIsReported(t *testing.T) {
	t.Parallel()
	l := localJobs{t, t.TempDir()}
	reader := typedReader(t)
	for _, plugin := range []string{"hdfs", "txtfile"} {
		for _, mode := range []string{`"fileType": "text"`, `"onDelimiter": "escape"`, `"onDelimiter": "replace"`, `"collectionDelimiter": "#"`,
			`"rowFormat": "json"`, `"rowFormat": "opencsv", "fieldDelimiter": "|"`, `"fileType": "orc"`, `"fileType": "parquet"`} {
			changeEach(t, plugin, "writer", mode+`, "column": `+typedColumns, writerChanges, func(settings string) (string, ran) {
				return l.resultOf(reader, plugin, settings)
			})
		}
	}
}

var readerChanges = changes{
	"fieldDelimiter": `"fieldDelimiter": ";"`, "nullFormat": `"nullFormat": "nil"`, "encoding": `"encoding": "Windows-1252"`,
	"escapeChar": `"escapeChar": "^"`, "quoteChar": `"quoteChar": "'"`, "quote": `"quote": "'"`,
	"jsonBinary": `"jsonBinary": "text"`, "collectionDelimiter": `"collectionDelimiter": "#"`, "mapKeyDelimiter": `"mapKeyDelimiter": "="`,
	"fileName": `"fileName": "none"`, "filterRegex": `"filterRegex": "none"`, "compress": `"compress": "gzip"`,
	"header": `"header": true`, "skipHeader": `"skipHeader": true`, "headerLines": `"headerLines": 1`, "skipLines": `"skipLines": 1`,
	"skipLastLines": `"skipLastLines": 1`, "skipEmptyRows": `"skipEmptyRows": true`, "missingColumns": `"missingColumns": "null", "column": [{"name": "none", "index": 9, "type": "int"}]`,
	"csvReaderConfig": `"csvReaderConfig": {"useTextQualifier": false}`, "decimalSeparator": `"decimalSeparator": ","`,
	"thousandsSeparator": `"thousandsSeparator": "'"`, "dateOrder": `"dateOrder": "dmy"`, "nullValues": `"nullValues": ["nil"]`,
	"shortRows":     moot,                  // see TestPrintedCommandLoadsTheFile in test/copy/everyday
	"commentPrefix": moot, "explode": moot, // see TestComments and TestExplode in internal/files/csvreader
	"currency": `"currency": "EUR"`, "century": `"century": 1900`,
	"orc": `"orc": {"truncateNanos": "no switch"}`, "parquet": `"parquet": {"truncateNanos": "no switch"}`,
	"infer": `"infer": true`, "fieldTypes": `"fieldTypes": {"name": "int"}`, "sheet": `"sheet": "none"`,
	"documents": moot, "rowsPath": `"rowsPath": "none"`, "flatten": moot, "inferRows": `"inferRows": 1`, "mergedCells": `"mergedCells": "repeat"`, "maxUnpackedMiB": `"maxUnpackedMiB": 1`,
}

// readerSamples returns a folder with files for which each setting of a reader matters.
func readerSamples(t *testing.T) string {
	l := localJobs{t, t.TempDir()}
	dir := t.TempDir()
	const delimited = "é|1.5|2026-03-01|YQ==|\nnil|1|||\n\"a\"|1'000|||\nb|1,5|||\n\"c\"|2|||\n'd'|2|||\ne^|f|3|||\n" +
		"\"q^\"\"|3|||\ng|4|||k=1#l=2\ng|4|||k\x031#l\x032\nh|4|01.03.2026||\ni|EUR5|||\n||||\nshort\nlast|5|||\n"
	const spelt = `{"name": "é", "a": "1,500", "b": "1'000", "c": "3.4.2026", "d": "nil"}` + "\n"
	write(t, dir+"/rows.txt", delimited)
	write(t, dir+"/rows.jsonl", typedRows)
	write(t, dir+"/spelt.jsonl", strings.Repeat(spelt, 3)+`{"c": "3.4.26"}`+"\n"+`{"g": "EUR5"}`+"\n"+`{"late": 1}`)
	write(t, dir+"/spelt.xlsx", sampleWorkbook(t))
	for _, fileType := range []string{"orc", "parquet"} {
		l.run(typedReader(t), side("hdfs", `"fileType": "`+fileType+`", "path": "file://`+dir+"/"+fileType+`"`)).want(t, 0)
	}
	return dir
}

// sampleWorkbook replaces the sheet of a real workbook. The new one has merged cells, a late text among numbers, and 2 MiB.
func sampleWorkbook(t *testing.T) string {
	const sheetName = "xl/worksheets/sheet1.xml"
	sheet := `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>`
	for i, row := range []string{"name a b c d g e", "é 1,500 1'000 3.4.2026 nil 5 7", "é 1,500 1'000 3.4.2026 nil 5 late", "é 1,500 1'000 3.4.2026 nil 5",
		"é 1,500 1'000 3.4.26 nil 5 7", "é 1,500 1'000 3.4.2026 nil EUR5 7", "last 1,500 1'000 3.4.2026 nil 5 7"} {
		sheet += fmt.Sprintf(`<row r="%d">`, i+1)
		for j, text := range strings.Fields(row) {
			cell := `<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`
			if text == "7" {
				cell = `<c r="%c%d"><v>%s</v></c>`
			}
			sheet += fmt.Sprintf(cell, 'A'+j, i+1, text)
		}
		sheet += "</row>"
	}
	sheet += `</sheetData><mergeCells><mergeCell ref="G3:G4"/></mergeCells></worksheet>`
	model, err := zip.OpenReader("../../internal/files/csvreader/testdata/openpyxl.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	defer model.Close()
	var book strings.Builder
	w := zip.NewWriter(&book)
	for _, part := range model.File {
		if part.Name != sheetName {
			err = errors.Join(err, w.Copy(part))
		}
	}
	parts := fstest.MapFS{sheetName: {Data: []byte(sheet + strings.Repeat("<!--"+strings.Repeat(" ", 1<<10)+"-->", 1<<11))}}
	if err := errors.Join(err, w.AddFS(parts), w.Close()); err != nil {
		t.Fatal(err)
	}
	return book.String()
}

// delimitedColumns has the settings for rows.txt, with the type of its last column.
func delimitedColumns(last string) string {
	return `"fieldDelimiter": "|", "column": [{"name": "name", "type": "string"}, {"name": "amount", "type": "decimal(9,2)"},
		{"name": "day", "type": "date"}, {"name": "raw", "type": "binary"}, {"name": "tags", "type": "` + last + `"}]`
}

// readerMode is a file of readerSamples with its settings, and the changes that differ for it.
type readerMode struct {
	file, settings string
	changes        changes
}

// alwaysInferred is for the file types that cannot do without inference.
var alwaysInferred = changes{"infer": moot}

var typedModes = []readerMode{
	{"orc", `"fileType": "orc", "column": ["*"]`, alwaysInferred},
	{"parquet", `"fileType": "parquet", "column": ["*"]`, alwaysInferred},
}

// csvModes are those that the readers csv and ftp share.
var csvModes = append([]readerMode{
	{"rows.txt", delimitedColumns("string"), nil},
	{"rows.txt", `"fileType": "csv", ` + delimitedColumns("string"), nil},
	{"spelt.jsonl", `"fileType": "jsonl", "dateOrder": "mdy", "fieldTypes": {"c": "date", "g": "int"}`, alwaysInferred},
	{"spelt.xlsx", `"fileType": "xlsx", "header": true, "dateOrder": "mdy", "fieldTypes": {"c": "date", "g": "int"}`, alwaysInferred.and(changes{"header": `"header": false`})},
}, typedModes...)

func TestEachSettingOfFileReadersActsOrIsReported(t *testing.T) {
	t.Parallel()
	l, dir := localJobs{t, t.TempDir()}, readerSamples(t)
	hdfsModes := append([]readerMode{
		{"rows.txt", delimitedColumns("map<string,int>"), nil},
		{"rows.txt", `"collectionDelimiter": "#", ` + delimitedColumns("map<string,int>"), nil},
		{"rows.txt", `"rowFormat": "opencsv", ` + delimitedColumns("string"), nil},
		{"rows.jsonl", `"rowFormat": "json", "column": ` + typedColumns, nil},
	}, typedModes...)
	for plugin, modes := range map[string][]readerMode{"hdfs": hdfsModes, "csv": csvModes} {
		for _, mode := range modes {
			changeEach(t, plugin, "reader", mode.settings, readerChanges.and(mode.changes), func(settings string) (string, ran) {
				return l.resultOf(side(plugin, `"path": ["file://`+dir+"/"+mode.file+`"], `+settings), "hdfs", `"rowFormat": "json"`)
			})
		}
	}
}

func TestKeysThatDoNotApplyAreReportedAtEveryDepth(t *testing.T) {
	l := newLocalJobs(t)
	l.run(sqliteSide(`"table": "a"`), side("hdfs", `"path": "file://${dir}/out",
		"column": [{"name": "id", "value": "7"}, "day"]`)).want(t, 0, `option "value" has no effect here`)
	l.run(side("hdfs", `"path": "file://${dir}/out", "column": ["*"], "escapeChar": "^", "escapeCrlf": true`), side("null", "")).want(t, 0, `option "escapeCrlf" has no effect here`)
}

// DataX parses such a text itself (Hbase11xHelper).
func TestDataXTakesAnObjectAsText(t *testing.T) {
	file := jobFile(t, `{"job": {"content": [{"reader": {"name": "streamreader", "parameter": {"sliceRecordCount": 1, "column": [{"type": "string", "value": "a"}]}},
		"writer": {"name": "hbase11xwriter", "parameter": {"hbaseConfig": "{\"hbase.zookeeper.quorum\": \"127.0.0.1\"}", "table": "t", "mode": "normal",
		"rowkeyColumn": [{"index": 0, "type": "string"}], "column": [{"index": 0, "name": "f:a", "type": "string"}]}}}], "setting": {"speed": {"channel": 1}}}}`)
	weft(t, nil, "check", file, "--dialect", "datax").want(t, 0)
}

// The expected line is that of DataX 60ea07b for a TIME of MariaDB.
func TestDataXAppliesDateFormatToATimeOfDay(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	file := jobFile(t, `{"job": {"content": [{"reader": {"name": "txtfilereader", "parameter": {"path": ["`+write(t, l.dir+"/in", "03:04:05\n")+`"],
		"column": [{"index": 0, "type": "time"}]}}, "writer": {"name": "txtfilewriter", "parameter": {"path": "`+l.dir+`/out", "fileName": "x",
		"writeMode": "truncate", "dateFormat": "yyyy/MM/dd HH:mm:ss"}}}], "setting": {"speed": {"channel": 1}}}}`)
	weft(t, nil, "run", file, "--dialect", "datax", "--state-dir", l.dir+"/state").want(t, 0)
	if got := linesOf(t, l.dir+"/out/x*"); !slices.Equal(got, []string{"1970/01/01 03:04:05"}) {
		t.Errorf("got %q", got)
	}
}

func TestSettingsAreCheckedForTheInferredFileType(t *testing.T) {
	dir := t.TempDir()
	for name, isReported := range map[string]bool{"a.jsonl": true, "a.csv": false} {
		file := write(t, dir+"/"+name, map[bool]string{true: `{"id": 1}`, false: "id\n1\n"}[isReported])
		got := weft(t, nil, "copy", file, "sqlite:"+file+".db/t", "--reader", "nullFormat=NA", "--state-dir", dir+"/state").want(t, 0)
		if strings.Contains(got.stderr, `option "nullFormat" has no effect with fileType "jsonl"`) != isReported || strings.Count(got.stderr, "has no effect") > 1 {
			t.Errorf("%s: %s", name, got.stderr)
		}
	}
}
