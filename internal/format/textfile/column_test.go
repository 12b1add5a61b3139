package textfile

import "testing"

func FuzzColumnSpec(f *testing.F) {
	for _, s := range []string{`"a"`, `3`, `{"index": "2", "value": 5}`, `[]`, `{"index": 1e9}`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var c ColumnSpec
		if err := c.UnmarshalJSON(data); err == nil && (c.Index < -1 || c.Index > maxFields) {
			t.Fatalf("%q has index %d", data, c.Index)
		}
	})
}
