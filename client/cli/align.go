package cli

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// runeWidth is the number of columns that a character takes on a terminal.
func runeWidth(r rune) int {
	switch kind := width.LookupRune(r).Kind(); {
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
		return 0
	case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// textWidth is the number of columns that a text without control characters takes on a terminal.
func textWidth(text string) (columns int) {
	for _, r := range text {
		columns += runeWidth(r)
	}
	return columns
}

func widestLine(text string) (columns int) {
	for line := range strings.SplitSeq(text, "\n") {
		columns = max(columns, textWidth(line))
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
		if columns += runeWidth(r); columns > most {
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
			widths[i] = max(widths[i], textWidth(cell))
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
			padding += widths[i] - textWidth(cell) + 2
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
