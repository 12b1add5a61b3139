package yamltext

import (
	"fmt"
	"strings"
	"testing"
)

func TestValuesAreNotGuessed(t *testing.T) {
	for text, want := range map[string]string{
		"a: [no, on, 0123, 0x1F, 1e3, 1_000, 12:30, 2026-03-01, .inf]": `{"a":["no","on","0123","0x1F","1e3","1_000","12:30","2026-03-01",".inf"]}`,
		"a: [True, null, 1.10, 99999999999999999999, '1', !!str 2]":    `{"a":[true,null,1.10,99999999999999999999,"1","2"]}`,
		"a: &x {b: 1, c: 2}\nd: {<<: *x, b: 3}":                        `{"a":{"b":1,"c":2},"d":{"b":3,"c":2}}`,
		"%YAML 1.2\n---\na: |\r\n  x\r\n  'y'\r\n":                     `{"a":"x\n'y'\n"}`,
		`a: ["\t\x01", "", "~", {"<<": []}]`:                           `{"a":["\t\u0001","","~",{"<<":[]}]}`,
	} {
		if d := Read([]byte(text)); string(d.JSON) != want || d.Problems != nil || !IsYAML(d.Text) {
			t.Errorf("%q gives %s, %v", text, d.JSON, d.Problems)
		}
		if written, err := FromJSON([]byte(want)); err != nil || string(Read(written).JSON) != want {
			t.Errorf("%s is written as %s, %v", want, written, err)
		}
	}
}

func TestDoubtfulYAMLIsRefused(t *testing.T) {
	lists, merges := "a0: &a0 x\n", "a0: &a0 {}\n"
	for i := range 40 {
		lists += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
		merges += fmt.Sprintf("a%d: &a%[1]d {<<: [*a%d, *a%[2]d]}\n", i+1, i)
	}
	for text, want := range map[string]string{
		lists: "aliases", merges: "aliases", "a: &a [*a]": "aliases", "a: &a {<<: *a}": "aliases",
		"a: 1\n'a': 2": "twice", "a: 1\n---\na: 2": "second", "a: ~": "text or no value", "a: #": "no value",
		"a: !!binary eA==": "tag", "a: ! b": "tag", "a: *b": "no anchor", "a:\n\tb: 1": "mistake", "a: \xff": "UTF-8", "a: {{b}}": "key",
	} {
		if found := Read([]byte(text)).Problems; len(found) == 0 || !strings.Contains(found[0].Text, want) {
			t.Errorf("%.30q gives %v, want %q", text, found, want)
		}
	}
}

func TestPlaces(t *testing.T) {
	for _, text := range []string{"订单: 客 HERE", `a: "\u00e9\t HERE"`, "a: 'it''s HERE'", "a: >- # H\r\n  x\r\n\r\n  y\r\n  HERE\r\n", "a: &H x\n  HERE", "a: \"x\\\n  HERE\""} {
		d := Read([]byte(text))
		at := strings.Index(string(d.JSON), "HERE")
		if from, to := d.Place(at, at+4); text[from:to] != "HERE" {
			t.Errorf("%q: the place has %q", text, text[from:to])
		}
	}
}
