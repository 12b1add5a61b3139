package all

import (
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/oldkeys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// leastSettings has valid settings for each plugin of the old tools: those of both sides, of the
// reader and of the writer.
var leastSettings = map[string][3]string{
	"mysql":      database("mysql://h/d"),
	"oracle":     database("oracle:thin:@h:1521:d"),
	"postgresql": database("postgresql://h/d"),
	"sqlserver":  database("sqlserver://h;databaseName=d"),
	"sqlite":     database("sqlite:/d.db"),
	"clickhouse": database("clickhouse://h:8123/d"),
	"hdfs":       {`"path": "/x"`, fields, named},
	"txtfile":    {`"path": "/x"`, fields, named},
	"ftp":        {`"host": "h", "username": "u", "path": "/x"`, fields, named},
	"sftp":       {`"host": "h", "username": "u", "password": "${env:P}", "path": "/x"`, fields, named},
	"s3":         {`"bucket": "b", "object": "x"`, fields, named},
	"oss":        {`"bucket": "b", "object": "x"`, fields, named},
	"hive":       {`"defaultFS": "file:///"`, `"table": "d.t"`, `"tablesColumn": {"t": [{"key": "a", "type": "int"}]}`},
	"stream":     {`"column": [{"type": "string"}]`, `"sliceRecordCount": 1`, `"path": ""`},
	"elasticsearch": {`"address": "h:9200", "index": "i"`, `"column": [{"name": "a", "type": "keyword"}]`,
		`"column": [{"name": "a", "type": "keyword"}]`},
	"iceberg": {`"uri": "thrift://h:9083", "table": "d.t"`, named, named},
	"paimon":  {`"uri": "thrift://h:9083", "table": "d.t"`, named, named},
	"mongodb": {`"address": ["h"], "database": "d", "collection": "c"`, named, named},
	"kafka": {`"brokers": ["h:9092"], "topic": "t"`, `"increColumn": "offset", "column": [{"name": "_value"}]`,
		`"column": ["a"], "tableFields": ["a"], "recordsOf": "flinkx"`},
	"hbase": {`"table": "t", "hbaseConfig": {"hbase.zookeeper.quorum": "h"}`, `"column": [{"name": "f:a", "type": "string"}]`,
		`"column": [{"name": "f:a", "type": "string", "index": 0}], "rowkeyColumn": [{"index": 0, "type": "string"}]`},
}

const (
	fields = `"column": [{"index": 0, "type": "string"}]`
	named  = `"column": [{"name": "a", "type": "string"}]`
)

func database(url string) [3]string {
	return [3]string{`"username": "u", "connection": [{"jdbcUrl": ["jdbc:` + url + `"], "table": ["t"]}]`, named, named}
}

type object = map[string]any

func fromJSON(t *testing.T, text string) (value any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return value
}

// put sets the value at a path of the list. In a list it changes the first element.
func put(o object, path string, value any) {
	key, rest, more := strings.Cut(path, ".")
	if !more {
		o[key] = value
		return
	}
	switch inner := o[key].(type) {
	case []any:
		put(inner[0].(object), rest, value)
	case object:
		put(inner, rest, value)
	default:
		o[key] = object{}
		put(o, path, value)
	}
}

// trial is one line of the list for one plugin in one dialect.
type trial struct {
	*testing.T
	key      *oldkeys.Key
	plugin   string
	dialect  plugins.Dialect
	registry *plugins.Registry
}

// conditions has values for the patterns of the list that are no plain text.
var conditions = map[string]string{".+": "yyyy", `\*`: "*", `(string|text|n?(var)?char2?)(\(.*)?`: "varchar(8)"}

// modeOfKey has the setting without which a key of a plugin has no effect.
var modeOfKey = map[string]struct{ key, value string }{
	"sftp connectPattern": {"protocol", "ftp"},
	"ftp privateKeyPath":  {"protocol", "sftp"},
	"ftp keyPath":         {"protocol", "sftp"},
	"ftp keyPass":         {"protocol", "sftp"},
	"oss path":            {"fileFormat", "orc"},
	"oss fileName":        {"fileFormat", "orc"},
}

// load loads a job that has the key, unless value is nil. It returns the diagnostics about the key.
func (c trial) load(value any) (*job.Spec, []diag.Diagnostic) {
	content := object{}
	for i, side := range []string{"reader", "writer"} {
		name := "stream"
		if side == c.key.Side {
			name = c.plugin
		}
		least := leastSettings[name]
		content[side] = object{"name": name + side, "parameter": fromJSON(c.T, "{"+least[0]+", "+least[i+1]+"}")}
		if name+side == "s3reader" && c.dialect == plugins.DialectFlinkX {
			content[side] = object{"name": name + side, "parameter": fromJSON(c.T, `{"bucket": "b", "objects": ["x"], `+fields+"}")}
		}
	}
	file, path := object{"job": object{"content": []any{content}}}, c.key.Path
	prefix := ""
	if c.key.Side != "" {
		prefix = "job.content." + c.key.Side + ".parameter."
	}
	if value != nil {
		put(file, prefix+path, value)
	}
	if path == "fullColumnType" && c.key.Verdict == oldkeys.Implemented { // it means nothing without the names
		put(file, prefix+"fullColumnName", []any{"a"})
	}
	if mode, ok := modeOfKey[c.plugin+" "+path]; ok && value != nil {
		put(file, prefix+mode.key, mode.value)
	}
	if k := c.key; k.IfKey != "" && value != nil {
		beside := prefix
		if strings.HasPrefix(path, "column.") {
			beside += "column."
		}
		if example, ok := conditions[k.IfValue]; ok {
			put(file, beside+k.IfKey, example)
		} else {
			put(file, beside+k.IfKey, k.IfValue)
		}
	}
	text, _ := json.Marshal(file) // it has only values of JSON
	spec, found := jobfile.Parse("x.json", text, jobfile.Options{Registry: c.registry, Dialect: c.dialect})
	if value == nil && spec == nil {
		c.Fatalf("%s: %v", text, found)
	}
	return spec, slices.DeleteFunc(found, func(d diag.Diagnostic) bool {
		key := strings.ReplaceAll(d.Key, "[0]", "")
		return !strings.HasPrefix(prefix+path+".", key+".") || d.Code == diag.CodePlainSecret
	})
}

// config returns the plugin's decoded and validated settings.
func (c trial) config(spec *job.Spec) plugins.Config {
	p, _ := c.registry.Reader(c.plugin)
	side, fresh := spec.Reader, p.NewReaderConfig
	if c.key.Side == "writer" {
		side, fresh = spec.Writer, p.NewWriterConfig
	}
	config := fresh()
	jsonconfig.Decode(side.Config, config, c.dialect)
	return config
}

// otherValue returns a value that is not the default.
func (c trial) otherValue() any {
	if c.key.Path == "job.content.transformer" {
		return []any{object{"name": "dx_substr", "parameter": object{"columnIndex": 0, "paras": []any{"0", "1"}}}}
	}
	if c.key.Default != "" {
		switch usual := fromJSON(c.T, c.key.Default).(type) {
		case bool:
			return !usual
		case float64:
			return usual + 1
		}
	}
	if strings.HasSuffix(c.key.Path, ".index") || c.key.Path == "maxFileSize" {
		return 1
	}
	if strings.HasSuffix(c.key.Path, "er.table") {
		return object{"tableName": "t"}
	}
	return "z"
}

func worst(list []diag.Diagnostic) string {
	for _, level := range []string{"error", "warning"} {
		if slices.ContainsFunc(list, func(d diag.Diagnostic) bool { return d.Level() == level }) {
			return level
		}
	}
	return "fine"
}

// Every key that an old tool reads is treated as the list says.
func TestKeysOfTheOldTools(t *testing.T) {
	registry := newRegistry(t, io.Discard)
	for _, k := range oldkeys.All() {
		names := []string{k.Plugin}
		if k.Plugin == "" {
			names = []string{"mysql", "hdfs"}
		}
		for _, name := range names {
			for _, d := range []plugins.Dialect{plugins.DialectDataX, plugins.DialectFlinkX} {
				if !k.ReadIn(d) || name == "txtfile" && d == plugins.DialectFlinkX {
					continue
				}
				t.Run(fmt.Sprintf("%s/%s%s/%s", d, name, k.Side, k.Path), func(t *testing.T) {
					trial{t, k, name, d, registry}.check()
				})
			}
		}
	}
}

func (c trial) check() {
	k := c.key
	plain, _ := c.load(nil)
	spec, found := c.load(c.otherValue())
	if k.Verdict == oldkeys.Implemented {
		if slices.ContainsFunc(found, func(d diag.Diagnostic) bool {
			return d.Code == diag.CodeUnknownKey || d.Code == diag.CodeUnsupported || d.Code == diag.CodeIgnored && !strings.HasPrefix(k.Path, "core.")
		}) {
			c.Errorf("the list says implemented, but weft says %v", found)
		}
		c.checkDefault(plain)
		return
	}
	want := map[oldkeys.Verdict]string{oldkeys.NoEffect: "fine", oldkeys.Warned: "warning", oldkeys.Refused: "error"}[k.Verdict]
	if got := worst(found); got != want {
		c.Errorf("the list says %s, but the key is %s: %v", k.Verdict, got, found)
	}
	if k.Verdict != oldkeys.NoEffect && k.Reason != "" && k.Hint == "" {
		c.Error("the list does not say what to do")
	}
	isOwn := k.Side != "" && !strings.Contains(k.Path, ".") // readers and writers share the types of nested objects
	if k.Verdict == oldkeys.NoEffect && spec != nil && isOwn && !reflect.DeepEqual(c.config(spec), c.config(plain)) {
		c.Error("the list says no effect, but the plugin reads the key")
	}
	if k.Default != "" {
		if _, found := c.load(fromJSON(c.T, k.Default)); worst(found) != "fine" {
			c.Errorf("the default %s is not accepted: %v", k.Default, found)
		}
	}
}

// checkDefault checks that a job means the same with the tool's default as without the key. A line
// with a reason says why it does not.
func (c trial) checkDefault(plain *job.Spec) {
	k := c.key
	if k.Default == "" {
		return
	}
	spec, found := c.load(fromJSON(c.T, k.Default))
	if spec == nil {
		c.Fatalf("the default %s is refused: %v", k.Default, found)
	}
	var got, want any = plain.Setting, spec.Setting
	if k.Side != "" {
		got, want = c.meaning(plain), c.meaning(spec)
	}
	switch isSame := reflect.DeepEqual(got, want); {
	case !isSame && k.Reason == "":
		c.Errorf("without the key the settings are\n%v\nwith the tool's default %s they are\n%v", got, k.Default, want)
	case isSame && k.Reason != "":
		c.Errorf("weft has the tool's default, but the list says: %s", k.Reason)
	}
}

// unsetMeans has the settings that stay empty until a run needs them, with the values that it takes
// then. The plugins' own tests show them at work.
var unsetMeans = map[string][]string{
	"encoding": {`"UTF-8"`}, "writeMode": {`"append"`, `"insert"`, `"index"`}, "fileFormat": {`"text"`}, "emptyAsNull": {"true"},
	"columnDelimiter": {`"\n"`},
}

// meaning returns the value of the key's setting, or of all others for a key inside an object.
func (c trial) meaning(spec *job.Spec) any {
	if c.plugin == "stream" && c.key.Side == "writer" {
		return c.print(spec)
	}
	values := make(map[string]string)
	for _, o := range jsonconfig.Settings(c.config(spec)) {
		if slices.Contains(unsetMeans[o.Key], o.Default) || c.plugin == "hive" && o.Default == `"\u0001"` {
			o.Default = ""
		}
		if o.Key == c.key.Path || slices.Contains(o.Aliases, c.key.Path) {
			return o.Default
		}
		if o.Default != "" && o.Type != "object" {
			values[o.Key] = o.Default
		}
	}
	return values
}

// print returns what the stream writer prints for a row of two NULLs.
func (c trial) print(spec *job.Spec) string {
	var out strings.Builder
	if c.key.Path != "print" {
		spec.Writer.Config = append([]byte(`{"print": true, `), spec.Writer.Config[1:]...)
	}
	columns := []plugins.Column{{Name: "a", Kind: plugins.KindString, Nullable: true}, {Name: "b", Kind: plugins.KindString, Nullable: true}}
	b := plugins.NewBatch(columns)
	b.Columns[0].AppendNull()
	b.Columns[1].AppendNull()
	b.EndRow(0)
	w, err := spec.NewWriter(newRegistry(c.T, &out), "run", &job.Plan{Columns: columns}, nil)
	if err == nil {
		err = w.Write(c.Context(), b)
	}
	if err != nil {
		c.Fatal(err)
	}
	return out.String()
}

func newRegistry(t *testing.T, printed io.Writer) *plugins.Registry {
	registry, err := plugins.NewRegistry(List(Needs{Files: nowhere, Printed: printed})...)
	if err != nil {
		t.Fatal(err)
	}
	return registry
}

// Addax and ChunJun have a writer of the same name, whose modes differ.
func TestKeysOfTheIcebergWriterTellItsTool(t *testing.T) {
	for want, keys := range map[plugins.Dialect]string{
		plugins.DialectDataX:  `"tableName": "d.t", "catalogType": "hive", "writeMode": "truncate"`,
		plugins.DialectFlinkX: `"database": "d", "table": "t", "writeMode": "overwrite", "column": [{"name": "a", "index": 0, "type": "INT"}]`,
	} {
		text := `{"job": {"content": [{"reader": {"name": "hdfsreader", "parameter": {"path": "/x", ` + fields + `}},
			"writer": {"name": "icebergwriter", "parameter": {"uri": "thrift://h:9083", ` + keys + `}}}]}}`
		spec, found := jobfile.Parse("x.json", []byte(text), jobfile.Options{Registry: newRegistry(t, io.Discard)})
		if spec == nil || spec.Dialect != want {
			t.Errorf("%s is no job of %s: %v", keys, want, found)
		}
	}
}
