package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/cutover"
)

// cutoverHeadlines follow the state in the first line of the result.
var cutoverHeadlines = map[string]string{
	cutover.Ready:      "stop the writers of the source, and run weft cutover",
	cutover.NotReady:   "the mirror is open",
	cutover.Refused:    "the mirror is still open, and the application can go on with the source",
	cutover.Unfinished: "the mirror is closed, but do not start the application yet: repeat weft cutover",
	cutover.Done:       "the mirror is closed: start the application on the target",
}

// shownProofs is the number of tables whose proofs the text lists.
const shownProofs = 5

// cutoverText describes a cut-over. back is the command that starts the way back, or "".
func cutoverText(r *cutover.Report, back string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s\n", strings.ToUpper(r.State), cutoverHeadlines[r.State])
	line := func(label, format string, args ...any) {
		fmt.Fprintf(&b, "%-10s %s\n", label, fmt.Sprintf(format, args...))
	}
	line("tables", "%d, in %s", len(r.Tables), time.Duration(r.DurationMillis)*time.Millisecond)
	if len(r.Runs) > 0 {
		line("changes", "%d inserted, %d updated, %d deleted", r.Changes.Inserted, r.Changes.Updated, r.Changes.Deleted)
	}
	if r.LagSeconds != nil {
		line("lag", "%s", secondsText(*r.LagSeconds))
	}
	if r.RemovedSlot != "" {
		line("removed", "the replication slot %s", r.RemovedSlot)
	}
	if r.IsReversed && back != "" {
		line("way back", "start it now, because the target must keep its log until then. Source and target have changed places, also for their passwords")
		line("", "= %s", escapeLineFeeds(back))
	}
	for label, findings := range [][]cutover.Finding{r.Problems, r.Notes} {
		for _, f := range findings {
			line([]string{"problem", "note"}[label], "%s", escapeLineFeeds(f.Text))
			if f.Hint != "" {
				line("", "= %s", escapeLineFeeds(f.Hint))
			}
		}
	}
	for side, script := range [][]string{r.SourceSQL, r.TargetSQL} {
		if len(script) > 0 {
			fmt.Fprintf(&b, "\n-- Run this in the %s, as an administrator:\n%s;\n", []string{"source", "target"}[side], strings.Join(script, ";\n"))
		}
	}
	b.WriteByte('\n')
	oldestFirst := slices.SortedStableFunc(slices.Values(r.Tables), func(a, b cutover.Proof) int { return a.Proved.Compare(b.Proved) })
	writeRows(&b, []string{"TABLE", "PROVED EQUAL"}, oldestFirst, shownProofs, func(p cutover.Proof) []string {
		if p.AgeSeconds == nil {
			return []string{p.Table, "not yet"}
		}
		return []string{p.Table, secondsText(*p.AgeSeconds) + " ago"}
	}, otherProofsText(oldestFirst[min(len(oldestFirst), shownProofs):])+"; -o json has all")
	return b.String()
}

// otherProofsText describes the tables that the text does not list.
func otherProofsText(others []cutover.Proof) string {
	unproved := len(slices.DeleteFunc(slices.Clone(others), func(p cutover.Proof) bool { return p.AgeSeconds != nil }))
	switch unproved {
	case 0:
		return "their proofs are newer"
	case len(others):
		return "no proof yet"
	}
	return fmt.Sprintf("%d without a proof yet", unproved)
}

func secondsText(seconds float64) string {
	return time.Duration(seconds * float64(time.Second)).Round(time.Millisecond).String()
}
