package rowdiff

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// oneValue returns a table with one value, which is given as KIND:TEXT.
func oneValue(value string) Side {
	name, text, _ := strings.Cut(value, ":")
	columns := []plugins.Column{{Name: "c", Kind: plugins.KindString, SourceType: name, Length: 40, KeepsSpelling: true}}
	if kind, err := plugins.ParseKind(name); err == nil {
		columns[0].Kind = kind
	}
	return Side{Columns: columns, Read: func(_ context.Context, visit func(*plugins.Batch) error) error {
		b := plugins.NewBatch(columns)
		if text == "NULL" {
			b.Columns[0].AppendNull()
		} else if err := plugins.ParseText(&b.Columns[0], []byte(text)); err != nil {
			return err
		}
		b.EndRow(0)
		return visit(b)
	}}
}

func TestValuesAreComparedByMeaning(t *testing.T) {
	for _, tt := range []struct{ value, equal, different string }{
		{"decimal:1.50", "float64:1.5", "decimal:15"},
		{"decimal:100.0", "int64:100", "decimal:1"},
		{"float64:0.1", "decimal:0.10", "decimal:0.10000000000000000001"},
		{"float64:1152921504606846976", "int64:1152921504606846976", "int64:1152921504606847000"},
		{"float32:0.1", "float64:0.10000000149011612", "float64:0.100000001"},
		{"int64:-1", "string:-1", "uint64:18446744073709551615"},
		{"int64:1067", "string:1067", "string:01067"},
		{"uint64:49", "string:49.0", "string:+49"},
		{"decimal:-0.5", "string:-0.50", "string:-00.5"},
		{"float64:12000", "string:1.2E4", "string:12E3"},
		{"float64:1e21", "string:1e+21", "string:1000000000000000000001"},
		{"float64:0.1", "string:0.10000000000000001", "string:+0.1"},
		{"bool:true", "int64:1", "int64:2"},
		{"bool:false", "string:f", "string:other"},
		{"uuid:a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "string:A0EEBC999C0B4EF8BB6D6BB9BD380A11", "string:a0eebc999c0b4ef8bb6d6bb9bd380a12"},
		{"string:a", "char:a  ", "string:a "},
		{"string:1.50", "decimal:1.5", "string:1.5"},
		{"int64:NULL", "string:NULL", "string:"},
		{"bytes:YQ==", "string:a", `string:\x61`},
		{"date:2026-03-01", "datetime:2026-03-01", "datetime:2026-03-01 00:00:00.000001"},
		{"timestamp:2026-03-01", "datetime:2026-03-01 08:00:00", "datetime:2026-03-01"},
		{"timestamp:2026-03-01", "string:2026-03-01 01:00:00+01:00", "string:2026-03-01 00:00:00+01:00"},
		{`json:{"b":1e2,"a":"\u00e9"}`, `string:{"a": "é", "b": 100.0}`, `json:{"a":"é","b":"100"}`},
		{`json:{"a":1,"a":2}`, `json:{"a":1, "a":2}`, `json:{"a":2,"a":1}`},
		{"json:[9007199254740993]", "json:[ 9007199254740993 ]", "json:[9007199254740992]"},
		{`json:"\ud800"`, `string:"\ud800"`, `json:"\ud801"`},
	} {
		for other, want := range map[string]Counts{tt.equal: {Equal: 1}, tt.different: {Missing: 1, Extra: 1}} {
			for _, pair := range [][2]string{{tt.value, other}, {other, tt.value}} {
				got, err := Compare(t.Context(), Options{Sides: [2]Side{oneValue(pair[0]), oneValue(pair[1])}, Values: []Pair{{}}, Mark: -1,
					Zone: time.FixedZone("", 8*3600), Report: func(Row) error { return nil }})
				if got != want || err != nil {
					t.Errorf("%q: got %+v, %v", pair, got, err)
				}
			}
		}
	}
}
