package tablefiles

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// What DataX's manual has for txtfilewriter, and what of it is refused.
func TestTxtfileWriter(t *testing.T) {
	var p plugins.Plugin
	Txtfile(&p, noConnect)
	for settings, want := range map[string]string{
		`"writeMode": "truncate", "encoding": "UTF-8", "dateFormat": "yyyy-MM-dd HH:mm:ss", "fileFormat": "text"`: "",
		`"fieldDelimiter": ""`:       "",
		`"format": "yyyy-MM-dd"`:     "",
		`"dateFormat": "yy-MMM"`:     "FAIL dateFormat: date pattern",
		`"dateFormat": "yyyy,MM"`:    "FAIL dateFormat: there is a delimiter",
		`"fileFormat": "csv"`:        "",
		`"fileFormat": "xls"`:        `FAIL fileFormat: file format "xls" is unknown`,
		`"header": ["id", "name"]`:   "",
		`"header": ["id", "a,b"]`:    "FAIL header",
		`"suffix": ".txt"`:           `NOTE suffix: option "suffix" has no effect`,
		`"compress": "bzip2"`:        "",
		`"compress": "lzo"`:          `FAIL compress: compression "lzo" is not supported`,
		`"nullFormat": "a,b"`:        "FAIL fieldDelimiter",
		`"writeMode": "nonConflict"`: "",
	} {
		c := p.NewWriterConfig().(*TxtfileConfig)
		got := decode(t, `{"path": "/data/out", "fileName": "orders", `+settings+`}`, c, plugins.DialectDataX)
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", settings, got, want)
		}
		if _, err := p.NewWriter(c, plugins.Setup{}); err != nil || c.Path != "file:///data/out" || c.format().Delimiter != "," {
			t.Errorf("%s: %v, path %s, delimiter %q", settings, err, c.Path, c.format().Delimiter)
		}
	}
}

func TestTxtfileWrites(t *testing.T) {
	for settings, want := range map[string][]string{
		`{}`: {"0,n0", "1,null"},
		`{"fileFormat": "csv", "nullFormat": "", "fieldDelimiter": "n", "header": ["id", "na\"me"]}`: {"\"na\"\"me\"", "0n\"n0\"", "1n"},
	} {
		w := newWorld(t)
		var p plugins.Plugin
		Txtfile(&p, connectTo(w.fs))
		c := p.NewWriterConfig().(*TxtfileConfig)
		c.Path, c.FileName = "hdfs://ns1/t/out", "orders"
		if found := decode(t, settings, c, plugins.DialectDataX); strings.Contains(found, "FAIL") {
			t.Fatal(found)
		}
		w.commit(&c.WriterConfig, w.units(&c.WriterConfig))
		rows := strings.Join(w.rows("/t/out/orders"), "\n")
		for _, line := range want {
			if !strings.Contains(rows, line) {
				t.Errorf("%s: no %q in\n%s", settings, line, rows)
			}
		}
	}
}
