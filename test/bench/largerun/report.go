package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// printTables prints the figures in Markdown.
func printTables(w io.Writer, results []*figures) {
	fmt.Fprint(w, "\n| case | units/s | reports/s | CPU µs per unit | cores at 2,000 units/s | peak MiB | successor: s | its CPU s | its peak MiB | end: s | its CPU s | its peak MiB |\n",
		"|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|\n")
	for _, f := range results {
		m := f.move
		perUnit := m.cpu.Seconds() / float64(m.units)
		fmt.Fprintf(w, "| %s | %.0f | %.0f | %.0f | %.2f | %d | %.1f | %.1f | %d | %.0f | %.1f | %d |\n", f.Name,
			float64(m.units)/m.wall.Seconds(), float64(m.reports)/m.wall.Seconds(), perUnit*1e6, perUnit*2000, m.peakBytes>>20,
			f.takeOver.wall.Seconds(), f.takeOver.cpu.Seconds(), f.rest.peakBytes>>20,
			f.commit.wall.Seconds(), f.commit.cpu.Seconds(), f.commit.peakBytes>>20)
	}
	fmt.Fprint(w, "\n| case | calls for a unit: worker | master while it moves | master at the end |\n|---|---|---|---|\n")
	for _, f := range results {
		fmt.Fprintf(w, "| %s | %s | %s | %s |\n", f.Name, callsPer(f.move.workers, f.move.units), callsPer(f.move.master, f.move.units),
			callsPer(f.commit.master, int64(f.Splits)))
	}
}

// callsPer returns the number of calls for each unit, and names the frequent ones.
func callsPer(counts map[string]int, units int64) string {
	var total float64
	var frequent []string
	for _, op := range slices.Sorted(maps.Keys(counts)) {
		n := float64(counts[op]) / float64(units)
		if total += n; n >= 0.5 {
			frequent = append(frequent, fmt.Sprintf("%.1f %s", n, op))
		}
	}
	if len(frequent) == 0 {
		return fmt.Sprintf("%.2f", total)
	}
	return fmt.Sprintf("%.2f (%s)", total, strings.Join(frequent, ", "))
}
