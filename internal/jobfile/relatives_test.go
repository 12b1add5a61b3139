package jobfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestKeysOfOtherNames(t *testing.T) {
	const job = `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{"reader": {"name": "streamreader"}, "writer": {"name": %q, "parameter": {%s}}}]}}`
	const table = `"connection": [{"jdbcUrl": ["jdbc:oceanbase://h/d"], "table": ["t"]}], `
	for _, c := range []struct{ name, keys, want string }{
		{"hive3writer", `"path": "/a", "isTransaction": false`, `hdfs {"path":"/a"}`},
		{"hive3writer", `"path": "/a", "isTransaction": true`, `"isTransaction" is not supported`},
		{"oceanbasev10writer", table + `"writeMode": "insert"`, `"writeMode":"update"`},
		{"oceanbasev10writer", table + `"obWriteMode": "insert"`, `"writeMode":"insert"`},
		{"oceanbasev10writer", table + `"obUpdateColumns": "a"`, `"obUpdateColumns" is not supported`},
	} {
		spec, list := Parse("x.json", fmt.Appendf(nil, job, c.name, c.keys), testOptions(t))
		got := fmt.Sprint(list)
		if spec != nil {
			got = spec.Writer.Plugin + " " + string(spec.Writer.Config)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %s: got %s, want %s", c.name, c.keys, got, c.want)
		}
	}
}
