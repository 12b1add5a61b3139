package tablefiles

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Titles and totals are skipped wherever the file is cut.
func TestReadAsPeopleSave(t *testing.T) {
	const text = "Orders\nn;d\n1.234,0;1.2.2024\nN/A;13.2.2024\nTotal;\n\nby Ann\n\n"
	w := newWorld(t)
	w.put("/in/a", text)
	w.put("/in/b.gz", gzipped(t, text))
	for _, encoding := range []string{"UTF-8", "Windows-1252"} {
		for _, splits := range []int{1, 7, 3 * len(text)} {
			got := w.readAll(w.reader("/in", func(c *ReaderConfig) {
				c.FieldDelimiter, c.Encoding, c.HeaderLines, c.SkipLastLines = ";", encoding, 2, 2
				c.Spelling = textfile.Spelling{ThousandsSeparator: ".", DateOrder: "dmy", NullValues: []string{"N/A"}}
				c.Column = []textfile.ColumnSpec{{Name: "n", Type: "bigint", Index: -1}, {Name: "d", Type: "date", Index: -1}}
			}), splits)
			if want := slices.Repeat([]string{"1234/2024-02-01", `\N/2024-02-13`}, 2); !slices.Equal(got, want) {
				t.Fatalf("%s in %d splits: %q", encoding, splits, got)
			}
		}
	}
}
