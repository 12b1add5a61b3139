package typedfile

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// A search through all columns for each name would take ten billion comparisons.
func TestManyNames(t *testing.T) {
	const n = 100_000
	known, s := make([]plugins.Column, n), Source{Columns: make([]textfile.ColumnSpec, n)}
	for i := range n {
		known[i] = plugins.Column{Name: fmt.Sprint("c", i), Length: i}
		s.Columns[n-1-i] = textfile.ColumnSpec{Name: fmt.Sprint("C", i), Index: -1}
	}
	fields, err := s.Fields(known, false)
	if err != nil {
		t.Fatal(err)
	}
	for i, f := range fields {
		if f.Length != n-1-i {
			t.Fatalf("%s is column %d", f.Name, f.Length)
		}
	}
}
