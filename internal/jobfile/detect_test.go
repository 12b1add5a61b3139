package jobfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// Jobs are told apart by what the other tool does not know or refuses.
func TestSignsOfADialect(t *testing.T) {
	const hdfs = `"defaultFS": "hdfs://x", "path": "/x", "fileType": "text", "writeMode": "append", "fieldDelimiter": "\t", `
	for _, c := range []struct {
		reader, writer string // settings of mysqlreader and hdfswriter, or whole sides
		want           plugins.Dialect
		signs          string
		guessed        bool
	}{
		{`"column": ["id"]`, hdfs + `"fileName": ""`, flinkx, "no fileName", false},
		{`"column": ["id", "'x' as source"]`, ``, datax, "SQL in column", false}, // though DataX wants more of the writer
		{`"column": ["id", "now()"]`, hdfs + `"fileName": "a"`, datax, "SQL in column, fileName a", false},
		{`"column": ["id", "1"]`, hdfs + `"fileName": "a"`, datax, "SQL in column, fileName a", false},
		{`"column": ["id", "NULL"]`, hdfs + `"fileName": "a"`, datax, "SQL in column, fileName a", false},
		{`"column": ["id", "nullable", "a1", "2nd"]`, hdfs + `"fileName": "a"`, datax, "fileName a", true},
		{`"column": ["id"], "splitFactor": 3`, hdfs + `"fileName": "a"`, datax, "splitFactor, fileName a", false},
		{``, hdfs + `"fileName": "orders"`, datax, "fileName orders", true},
		{``, hdfs + `"fileName": "pt=1"`, flinkx, "fileName pt=1", true},
		{``, hdfs + `"fileName": "a/b"`, flinkx, "fileName a/b", true},
		{``, hdfs + `"fileName": "orders", "fieldDelimiter": "\\001"`, flinkx, `fieldDelimiter "\\001"`, false},
		{``, hdfs + `"fileName": "orders", "fieldDelimiter": "\\u0001"`, flinkx, `fieldDelimiter "\\u0001"`, false},
		{``, hdfs + `"fileName": "orders", "fieldDelimiter": "\u0001"`, datax, "fileName orders", true},
		{``, hdfs + `"fileName": "orders", "fieldDelimiter": "${d}"`, datax, "fileName orders", true},
		{``, hdfs + `"fileName": "orders", "path": "hdfs://ns1/x"`, flinkx, "an address as path", false},
		{``, hdfs + `"fileName": "orders", "writeMode": ""`, flinkx, "no writeMode", false},
		{``, hdfs + `"fileName": "orders", "writeMode": "truncate"`, datax, "writeMode truncate, fileName orders", false},
		{``, hdfs + `"fileName": "orders", "writeMode": "nonConflict"`, datax, "writeMode nonConflict, fileName orders", false},
		{``, hdfs + `"fileName": "orders", "writeMode": "overwrite"`, flinkx, "writeMode overwrite", false},
		{``, hdfs + `"fileName": "addax", "writeMode": "overwrite", "hdfsSitePath": "/x"`, datax, "hdfsSitePath, fileName addax", true},
		{``, hdfs + `"fileName": "orders", "column": [{"name": "a", "type": "decimal(10,2)"}]`, flinkx, "type decimal(10,2)", false},
		{``, hdfs + `"fileName": "orders", "column": [{"name": "a", "type": "BIGINT"}]`, datax, "fileName orders", true},
		{``, hdfs + `"fileName": "orders", "maxFileSize": 1`, flinkx, "maxFileSize", false},
		{``, hdfs + `"fileName": "orders", "hadoopConfig": {"hadoop.user.name": "x"}`, flinkx, "hadoop.user.name", false},
		{`"connection": [{"table": ["t"]}], "column": [{"name": "id"}]`, hdfs + `"fileName": "orders"`, flinkx, "column.name, an object in column", false},
		{`"connection": [{"querySql": ["SELECT 1"]}]`, hdfs + `"fileName": "a"`, datax, "connection.querySql, no table, fileName a", false},
		{`"where": "d > $day"`, hdfs + `"fileName": "a"`, datax, "$day, fileName a", false},
		{`"where": "d > $days"`, hdfs + `"fileName": "a"`, datax, "fileName a", true},
		{`mysqlreader`, `{"name": "mysqlwriter", "parameter": {"connection": [{"jdbcUrl": ["a"]}]}}`, flinkx, "a list as jdbcUrl", false},
		{`mysqlreader`, `{"name": "mysqlwriter", "parameter": {"connection": [{"jdbcUrl": "a"}]}}`, flinkx, "", true},
		{`mysqlreader`, `{"name": "postgresqlwriter", "parameter": {"writeMode": "insert"}}`, flinkx, "writeMode", false},
		{`mysqlreader`, `{"name": "mysqlsink"}`, flinkx, "mysqlsink", false},
		{`mysqlreader`, `{"name": "txtfilewriter"}`, datax, "txtfilewriter", false},
		{`{"name": "streamreader", "parameter": {"sliceRecordCount": ["3"]}}`, `{}`, flinkx, "sliceRecordCount.[0]", false},
		{`{"name": "streamreader", "parameter": {"sliceRecordCount": "3"}}`, `{}`, datax, "sliceRecordCount 3", false},
		{`{"name": "streamreader", "parameter": {"column": [{"name": "a", "type": "long"}]}}`, `{}`, flinkx, "column.name, a column without value and random", false},
		{`{"name": "hdfsreader", "parameter": {"column": [{"index": 0, "type": "bigint"}]}}`, `{}`, flinkx, "type bigint", false},
		{`{"name": "hdfsreader", "parameter": {"column": [{"index": 0, "type": "long"}], "nullFormat": "x"}}`, `{}`, datax, "nullFormat", false},
		{`{"name": "hdfsreader", "parameter": {"fileType": "csv"}}`, `{}`, datax, "fileType csv", false},
		{`{"name": "hdfsreader", "parameter": {"skipHeader": true}}`, `{}`, datax, "skipHeader", false},
	} {
		reader, writer := c.reader, c.writer
		switch {
		case reader == "mysqlreader":
			reader = `{"name": "mysqlreader"}`
		case !strings.HasPrefix(reader, "{"):
			reader, writer = `{"name": "mysqlreader", "parameter": {`+reader+`}}`, `{"name": "hdfswriter", "parameter": {`+writer+`}}`
		}
		checkDetection(t, fmt.Sprintf(`{"job": {"content": [{"reader": %s, "writer": %s}]}}`, reader, writer), c.want, c.signs, c.guessed)
	}
}

func checkDetection(t *testing.T, text string, want plugins.Dialect, wantSigns string, guessed bool) {
	t.Helper()
	l := &loader{origin: &diag.Origin{Text: []byte(text)}, Options: Options{Params: map[string]string{"day": "1"}}}
	root, _ := jsontree.Parse([]byte(text), jsontree.Lenient)
	got := l.detect(root)
	if signs := strings.Join(got.signs, ", "); got.dialect != want || signs != wantSigns || got.guessed != guessed {
		t.Errorf("%s\nis a %s job (guessed %v) by %q, want %s (%v) by %q", text, got.dialect, got.guessed, signs, want, guessed, wantSigns)
	}
}

// A job between two databases has the same keys in both tools. FlinkX's jobs nearly always have one
// of its own too.
func TestDialectOfJobsBetweenDatabases(t *testing.T) {
	const channel = `"speed": {"channel": 1}`
	for _, c := range []struct {
		setting, writer string
		want            plugins.Dialect
		signs           string
		guessed         bool
	}{
		{channel, `"writeMode": "insert"`, datax, "", true},
		{channel, `"session": []`, datax, "session", false},
		{channel, `"preSql": ["DELETE FROM @table"]`, datax, "@table in preSql", false},
		{channel, `"updateKey": {}`, flinkx, "updateKey", false},
		{channel + `, "restore": {"isRestore": false, "isStream": false}`, ``, flinkx, "restore", false},
		{`"speed": {"channel": 1, "bytes": 0}`, ``, flinkx, "speed.bytes", false},
		{``, ``, flinkx, "", true},
	} {
		checkDetection(t, `{"job": {"setting": {`+c.setting+`}, "content": [{
			"reader": {"name": "postgresqlreader", "parameter": {"username": "u", "column": ["id"], "connection": [{"jdbcUrl": ["a"], "table": ["t"]}]}},
			"writer": {"name": "mysqlwriter", "parameter": {`+c.writer+`}}}]}}`, c.want, c.signs, c.guessed)
	}
	checkDetection(t, `{"job": {"setting": {"speed": {"bytes": -1}}, "content": {
		"reader": {"name": "mysqlreader", "parameter": {"connection": {"table": ["t"]}}},
		"writer": {"name": "hdfswriter", "parameter": {"fileName": "a", "fileType": "orc", "fieldDelimiter": ",", "writeMode": "overwrite"}}}}}`,
		datax, "an object as content, an object as connection, fileName a", false) // Addax
}

// Where nothing settles the dialect, check says so, what it changes in this job, and how to settle it.
func TestGuessedDialect(t *testing.T) {
	const other = `{"name": "b"}`
	const files = `{"name": "hdfswriter", "parameter": {"path": "/x", "fileName": "a", "fileType": "text", "writeMode": "append", "fieldDelimiter": ","}}`
	const values = "each tool converts numbers and times in its own way"
	for _, c := range []struct{ setting, writer, want string }{
		{`{}`, other, "note: read by the rules of FlinkX, since nothing in the file belongs to one tool alone. DataX has other rules: without errorLimit DataX tolerates every dirty row, FlinkX none; " + values},
		{`{"errorLimit": {"percentage": 0.5}}`, other, "note: read by the rules of FlinkX, since nothing in the file belongs to one tool alone. DataX has other rules: errorLimit.percentage is a fraction for DataX, percent for FlinkX; " + values},
		{`{"errorLimit": {"record": 5}}`, other, "note: read by the rules of FlinkX, since nothing in the file belongs to one tool alone. DataX has other rules: " + values},
		{`{"errorLimit": {"record": 5}}`, files, "warning: read by the rules of DataX, since it has fileName a. FlinkX has other rules: fileName is the beginning of file names for DataX, a folder below path for FlinkX; " + values},
		{`{"speed": {"channel": 1}}`, other, "warning: read by the rules of DataX, since nothing in the file belongs to one tool alone. FlinkX has other rules: without errorLimit DataX tolerates every dirty row, FlinkX none; " + values},
		{`{"speed": {"channel": 1}, "errorLimit": {"record": 0}}`, other, "note: read by the rules of DataX, since nothing in the file belongs to one tool alone. FlinkX has other rules: " + values},
		{`{"errorLimit": {"record": 5}}`, `{"name": "streamwriter"}`, "warning: read by the rules of FlinkX, since nothing in the file belongs to one tool alone. DataX has other rules: the writer's print is true for DataX, false for FlinkX; " + values},
		{`{"speed": {"byte": 1, "channel": 1}}`, other, ""},
	} {
		_, list := Parse("x.json", []byte(`{"job": {"setting": `+c.setting+`, "content": [{"reader": {"name": "a"}, "writer": `+c.writer+`}]}}`), Options{Strict: true})
		got := ""
		for _, d := range list {
			got += d.Level() + ": " + d.Text
			if !strings.HasPrefix(d.Hint, "--dialect ") {
				t.Errorf("hint %q", d.Hint)
			}
		}
		if got != c.want {
			t.Errorf("%s, %s:\n%s\nwant\n%s", c.setting, c.writer, got, c.want)
		}
	}
}

// FlinkX's mysqlreader took the first table and said nothing; its mysqldreader and
// DataX take all, as weft does.
func TestTablesThatFlinkXLeftOut(t *testing.T) {
	for _, c := range []struct{ name, speed, connection, want string }{
		{"mysqlreader", `"bytes": 0`, `{"table": ["a", "b"]}`, "connection[0].table[1]"},
		{"mysqlreader", `"bytes": 0`, `{"table": ["a"]}, {"table": ["b"]}`, "connection[1]"},
		{"mysqlreader", `"bytes": 0`, `{"table": ["a"]}`, ""},
		{"mysqldreader", `"bytes": 0`, `{"table": ["a", "b"]}`, ""},
		{"mysqlreader", `"byte": 0`, `{"table": ["a", "b"]}`, ""},
	} {
		text := fmt.Sprintf(`{"job": {"setting": {"speed": {%s}}, "content": [{"reader": {"name": "%s", "parameter": {"connection": [%s]}},
			"writer": {"name": "streamwriter"}}]}}`, c.speed, c.name, c.connection)
		spec, list := Parse("x.json", []byte(text), testOptions(t))
		got := ""
		for _, d := range list {
			if d.Severity == plugins.Warn {
				got += strings.TrimPrefix(d.Key, "job.content[0].reader.parameter.")
			}
		}
		if spec == nil || spec.Reader.Plugin != "mysql" || got != c.want {
			t.Errorf("%s: warned of %q, want %q\n%s", text, got, c.want, show(list))
		}
	}
}
