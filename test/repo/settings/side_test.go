package settings

import (
	"encoding/json"
	"io"
	"maps"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
)

const root = "../../.."

type object = map[string]any

func builtIns() []plugins.Plugin { return all.List(all.Needs{Printed: io.Discard}) }

// side is a reader, a writer, or job.setting.
type side struct {
	plugin   plugins.Plugin
	which    string // reader, writer or setting
	settings []plugins.Setting
}

func (s side) String() string { return strings.TrimPrefix(s.plugin.Name+"."+s.which, ".") }

func sides() []side {
	list := []side{{which: "setting", settings: jobfile.JobSettings()}}
	for _, p := range builtIns() {
		d := jsonconfig.DescribePlugin(p)
		if d.Reads {
			list = append(list, side{p, "reader", d.Reader})
		}
		if d.Writes {
			list = append(list, side{p, "writer", d.Writer})
		}
	}
	return list
}

// smallest has the required settings of each plugin or side. A login is required unless the URL has it.
var smallest = map[string]string{
	"mongodb":       `{"address": ["h"], "database": "d", "collection": "c"}`,
	"clickhouse":    `{"address": "http://h:8123", "table": "t"}`,
	"kafka":         `{"brokers": ["h:9092"], "topic": "t"}`,
	"paimon":        `{"table": "d.t", "uri": "thrift://h:9083"}`,
	"iceberg":       `{"table": "d.t", "uri": "thrift://h:9083", "warehouse": "hdfs://h/w"}`,
	"mysql":         `{"url": "mysql://u@h/d", "table": "t"}`,
	"postgresql":    `{"url": "postgresql://u@h/d", "table": "t"}`,
	"oracle":        `{"url": "oracle://u@h/d", "table": "t"}`,
	"sqlserver":     `{"url": "jdbc:sqlserver://h;databaseName=d;user=u", "table": "t"}`,
	"sqlite":        `{"url": "sqlite:/d.db", "table": "t"}`,
	"csv":           `{"path": ["/in"]}`,
	"txtfile":       `{"path": "/out"}`,
	"hdfs":          `{"path": "/out"}`,
	"ftp":           `{"host": "h", "username": "u", "path": "/d"}`,
	"sftp":          `{"host": "h", "username": "u", "path": "/d", "password": "p"}`,
	"s3":            `{"bucket": "b", "object": "o"}`,
	"oss":           `{"bucket": "b", "object": "o"}`,
	"hive":          `{"table": "t"}`,
	"hbase":         `{"table": "t"}`,
	"elasticsearch": `{"address": "https://h", "index": "i"}`,

	"txtfile.reader": `{"path": ["/in"]}`,
	"hdfs.reader":    `{"path": "/in", "column": [{"name": "a"}]}`,
	"hbase.reader":   `{"table": "t", "column": [{"name": "rowkey"}, {"name": "f:a"}]}`,
	"stream.reader":  `{"rows": 1, "column": [{"type": "int"}]}`,
}

// companions are settings without which some values of other settings are refused, or not looked at.
var companions = map[string][]object{
	"catalogType":        {{"uri": "http://h"}},
	"compress":           {{"fileType": "orc"}, {"fileType": "parquet"}, {"fileFormat": "orc"}, {"fileFormat": "parquet"}},
	"changes":            {{"sourceTable": "d.t"}},
	"specialValue":       {{"changes": "debezium"}},
	"decimals":           {{"changes": "debezium"}, {"format": "debezium"}},
	"format":             {{"registry": "http://h"}},
	"dateOrder":          {{"column": []any{object{"name": "a", "type": "date"}}}},
	"mergedCells":        {{"fileType": "xlsx"}},
	"fileType":           {{"column": []any{"a"}}},
	"fileFormat":         {{"column": []any{"a"}}},
	"maxVersion":         {{"mode": "multiVersionFixedColumn"}},
	"missingColumns":     {{"fileType": "orc"}},
	"onDelimiter":        {{"fileType": "text"}},
	"protocol":           {{"password": "p"}},
	"reread":             {{"increColumn": "id"}},
	"avro.timestamps":    {{"fileType": "avro"}},
	"parquet.timestamps": {{"fileType": "parquet"}},
	"sync.deletedColumn": {{"sync": object{"deletes": "mark"}}},
	"sync.auditBudget":   {{"sync": object{"by": "log"}}},
	"sync.onGap":         {{"sync": object{"by": "log"}}},
	"tls.mode":           {{"protocol": "ftps"}},
	"partitionType":      {{"tablesColumn": `{"t": [{"key": "a", "type": "int"}]}`}},
}

// parameters returns the smallest settings of the side, with more.
func (s side) parameters(t *testing.T, more object) object {
	t.Helper()
	p := object{}
	for _, name := range []string{s.String(), s.plugin.Name} {
		if text, ok := smallest[name]; ok {
			if err := json.Unmarshal([]byte(text), &p); err != nil {
				t.Fatal(err)
			}
			break
		}
	}
	maps.Copy(p, more)
	return p
}

// put sets the value at a key such as "column[].name", in the first element of each list.
func put(p object, key string, value any) object {
	first, rest, isNested := strings.Cut(key, ".")
	name, isList := strings.CutSuffix(first, "[]")
	switch {
	case !isNested:
		p[name] = value
	case isList:
		if p[name] == nil {
			p[name] = []any{object{"name": "f:a"}}
		}
		put(p[name].([]any)[0].(object), rest, value)
	default:
		inner := object{}
		if given, ok := p[name].(object); ok {
			maps.Copy(inner, given)
		}
		p[name] = put(inner, rest, value)
	}
	return p
}

// job returns a native job in which the side has the parameters.
func (s side) job(t *testing.T, parameters object) []byte {
	t.Helper()
	content := object{
		"reader": object{"name": "stream", "parameter": object{"rows": 1, "column": []any{object{"type": "int"}}}},
		"writer": object{"name": "null"}}
	body := object{"content": []any{content}}
	if s.which == "setting" {
		body["setting"] = parameters
	} else {
		content[s.which] = object{"name": s.plugin.Name, "parameter": parameters}
	}
	text, err := json.Marshal(object{"weft": 1, "job": body})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

var newRegistry = sync.OnceValues(func() (*plugins.Registry, error) { return plugins.NewRegistry(builtIns()...) })

// load returns the job, or nil and what is wrong with it.
func load(t *testing.T, text []byte) (*job.Spec, []diag.Diagnostic) {
	t.Helper()
	registry, err := newRegistry()
	if err != nil {
		t.Fatal(err)
	}
	return jobfile.Parse("job.json", text, jobfile.Options{Registry: registry,
		Params: map[string]string{"verify": "off", "wait": "5s", "plugin": "null", "n": "2"}})
}

// accepts reports whether a job can have the value at the key.
func (s side) accepts(t *testing.T, key string, value any) bool {
	t.Helper()
	with := append([]object{nil}, companions[key]...)
	switch {
	case key == "parquet.timestamps", key == "avro.timestamps", key == "tls.mode" && strings.HasSuffix(s.plugin.Name, "ftp"):
		with = with[1:]
	case key == "compress" && s.which == "reader": // a typed file names its own codec
		with = with[:1]
	}
	for _, more := range with {
		if spec, _ := load(t, s.job(t, put(s.parameters(t, more), key, value))); spec != nil {
			return true
		}
	}
	return false
}
