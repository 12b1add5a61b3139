package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// schemaLabels begin the lines about changed definitions. Each has the width of the labels around it.
type schemaLabels struct{ altered, rebuilt, dropped, stale string }

var (
	doneLabels    = schemaLabels{"altered    ", "rebuilt    ", "dropped    ", "stale      "}
	plannedLabels = schemaLabels{"alters      ", "rebuilds    ", "drops       ", "stale       "}
)

// writeSchemaReport prints a line for each changed table, and one for all that is stale. advice ends that line.
func writeSchemaReport(b *strings.Builder, r job.SchemaReport, labels schemaLabels, advice string) {
	for _, t := range r.Altered {
		label, text := labels.altered, cmp.Or(strings.Join(t.Steps, "; "), "from its source")
		if t.IsRebuilt {
			label = labels.rebuilt
		}
		if t.Table != "" {
			text = "table " + t.Table + ": " + text
		}
		fmt.Fprintf(b, "%s%s\n", label, escapeLineFeeds(text))
	}
	if len(r.DroppedTables) > 0 {
		fmt.Fprintf(b, "%s%s\n", labels.dropped, escapeLineFeeds(strings.Join(r.DroppedTables, ", ")))
	}
	var reasons []string
	kept, mayDrop := map[string][]string{}, len(r.StaleColumns) > 0
	for _, t := range r.StaleTables {
		if t.KeptBecause == "" {
			mayDrop = true
			continue
		}
		if kept[t.KeptBecause] == nil {
			reasons = append(reasons, t.KeptBecause)
		}
		kept[t.KeptBecause] = append(kept[t.KeptBecause], t.Target)
	}
	if !mayDrop {
		advice = ""
	}
	if stale := r.Stale(); stale != "" {
		fmt.Fprintf(b, "%s%s%s\n", labels.stale, escapeLineFeeds(stale), advice)
	}
	for _, why := range reasons {
		fmt.Fprintf(b, "%*s= --prune keeps %s, because %s\n", len(labels.stale), "", someNames(kept[why]), why)
	}
}

// writeSchemaChanges is the part of a summary about definitions.
func writeSchemaChanges(b *strings.Builder, r *job.Result) {
	advice := ""
	if r.Changes != nil { // any other run may be an append, which refuses the flag
		advice = " (--prune drops what the source has lost)"
	}
	writeSchemaReport(b, job.SchemaReportOf(r), doneLabels, advice)
}

func (p *shownPlan) printSchemaChanges(b *strings.Builder) {
	report := job.SchemaReport{StaleTargets: p.StaleTargets}
	report.Add("", p.SchemaChanges)
	for _, t := range p.Tables {
		report.Add(t.Table, t.SchemaChanges)
	}
	if report.Brief() != "" {
		b.WriteByte('\n')
		writeSchemaReport(b, report, plannedLabels, "")
	}
}
