package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// writeAudit adds the audit of a sync by log to a summary or a status, whose labels have this width. log may be nil.
func writeAudit(b *strings.Builder, log *changelog.Report, width int) {
	if log == nil || len(log.Audit) == 0 {
		return
	}
	label := func(text string) string { return fmt.Sprintf("%-*s", width, text) }
	sum := log.AuditSummary()
	isOff := sum.Off == sum.Tables && sum.Tables == countWithReason(log.Audit, log.Audit[0].Because)
	if isOff {
		fmt.Fprintf(b, "%soff, because %s\n", label("audit"), escapeLineFeeds(log.Audit[0].Because))
	} else {
		fmt.Fprintf(b, "%s%s\n", label("audit"), auditText(sum))
	}
	var notes []tableNote
	for _, t := range log.Audit {
		note := func(kind, text, hint string) {
			notes = append(notes, tableNote{table: t.Table, grade: kind, label: label(kind), text: escapeLineFeeds(text), hint: hint, isExact: kind == "drift"})
		}
		switch {
		case isOff:
		case t.Differing > 0:
			note("drift", phrase.Plural(int(t.Differing), "row")+" with a difference, not repaired",
				"the audit of this mirror only reports. With --compare-every 168h it also repairs")
		case t.Run.Drifted > t.Run.Repaired:
			note("drift", phrase.Plural(int(t.Run.Drifted), "row")+" with a difference, left to a comparison of the whole table", "")
		case t.Run.Repaired > 0:
			note("drift", phrase.Plural(int(t.Run.Repaired), "row")+" repaired", "")
		}
		if t.IsOverdue {
			note("overdue", "its audit has not kept the period of "+time.Duration(t.PeriodSeconds*float64(time.Second)).String(),
				"look for warnings of the audit. Otherwise raise --audit-budget or --compare-every")
		}
		if t.DirtyRows > 0 {
			note("dirty", "its proof leaves out "+phrase.Plural(t.DirtyRows, "dirty row"), "remove the cause. The follower tries each hour, and when it starts")
		}
		if t.OnlyReports && t.Differing == 0 {
			note("no repair", "its audit only reports", "with --compare-every 168h it also repairs")
		}
		if t.Method == audit.Off && !isOff {
			note("no audit", t.Because, "")
		}
	}
	writeNotes(b, notes, shownGroups, "-o json lists all")
}

func countWithReason(tables []audit.Status, because string) (count int) {
	for _, t := range tables {
		if t.Because == because {
			count++
		}
	}
	return count
}

// auditText says how old the oldest proof is, and what the run has done.
func auditText(sum audit.Summary) string {
	var parts []string
	if proved := sum.Tables - sum.Unproved; proved > 0 {
		parts = append(parts, phrase.Share(proved, sum.Tables, "table")+" proved equal as of "+provedText(sum.Proved))
	} else {
		parts = append(parts, "no table is proved equal yet")
	}
	if sum.Checked > 0 {
		parts = append(parts, phrase.Plural(int(sum.Checked), "row")+" checked")
	}
	if sum.RepairedEver > 0 {
		parts = append(parts, phrase.Plural(int(sum.RepairedEver), "row")+" repaired since the initial load")
	}
	return strings.Join(parts, ", ")
}

func provedText(proved time.Time) string {
	if proved.IsZero() {
		return "never"
	}
	return proved.Local().Format(time.DateTime)
}
