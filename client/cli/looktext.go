package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/look"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

func entriesText(entries []look.Entry) string {
	if len(entries) == 0 {
		return "no tables or files\n"
	}
	rows, note := [][]string{{"NAME", "KIND", "ROWS", "SIZE"}}, ""
	for _, entry := range entries {
		row := []string{oneLine(entry.Name), entry.Kind, "", ""}
		if entry.Kind == "folder" || entry.Kind == "schema" { // the slash makes it a location
			row[0] += "/"
		}
		if entry.Rows >= 0 {
			row[2], note = fmt.Sprint(entry.Rows), "rows and sizes are estimates\n"
		}
		if entry.Bytes >= 0 {
			row[3] = shortBytes(entry.Bytes)
		}
		rows = append(rows, row)
	}
	return alignedText(withoutEmptyColumns(rows)) + note
}

func descriptionText(d *look.Description) string {
	rows := [][]string{{"COLUMN", "TYPE", "NULL", "KEY", "COMMENT"}}
	for _, c := range d.Columns {
		row := []string{oneLine(c.Name), oneLine(typeText(c)), "no", "", oneLine(d.Comments[c.Name])}
		if c.Nullable {
			row[2] = "yes"
		}
		if slices.Contains(d.Key, c.Name) {
			row[3] = "primary"
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	b.WriteString(alignedText(withoutEmptyColumns(rows)))
	if len(d.Remarks) > 0 {
		b.WriteByte('\n')
		printFindings(&b, "", d.Remarks)
	}
	return b.String()
}

// shownValueWidth is how much of a value weft head shows without --full.
const shownValueWidth = 40

// headText shows rows as a table. If the terminal is too narrow for that, it shows each value on its own line.
func (e *env) headText(h *look.Head, isFull bool) string {
	rows := [][]string{nil}
	for _, c := range h.Columns {
		rows[0] = append(rows[0], oneLine(c.Name))
	}
	for _, values := range h.Rows {
		row := make([]string, len(values))
		for i, value := range values {
			if row[i] = e.cellOf(value); !isFull {
				row[i] = cutToWidth(row[i], shownValueWidth)
			}
		}
		rows = append(rows, row)
	}
	text := alignedText(rows)
	if columns := terminalWidth(e.stdout); columns > 0 && len(h.Rows) > 0 && widestLine(text) > columns {
		text = recordsText(rows[0], rows[1:])
	}
	for _, cause := range h.Dirty {
		text += "dirty row: " + oneLine(cause) + "\n"
	}
	return text + "(" + phrase.Plural(len(h.Rows), "row") + ")\n"
}

// cellOf returns a value as text for a terminal. It masks secrets first, because a shortened secret would not be found.
func (e *env) cellOf(value *string) string {
	switch {
	case value == nil:
		return "NULL"
	case *value == "NULL":
		return `"NULL"`
	}
	return oneLine(e.mask.Text(*value))
}

func recordsText(names []string, rows [][]string) string {
	var records []string
	for n, row := range rows {
		lines := make([][]string, len(row))
		for i, value := range row {
			lines[i] = []string{"  " + names[i], value}
		}
		records = append(records, fmt.Sprintf("row %d\n%s", n+1, alignedText(lines)))
	}
	return strings.Join(records, "\n")
}

// warnOfRemarks prints the remarks that are warnings on standard error.
func (e *env) warnOfRemarks(list []operation.Remark) {
	for _, r := range list {
		if r.Grade == plugins.Warn.String() {
			e.warn(job.Warning{Subject: "source", Message: r.Text, Hint: r.Hint})
		}
	}
}

// firstLinesText shows the beginning of a local text file that weft cannot read as a table. It is empty for any other location.
func firstLinesText(location string) string {
	const shownLines, shownWidth, headBytes = 10, 160, 64 << 10
	file, err := os.Open(location)
	if err != nil {
		return ""
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, headBytes))
	if err != nil || len(head) == 0 || bytes.IndexByte(head, 0) >= 0 {
		return ""
	}
	text := "the file begins with these lines:\n"
	lines := strings.SplitN(strings.ToValidUTF8(strings.TrimRight(string(head), "\n"), "\ufffd"), "\n", shownLines+1)
	for i, line := range lines[:min(len(lines), shownLines)] {
		text += fmt.Sprintf("%3d | %s\n", i+1, cutToWidth(oneLine(strings.TrimSuffix(line, "\r")), shownWidth))
	}
	return text
}
