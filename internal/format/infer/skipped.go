package infer

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Look says how a line that the job skips compares with the rows beside it. It is empty if nothing can be said.
type Look string

// The looks. Plans and ledgers store the first two.
const (
	// Sparse has other fields than the rows, or far fewer values.
	Sparse Look = "sparse"
	// Worded has a word where the rows have numbers or dates, or it calls itself a total.
	Worded Look = "worded"
	// TextRow is like the rows, which have only text. So it may be their header.
	TextRow Look = "text"
	// TypedRow has numbers or dates where the rows have them. KeyedRow also begins with one.
	TypedRow Look = "typed"
	KeyedRow Look = "keyed"
)

// NearRows is the number of rows with which a skipped line is compared.
const NearRows = 20

// IsNoRow reports whether the line is a title, a header, a total or a remark.
func (l Look) IsNoRow() bool { return l == Sparse || l == Worded }

// Contradicts reports whether the line is a row, while that of other files had the look usual.
func (l Look) Contradicts(usual Look) bool {
	return usual.IsNoRow() && (l == TypedRow || l == KeyedRow) || usual == Sparse && l == TextRow
}

// LookOfHead judges the last of the lines that are skipped above the rows. hasHeader says that this should be the header.
func LookOfHead(skipped, rows []Line, hasHeader bool) Look {
	skipped, rows = filledLines(skipped), filledLines(rows)
	if len(skipped) == 0 {
		return ""
	}
	line := skipped[len(skipped)-1]
	if hasHeader && !line.hasTypedValue() {
		return lookOfHeader(line, skipped[:len(skipped)-1], rows)
	}
	if hasHeader && roleOf(append([]Line{line}, rows...)) == unclearRole {
		return "" // years may be names
	}
	if len(rows) > 0 {
		return lookBeside(line, rows)
	}
	switch {
	case len(line.Cells) < 2 || len(skipped) > 1 && len(skipped[len(skipped)-2].Cells) != len(line.Cells):
		return ""
	case looksTyped(line.Cells[0]) && 2*line.filled() > len(line.Cells):
		return KeyedRow
	case hasHeader:
		return TypedRow
	}
	return ""
}

// lookOfHeader judges a header of words. If the rows have only words too, the title tells it from them.
func lookOfHeader(header Line, titles, rows []Line) Look {
	switch {
	case len(titles) == 0:
		return Worded
	case lookBeside(titles[len(titles)-1], []Line{header}) == Sparse:
		return Sparse
	case slices.ContainsFunc(rows, Line.hasTypedValue):
		return Worded
	}
	return TextRow
}

func (l Line) hasTypedValue() bool { return slices.ContainsFunc(l.Cells, looksTyped) }

// LookOfFooter judges the first of the lines that are skipped below the rows. above may begin with titles and the header.
func LookOfFooter(above, skipped []Line) Look {
	above, skipped = filledLines(above), filledLines(skipped)
	if len(skipped) == 0 {
		return ""
	}
	line := skipped[0]
	if slices.ContainsFunc(line.Cells, textfile.IsTotal) || textfile.MentionsTotal(line.Cells[0]) {
		return Worded
	}
	if len(above) > 1 {
		return lookBeside(line, above[max(1, len(above)-NearRows):])
	}
	isAsWide := len(above) == 0 || len(above[0].Cells) == len(line.Cells)
	if isAsWide && len(line.Cells) > 1 && looksTyped(line.Cells[0]) && 2*line.filled() > len(line.Cells) {
		return KeyedRow // the only row of its file
	}
	return ""
}

// filledLines leaves out the empty lines and the broken ones.
func filledLines(lines []Line) []Line {
	return slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return l.filled() == 0 })
}

func lookBeside(line Line, rows []Line) Look {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row Line) bool { return len(row.Cells) != len(line.Cells) })
	similar := 0
	for _, row := range rows {
		if 2*line.filled() > row.filled() && (line.Cells[0] != "" || row.Cells[0] == "") {
			similar++
		}
	}
	if similar == 0 {
		return Sparse
	}
	if 2*similar < len(rows) {
		return ""
	}
	look := TextRow
	for i, cell := range slices.Backward(line.Cells) {
		switch {
		case cell == "" || isNullWord(cell) || !isMostly(rows, i, looksTyped):
		case !looksTyped(cell):
			return Worded
		case i == 0:
			look = KeyedRow
		default:
			look = TypedRow
		}
	}
	return look
}
