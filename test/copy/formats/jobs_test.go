package formats

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fileWith returns a new file with a text.
func fileWith(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "rows")
	must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

// structOf returns the row type with the columns c0, c1 ...
func structOf(types ...string) *Type {
	t := &Type{Name: "struct"}
	for _, name := range types {
		t.add(&Type{Name: name})
	}
	return t
}

// Rows that a format cannot hold are dirty. The others are verified, also in a zone that is not UTC.
func TestDirtyRowsAndVerify(t *testing.T) {
	source := fileWith(t, `{"c0":"1","c1":"a ","c2":["x "],"c3":"2024-02-29 12:00:00","c4":"2024-02-29 12:00:00"}
{"c0":"300"}
{"c0":"3","c2":{"no":"array"}}
not JSON
{"c0":"5","c1":"a\nb"}
{"c0":"6","c3":"1970-01-01 07:59:59.5"}
{"c0":"7","c1":"","c4":"1969-12-31 23:59:59.5"}
{"c0":"8","c5":["1969-12-31 23:59:59.5"]}
`)
	reader := files(source, jsonLines, structOf("string", "string", "string", "timestamp", "string", "string").columns())
	target := structOf("tinyint", "char(3)", "array<char(3)>", instant, "timestamp", "array<"+instant+">")
	job := settings{"errorLimit": settings{"record": 10}, "timezone": "Asia/Shanghai"}
	for name, test := range map[string]struct {
		format, writer settings
		want           string
	}{
		"orc":      {settings{"fileType": "orc"}, nil, "157"},
		"parquet":  {settings{"fileType": "parquet"}, nil, "15678"},
		"json":     {jsonLines, compress("zstd"), "15678"},
		"opencsv":  {settings{"rowFormat": "opencsv"}, compress("lz4"), "1678"},
		"replaced": {settings{"rowFormat": "opencsv"}, settings{"onDelimiter": "replace"}, "15678"},
		"nested":   {nestedText, compress("snappy"), "1678"},
	} {
		t.Run(name, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "out")
			r := run(t, reader, files(out, test.format, test.writer, target.columns()), job).verified(t)
			got := readAsJSON(t, files(out, test.format, structOf("int").columns()), nil)
			if ids := strings.NewReplacer(`{"c0":`, "", "}\n", "").Replace(string(got)); ids != test.want || r.Dirty != 8-len(ids) {
				t.Errorf("rows %s and %d dirty ones, want rows %s", ids, r.Dirty, test.want)
			}
		})
	}
}

// Jobs of FlinkX and DataX write and read ORC and Parquet, with the settings that these tools have.
func TestOldJobs(t *testing.T) {
	const (
		rows    = "1,Anna,1.5,true,2024-02-29 12:30:45\n2,\\N,\\N,\\N,\\N\n"
		named   = `[{"name":"id","type":"BIGINT"},{"name":"name","type":"VARCHAR"},{"name":"x","type":"DOUBLE"},{"name":"ok","type":"BOOLEAN"},{"name":"at","type":"TIMESTAMP"}]`
		indexed = `[{"index":0,"type":"long"},{"index":1,"type":"string"},{"index":2,"type":"double"},{"index":3,"type":"boolean"},{"index":4,"type":"%s"}]`
		job     = `{"job":{"setting":{"speed":{"channel":1}},"content":[{
			"reader":{"name":"hdfsreader","parameter":{"defaultFS":"file:///","path":%q,"fileType":%q,"fieldDelimiter":",","nullFormat":"\\N","column":%s}},
			"writer":{"name":"hdfswriter","parameter":{"defaultFS":"file:///","path":%q,"fileType":%q,"fieldDelimiter":",","nullFormat":"\\N",
				"writeMode":"append","column":` + named + `,%s}}}]}}`
	)
	byIndex := map[string]string{"flinkx": fmt.Sprintf(indexed, "timestamp"), "datax": fmt.Sprintf(indexed, "date")}
	for _, test := range []struct{ dialect, format, writer, columns string }{
		{"flinkx", "orc", `"fileName":"pt=1","compress":"GZIP"`, byIndex["flinkx"]},
		{"flinkx", "ORC", `"fullColumnName":["more","at","ok","x","name","id"],"fullColumnType":["decimal","timestamp","boolean","double","string","bigint"]`, named},
		{"flinkx", "parquet", `"compress":"SNAPPY","rowGroupSize":134217728,"enableDictionary":true`, named},
		{"datax", "orc", `"fileName":"part","compress":"NONE"`, byIndex["datax"]},
		{"datax", "orc", `"fileName":"part","compress":"SNAPPY"`, `["*"]`},
		{"datax", "parquet", `"fileName":"part","compress":"GZIP"`, byIndex["datax"]},
	} {
		t.Run(test.dialect+"-"+test.format, func(t *testing.T) {
			typed, text := t.TempDir(), t.TempDir()
			for _, file := range [][]byte{
				fmt.Appendf(nil, job, fileWith(t, rows), "text", byIndex[test.dialect], typed, test.format, test.writer),
				fmt.Appendf(nil, job, typed, test.format, test.columns, text, "text", `"fileName":""`),
			} {
				if r := runJob(t, file, "--dialect", test.dialect); r.State != "SUCCEEDED" || r.Written != 2 {
					t.Fatal(r.output)
				}
			}
			if got := string(contentOf(t, text)); got != rows {
				t.Errorf("%q, want %q", got, rows)
			}
		})
	}
}

func TestWrongSettingsChangeNothing(t *testing.T) {
	source := fileWith(t, "a line of text\n")
	for _, test := range []struct {
		reader, writer settings
		want           string
	}{
		{nil, settings{"fileType": "avro", "compress": "gzip"}, "use deflate, snappy, zstd or none"},
		{nil, settings{"fileType": "seq"}, "not supported for writing"},
		{nil, compress("lzo"), "snappy, lz4, zstd"},
		{nil, settings{"rowFormat": "xml"}, "use delimited, opencsv or json"},
		{nil, settings{"rowFormat": "opencsv", "quoteChar": ","}, "must differ"},
		{nil, settings{"rowFormat": "json", "fileType": "orc"}, "have no row format"},
		{settings{"fileType": "orc", "orc": settings{"proleptic": true}}, nil, "it has truncateNanos and prolepticDefault"},
		{jsonLines, nil, "give each column its name"},
		{settings{"fileType": "sequence"}, nil, "not a SequenceFile"},
		{settings{"fileType": "avro"}, nil, "does not begin like an Avro file"},
	} {
		parent := t.TempDir()
		r := run(t, files(source, settings{"column": []string{"*"}}, test.reader), files(parent+"/out", test.writer), nil)
		if made, err := os.ReadDir(parent); err != nil || len(made) > 0 || !strings.Contains(r.output, test.want) {
			t.Errorf("want %q and no files, got %v, %v:\n%s", test.want, made, err, r.output)
		}
	}
}

// A folder may have empty files. With "*" all other files must have the same columns.
func TestFoldersOfTypedFiles(t *testing.T) {
	dir, orc := t.TempDir(), settings{"fileType": "orc"}
	must(t, os.WriteFile(filepath.Join(dir, "000000_0"), nil, 0o644))
	day := settings{"column": []settings{{"name": "c0", "type": "date", "format": "dd.MM.yyyy"}}}
	if got := readAsJSON(t, files(dir, orc, day), nil); len(got) > 0 {
		t.Errorf("an empty file has the rows %s", got)
	}
	source := files(fileWith(t, "2024-03-01\n29.02.2024\n"), structOf("string").columns())
	run(t, source, files(dir, orc), nil).verified(t)
	if got := readAsJSON(t, files(dir, orc, day), settings{"errorLimit": settings{"record": 1}}); string(got) != `{"c0":"2024-02-29"}`+"\n" {
		t.Errorf("dates with a format: %s", got)
	}
	source = files(fileWith(t, "2024-03-02\n"), structOf("string").columns())
	run(t, source, files(dir, orc, settings{"column": []string{"other"}, "mixedSchemas": true}), nil).verified(t)
	if r := run(t, files(dir, orc, settings{"column": []string{"*"}}), files(t.TempDir()), nil); !strings.Contains(r.output, "has no column") {
		t.Errorf("files with different columns: %s", r.output)
	}
}

// "*" must not drop a column that was added after the first file.
func TestStarRefusesFurtherColumns(t *testing.T) {
	dir, parquet := t.TempDir(), settings{"fileType": "parquet"}
	for name, row := range map[string]*Type{"a": structOf("int"), "b": structOf("int", "int")} {
		run(t, files(fileWith(t, "{}\n"), jsonLines, row.columns()), files(filepath.Join(dir, name), parquet), nil).verified(t)
	}
	if r := run(t, files(dir, parquet, settings{"column": []string{"*"}}), files(t.TempDir()), nil); !strings.Contains(r.output, `has the column "c1"`) {
		t.Error(r.output)
	}
}
