package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// tableCounts says how many tables are in each state: "3: 2 succeeded, 1 failed".
func tableCounts(tables []job.TableResult) string {
	counts := map[job.State]int{}
	for _, t := range tables {
		counts[t.State]++
	}
	var parts []string
	for _, state := range []job.State{job.StateSucceeded, job.StateFailed, job.StateKilled, job.StateRunning, job.StateAccepted} {
		if n := counts[state]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, stateWord(state)))
		}
	}
	return fmt.Sprintf("%d: %s", len(tables), strings.Join(parts, ", "))
}

func stateWord(state job.State) string {
	if state == job.StateAccepted {
		return "not begun"
	}
	return strings.ToLower(string(state))
}

// attention orders tables: the failed ones first, then the other unfinished ones, then those with dirty rows, then
// the largest.
func attention(a, b job.TableResult) int {
	rank := func(t job.TableResult) int {
		return slices.Index([]job.State{job.StateFailed, job.StateKilled, job.StateRunning, job.StateAccepted, job.StateSucceeded}, t.State)
	}
	return cmp.Or(rank(a)-rank(b), cmp.Compare(b.RowsDirty, a.RowsDirty), cmp.Compare(b.RowsWritten, a.RowsWritten))
}

// writeTables lists at most limit tables of a run, and the causes of all that have failed.
func writeTables(b *strings.Builder, run string, tables []job.TableResult, limit int) {
	tables = slices.SortedStableFunc(slices.Values(tables), attention)
	rest := "weft status " + run + " --table '*' shows all"
	b.WriteByte('\n')
	header := []string{"TABLE", "TARGET", "STATE", "WRITTEN", "INSERTED", "UPDATED", "DELETED", "UNCHANGED", "DIRTY", "FILTERED", "TIME", "RANGE"}
	writeRows(b, header, tables, limit, func(t job.TableResult) []string {
		var took, read string
		if t.DurationMillis > 0 {
			took = (time.Duration(t.DurationMillis) * time.Millisecond).String()
		}
		if t.Range != nil {
			read = t.Range.Rows()
		} else if t.RecentBy != "" {
			read = "recent by " + t.RecentBy
		} else if t.IsByLog {
			read = "log"
		}
		counts := []string{fmt.Sprint(t.RowsWritten), "", "", "", ""}
		if c := t.Changes; c != nil {
			counts = []string{"", fmt.Sprint(c.Inserted), fmt.Sprint(c.Updated), fmt.Sprint(c.Deleted), fmt.Sprint(c.Unchanged)}
		}
		return slices.Concat([]string{t.Table, t.Target, stateWord(t.State)}, counts, []string{countIfAny(t.RowsDirty), countIfAny(t.RowsFiltered), took, read})
	}, rest)
	var notes []tableNote
	for _, t := range tables {
		if t.State == job.StateFailed && t.Cause != "" {
			code := errcode.ReportOfEnd(plugins.Permanent, t.Reason, t.Cause, t.Hint).Code
			notes = append(notes, tableNote{table: t.Table, target: t.Target, label: "failed     ", text: code + " " + t.Cause, hint: t.Hint,
				hasOwnHint: t.Reason == plugins.ReasonPosition})
		} else if t.ComparedBecause != "" {
			notes = append(notes, tableNote{table: t.Table, target: t.Target, label: "compared   ", text: t.ComparedBecause, hint: t.Remedy, hasOwnHint: true})
		}
	}
	if len(notes) > 0 {
		b.WriteByte('\n')
		writeNotes(b, notes, min(limit, shownGroups), rest)
	}
}

// tableProperties stand for the tables of a result in -o properties, which has no lists of objects.
func tableProperties(tables []job.TableResult) []property {
	var failed []string
	succeeded, firstCause := 0, ""
	for _, t := range tables {
		switch t.State {
		case job.StateSucceeded:
			succeeded++
		case job.StateFailed:
			failed = append(failed, t.Table)
			firstCause = cmp.Or(firstCause, t.Table+": "+t.Cause)
		}
	}
	return countProperties(len(tables), succeeded, len(failed), property{"failed_tables", strings.Join(failed, ",")},
		property{"failed_table_cause", firstCause})
}

func countProperties(total, succeeded, failed int, more ...property) []property {
	return append([]property{{"tables_total", fmt.Sprint(total)}, {"tables_succeeded", fmt.Sprint(succeeded)}, {"tables_failed", fmt.Sprint(failed)}}, more...)
}

// showTables prints the selected tables of a run, and exits with the code of the first that has one.
func (e *env) showTables(ctx context.Context, run *runhandle.Run) error {
	tables, err := run.Tables(ctx)
	if err != nil {
		return err
	}
	results, code := make([]job.TableResult, len(tables)), errcode.ExitOK
	for i, t := range tables {
		results[i], code = job.TableResultOf(&job.Table{Name: t.Table, Target: t.Target}, t.Result), cmp.Or(code, t.ExitCode)
		results[i].Hint, results[i].Advice = t.Hint, t.Advice // the client has rewritten it
	}
	switch e.output {
	case "json":
		return exitWith(code, e.printJSON(map[string]any{"run_id": run.ID, "exit_code": code, "tables": tables}))
	case "properties":
		return exitWith(code, e.printProperties(append([]property{{"run_id", run.ID}, {"exit_code", fmt.Sprint(code)}}, tableProperties(results)...)))
	}
	var b strings.Builder
	if len(tables) != 1 {
		fmt.Fprintf(&b, "%s\ntables     %s\n", run.ID, tableCounts(results))
		writeTables(&b, run.ID, results, 0)
		return exitWith(code, e.printText("status", b.String()))
	}
	t := tables[0]
	fmt.Fprintf(&b, "table %s -> %s\n", oneLine(t.Table), oneLine(t.Target))
	b.WriteString(summaryHead(t.Result, plainJob{}) + summaryDetails(t.Result)) // the line above names the source
	for _, w := range t.Warnings {
		b.WriteString(lineOf(plugins.Warn, w).String())
	}
	if t.Cause != "" {
		_ = errcode.ReportOfEnd(plugins.Permanent, t.Reason, t.Cause, t.Hint).Text(&b, false) // into memory
	}
	return exitWith(code, e.printText("status", b.String()))
}

// tableProgress is the part of a progress line about tables: "tables 12/300 (4 active, 1 failed)".
func tableProgress(t *tracker.Tables) string {
	text := fmt.Sprintf("tables %d/%d (%d active", t.Succeeded+t.Failed, t.Total, len(t.Active))
	if t.Failed > 0 {
		text += fmt.Sprintf(", %d failed", t.Failed)
	}
	return text + ")"
}

// writeActiveTables lists at most limit of the tables that are being moved.
func writeActiveTables(b *strings.Builder, t *tracker.Tables, limit int) {
	writeRows(b, []string{"TABLE", "STATE", "PROGRESS", "ROWS", "DIRTY"}, t.Active, limit, func(t tracker.Table) []string {
		return []string{t.Name, t.State, strings.TrimSpace(percentOf(t.Percent)), shortCount(t.RowsRead), countIfAny(t.RowsDirty)}
	}, "they are active, too")
}
