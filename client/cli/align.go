package cli

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/spelling"
)

func widestLine(text string) (columns int) {
	for line := range strings.SplitSeq(text, "\n") {
		columns = max(columns, spelling.Width(line))
	}
	return columns
}

// cutToWidth ends a text with … if it takes more than most columns.
func cutToWidth(text string, most int) string {
	columns, end := 0, 0
	for i, r := range text {
		if columns < most {
			end = i
		}
		columns += spelling.RuneWidth(r)
		if columns > most {
			return text[:end] + "…"
		}
	}
	return text
}

// alignedText lays cells out in columns. Unlike text/tabwriter, it knows that Chinese characters are twice as wide.
// The cells must have passed oneLine.
func alignedText(rows [][]string) string {
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], spelling.Width(cell))
		}
	}
	var b strings.Builder
	for _, row := range rows {
		padding := 0 // it is written only before a further cell
		for i, cell := range row {
			if cell != "" {
				b.WriteString(strings.Repeat(" ", padding))
				b.WriteString(cell)
				padding = 0
			}
			padding += widths[i] - spelling.Width(cell) + 2
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// withoutEmptyColumns removes the columns that have nothing below their titles.
func withoutEmptyColumns(rows [][]string) [][]string {
	for i := len(rows[0]) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != "" }) {
			for n := range rows {
				rows[n] = slices.Delete(rows[n], i, i+1)
			}
		}
	}
	return rows
}
