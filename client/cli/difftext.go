package cli

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// diffText describes a comparison. isPlain is for a terminal, here and below.
func diffText(d *diff.Result, isPlain bool) string {
	var b strings.Builder
	header := []string{"TABLE", "STATE", "EQUAL", "CHANGED", "MISSING", "EXTRA"}
	writeRows(&b, header, d.Tables, 0, func(t diff.Table) []string {
		return []string{t.Table, t.State, fmt.Sprint(t.Equal), fmt.Sprint(t.Changed), fmt.Sprint(t.Missing), fmt.Sprint(t.Extra)}
	}, "")
	equal := 0
	for _, t := range d.Tables {
		if t.State == "equal" {
			equal++
		}
		for i, line := range diffDetails(t, "--all", isPlain) {
			if i == 0 {
				fmt.Fprintf(&b, "\n%s:\n", oneLine(t.Table))
			}
			fmt.Fprintf(&b, "  %s\n", oneLine(line))
		}
	}
	if len(d.ExtraTables) > 0 {
		fmt.Fprintf(&b, "\ntables that only the target has, not compared: %s\n", oneLine(strings.Join(d.ExtraTables, ", ")))
	}
	fmt.Fprintf(&b, "\n%s  %d of %s equal\n", strings.ToUpper(d.State), equal, phrase.Plural(len(d.Tables), "table"))
	return b.String()
}

// diffDetails returns the notes on a table, and its rows. all is the command or the flag that prints all rows.
func diffDetails(t diff.Table, all string, isPlain bool) (lines []string) {
	if t.State == "missing" {
		return []string{"the target has no table " + t.Target}
	}
	note := func(applies bool, format string, args ...any) {
		if applies {
			lines = append(lines, fmt.Sprintf(format, args...))
		}
	}
	note(len(t.MissingColumns) > 0, "columns that the target lacks: %s", strings.Join(t.MissingColumns, ", "))
	note(len(t.ExtraColumns) > 0, "columns that only the target has, not compared: %s", strings.Join(t.ExtraColumns, ", "))
	note(len(t.SkippedColumns) > 0, "columns that the job does not write or takes from the clock, not compared: %s",
		strings.Join(t.SkippedColumns, ", "))
	note(t.Unreadable > 0, "rows that cannot be read: %d", t.Unreadable)
	note(t.InFlight > 0, "rows in flight, which have changed during the comparison: %d", t.InFlight)
	note(t.Pending > 0, "the target is behind its source by %s", time.Duration(t.LagSeconds*float64(time.Second)).Round(time.Second))
	note(t.Pending > 0, "rows whose changes may still arrive: %d; --wait 0 shows them", t.Pending)
	note(t.Warning != "", "%s", t.Warning)
	note(t.Ignored > 0, "deleted rows in the target, not compared: %d", t.Ignored)
	note(t.RepeatedKeys > 0, "keys that several rows have: %d", t.RepeatedKeys)
	note(len(t.Key) == 0 && t.Missing > 0 && t.Extra > 0, "without a key, a changed row counts as missing and extra; --key names one")
	notes := len(lines)
	for _, row := range t.Rows {
		lines = append(lines, diffRowText(row, isPlain))
	}
	slices.Sort(lines[notes:])
	more := t.Differences() - int64(len(t.Rows))
	note(more > 0 && len(t.Rows) > 0, "... and %d more: %s prints them", more, all)
	return lines
}

func diffRowText(row rowdiff.Row, isPlain bool) string {
	parts := []string{fmt.Sprintf("%-7s", row.Kind), valuesText(row.Key), row.Cause}
	if row.Kind == "changed" {
		format := "%s: %s -> %s"
		if isPlain {
			format = "%s: %s in the source, %s in the target"
		}
		for _, name := range slices.Sorted(maps.Keys(row.Source)) {
			source, target := row.Source[name], row.Target[name]
			at := firstDifference(source, target)
			parts = append(parts, fmt.Sprintf(format, name, valueAround(source, at), valueAround(target, at)))
		}
	} else {
		parts = append(parts, valuesText(row.Source), valuesText(row.Target))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "  ")
}

func valuesText(values map[string]*string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parts = append(parts, name+"="+valueAround(values[name], 0))
	}
	return strings.Join(parts, " ")
}

func firstDifference(a, b *string) (at int) {
	for a != nil && b != nil && at < min(len(*a), len(*b)) && (*a)[at] == (*b)[at] {
		at++
	}
	return at
}

// shownValueBytes is how much of a long value is shown on each side of a difference.
const shownValueBytes = 40

// valueAround quotes the part of a value that is near an offset.
func valueAround(value *string, at int) string {
	if value == nil {
		return "NULL"
	}
	start, end := max(at-shownValueBytes, 0), min(at+shownValueBytes, len(*value))
	text := strconv.Quote(strings.ToValidUTF8((*value)[start:end], ""))
	if start > 0 {
		text = "..." + text
	}
	if end < len(*value) {
		text += "..."
	}
	return text
}
