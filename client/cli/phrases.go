package cli

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// plural counts things: "1 split", "2 splits".
func plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// shortCount writes a count with three digits: 12.8M.
func shortCount(n int64) string {
	x, unit := float64(n), ""
	for _, u := range []string{"k", "M", "G", "T"} {
		if x < 999.5 { // more would be rounded to 1000
			break
		}
		x, unit = x/1000, u
	}
	if unit == "" {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%.3g%s", x, unit)
}

// shortBytes writes a size in decimal units.
func shortBytes(n int64) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}
	text := shortCount(n)
	return text[:len(text)-1] + " " + text[len(text)-1:] + "B"
}

func dashIfEmpty(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

// shorten makes a text fit into a column.
func shorten(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most-1]) + "…"
	}
	return text
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// valuesText says what becomes of values that do not fit their column.
func valuesText(dialect plugins.Dialect) string {
	tool := map[plugins.Dialect]string{plugins.DialectFlinkX: "FlinkX", plugins.DialectDataX: "DataX"}[dialect]
	if tool == "" {
		return "a value that does not fit its column makes the row dirty"
	}
	return "values that do not fit their column are rounded or converted where " + tool + " does so; the summary of the run counts them as adjusted"
}

// limitText says an error limit in words.
func limitText(l job.ErrorLimit) string {
	var parts []string
	if l.Record == 0 || l.Percentage == 0 {
		return "the first dirty row fails the job"
	}
	if l.Record > 0 {
		parts = append(parts, fmt.Sprintf("above %d", l.Record))
	}
	if l.Percentage > 0 {
		parts = append(parts, fmt.Sprintf("above %v percent of the rows", l.Percentage))
	}
	if len(parts) == 0 {
		return "none: dirty rows never fail the job"
	}
	return "dirty rows fail the job: " + strings.Join(parts, ", or ")
}
