package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// isPlain reports whether a stream gets the short texts for people. Scripts, logs and -v get all details.
func (e *env) isPlain(w io.Writer) bool { return !e.verbose && isTerminal(w) }

// summaryHead begins each summary, with or without a terminal: the line with the state, and one sentence about the rows.
func summaryHead(r *job.Result, j plainJob) string {
	text := fmt.Sprintf("%s  %s in %s\n", r.State, r.RunID, time.Duration(r.DurationMillis)*time.Millisecond)
	switch {
	case hasOnlyCause(r):
		return text + "Stopped before reading a row" + j.from() + ".\n"
	case hasCounts(r):
		return text + countSentence(r, j.from())
	case j.source != "":
		return text + "The source is " + j.source + ".\n"
	}
	return text
}

// hasCounts is false for a repeated run, and for one whose counts were lost.
func hasCounts(r *job.Result) bool { return r.Rounds == nil && r.Uncounted == "" }

// plainSummary is the summary for a terminal. Sentences take the place of the lines with the usual counts. All other lines
// of summaryDetails report something special, and stay.
func plainSummary(r *job.Result, j plainJob) string {
	text, replaced := summaryHead(r, j), []string{"bytes", "speed", "splits", "verify"}
	if hasOnlyCause(r) {
		return text + j.rerunLine()
	}
	if hasCounts(r) {
		text += leftOutSentences(r)
		replaced = append(replaced, "rows", "changes")
		if r.State == job.StateSucceeded && (len(r.Tables) > 0 || len(r.Outputs) == 1) {
			replaced = append(replaced, "tables", "output")
		}
	}
	if r.Guarantee != string(plugins.AtLeastOnce) { // only that one lets a retry repeat rows
		replaced = append(replaced, "guarantee")
	}
	if r.State == job.StateSucceeded && r.Uncounted == "" {
		text += verifiedSentence(r)
	}
	text += j.rerunLine()
	labelled, lists, hasLists := strings.Cut(summaryDetails(r), "\n\n") // the list of tables begins with names, not with labels
	for line := range strings.Lines(labelled) {
		if label, _, _ := strings.Cut(line, " "); !slices.Contains(replaced, label) {
			text += strings.TrimSuffix(line, "\n") + "\n"
		}
	}
	if hasLists {
		text += "\n" + lists
	}
	return text
}

// countSentence says what a run has done with the rows.
func countSentence(r *job.Result, from string) (text string) {
	target := ""
	if len(r.Tables) > 0 {
		target = " to " + phrase.Plural(len(r.Tables), "table")
	} else if len(r.Outputs) == 1 && isStdout(r.Outputs[0]) {
		target = " to standard output"
	} else if len(r.Outputs) == 1 {
		target = " to " + escapeLineFeeds(fromWorkingFolder(r.Outputs[0]))
	}
	switch c := r.Changes; {
	case r.State != job.StateSucceeded: // its written rows may never become visible
		text = fmt.Sprintf("Stopped after reading %s%s.\n", rowCount(r.RowsRead), from)
	case c == nil:
		text = fmt.Sprintf("Copied %s%s.\n", rowCount(r.RowsWritten), from+target)
	case c.Inserted+c.Updated+c.Deleted == 0:
		text = fmt.Sprintf("Synced%s: no changes, %s read.\n", from+target, rowCount(r.RowsRead))
	default:
		text = fmt.Sprintf("Synced%s: %s inserted, %s updated, %s deleted, %s unchanged.\n",
			from+target, rowCount(c.Inserted), withCommas(c.Updated), withCommas(c.Deleted), withCommas(c.Unchanged))
	}
	return text
}

// leftOutSentences count the rows that were read and not written.
func leftOutSentences(r *job.Result) (text string) {
	if r.RowsFiltered > 0 {
		text += fmt.Sprintf("Filtered out %s.\n", rowCount(r.RowsFiltered))
	}
	if r.RowsDirty > 0 {
		text += fmt.Sprintf("Rejected %s as dirty.\n", rowCount(r.RowsDirty))
	}
	return text
}

// verifiedSentence says nothing about the count of rows, which each run checks.
func verifiedSentence(r *job.Result) string {
	switch {
	case r.VerifyNote != "":
		return "Verification: " + escapeLineFeeds(r.VerifyNote) + ".\n"
	case r.Verify == "checksum":
		return "The checksums of the written rows match.\n"
	}
	return ""
}

func rowCount(n int64) string {
	if n == 1 {
		return "1 row"
	}
	return withCommas(n) + " rows"
}

// withCommas writes a count as 1,234,567.
func withCommas(n int64) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}

// plainProgressLine is progressLine for a terminal.
func plainProgressLine(s tracker.Snapshot) string {
	if s.State == string(job.StateAccepted) || isBetweenRounds(s) || s.Stream != nil && !s.Stream.AsOf.IsZero() {
		return progressLine(s) // it is plain already
	}
	parts := []string{s.State + percentOf(s.Percent)}
	add := func(applies bool, format string, args ...any) {
		if applies {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	if s.Rounds != nil {
		add(true, "round %d", s.Rounds.Number)
	}
	if s.Tables != nil {
		parts = append(parts, tableProgress(s.Tables))
	}
	add(s.Phase == "planning", "looking at source and target")
	add(s.Phase != "planning", "%s", rowCount(s.RowsRead))
	add(s.RowsDirty > 0, "%s dirty", withCommas(s.RowsDirty))
	if s.Splits > s.SplitsDone && s.SplitsRunning == 0 && s.Containers == 0 {
		return strings.Join(append(parts, "waiting for containers"+reasonSuffix(s.Waiting)), "  ")
	}
	add(s.RowsPerSecond > 0, "%s rows/s", shortCount(int64(s.RowsPerSecond)))
	add(s.ETASeconds > 0, "%s left", time.Duration(s.ETASeconds)*time.Second)
	add(s.LimitedBy == timeline.SpeedLimit, "at the speed limit")
	add(s.LimitedBy == timeline.Containers, "waiting for %s", phrase.Plural(s.MissingContainers, "more container"))
	add(s.LimitedBy == timeline.Source, "limited by the source")
	add(s.LimitedBy == timeline.Target, "limited by the target")
	return strings.Join(parts, "  ")
}
