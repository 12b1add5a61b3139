package mysql

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Jobs of FlinkX and DataX are taken as they stand.
func TestWriterConfigOfOldJobs(t *testing.T) {
	for name, text := range map[string]string{
		"flinkx": `{"username": "u", "password": "p", "connection": [{"jdbcUrl": "jdbc:mysql://h:3306/d?useSSL=false", "table": ["t"]}],
			"preSql": ["truncate table t;"], "postSql": ["select 1;"], "writeMode": "update", "updateKey": {"key": ["id"]}, "batchSize": 1024,
			"column": ["id", {"name": "v", "type": "varchar"}]}`,
		"datax": `{"writeMode": "update", "username": "u", "password": "p", "column": ["id", "v"], "session": ["set session sql_mode='ANSI'"],
			"preSql": ["delete from @table"], "connection": [{"jdbcUrl": "jdbc:mysql://h:3306/d", "table": ["t"]}], "batchSize": 2048, "batchByteSize": 33554432}`,
		"chunjun": `{"mode": "UPDATE", "username": "u", "password": "p", "column": [{"name": "id", "type": "int"}], "uniqueKey": ["id"], "preSql": ["delete from t"],
			"connection": [{"jdbcUrl": "jdbc:mysql://h:3306/d", "table": ["t"]}]}`,
	} {
		c := newWriterConfig().(*WriterConfig)
		if err := json.Unmarshal([]byte(text), c); err != nil {
			t.Fatal(err)
		}
		for _, f := range c.Validate() {
			if f.Severity >= plugins.Warn && f.Key != "session" { // see TestWarningOfALaxSession
				t.Errorf("%s: %s: %s", name, f.Key, f.Text)
			}
		}
		if c.Writes() != sqlconfig.Upsert || !c.ExactlyOnce || len(c.PreSQL) != 1 || c.KeepsOld() != (name == "chunjun") {
			t.Errorf("%s: %+v", name, c)
		}
		if _, err := NewWriter(c, plugins.Setup{Run: "r"}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWriterConfigRefused(t *testing.T) {
	const good = `"username": "u", "url": "jdbc:mysql://h/d", "table": "t"`
	for text, want := range map[string]string{
		`{"username": "u", "table": "t"}`:                                   "no server is named",
		`{"username": "u", "url": "jdbc:mysql://h/d"}`:                      "no table is named",
		`{"username": "u", "url": "jdbc:mysql://h/d", "table": ["a", "b"]}`: "2 tables are named",
		`{` + good + `, "writeMode": "merge"}`:                              "is none of insert",
		`{` + good + `, "mode": "swap"}`:                                    "is none of direct, staging",
		`{` + good + `, "loadData": "always"}`:                              "is none of auto, never",
		`{` + good + `, "batchSize": 0}`:                                    "is no number of rows",
		`{` + good + `, "batchSize": 200001}`:                               "is no number of rows",
		`{` + good + `, "mode": "staging", "exactlyOnce": false}`:           "needs the checkpoints",
		`{` + good + `, "column": [{"name": "a", "value": "1"}]}`:           "not in the writer's",
		`{` + good + `, "tls": {"mode": "maybe"}}`:                          "is none of off",
		`{` + good + `, "queryTimeOut": -1}`:                                "is no number of seconds",
		`{` + good + `, "checkpointTable": ""}`:                             "is no name of a table",
		`{"username": "u", "connection": [{"jdbcUrl": "jdbc:mysql://h/d", "table": ["t"]}, {"jdbcUrl": "jdbc:mysql://i/d", "table": ["t"]}]}`: "2 servers are named",
	} {
		c := newWriterConfig().(*WriterConfig)
		if err := json.Unmarshal([]byte(text), c); err != nil {
			t.Fatal(err)
		}
		var said []string
		for _, f := range c.Validate() {
			if f.Severity == plugins.Fail {
				said = append(said, f.Text)
			}
		}
		if got := strings.Join(said, "; "); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

// FlinkX and DataX write to what connection names, whatever stands beside it. A native
// job has to name one table.
func TestServerBesideConnection(t *testing.T) {
	c := newWriterConfig().(*WriterConfig)
	if err := json.Unmarshal([]byte(`{"username": "u", "url": "jdbc:mysql://old/d", "table": "t", "connection": [{"jdbcUrl": "jdbc:mysql://h/d", "table": ["t"]}]}`), c); err != nil {
		t.Fatal(err)
	}
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			t.Errorf("%s: %s", f.Key, f.Text)
		}
	}
	for _, d := range []plugins.Dialect{plugins.DialectFlinkX, plugins.DialectDataX} {
		if end, err := c.Endpoint(d); err != nil || !strings.HasPrefix(end.Targets[0].Addresses[0], "h:") {
			t.Errorf("%s: %v, %v", d, end.Targets, err)
		}
	}
	if _, err := c.Endpoint(plugins.DialectNative); plugins.ReasonOf(err) != plugins.ReasonConfig {
		t.Errorf("native: %v", err)
	}
}
