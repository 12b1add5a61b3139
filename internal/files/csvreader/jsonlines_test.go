package csvreader

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestJSONLines(t *testing.T) {
	inferAll(t, "f.jsonl", []tableCase{
		{"types", "\ufeff" + `{"id":9007199254740993,"price":12345678901234567.10,"zip":"12","ok":true,"day":"2024-03-01","tags":["a", 1.10]}` + "\r\n\r\n" +
			`{"tags":"x","late":"a\"\u00e4","id":null}`, "",
			"id bigint|price decimal(38,2)|zip string|ok boolean|day date|tags json|late string\n" +
				`9007199254740993|12345678901234567.10|12|true|2024-03-01|["a", 1.10]|\N` + "\n" + `\N|\N|\N|\N|\N|"x"|a"ä`},
		{"numbers and strings", `{"a":1.50}` + "\n" + `{"a":""}`, "", "a string\n1.50\n"},
		{"a late empty string", `{"a":1}` + "\n" + `{"a":""}`, `,"inferRows":1`, "a bigint\n1\n! *nullValues"},
		{"a late key", `{"a":1}` + "\n" + `{"a":2,"b":3}` + "\n" + `{"a":4,"b":null}`, `,"inferRows":1`, "a bigint\n1\n4\n! *inferRows"},
		{"listed keys", `{"A":1,"c":2}` + "\n" + `{"b":3}`, `,"inferRows":1,"column":["a","b"]`, "a bigint|b string\n1|\\N\n\\N|3"},
		{"keys in two cases", `{"a":1,"A":2}`, "", "a bigint|A_2 bigint\n1|2"},
		{"broken lines", `{"a":"x"}` + "\n" + `{"a":"y","a":"z"}` + "\n[1]\n" + `{"a":"\ud800"}` + "\n" + `{"a":`, "",
			"a string\nx\n! *twice\n! *not a JSON object\n! *half a character\n! *not JSON"},
		{"a list", "[\n" + `{"a":1},` + "\n" + `{"a":2}` + "\n]", "", "error: *jq"},
		{"decimal commas in strings", `{"a":1.25,"b":"2,50"}`, `,"decimalSeparator":","`, "a decimal(38,2)|b decimal(38,2)\n1.25|2.50"},
	})
}

func TestJSONLinesConformance(t *testing.T) {
	var want []string
	text := func(from int) string {
		text := "a title\n"
		for i := from; i < from+40; i++ {
			text, want = text+fmt.Sprintf(`{"n":%d,"o":{"a":"\n"}}`+"\n", i), append(want, plugintest.Row(fmt.Sprint(i), `{"a":"\n"}`))
		}
		return text + "broken\n" + `{"count":40}` + "\n"
	}
	conform(t, map[string]string{"a.jsonl": text(0), "b.ndjson.gz": gzipped(t, text(40))}, `,"skipLines":1,"skipLastLines":1`, want, 2)
}
