package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// printTables prints the plan of many tables. The statements may fill many screens, so they come first. They and the
// remarks are complete, because each may be a loss.
func (p *shownPlan) printTables(b *strings.Builder) {
	var rows int64
	var statements, failed int
	var notes []tableNote
	for _, t := range p.Tables {
		if len(t.DDL) > 0 && statements == 0 {
			b.WriteString("\nstatements:\n")
		}
		writeStatements(b, t.DDL)
		rows, statements, failed = rows+max(t.Rows, 0), statements+len(t.DDL), failed+min(t.ExitCode, 1)
		for _, r := range t.Remarks {
			notes = append(notes, tableNote{table: t.Table, target: t.Target, grade: r.Grade, label: fmt.Sprintf("%-4s  ", r.Grade), text: r.Text, hint: r.Hint,
				hasOwnHint: r.Reason == plugins.ReasonPosition,
				isExact:    r.Grade != "FAIL"})
		}
	}
	if len(p.DDL) > 0 {
		b.WriteString("\nstatements for the other objects:\n")
	}
	writeStatements(b, p.DDL)
	statements += len(p.DDL)
	fmt.Fprintf(b, "\n%s with about %d rows, %s", phrase.Plural(len(p.Tables), "table"), rows, phrase.Plural(statements, "statement"))
	if failed > 0 {
		fmt.Fprintf(b, "; %d cannot be moved", failed)
	}
	b.WriteString(":\n")
	tables := slices.SortedStableFunc(slices.Values(p.Tables), func(a, b planning.TablePlan) int {
		return cmp.Or(min(b.ExitCode, 1)-min(a.ExitCode, 1), cmp.Compare(b.Rows, a.Rows))
	})
	const shownPlans = 50
	writeRows(b, []string{"TABLE", "SOURCE", "TARGET", "ROWS", "COLUMNS", "SPLITS", "DDL", "INCREMENT", "PROBLEM"}, tables, shownPlans, plannedCells, jsonHasAll)
	if len(notes) > 0 {
		b.WriteByte('\n')
		writeNotes(b, worstFirst(notes), 0, "")
	}
}

func plannedCells(t planning.TablePlan) []string {
	var source, rows, increment, problem string
	if len(t.Sources) > 0 {
		source = t.Sources[0]
	}
	if len(t.Sources) > 1 {
		source += fmt.Sprintf(" and %d more", len(t.Sources)-1)
	}
	if t.Rows >= 0 {
		rows = fmt.Sprint(t.Rows)
	}
	for _, begin := range t.Begins {
		increment = cmp.Or(increment, begin.Location)
	}
	if increment != "" {
		increment = "after " + increment + " "
	}
	if t.Until != "" {
		increment += "up to " + t.Until
	}
	if t.ExitCode != 0 {
		problem = "FAIL"
	}
	return []string{t.Table, source, t.Target, rows, countIfAny(int64(t.Columns)), countIfAny(int64(t.Splits)), countIfAny(int64(len(t.DDL))), shorten(increment, 60), problem}
}

// worstFirst orders notes by their grade.
func worstFirst(notes []tableNote) []tableNote {
	grades := []string{"FAIL", "WARN", "NOTE", "OK"}
	slices.SortStableFunc(notes, func(a, b tableNote) int { return slices.Index(grades, a.grade) - slices.Index(grades, b.grade) })
	return notes
}
