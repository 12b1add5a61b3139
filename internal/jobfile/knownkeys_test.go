package jobfile

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/plugins"
)

// plugins/all tests each line of the list. These are the values that are harmless although they are
// not the default.
func TestHarmlessValuesAreNotRefused(t *testing.T) {
	const parquet = `"fileType": "parquet", "column": [{"name": "ID", "type": "bigint"}, {"name": "a", "type": "varchar(8)"}], "parquetSchema": `
	for _, c := range []struct {
		reader, writer string
		isRefused      bool
	}{
		{`"mandatoryEncoding": "GBK"`, ``, true},
		{`"mandatoryEncoding": "utf8"`, ``, false},
		{`"mandatoryEncoding": "", "preSql": [], "checkSlave": "False"`, ``, false},
		{`"column": ["*"], "excludeColumn": ["a"]`, ``, true},
		{`"column": ["id"], "excludeColumn": ["a"]`, ``, false},
		{``, parquet + `"message m { optional int64 id; OPTIONAL BINARY a (UTF8); }"`, false},
		{``, parquet + `"message m { optional int64 id; optional binary b; }"`, true},
		{``, parquet + `"message m { optional binary id; optional binary a; }"`, true},
		{``, parquet + `"message m { optional int64 id; }"`, true},
		{``, `"fileType": "orc", "parquetSchema": "message m { optional int64 id; }"`, false},
	} {
		text := `{"job": {"content": [{"reader": {"name": "mysqlreader", "parameter": {` + c.reader + `}}, "writer": {"name": "hdfswriter", "parameter": {` + c.writer + `}}}]}}`
		if _, list := Parse("x.json", []byte(text), Options{Dialect: plugins.DialectDataX}); diag.Failed(list) != c.isRefused {
			t.Errorf("%s: refused is %v\n%s", text, diag.Failed(list), show(list))
		}
	}
}

func TestTimeZoneOfDataX(t *testing.T) {
	for given, want := range map[string]string{"GMT+8": "Etc/GMT-8", "GMT-03:00": "Etc/GMT+3", "GMT+1000": "Etc/GMT-10", "UTC": "UTC", "Europe/Berlin": "Europe/Berlin"} {
		text := `{"common": {"column": {"timeZone": "` + given + `"}}, "job": {"content": [{"reader": {"name": "a"}, "writer": {"name": "b"}}]}}`
		if spec, list := Parse("x.json", []byte(text), Options{}); spec == nil || spec.Setting.Zone != want {
			t.Errorf("%s is not read as %s: %+v\n%s", given, want, spec, show(list))
		}
	}
}
