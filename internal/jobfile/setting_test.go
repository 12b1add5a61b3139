package jobfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The three dialects side by side: FlinkX's ErrorLimitConfig, DataX's
// ErrorRecordChecker, weft's own.
func TestErrorLimit(t *testing.T) {
	tests := []struct {
		dialect    plugins.Dialect
		block      string
		record     int64
		percentage float64
		fails      bool
	}{
		{plugins.DialectFlinkX, ``, 0, 0, false},
		{plugins.DialectFlinkX, `{}`, -1, -1, false},
		{plugins.DialectFlinkX, `{"record": 100}`, 100, -1, false},
		{plugins.DialectFlinkX, `{"record": "100"}`, 100, -1, false},
		{plugins.DialectFlinkX, `{"record": -1}`, -1, -1, false},
		{plugins.DialectFlinkX, `{"record": ""}`, -1, -1, false},
		{plugins.DialectFlinkX, `{"percentage": 10}`, -1, 10, false},
		{plugins.DialectFlinkX, `{"percentage": 0}`, -1, 0, false},
		{plugins.DialectFlinkX, `{"record": 100, "percentage": 0.5}`, 100, 0.5, false},
		{plugins.DialectFlinkX, `{"percentage": 101}`, 0, 0, true},
		{plugins.DialectFlinkX, `{"record": "many"}`, 0, 0, true},
		{plugins.DialectDataX, ``, -1, -1, false},
		{plugins.DialectDataX, `{}`, -1, -1, false},
		{plugins.DialectDataX, `{"record": 0}`, 0, -1, false},
		{plugins.DialectDataX, `{"percentage": 0.25}`, -1, 25, false},
		{plugins.DialectDataX, `{"percentage": 0}`, -1, 0, false},
		{plugins.DialectDataX, `{"record": 7, "percentage": 0.25}`, 7, -1, false},
		{plugins.DialectDataX, `{"percentage": 25}`, 0, 0, true},
		{plugins.DialectNative, ``, 0, -1, false},
		{plugins.DialectNative, `{"record": 5}`, 5, -1, false},
		{plugins.DialectNative, `{"percentage": 5}`, -1, 5, false},
		{plugins.DialectNative, `{"record": "5"}`, 0, 0, true},
		{plugins.DialectNative, `{"records": 5}`, 0, 0, true},
	}
	for _, tt := range tests {
		t.Run(string(tt.dialect)+tt.block, func(t *testing.T) {
			spec, list := Parse("x.json", []byte(minimal(tt.dialect, tt.block)), Options{Dialect: tt.dialect})
			if tt.fails {
				if spec != nil {
					t.Errorf("limit %+v, want a failure", spec.Setting.ErrorLimit)
				}
				return
			}
			if spec == nil {
				t.Fatal(show(list))
			}
			want := job.ErrorLimit{Record: tt.record, Percentage: tt.percentage, Dialect: tt.dialect}
			if got := spec.Setting.ErrorLimit; got != want {
				t.Errorf("limit %+v, want %+v", got, want)
			}
		})
	}
}

// minimal is a job of a dialect with an errorLimit block.
func minimal(dialect plugins.Dialect, block string) string {
	head, setting := "", ""
	if dialect == plugins.DialectNative {
		head = `"weft": 1, `
	}
	if block != "" {
		setting = fmt.Sprintf(`"errorLimit": %s`, block)
	}
	return strings.TrimSpace(fmt.Sprintf(`{%s"job": {"setting": {%s}, "content": [{"reader": {"name": "r"}, "writer": {"name": "w"}}]}}`, head, setting))
}

// The limits of DataX's engine protect the same databases here.
func TestSpeedOfDataX(t *testing.T) {
	for _, c := range []struct {
		core, speed string
		want        string // channels, bytes and rows a second
	}{
		{`{"byte": 1048576}`, `{"channel": 3}`, "3 3145728 0"},
		{`{"byte": "1048576", "record": 100}`, `{"channel": 2}`, "2 2097152 200"},
		{`{"byte": 1048576}`, `{"byte": 5242880}`, "5 5242880 0"},
		{`{"byte": 1048576, "record": 1000}`, `{"byte": 5242880, "record": 3000, "channel": 9}`, "3 5242880 3000"},
		{`{"byte": 10}`, `{"byte": 5}`, "1 5 0"},
		{`{"byte": -1}`, `{"byte": 5, "channel": 4}`, "4 5 0"},
		{`{}`, `{"byte": 5}`, "1 5 0"},
		{`{"byte": 7}`, `null`, "1 7 0"},
	} {
		text := fmt.Sprintf(`{"core": {"transport": {"channel": {"speed": %s}}}, "job": {"setting": {"speed": %s},
			"content": [{"reader": {"name": "a"}, "writer": {"name": "b"}}]}}`, c.core, c.speed)
		spec, list := Parse("x.json", []byte(text), Options{})
		if spec == nil {
			t.Fatal(show(list))
		}
		s := spec.Setting
		if got := fmt.Sprint(s.Channel, " ", s.BytesPerSecond, " ", s.RowsPerSecond); got != c.want {
			t.Errorf("%s: %s, want %s", text, got, c.want)
		}
	}
}
