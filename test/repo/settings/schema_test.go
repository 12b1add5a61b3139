package settings

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// compile also checks the schema against that of draft 7.
func compile(t *testing.T, list []plugins.Plugin) *jsonschema.Schema {
	t.Helper()
	text, err := json.Marshal(jobfile.Schema(list))
	if err != nil {
		t.Fatal(err)
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("weft.schema.json", document); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("weft.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

// validate removes comments, as an editor does. A variable without quotes becomes a string.
func validate(t *testing.T, schema *jsonschema.Schema, text []byte) error {
	t.Helper()
	tree, _ := jsontree.Parse(text, jsontree.Lenient)
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(tree.JSON()))
	if err != nil {
		t.Fatal(err)
	}
	return schema.Validate(document)
}

func TestSampleJobsAreValid(t *testing.T) {
	schema := compile(t, builtIns())
	check := func(paths []string, err error) {
		t.Helper()
		if err != nil || len(paths) < 5 {
			t.Fatalf("found only the jobs %q: %v", paths, err)
		}
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err == nil {
				err = validate(t, schema, text)
			}
			if err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
	check(filepath.Glob(root + "/conf/jobs/*.json"))
	check(filepath.Glob(root + "/internal/jobfile/testdata/good/*.json"))
	check(filepath.Glob(root + "/plugins/*/sample*.json"))
}

func TestSchemaAndLoaderAgreeOnJobs(t *testing.T) {
	const good = `{"weft": 1, "job": {"setting": {"verify": "count", "speed": {"channel": 2}}, "content": [{
		"reader": {"name": "mysql", "parameter": {"url": "mysql://u@h/d", "table": "t", "column": ["a", {"name": "b"}]}},
		"writer": {"name": "hdfs", "parameter": {"path": "/out", "writeMode": "append"}}}]}}`
	schema := compile(t, builtIns())
	for _, c := range []struct {
		from, to string
		isValid  bool
	}{
		{`"weft": 1`, `"weft": 1, "$schema": "./weft.schema.json", "name": "n", "description": "d"`, true},
		{`"count"`, `"${verify}", "stallAfter": "${wait}", "unitInterval": "1h30m", "timezone": null`, true},
		{`"hdfs", "parameter": {"path": "/out", "writeMode": "append"}`, `"${plugin}"`, true},
		{`"channel": 2`, `"channel": "${n}"`, true},
		{`"table": "t"`, `"table": "t", "port": "${n}", "useMaxFunc": "${max:-false}"`, true},
		{`"mysql"`, `"MysqlReader"`, true},
		{`"mysql"`, `"tidb"`, true},
		{`"url"`, `"jdbcUrl"`, true},
		{`"url": "mysql://u@h/d"`, `"host": "h", "user": "u", "fetchSize": 5`, true},
		{`"table": "t"`, `"query": "SELECT 1"`, true},
		{`"append"`, `"Truncate", "compress": "org.apache.hadoop.io.compress.GzipCodec"`, true},
		{`"weft": 1, "job": {"setting": {`, `"$schema": "./weft.schema.json", "job": {"setting": {"unknown": 1, "maxAttempts": "2",`, true},

		{`"weft": 1`, `"weft": 2`, false},
		{`"weft": 1`, `"weft": 1, "nmae": "n"`, false},
		{`"setting"`, `"settings"`, false},
		{`"verify"`, `"verfy"`, false},
		{`"count"`, `"cuont"`, false},
		{`"count"`, `"count", "stallAfter": "5 minutes"`, false},
		{`"count"`, `"count", "restore": {}`, false},
		{`"channel": 2`, `"channel": 0`, false},
		{`"channel": 2`, `"channel": 1.5`, false},
		{`"channel": 2`, `"channel": "2"`, false},
		{`"mysql"`, `"mysqll"`, false},
		{`"hdfs"`, `"csv"`, false},
		{`"hdfs"`, `"hdfsreader"`, false},
		{`"table": "t", `, ``, false},
		{`"table": "t"`, `"table": "t", "splitKey": "id"`, false},
		{`"table": "t"`, `"table": "t", "tls": {"mode": "on"}`, false},
		{`"table": "t"`, `"table": "t", "path": "/out"`, false},
		{`{"name": "b"}`, `{"nam": "b"}`, false},
		{`"append"`, `"upsert"`, false},
		{`"append"`, `"append", "fileType": "sequence"`, false},
		{`"append"`, `"append", "fileType": "orc", "orc": {"bloomFilter": ["a"]}`, false},
		{`, "parameter": {"path": "/out", "writeMode": "append"}`, ``, false},
	} {
		if !strings.Contains(good, c.from) {
			t.Fatalf("the job has no %s", c.from)
		}
		text := []byte(strings.Replace(good, c.from, c.to, 1))
		if spec, found := load(t, text); (spec != nil) != c.isValid {
			t.Errorf("%s: the loader says %v", c.to, found)
		}
		if err := validate(t, schema, text); (err == nil) != c.isValid {
			t.Errorf("%s: the schema says %v", c.to, err)
		}
	}
}

// Every setting is tried with a value of every form.
func TestTypesAreThoseThatTheLoaderAccepts(t *testing.T) {
	schema := compile(t, builtIns())
	forms := map[string]any{"string": "a", "secret": "a", "duration": "5s", "number": 1, "boolean": true, "object": object{},
		"strings": []any{"a"}, "numbers": []any{1}, "objects": []any{object{}}}
	for _, s := range sides() {
		for _, o := range s.settings {
			for name, value := range forms {
				text := s.job(t, put(s.parameters(t, nil), o.Key, value))
				spec, found := load(t, text)
				isDeclared := slices.Contains(strings.Fields(o.Type), name)
				// Some strings must hold JSON, a number or a certain word.
				if isDeclared && !strings.HasPrefix(name, "string") && slices.ContainsFunc(found, func(d diag.Diagnostic) bool { return d.Code == diag.CodeType }) {
					t.Errorf("%s %s is %q, but the loader says: %v", s, o.Key, o.Type, found)
				}
				if o.Key == "increColumn" && name == "boolean" { // the loader takes it for a name
					continue
				}
				// The loader does not look at the types inside columns and the settings of formats.
				if spec != nil && (isDeclared && o.Values == nil || !strings.Contains(o.Key, ".") && !strings.HasSuffix(name, "s")) {
					if err := validate(t, schema, text); err != nil {
						t.Errorf("%s %s: the loader accepts %v, but not the schema: %v", s, o.Key, value, err)
					}
				}
			}
		}
	}
}
