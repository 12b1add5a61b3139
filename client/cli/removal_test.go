package cli

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// A table that FlinkX reloaded every night must not shrink to the day's changes.
func TestOverwritingByAnIncrement(t *testing.T) {
	const (
		nothing, warning, refusal = "", "overwrites its target with new rows", "would replace the whole table"
		id                        = `"increColumn": "id"`
	)
	files := func(mode string) string {
		return side("hdfs", `"path": "file:///out", "fileType": "text", "column": [{"name": "id", "type": "int"}], "writeMode": "`+mode+`"`)
	}
	table := func(settings string) string { return side("sqlite", `"url": "sqlite:/db", "table": "t", `+settings) }
	index := func(settings string) string {
		return side("elasticsearch", `"address": "127.0.0.1:1", "index": "t", `+settings)
	}
	for _, c := range []struct{ dialect, reader, writer, want string }{
		{"flinkx", id, files("overwrite"), refusal},
		{"flinkx", `"increColumn": 0, "startLocation": ""`, files("OVERWRITE"), refusal},
		{"flinkx", id + `, "startLocation": 5`, files("overwrite"), warning},
		{"native", id, files("overwrite"), warning},
		{"flinkx", id, files("append"), nothing},
		{"native", id, table(`"mode": "staging"`), warning},
		{"flinkx", id, table(`"mode": "staging"`), warning},
		{"flinkx", id, table(`"preSql": ["set x = 1", "truncate table t;"]`), refusal},
		{"flinkx", id, table(`"preSql": "delete from t"`), refusal},
		{"flinkx", id, table(`"preSql": "delete from log"`), nothing},
		{"flinkx", id, table(`"preSql": ["delete from t where day = 1"]`), nothing},
		{"flinkx", `"increColumn": ""`, files("overwrite"), nothing},
		{"native", id, index(`"cleanup": true`), warning},
		{"flinkx", id, index(`"cleanup": true`), refusal},
		{"native", id, index(`"alias": "all", "aliasMode": "exclusive"`), warning},
		{"native", id, side("hbase", `"table": "t", "truncate": true, "rowkeyColumn": "$(a:id)", "column": [{"name": "a:id", "type": "string"}], "hbaseConfig": {"hbase.zookeeper.quorum": "127.0.0.1:1"}`), warning},
	} {
		head, code := "", 0
		if c.dialect == "native" {
			head = `"weft": 1, `
		}
		if c.want == refusal {
			code = errcode.ExitUsage
		}
		reader := side("sqlite", `"url": "sqlite:/db", "table": "a", "column": ["id"], `+c.reader)
		r := weft(t, nil, "check", "--dialect", c.dialect, jobFile(t, `{`+head+`"job": {"content": [{"reader": `+reader+`, "writer": `+c.writer+`}]}}`))
		out := r.stdout + r.stderr
		if r.code != code || strings.Contains(out, warning) != (c.want == warning) || strings.Contains(out, refusal) != (c.want == refusal) {
			t.Errorf("%s, %s, %s: exit code %d, want %q:\n%s", c.dialect, c.reader, c.writer, r.code, c.want, out)
		}
	}
}
