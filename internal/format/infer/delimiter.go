package infer

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// HeadRows is the number of rows that decide about delimiter, titles and header.
const HeadRows = 200

// Line is one of the first rows of a table.
type Line struct {
	// Cells have no spaces around them. A broken row has none.
	Cells []string
	// End is the number of the row's last line in the file, from 1.
	End int
	// isMarked says that fields still have quotes around them, or that a space follows each delimiter.
	isMarked         bool
	endsFieldWithTab bool
	// spaced counts the fields after a delimiter that begin with a space, and tight those that begin with something else.
	spaced, tight int
}

// Lines cuts the beginning of a text into at most HeadRows rows. It leaves comments out.
func Lines(head []byte, format textfile.Format) []Line {
	lines, _ := linesAndComments(head, format)
	return lines
}

// linesAndComments also returns the first comments, cut as if they were rows.
func linesAndComments(head []byte, format textfile.Format) (lines, comments []Line) {
	asRow := format
	asRow.Comment = ""
	rows := textfile.NewDecoder(bytes.NewReader(head), format, 0, len(head)+1)
	for end := 0; len(lines) < HeadRows; {
		start := rows.Offset()
		row, err := rows.Next()
		if _, isBroken := errors.AsType[*textfile.LineError](err); err != nil && !isBroken {
			break
		}
		text := head[start:rows.Offset()]
		if feeds := bytes.Count(text, []byte("\n")); bytes.HasSuffix(text, []byte("\r")) {
			end += bytes.Count(text, []byte("\r"))
		} else {
			end += max(feeds, 1)
		}
		if row.IsComment {
			if len(comments) < HeadRows {
				comment := Lines(row.Raw, asRow)[0]
				comment.End = end
				comments = append(comments, comment)
			}
			continue
		}
		line := LineOf(row.Fields, end)
		line.isMarked = isMarked(row.Fields, format.Quote)
		line.endsFieldWithTab = slices.ContainsFunc(row.Fields, func(field []byte) bool { return bytes.HasSuffix(field, []byte("\t")) })
		for _, field := range row.Fields[min(1, len(row.Fields)):] {
			if bytes.HasPrefix(field, []byte(" ")) {
				line.spaced++
			} else if len(field) > 0 {
				line.tight++
			}
		}
		lines = append(lines, line)
	}
	return lines, comments
}

// LineOf returns the Line of a row.
func LineOf(fields [][]byte, end int) Line {
	line := Line{End: end}
	for _, field := range fields {
		line.Cells = append(line.Cells, string(bytes.TrimSpace(field)))
	}
	return line
}

// filled counts the cells that are not empty.
func (l Line) filled() (n int) {
	for _, cell := range l.Cells {
		if cell != "" {
			n++
		}
	}
	return n
}

func (l Line) isBlank() bool { return len(l.Cells) > 0 && l.filled() == 0 }

// usualWidth returns the most frequent number of cells that is at least least, and how many rows have it.
func usualWidth(lines []Line, least int) (width, rows int) {
	counts := map[int]int{}
	for _, line := range lines {
		if n := len(line.Cells); n >= least && !line.isBlank() {
			if counts[n]++; counts[n] >= rows {
				width, rows = n, counts[n]
			}
		}
	}
	return width, rows
}

// reading is how one delimiter cuts the first rows.
type reading struct {
	delimiter string
	// rows have the usual number of fields. hasHeader says that names stand above their numbers or dates.
	rows      int
	hasHeader bool
}

func (r reading) weight() int {
	if r.hasHeader {
		return 5*r.rows + 1
	}
	return 4 * r.rows
}

// readingOf returns no rows if the delimiter makes no table. Tabs after quotes do not count against it.
func readingOf(head []byte, format textfile.Format) reading {
	format.Loose = format.Loose || hasGuardTabs(head, format)
	lines := slices.DeleteFunc(Lines(head, format), Line.isBlank)
	width, rows := usualWidth(lines, 2)
	first := slices.IndexFunc(lines, func(l Line) bool { return len(l.Cells) == width })
	if isTable := rows > 0 && (first == 0 || rows > 1) && 2*rows >= len(lines)-first; !isTable {
		return reading{}
	}
	r := reading{delimiter: format.Delimiter, rows: rows}
	for i := max(first-1, 0); i < len(lines)-1 && !r.hasHeader; i++ { // rows may end with a delimiter that the header lacks
		if names := lines[i].filled(); names >= 2 && 2*names > width && len(lines[i].Cells) >= width-1 {
			if r.hasHeader = roleOf(lines[i:]) == namesRole; i >= first {
				break
			}
		}
	}
	return r
}

// Delimiter returns the delimiter that gives the most rows of head the same number of fields. One whose header fits these
// rows also wins against a quarter more. It returns the comma for a single column.
func Delimiter(head []byte, format textfile.Format) (string, error) {
	var readings []reading
	for _, format.Delimiter = range []string{"\x01", "\t", ";", "|", ","} {
		if bytes.Contains(head, []byte(format.Delimiter)) && format.Validate() == nil {
			readings = append(readings, readingOf(head, format))
		}
	}
	var best []string
	most := 1
	for _, r := range readings {
		if r.weight() > most {
			best, most = nil, r.weight()
		}
		if r.weight() == most {
			best = append(best, r.delimiter)
		}
	}
	switch {
	case len(best) == 0:
		return ",", nil
	case len(best) == 1, best[0] < " ", len(best) == 2 && best[1] == "," && commasAreInValues(head):
		return best[0], nil
	}
	return "", NewUnclear(fmt.Sprintf("both %q and %q may be the delimiter", best[0], best[1]),
		"add %s or %s", remedy.Reader("fieldDelimiter", best[0]), remedy.Reader("fieldDelimiter", best[1]))
}

// commasAreInValues reports whether each comma is between digits or before a space.
func commasAreInValues(text []byte) bool {
	for i, c := range text {
		if c == ',' && (i == 0 || i+1 == len(text) || text[i+1] != ' ' && (text[i-1]-'0' > 9 || text[i+1]-'0' > 9)) {
			return false
		}
	}
	return true
}

// Spacing says how often a space follows the delimiter. Empty fields do not count.
type Spacing int

// The degrees of Spacing.
const (
	NeverSpaced Spacing = iota
	SeldomSpaced
	// MostlySpaced says that at least half of the rows have such a space.
	MostlySpaced
	AlwaysSpaced
)

// SpacingOf looks at the first rows of a text.
func SpacingOf(head []byte, format textfile.Format) Spacing {
	var rows, spacedRows, tightFields int
	for _, line := range Lines(head, format) {
		rows += min(1, line.spaced+line.tight)
		spacedRows += min(1, line.spaced)
		tightFields += line.tight
	}
	switch {
	case spacedRows == 0:
		return NeverSpaced
	case tightFields == 0:
		return AlwaysSpaced
	case 2*spacedRows >= rows:
		return MostlySpaced
	}
	return SeldomSpaced
}
