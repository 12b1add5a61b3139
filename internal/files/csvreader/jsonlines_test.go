package csvreader

import (
	"fmt"
	"strings"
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
		{"a list", "[\n" + `{"a":1},` + "\n" + `{"a":2}` + "\n]", "", "a bigint\n1\n2"},
		{"an indented list", "\ufeff [\r\n  {\r\n    \"a\": \"],\\\"{\",\r\n    \"b\": [\r\n      1\r\n    ]\r\n  }, 5\r\n]\r\n", "", "a string|b json\n],\"{|[ 1 ]\n! *not a JSON object"},
		{"two lists", `[{"a":1}] [{"a":2}]`, "", "a bigint\n1\n2"},
		{"a cut list", `[{"a":1},{"a":2}`, "", "error: *not closed"},
		{"a list that is cut after the sample", `[{"a":1},{"a":2},`, `,"inferRows":1`, "error: *not closed"},
		{"more after a list", `[{"a":1}] {"a":2}`, "", "error: *follows the JSON list"},
		{"an indented object", "{\n" + `"data": [{"a":1}]` + "\n}", "", "a bigint\n1"},
		{"an indented row", "{\n" + `"a": 1` + "\n}", "", "a bigint\n1"},
		{"deep nesting", `{"a":1}` + "\n" + `{"a":` + strings.Repeat("[", 10_001) + strings.Repeat("]", 10_001) + "}", "", "a bigint\n1\n! *nested more than 10,000"},
		{"numbers are no codes", `{"a":1.1}` + "\n" + `{"a":1.10}`, "", "a decimal(38,6)\n1.100000\n1.100000"},
		{"a type for a renamed key", `{"a":1,"A":2}`, `,"fieldTypes":{"A_2":"string"}`, "a bigint|A_2 string\n1|2"},
		{"a number in a text", `{"a":1.5}`, `,"decimalSeparator":",","fieldTypes":{"a":"string"}`, "a string\n1.5"},
		{"decimal commas in strings", `{"a":1.25,"b":"2,50"}`, `,"decimalSeparator":","`, "a decimal(38,2)|b decimal(38,2)\n1.25|2.50"},
	})
}

func TestRowsAtAPath(t *testing.T) {
	const data, want = `,"rowsPath":"data"`, "a bigint\n1\n2"
	inferAll(t, "f.json", []tableCase{
		{"one line", `{"data":[{"a":1},{"a":2}]}`, data, want},
		{"other keys", "\ufeff{\r\n" + `"meta": {"data": [{"a": 9}]}, "x": "data", "y": ["data", {"data": [{"a": 8}]}], "z": "\"data\":[\\",` +
			"\r\n" + `"d\u0061ta" : [ {"a": 1},` + "\r\n" + `{"a": 2} ], "database": [{"a": 7}]}`, data, want},
		{"pages", `{"data":[{"a":1}]}` + "\n" + `{"data":[]}{"data":[{"a":2}],"next":null}`, data, want},
		{"a nested list", `{"items":[{"a":9}],"r":{"n":{},"items":[{"a":1},{"a":2}]}}`, `,"rowsPath":"$.r.items[*]"`, want},
		{"a key with a dot", `{"r.items":[{"a":1},{"a":2}]}`, `,"rowsPath":".r.items[]"`, want},
		{"a page without rows", `{"data":[{"a":1},{"a":2}]} {"error":"too many requests"}`, data + `,"inferRows":1`, `error: *no list at "data"`},
		{"no list", `{"data":null}`, data, "error: *is not a list"},
		{"a list on the way", `{"r":[{"items":[{"a":1}]}]}`, `,"rowsPath":"r.items"`, "error: *no list at"},
		{"two lists", `{"data":[{"a":1}],"data":[{"a":2}]}`, data, "error: *twice"},
		{"cut in the list", `{"data":[{"a":1},`, data, "error: *not closed"},
		{"cut after the list", `{"data":[{"a":1}],"n":`, data, "error: *not closed"},
		{"a plain list", `[{"a":1}]`, data, "error: *remove rowsPath"},
		{"the hint names the longest list", `{"tags":[{}],"r":{"items":[` + "\n" + `{"a":1},` + "\n" + `{"a":2}` + "\n]}}", "", `error: *"rowsPath": "r.items"`},
	})
	inferAll(t, "f.csv", []tableCase{{"no JSON", "a\n1\n", data, "error: *no setting rowsPath"}})
}

func TestRowsAtAPathConformance(t *testing.T) {
	var want, objects []string
	for i := range 60 {
		objects, want = append(objects, fmt.Sprintf("{\n \"o\": {\"n\": %d}\n}", i)), append(want, plugintest.Row(fmt.Sprint(i)))
	}
	page := func(objects []string) string { return `{"n": 20, "data": [` + strings.Join(objects, ",") + "]}\n" }
	conform(t, map[string]string{"a.json": page(objects[:20]) + page(objects[20:40]), "b.json.gz": gzipped(t, page(objects[40:]))},
		`,"rowsPath":"data","flatten":true`, want, 0)
}

func TestFlatten(t *testing.T) {
	const flatten = `,"flatten":true`
	inferAll(t, "f.jsonl", []tableCase{
		{"objects and lists", `{"id":1,"to":null}` + "\n" + `{"to":{"city":"Rome","at":{"x":1},"tags":[{"a":1}]},"id":2}` + "\n" + `{"id":3,"to":{}}`, flatten,
			"id bigint|to_city string|to_at_x bigint|to_tags json\n" + `1|\N|\N|\N` + "\n" + `2|Rome|1|[{"a":1}]` + "\n" + `3|\N|\N|\N`},
		{"an object or a text", `{"a":"x"}` + "\n" + `{"a":{"b":1}}`, flatten, "a string|a_b bigint\nx|\\N\n\\N|1"},
		{"one name for two keys", `{"a":{"b":1}}` + "\n" + `{"A_b":2}`, flatten, `error: *"a.b" and "A_b" would both be`},
		{"one name after the sample", `{"a":{"b":1}}` + "\n" + `{"a_b":2}`, flatten + `,"inferRows":1`, "a_b bigint\n1\n! *inferRows"},
		{"a type", `{"a":{"b":1}}`, flatten + `,"fieldTypes":{"a_b":"string"}`, "a_b string\n1"},
	})
}

func TestExplode(t *testing.T) {
	const items, order = `,"explode":"items"`, `{"id":1,"items":[{"id":7},{"id":8}],"to":{"a":1}}`
	const want = "id bigint|items_id bigint|to json\n" + `1|7|{"a":1}` + "\n" + `1|8|{"a":1}`
	inferAll(t, "f.json", []tableCase{
		{"one object", order, items, want},
		{"a list of objects", "[\n" + order + "\n]", `,"explode":"$.items[*]"`, want},
		{"an answer", `{"page":1,"data":[` + order + "]}", items, want},
		{"a document", strings.ReplaceAll(order, `,"`, ",\r\n\"") + "\n", items, want},
		{"no parent vanishes", `{"id":1,"items":[ ]}` + "\n" + `{"id":2}` + "\n" + `{"id":3,"items":null}` + "\n" + `{"id":4,"items":[{},null]}` + "\n" + `{"id":5,"items":{"a":1}}`, items,
			"id bigint|items_a bigint\n1|\\N\n2|\\N\n3|\\N\n4|\\N\n4|\\N\n5|1"},
		{"only empty lists", `{"id":1,"items":[]}`, items, "id bigint\n1"},
		{"plain values", `{"items":["a","],"],"id":1}`, items, "items string|id bigint\na|1\n],|1"},
		{"two levels", `{"n":1,"o":[{"n":2,"items":[{"n":3},{"n":4}]},{"n":5,"items":[]},{"n":6,"items":[{"n":7}]}]}`, `,"explode":"o.items"`,
			"n bigint|o_n bigint|o_items_n bigint\n1|2|3\n1|2|4\n1|5|\\N\n1|6|7"},
		{"with flatten", order, items + `,"flatten":true`, "id bigint|items_id bigint|to_a bigint\n1|7|1\n1|8|1"},
		{"listed columns", order, items + `,"column":["items_id","id"]`, "items_id bigint|id bigint\n7|1\n8|1"},
		{"one name for two keys", `{"items_n":1,"items":[{"n":2}]}`, items, `error: *"items_n" and "items.n" would both be`},
		{"dirty rows have the line of their parent", order + "\n\n" + `{"items":[{"old":1},{"new":1}]}` + "\n{", items + `,"inferRows":2`,
			want + "\n! *line 3\n! *line 3: the key \"items.new\"\n! *line 4"},
		{"or its element", "[" + order + `,{"items":[{"old":1},{"new":1}]}]`, items + `,"inferRows":2`, want + "\n! *element 2\n! *element 2"},
	})
	inferAll(t, "f.csv", []tableCase{{"no JSON", "a\n1\n", items, "error: *no setting explode"}})
}

func TestExplodeConformance(t *testing.T) {
	var want []string
	text := func(from int) string {
		text := `{"title":1,"items":[1,2]}` + "\n"
		for i := from; i < from+12; i++ {
			var elements []string
			for j := range i % 9 {
				elements, want = append(elements, fmt.Sprintf(`{"n":%d}`, j)), append(want, plugintest.Row(fmt.Sprint(i), fmt.Sprint(j)))
			}
			if len(elements) == 0 {
				want = append(want, plugintest.Row(fmt.Sprint(i), `\N`))
			}
			text += fmt.Sprintf(`{"n":%d,"items":[%s]}`+"\n", i, strings.Join(elements, ","))
		}
		return text + "broken\n"
	}
	conform(t, map[string]string{"a.jsonl": text(0), "b.jsonl.gz": gzipped(t, text(12))}, `,"explode":"items","skipLines":1`, want, 2)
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

func TestJSONListConformance(t *testing.T) {
	var want, objects []string
	for i := range 60 {
		objects, want = append(objects, fmt.Sprintf("{\n \"n\": %d\n}", i)), append(want, plugintest.Row(fmt.Sprint(i)))
	}
	list := func(objects []string) string { return "[" + strings.Join(objects, ",") + "]" }
	lines := strings.ReplaceAll(strings.ReplaceAll(strings.Join(objects[40:], "|"), "\n", ""), "|", "\n")
	conform(t, map[string]string{"a.json": list(objects[:20]), "b.json.gz": gzipped(t, list(objects[20:40])), "c.jsonl": lines}, "", want, 0)
}

// The work for a new key must not grow with the number of keys.
func TestManyKeysAreRefusedQuickly(t *testing.T) {
	var text strings.Builder
	for i := range maxColumns + 1 {
		fmt.Fprintf(&text, `{"k%d":1}`+"\n", i)
	}
	allocations := testing.AllocsPerRun(1, func() {
		inferAll(t, "f.jsonl", []tableCase{{"many keys", text.String(), "", "error: *more than 4096 keys"}})
	})
	if allocations > 100*maxColumns {
		t.Errorf("%.0f allocations", allocations)
	}
}
