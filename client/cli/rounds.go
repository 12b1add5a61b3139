package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// roundCounts shows the changes of a sync, or else the written rows.
func roundCounts(c *plugins.Changes, written int64) string {
	if c != nil {
		return fmt.Sprintf("%d inserted, %d updated, %d deleted", c.Inserted, c.Updated, c.Deleted)
	}
	return fmt.Sprintf("%d rows written", written)
}

// roundText says how a round has ended.
func roundText(r *job.RoundEnd) string {
	what := roundCounts(r.Changes, r.RowsWritten)
	if r.RowsDirty > 0 {
		what += fmt.Sprintf(", %d dirty", r.RowsDirty)
	}
	if r.State != job.StateSucceeded {
		what = oneLine(r.Cause)
	}
	if r.Schema != "" {
		what += "; " + escapeLineFeeds(r.Schema)
	}
	if r.State != job.StateSucceeded && r.Hint != "" { // it comes last, because it may end in a command
		what += "; " + oneLine(r.Hint)
	}
	took := time.Duration(r.DurationMillis) * time.Millisecond
	when := r.Ended.Local().Format(time.DateTime) + " in " + took.String()
	if r.Log != nil { // such a round mostly waits for changes, so its length is not the time of its work
		when = r.Ended.Local().Format(time.DateTime) + ", following the log since " + r.Ended.Add(-took).Local().Format(time.DateTime)
	}
	return fmt.Sprintf("round %d %s at %s: %s", r.Number, r.State, when, what)
}

// writeLastRound adds the last round of a repeated run to a status or a summary, whose labels have this width.
func writeLastRound(b *strings.Builder, r *job.Rounds, width int) {
	if r == nil || r.Last == nil {
		return
	}
	fmt.Fprintf(b, "%-*s%s\n", width, "last", roundText(r.Last))
	fmt.Fprintf(b, "%-*sweft status %s\n", width, "details", r.Last.RunID)
	if t := r.Total; t != nil {
		fmt.Fprintf(b, "%-*s%s since the last start\n", width, "in all", roundCounts(t.Changes, t.RowsWritten))
	}
	if r.Last.Log == nil {
		return
	}
	writeAudit(b, r.Last.Log, width)
	var notes []tableNote
	for _, t := range r.Last.Log.ComparedTables {
		notes = append(notes, tableNote{table: t.Table, label: fmt.Sprintf("%-*s", width, "compared"), text: t.Because, hint: t.Remedy, hasOwnHint: true})
	}
	writeNotes(b, notes, shownGroups, "-o json lists all")
}

func isBetweenRounds(p tracker.Snapshot) bool { return p.Rounds != nil && !p.Rounds.Next.IsZero() }

// roundPrinter returns a function that prints the last round of a progress, if that is news.
func (e *env) roundPrinter(how string) func(tracker.Snapshot) {
	var printed time.Time
	return func(p tracker.Snapshot) {
		if r := p.Rounds; r != nil && r.Last != nil && r.Last.Ended.After(printed) && !isFollowing(p) && how != "json" && how != "none" {
			printed = r.Last.Ended
			e.say(roundText(r.Last) + "\n")
		}
	}
}

// isFollowing reports whether the last round is the current one, up to now. The line of progress shows that one.
func isFollowing(p tracker.Snapshot) bool {
	return p.Stream != nil && !p.Stream.AsOf.IsZero() && !isBetweenRounds(p)
}
