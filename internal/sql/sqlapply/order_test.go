package sqlapply

import (
	"strings"
	"testing"
)

func TestOrderByForeignKeys(t *testing.T) {
	// Each letter is a table. parents has the tables to which it refers.
	for _, c := range []struct {
		name, tables string
		parents      map[string]string
		want         string
	}{
		{"no table", "", nil, ""},
		{"no foreign key", "cab", nil, "cab"},
		{"chain", "abc", map[string]string{"a": "b", "b": "c"}, "cba"},
		{"diamond", "dcba", map[string]string{"d": "bc", "b": "a", "c": "a"}, "abcd"},
		{"tree in one table", "ab", map[string]string{"a": "ab"}, "ba"},
		{"unchanged parent", "ac", map[string]string{"a": "b", "b": "c"}, "ac"},
		{"cycle", "ab", map[string]string{"a": "b", "b": "a"}, "ba"},
		{"child of a cycle", "cab", map[string]string{"c": "a", "a": "b", "b": "a"}, "bac"},
	} {
		order := OrderByForeignKeys(strings.Split(c.tables, ""), func(table string) []string { return strings.Split(c.parents[table], "") })
		if got := strings.Join(order, ""); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
