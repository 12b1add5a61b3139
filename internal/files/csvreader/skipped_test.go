package csvreader

import (
	"fmt"
	"strings"
	"testing"
)

func TestFileWithoutTheSkippedLinesIsRefused(t *testing.T) {
	const (
		rows, more   = "1,a,10\n2,b,20\n", "3,c,30\n4,d,40\n5,e,50\n"
		header       = "id,name,n\n"
		titles       = `,"skipLines":2,"header":false`
		footer       = `,"skipLastLines":1`
		byPlace      = `,"skipLines":1,"header":true,"column":[{"index":1,"name":"name"}]`
		refused      = "error: *looks like a row, unlike in other files"
		columns, all = "id bigint|name string|n bigint\n", "1|a|10\n2|b|20\n3|c|30\n4|d|40\n5|e|50"
	)
	var long strings.Builder
	for i := range 2 * headBytes / 100 {
		fmt.Fprintf(&long, "%d,%s,1\n", i, strings.Repeat("x", 100))
	}
	for _, c := range []struct{ name, a, b, settings, want string }{
		{"no titles", "Orders\nMarch\n" + rows, more, titles, refused},
		{"no titles in the first file", more, "Orders\nMarch\n" + rows, titles, refused},
		{"only skipped lines", "Orders\nMarch\n" + more, rows, titles, refused},
		{"no title above the header", "Orders\n" + header + rows, header + more, byPlace, refused},
		{"no title above words", "Orders\nx,name\na,b\n", "x,name\nc,d\ne,f\n", byPlace, refused},
		{"no total", header + rows + "Total,,30\n", header + more, footer, refused},
		{"no total below one row", header + rows + "2 rows\n", header + "3,c,30\n", footer, refused},
		{"no total after a large file", header + long.String() + "Total,,30\n", header + more, footer, refused},
		{"totals", header + rows + "Total,,30\n", header + more + ",,120\n", footer, columns + all},
		{"a night without rows", header + rows + more + "Total,,150\n", header + "Total,,0\n", footer, columns + all},
		{"titles with values", "Shop,7\nDay,2026-03-01\n" + rows, "Shop,8\nDay,2026-03-02\n" + more, titles, "c0 bigint|c1 string|c2 bigint\n" + all},
		{"rows that are skipped on purpose", header + rows, header + more, footer, columns + "1|a|10\n3|c|30\n4|d|40"},
		{"a year as a name", "name,n\na,1\n", "name,2024\nb,2\n", `,"missingColumns":"null"`, "name string|n bigint|2024 bigint\na|1|\\N\nb|\\N|2"},
	} {
		tableCase{c.name, "", `,"infer":true` + c.settings, c.want}.check(t, map[string]string{"a.csv": c.a, "b.csv": c.b})
	}
	const objects = `{"id":1,"n":1}` + "\n" + `{"id":2,"n":2}` + "\n"
	for settings, first := range map[string]string{footer: objects + `{"count":2}`, `,"skipLines":1`: "Orders\n" + objects} {
		tableCase{"JSON", "", `,"infer":true` + settings, refused}.check(t, map[string]string{"a.jsonl": first, "b.jsonl": objects})
	}
}

func TestSheetWithoutTheSkippedRowsIsRefused(t *testing.T) {
	sheet := func(rows ...string) string {
		var text strings.Builder
		for _, row := range rows {
			text.WriteString("<row>")
			for cell := range strings.SplitSeq(row, ",") {
				if cell[0] <= '9' {
					fmt.Fprintf(&text, "<c><v>%s</v></c>", cell)
				} else {
					fmt.Fprintf(&text, `<c t="inlineStr"><is><t>%s</t></is></c>`, cell)
				}
			}
			text.WriteString("</row>")
		}
		return withRows(t, text.String())
	}
	const settings, refused = `,"infer":true,"header":false,"skipLines":1,"skipLastLines":1`, "error: *looks like a row"
	first := sheet("Orders", "1,a", "2,b", "Total,2")
	for _, c := range []tableCase{
		{"both", sheet("Orders", "3,c", "Total,1"), settings, "c0 bigint|c1 string\n1|a\n2|b\n3|c"},
		{"no title", sheet("3,c", "4,d", "Total,2"), settings, refused},
		{"no total", sheet("Orders", "3,c", "4,d", "5,e"), settings, refused},
	} {
		c.check(t, map[string]string{"a.xlsx": first, "b.xlsx": c.text})
	}
}
