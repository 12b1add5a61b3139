package cli

import (
	"fmt"
	"strings"
)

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
