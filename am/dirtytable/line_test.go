package dirtytable

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/dirty"
)

func TestRowThatTheReaderRefusesHasItsKeyAndFields(t *testing.T) {
	format := &rowFormat{keys: [][]string{{"id"}}, mask: func(text string) string { return text }}
	for name, c := range map[string]struct {
		row         dirty.Row
		key, fields string
	}{
		"a row of a database": {dirty.Row{Raw: `{"id":"2","due":"2026-02-30"}`}, `{"id":"2"}`, `{"id":"2","due":"2026-02-30"}`},
		"a line of text":      {dirty.Row{Raw: "2,2026-02-30", Readable: `{"id":"2"}`}, `{"id":"2"}`, `{"_raw":"2,2026-02-30","id":"2"}`},
		"a row that was cut":  {dirty.Row{Raw: `{"id":"2","note":"a`}, `{"id":"2"}`, `{"_raw":"{\"id\":\"2\",\"note\":\"a","id":"2"}`},
		"no field":            {dirty.Row{Raw: "x,y"}, "", `"x,y"`},
	} {
		if key, fields := format.key(&c.row), string(rowJSON(&c.row)); key != c.key || fields != c.fields {
			t.Errorf("%s has the key %s and the fields %s, want %s and %s", name, key, fields, c.key, c.fields)
		}
	}
}
