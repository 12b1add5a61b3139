package hivetype

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestParseType(t *testing.T) {
	for text, want := range map[string]string{
		"Array< int >":                        "array<int>",
		"map<string,decimal(10, 2)>":          "map<string,decimal(10, 2)>",
		"struct<`A`:array<bigint>, b:string>": "struct<A:array<bigint>,b:string>",
		"timestamp with local time zone":      "timestamp with local time zone",
		"array<int":                           "missing",
		"map<int>":                            "of 1 types",
		"struct<a>":                           "without a name",
		"array<int>>":                         "too much",
		"list<int>":                           "holds no other types",
		strings.Repeat("array<", 60) + "int":  "in each other",
		"struct<a:int,b:blobb>":               "unknown type",
	} {
		got, err := ParseType(text)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && got.String() != want {
			t.Errorf("%s: %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestValuesReadAndWriteText(t *testing.T) {
	for _, test := range []struct{ typ, text, want string }{
		{"array<float>", ` [ 1.0, "NaN", null ] `, `[1,"NaN",null]`},
		{"map<int,binary>", `{"5": "AAE=", "-1": null}`, `{"5":"AAE=","-1":null}`},
		{"map<array<int>,boolean>", `[[[1],true],[[],false]]`, `[[[1],true],[[],false]]`},
		{"struct<a:string,b:timestamp>", `{"B":"2024-01-02T03:04:05"}`, `{"a":null,"b":"2024-01-02 03:04:05"}`},
		{"array<string>", `["a\"\u00e9\n<", 5]`, `["a\"é\n<","5"]`},
		{"array<tinyint>", `[128]`, "error: 128"},
		{"array<int>", `[1] [2]`, "error: after top-level"},
		{"struct<a:int>", `{"a":1,"A":2}`, "error: twice"},
		{"array<int>", `[1`, "error: unexpected end"},
	} {
		typ, err := ParseType(test.typ)
		if err != nil {
			t.Fatal(err)
		}
		v, err := NewValues(typ)
		if err != nil {
			t.Fatal(err)
		}
		v.Reset()
		got := ""
		if err := v.Parse([]byte(test.text)); err != nil {
			got = "error: " + err.Error()
		} else {
			got = string(NewAppender(v).Append(nil))
		}
		if want, isError := strings.CutPrefix(test.want, "error: "); !strings.Contains(got, want) || isError != strings.HasPrefix(got, "error: ") {
			t.Errorf("%s %s: %s, want %s", test.typ, test.text, got, test.want)
		}
	}
}

func TestOf(t *testing.T) {
	for want, c := range map[string]plugins.Column{
		"DECIMAL(20,0)": {Kind: plugins.KindUint64},
		"array<int>":    {Kind: plugins.KindJSON, Nested: "array<int>"},
		"STRING":        {Kind: plugins.KindTime},
	} {
		if got, _ := Of(c); got != want {
			t.Errorf("%+v: %s, want %s", c, got, want)
		}
	}
}
