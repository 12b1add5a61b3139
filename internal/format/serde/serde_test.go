package serde

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

var columns = []plugins.Column{{Name: "Name", Kind: plugins.KindString}, {Name: "tags", Kind: plugins.KindJSON, Nested: "map<string,array<string>>"}}

func formats(t *testing.T) map[string]RowFormat {
	all := map[string]RowFormat{"json": NewJSON(columns, false)}
	var err error
	if all["csv"], err = NewOpenCSV(columns, CSVOptions{}); err != nil {
		t.Fatal(err)
	}
	for name, escape := range map[string]byte{"nested": 0, "escaped": '\\'} {
		text := textfile.Format{Delimiter: "|", Null: `\N`, Escape: escape, EscapeCRLF: escape != 0}
		if all[name], err = NewNested(columns, text, ',', ':'); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func split(f RowFormat, line []byte) string {
	fields, e := f.Split(line)
	if e != nil {
		return e.Cause
	}
	var shown strings.Builder
	for _, field := range fields {
		if field == nil {
			shown.WriteString("NULL")
		} else {
			fmt.Fprintf(&shown, "<%s>", field)
		}
	}
	return shown.String()
}

func TestSplit(t *testing.T) {
	for _, test := range []struct{ format, line, want string }{
		{"csv", `a,,"",`, `<a><><><>`},
		{"csv", `"a,""b""","c\"\\"`, `<a,"b"><c"\>`},
		{"csv", `abc,  "d"`, `<abc><d>`},
		{"csv", `c:\dir,ab"c"d`, `<c:dir><ab"c"d>`},
		{"csv", `"😀";"12";""`, `<😀";"12";">`},
		{"csv", `a,"b`, `the quote in field 2 is not closed on its line`},
		{"json", ` {"x": [{"name": "]"}], "NAME" : "\u00e9\n", "tags": {"a": []}} `, "<é\n>" + `<{"a": []}>`},
		{"json", `{"name":""}`, `<>NULL`},
		{"json", `{"name":1.50,"tags":null}`, `<1.50>NULL`},
		{"json", `[1]`, `the line is not a JSON object`},
		{"json", `{"name":`, `the line is not JSON: unexpected end of JSON input`},
		{"nested", "\\N|a:1\x04\\N,b:,c", `NULL<{"a":["1",null],"b":[],"c":null}>`},
		{"nested", `|`, `<><{}>`},
		{"nested", `|\N:1`, `a key of a map is NULL`},
		{"escaped", `a\|b|\,:\n`, `<a|b><{",":["\n"]}>`},
	} {
		if got := split(formats(t)[test.format], []byte(test.line)); got != test.want {
			t.Errorf("%s %q: %q, want %q", test.format, test.line, got, test.want)
		}
	}
}

func TestNestedBytesAsText(t *testing.T) {
	format := NewJSON([]plugins.Column{{Name: "a", Kind: plugins.KindJSON, Nested: "array<binary>"}}, true)
	var v plugins.Vector
	v.Reset(plugins.KindJSON)
	v.AppendString(`["/w=="]`)
	v.AppendString(`["YWJjZA==",null]`)
	if line, refusal := format.appendField(nil, 0, &v, 0); refusal == nil {
		t.Errorf("bytes that are no text became %q", line)
	}
	line, refusal := format.appendField(nil, 0, &v, 1)
	if string(line) != `{"a":["abcd",null]}` || refusal != nil || split(format, line) != `<["YWJjZA==",null]>` {
		t.Errorf("the line is %s (%v), and is read as %s", line, refusal, split(format, line))
	}
}

func TestLevelsNeedDifferentDelimiters(t *testing.T) {
	if _, err := NewNested(columns, textfile.Format{Delimiter: ","}, ',', ':'); err == nil {
		t.Error("fields and collections may have the same delimiter")
	}
}

// Any line can be split. A row is refused, or it becomes one line with the same values.
func FuzzRowsAreReadBack(f *testing.F) {
	for _, seed := range []string{"", "a", `\N`, `"`, `\`, `",`, "a\nb", "|", ",", ":", "\x04", `{"name":[]}`} {
		f.Add(seed, "x")
		f.Add("x", seed)
	}
	f.Fuzz(func(t *testing.T, text, element string) {
		tags := fmt.Sprintf(`{%s:[%s]}`, hivetype.AppendString(nil, text), hivetype.AppendString(nil, element))
		for name, format := range formats(t) {
			format.Split([]byte(text))
			e, err := NewEncoder(EncoderOptions{Format: format, Target: columns})
			if err != nil {
				t.Fatal(err)
			}
			b := plugins.NewBatch(columns)
			b.Columns[0].AppendString(text)
			b.Columns[1].AppendString(tags)
			b.EndRow(0)
			var refused plugins.Refusals
			refused.Reset(1)
			e.Begin(b, &refused)
			line, _ := e.Append(nil, 0, 1)
			if refused.Len() > 0 && len(line) == 0 {
				continue
			}
			line = line[:len(line)-1]
			if got, want := split(format, line), "<"+text+"><"+tags+">"; got != want || bytes.ContainsAny(line, "\r\n") {
				t.Errorf("%s: %q is read as %q, want %q", name, line, got, want)
			}
		}
	})
}
