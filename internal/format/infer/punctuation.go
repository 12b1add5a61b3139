package infer

import (
	"bytes"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Open says which parts of a format the job leaves to inference.
type Open struct {
	Delimiter, Quote, Escape, Padding bool
}

// Punctuation returns the format of head: its delimiter, its quote and its escape. Another format replaces the usual
// one only if it reads all rows that this one reads, and repairs others.
func Punctuation(head []byte, usual textfile.Format, open Open) (best textfile.Format, err error) {
	if best = usual; open.Delimiter {
		if best.Delimiter, err = Delimiter(head, usual); err != nil {
			return best, err
		}
	}
	best.Loose = best.Loose || open.Padding && hasGuardTabs(head, best)
	lines := Lines(head, best)
	try := func(other textfile.Format, isMarkEnough bool) {
		for _, other.Delimiter = range delimitersOf(head, other, open) {
			if other == best || other.Validate() != nil || other.Quote == 0 && usual.Quote != 0 && other.Delimiter != "\t" {
				continue // only TSV is usually written without quotes
			}
			others := Lines(head, other)
			cutsQuotedValues := other.Quote == best.Quote && other.Backslash == best.Backslash && countQuotes(others) > countQuotes(lines) && countBroken(lines) == 0
			if !cutsQuotedValues && repairs(lines, others, isMarkEnough) {
				best, lines = other, others
			}
		}
	}
	try(best, true)
	if other := best; open.Quote && bytes.Contains(head, []byte("'")) {
		other.Quote = '\''
		try(other, 2*countMarked(lines) >= len(lines))
	}
	if other := best; open.Escape && bytes.Contains(head, []byte{'\\', best.Quote}) {
		other.Backslash = '\\'
		try(other, false)
	}
	if other := best; open.Quote && best.Backslash == 0 && bytes.Contains(head, []byte(`"`)) {
		other.Quote = 0
		try(other, false)
	}
	if best.Backslash != usual.Backslash && !escapesOnlyMarks(head, best) {
		return best, NewUnclear("backslashes seem to escape quotes, but they also stand before other characters",
			`add %s if \n is a line end and \\ a backslash; otherwise set escapeChar to ""`, remedy.Reader("escapeChar", `\`))
	}
	return best, nil
}

// hasGuardTabs reports whether tabs follow values, as in exports that keep Excel from rounding long numbers. Such a tab
// either breaks a row after a closing quote, or ends a field in most rows.
func hasGuardTabs(head []byte, format textfile.Format) bool {
	if strings.Contains(format.Delimiter, "\t") || format.Runs || !bytes.Contains(head, []byte("\t")) {
		return false
	}
	lines, loose := Lines(head, format), format
	loose.Loose = true
	width, rows := usualWidth(lines, 2)
	guarded := 0
	for _, line := range lines {
		if line.endsFieldWithTab && len(line.Cells) == width {
			guarded++
		}
	}
	followsQuote := bytes.Contains(head, []byte{format.Quote, '\t'})
	return guarded > 1 && 2*guarded > rows || followsQuote && countBroken(Lines(head, loose)) < countBroken(lines)
}

func countBroken(lines []Line) int { return countWidth(lines, 0) }

// countQuotes counts the double quotes that are left in values.
func countQuotes(lines []Line) (n int) {
	for _, line := range lines {
		for _, cell := range line.Cells {
			n += strings.Count(cell, `"`)
		}
	}
	return n
}

// delimitersOf returns the delimiters to try with the quote and escape of a format: the likely one, also with spaces.
func delimitersOf(head []byte, format textfile.Format, open Open) []string {
	if !open.Delimiter {
		return []string{format.Delimiter}
	}
	switch mark, err := Delimiter(head, format); {
	case err != nil:
		return nil
	case mark < " ":
		return []string{mark}
	default:
		return []string{mark, " " + mark + " ", mark + " "}
	}
}

// isMarked reports whether fields have kept a quote around them, or all begin with a space after their delimiter.
func isMarked(fields [][]byte, quote byte) bool {
	allAreIndented := len(fields) > 1
	for i, field := range fields {
		allAreIndented = allAreIndented && (i == 0 || bytes.HasPrefix(field, []byte(" ")))
		if text := bytes.Trim(field, " \t"); len(text) > 1 && text[0] == text[len(text)-1] && (text[0] == '"' || text[0] == '\'') &&
			(text[0] != quote || len(text) < len(field)) {
			return true
		}
	}
	return allAreIndented
}

func countMarked(lines []Line) (n int) {
	for _, line := range lines {
		if line.isMarked {
			n++
		}
	}
	return n
}

// repairs reports whether others has all good rows of lines, and more. Unless isMarkEnough, one of these must have been
// broken or of another width.
func repairs(lines, others []Line, isMarkEnough bool) bool {
	width, otherWidth := tableWidth(lines), tableWidth(others)
	if otherWidth < min(width, 2) {
		return false
	}
	good := map[int]bool{}
	for _, line := range others {
		good[line.End] = len(line.Cells) == otherWidth && !line.isMarked
	}
	isBetter := false
	for _, line := range lines {
		switch fits := len(line.Cells) == width; {
		case line.isBlank():
		case fits && !line.isMarked && !good[line.End]:
			return false
		case good[line.End] && (!fits || line.isMarked && isMarkEnough):
			isBetter = true
		}
	}
	return isBetter
}

// escapesOnlyMarks reports whether each backslash stands before punctuation of the format, or in MySQL's \N.
func escapesOnlyMarks(head []byte, format textfile.Format) bool {
	marks := string([]byte{format.Quote, format.Backslash}) + strings.TrimSpace(format.Delimiter) + "\tN\r\n"
	for i := 0; i+1 < len(head); i++ {
		if head[i] == format.Backslash {
			if i++; strings.IndexByte(marks, head[i]) < 0 {
				return false
			}
		}
	}
	return true
}

// OtherPunctuation compares the head of a later file with the format that the first one has shown. It returns the setting that
// would change the values of this file without making its rows dirty, or "".
func OtherPunctuation(head []byte, usual, shown textfile.Format, open Open) (key string) {
	if open.Escape && shown.Backslash != 0 && !escapesOnlyMarks(head, shown) {
		return "escapeChar"
	}
	if !open.Quote || !bytes.ContainsAny(head, `"'`) {
		return ""
	}
	own := shown
	own.Quote = usual.Quote
	if shown.Quote == usual.Quote {
		own.Quote = '\''
	}
	lines := Lines(head, shown)
	if marked := countMarked(lines); marked > 1 && 2*marked >= len(lines) && repairs(lines, Lines(head, own), true) {
		return "quote"
	}
	return ""
}

// KeepsQuotes reports whether a row has a value in double quotes that the format leaves in it, because spaces stand
// before them.
func KeepsQuotes(lines []Line) bool {
	return slices.ContainsFunc(lines, func(l Line) bool {
		return l.isMarked && slices.ContainsFunc(l.Cells, func(cell string) bool { return len(cell) > 1 && cell[0] == '"' && cell[len(cell)-1] == '"' })
	})
}

// JoinsRows reports whether a row has several lines, each with the delimiters of a whole row. Its quotes may then
// be part of the values of several rows.
func JoinsRows(row textfile.Row, delimiter string) bool {
	if len(row.Fields) < 2 || bytes.IndexByte(row.Raw, '\n') < 0 {
		return false
	}
	for line := range bytes.Lines(row.Raw) {
		if bytes.Count(line, []byte(delimiter)) != len(row.Fields)-1 {
			return false
		}
	}
	return true
}
