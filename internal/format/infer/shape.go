package infer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Shape says where the rows of a table begin.
type Shape struct {
	// TitleLines are above the header. Empty lines may follow them.
	TitleLines int
	HasHeader  bool
	// IsAssumed says that the first row only looks like names: no column of numbers or dates confirms it.
	IsAssumed bool
	// IsAlone says that no row follows it.
	IsAlone bool
	// First is the header, or else the first row. Width is the usual number of fields of a row.
	First []string
	Width int
}

// FindShape finds the header and, if mayHaveTitles, the lines above it. header is the job's setting, or nil.
// Without rows, Width is 0.
func FindShape(all []Line, header *bool, mayHaveTitles bool) (Shape, error) {
	lines := slices.DeleteFunc(slices.Clone(all), Line.isBlank)
	if len(lines) == 0 {
		return Shape{}, nil
	}
	var s Shape
	if mayHaveTitles && (header == nil || *header) {
		titles, err := countTitles(lines)
		if err != nil {
			return s, err
		}
		if titles > 0 {
			s.TitleLines, lines = lines[titles-1].End, lines[titles:]
		}
	}
	s.First, s.IsAlone = lines[0].Cells, len(lines) == 1
	if s.Width, _ = usualWidth(lines[1:], min(2, len(s.First))); s.Width == 0 {
		s.Width = len(s.First)
	}
	if s.Width > len(s.First) && countWidth(lines[1:], len(s.First)) > 0 { // the wider rows are the odd ones
		s.Width = len(s.First)
	}
	if s.Width == 0 {
		return s, NewUnclear("no line can be read as a row", "check %s, %s and %s", remedy.Reader("fieldDelimiter", ""), remedy.Reader("quote", ""), remedy.Reader("escapeChar", ""))
	}
	if header != nil {
		s.HasHeader = *header
		return s, nil
	}
	if hasUnits(lines) {
		return s, twoHeaders(lines, mayHaveTitles)
	}
	switch roleOf(lines) {
	case namesRole:
		s.HasHeader = true
	case likelyNamesRole:
		s.HasHeader, s.IsAssumed = true, true
	case unclearRole:
		return s, NewUnclear("the first row may be a header or data", "add %s or %s", remedy.Reader("header", "true"), remedy.Reader("header", "false"))
	}
	return s, nil
}

// usualName matches the names of columns that are hardly ever values.
var usualName = lazyregexp.New(`(?i)^\w+_\w+$|(^|\s)(id|name|date|day|time|amount|price|quantity|code|type|status|description)$`)

// IsPlainlyHeader reports whether a row has the name of a column, such as id or order_date.
func IsPlainlyHeader(cells []string) bool { return slices.ContainsFunc(cells, usualName().MatchString) }

// skipUpTo is the setting that skips a line and those above it.
func skipUpTo(last Line) remedy.Remedy { return remedy.Reader("skipLines", strconv.Itoa(last.End)) }

// twoHeaders explains lines for which hasUnits is true. If the last line of words has all names, those above it may be a title.
func twoHeaders(lines []Line, mayHaveTitles bool) *Unclear {
	last := 1
	for last < len(lines)-2 && !slices.ContainsFunc(lines[last+1].Cells, looksTyped) {
		last++
	}
	asRow := remedy.Reader("header", "true")
	if mayHaveTitles && lines[last].filled() >= lines[0].filled() {
		return NewUnclear(fmt.Sprintf("both line %d and line %d look like a header, or like units", lines[0].End, lines[last].End),
			"add %s if line %d has the names of the columns; or add %s to read it as a row", skipUpTo(lines[last-1]), lines[last].End, asRow)
	}
	return NewUnclear(fmt.Sprintf("line %d, below the header, looks like units or a second header", lines[1].End),
		"add %s to read it as a row; or skip both with %s and %s, and list the names in %s",
		asRow, remedy.Reader("skipLines", ""), remedy.Reader("header", "false"), remedy.Reader("column", ""))
}

// hasUnits reports whether both of the first lines have words above columns of numbers or dates.
func hasUnits(lines []Line) bool {
	return len(lines) > 2 && !slices.ContainsFunc(lines[1].Cells, looksTyped) && roleOf(lines[1:]) == namesRole && roleOf(lines) != dataRole
}

// countTitles returns the number of rows above the header. They have few cells. A row is never taken for a
// title unless a header follows it.
func countTitles(lines []Line) (int, error) {
	width, _ := usualWidth(lines, 2)
	fullest := 0
	for _, line := range lines {
		if len(line.Cells) == width {
			fullest = max(fullest, line.filled())
		}
	}
	if rows := slices.IndexFunc(lines, func(l Line) bool { return len(l.Cells) == width }); width == 0 || rows == len(lines)-1 && rows > 0 && roleOf(lines[rows:]) != likelyNamesRole {
		return 0, nil
	}
	if _, single := usualWidth(lines, 1); 2*countWidth(lines, width) < single && !endsWithTable(lines, width) {
		return 0, nil // a single column, in which some values have the delimiter
	}
	first := 0
	for first < len(lines)-1 && isSparse(lines[first:], width, fullest) {
		first++
	}
	if first == 0 {
		return 0, nil
	}
	isRagged := slices.ContainsFunc(lines[:first], func(l Line) bool { return len(l.Cells) != width })
	isApart := lines[first].End > lines[first-1].End+1
	switch role := roleOf(lines[first:]); {
	case role == namesRole, role == likelyNamesRole && (isApart || isRagged && width > 2):
		return first, nil
	case role == dataRole && !isRagged && !isApart:
		return 0, nil
	}
	return 0, NewUnclear(fmt.Sprintf("the lines up to line %d have fewer values than the rest, and no clear header follows them", lines[first-1].End),
		"add %s if they are a title, or %s; for a single column set %s", skipUpTo(lines[first-1]), remedy.Reader("skipLines", "0"), remedy.Reader("fieldDelimiter", ""))
}

// tableWidth is the usual number of cells, where a long title does not count.
func tableWidth(all []Line) int {
	lines := slices.DeleteFunc(slices.Clone(all), Line.isBlank)
	width, _ := usualWidth(lines, 1)
	if wide, _ := usualWidth(lines, 2); width == 1 && wide > 0 && endsWithTable(lines, wide) {
		return wide
	}
	return width
}

// endsWithTable reports whether the lines of a width are a header with its rows, however few they are beside the title.
func endsWithTable(lines []Line, width int) bool {
	table := lines[slices.IndexFunc(lines, func(l Line) bool { return len(l.Cells) == width }):]
	rows := countWidth(table, width)
	isTogether := countWidth(table[:rows], width) == rows
	return isTogether && (rows > 2 || rows == 2 && width > 2) && roleOf(table[:rows]) == namesRole
}

func countWidth(lines []Line, width int) (n int) {
	for _, line := range lines {
		if len(line.Cells) == width {
			n++
		}
	}
	return n
}

// isSparse reports whether the first line has too few values for a header.
func isSparse(lines []Line, width, fullest int) bool {
	switch filled := lines[0].filled(); {
	case filled >= fullest:
		return false
	case 2*filled <= fullest, len(lines[0].Cells) < width && filled <= 2:
		return true
	default: // "Created:;2024-03-01;", or the names of groups of columns
		return roleOf(lines[1:]) == namesRole && lines[1].filled() > filled
	}
}

// role is what a row is to the rows below it.
type role int

const (
	dataRole role = iota
	namesRole
	likelyNamesRole
	unclearRole
)

// roleOf compares the first line with the others.
func roleOf(lines []Line) role {
	var overValues, values, periods int
	first := lines[0].Cells
	for i, cell := range first {
		switch {
		case cell == "" || isNullWord(cell):
		case looksTyped(cell):
			if values++; isPeriod(cell) && !isMostly(lines[1:], i, isPeriod) {
				periods++
			}
		case isMostly(lines[1:], i, looksTyped):
			overValues++
		}
	}
	switch {
	case overValues > 0 && values == periods, overValues > values:
		return namesRole
	case overValues > 0, values > 0 && values == periods:
		return unclearRole
	case values > 0:
		return dataRole
	}
	for i, cell := range first {
		recurs := slices.ContainsFunc(lines[1:], func(l Line) bool { return i < len(l.Cells) && l.Cells[i] == cell })
		if cell != "" && recurs || strings.Contains(cell, "@") || strings.Contains(cell, "://") {
			return unclearRole
		}
	}
	return likelyNamesRole
}

// isPeriod reports whether a cell may name a year, a month or a day: 2024, 202403, 2024-03, 2024Q1 or 1.3.2024.
func isPeriod(cell string) bool {
	runs := strings.FieldsFunc(cell, func(r rune) bool { return r < '0' || r > '9' })
	if len(runs) == 2 && strings.ContainsAny(cell, ".,") {
		return false // a fraction
	}
	return slices.ContainsFunc(runs, func(run string) bool {
		hasMonth := (len(run) == len("202403") || len(run) == len("20240301")) && run[4:6] >= "01" && run[4:6] <= "12"
		return (len(run) == len("2024") || hasMonth) && run[:4] >= "1900" && run[:4] <= "2100"
	})
}

// isMostly reports whether most values of a column pass a test.
func isMostly(lines []Line, column int, is func(cell string) bool) bool {
	balance := 0
	for _, line := range lines {
		switch {
		case column >= len(line.Cells) || line.Cells[column] == "" || isNullWord(line.Cells[column]):
		case is(line.Cells[column]):
			balance++
		default:
			balance--
		}
	}
	return balance > 0
}

// looksTyped reports whether a cell is a number, a date or a boolean in any spelling, or a code of digits.
func looksTyped(cell string) bool {
	var digits, letters int
	for i, r := range cell {
		switch {
		case unicode.IsDigit(r):
			digits++
		case !unicode.IsLetter(r):
		case i == 0:
			return isBool(cell)
		default:
			letters++
		}
	}
	return digits > letters && letters <= 3
}

func isBool(text string) bool {
	switch text {
	case "true", "True", "TRUE", "false", "False", "FALSE":
		return true
	}
	return false
}

// isNullWord reports whether people write the text for a missing value.
func isNullWord(text string) bool {
	switch text {
	case "NULL", "null", "Null", "(null)", `\N`, "N/A", "n/a", "#N/A", "NA", "n.a.", "None", "NaN", "nan", "-", "--", "?":
		return true
	}
	return false
}
