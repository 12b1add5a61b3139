package sqlddl

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func tableWithIndexes(names ...string) *Table {
	t := &Table{Columns: []Column{{Name: "v"}}}
	for _, name := range names {
		t.Indexes = append(t.Indexes, plugins.Index{Name: name, Columns: []plugins.IndexColumn{{Name: "v"}}})
	}
	return t
}

func TestMissingIndexesTellsEqualOnesByTheirNames(t *testing.T) {
	for _, c := range []struct{ want, have, missing []string }{
		{[]string{"i2", "i5"}, []string{"i5"}, []string{"i2"}},
		{[]string{"i1", "i2", "i5"}, []string{"i2", "i5_2795fc1a"}, []string{"i1"}},
		{[]string{"i2", "i5"}, []string{"renamed"}, []string{"i5"}},
		{[]string{"i2"}, []string{"renamed"}, nil},
	} {
		var missing []string
		for _, index := range MissingIndexes(tableWithIndexes(c.want...), tableWithIndexes(c.have...)) {
			missing = append(missing, index.Name)
		}
		if !slices.Equal(missing, c.missing) {
			t.Errorf("a table with %q lacks %q of %q, want %q", c.have, missing, c.want, c.missing)
		}
	}
}
