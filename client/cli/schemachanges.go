package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// schemaLabels begin the lines about changed definitions. Each has the width of the labels around it.
type schemaLabels struct{ created, altered, rebuilt, dropped, stale, types string }

var (
	doneLabels    = schemaLabels{"created    ", "altered    ", "rebuilt    ", "dropped    ", "stale      ", "types      "}
	plannedLabels = schemaLabels{"creates     ", "alters      ", "rebuilds    ", "drops       ", "stale       ", "types       "}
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
	writeObjects := func(label string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(b, "%s%s\n", label, escapeLineFeeds(r.SomeObjects(names)))
		}
	}
	writeObjects(labels.created, r.Objects.Created)
	writeObjects(labels.altered, r.Objects.Altered)
	writeObjects(labels.dropped, r.Objects.Dropped)
	stale := slices.Clone(r.StaleTables)
	for _, o := range r.Objects.Stale {
		stale = append(stale, job.StaleTable{Target: o.Object, KeptBecause: o.KeptBecause})
	}
	var reasons []string
	kept, mayDrop := map[string][]string{}, len(r.StaleColumns) > 0
	for _, t := range stale {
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
		fmt.Fprintf(b, "%*s= --prune keeps %s, because %s\n", len(labels.stale), "", someNames(kept[why]), escapeLineFeeds(why))
	}
	writeBetterTypes(b, r.Outdated, labels.types)
}

// mostOutdatedTables limits the lines about better types. -o json has all.
const mostOutdatedTables = 10

// writeBetterTypes names the columns for which weft would choose a better type now, and says how to get it.
func writeBetterTypes(b *strings.Builder, tables []job.TableChanges, label string) {
	for _, t := range tables[:min(len(tables), mostOutdatedTables)] {
		var columns, hints []string
		for _, c := range t.BetterTypes {
			columns = append(columns, fmt.Sprintf("column %q is %s, but %s is better", c.Column, c.Type, c.Better))
			if !slices.Contains(hints, c.Hint) {
				hints = append(hints, c.Hint)
			}
		}
		text := strings.Join(columns, "; ")
		if t.Table != "" {
			text = "table " + t.Table + ": " + text
		}
		fmt.Fprintf(b, "%s%s\n%*s= %s\n", label, escapeLineFeeds(text), len(label), "", escapeLineFeeds(strings.Join(hints, "; ")))
	}
	if more := len(tables) - mostOutdatedTables; more > 0 {
		fmt.Fprintf(b, "%s%d more tables have better types; -o json lists them\n", label, more)
	}
}

// writeSchemaChanges is the part of a summary about definitions.
func writeSchemaChanges(b *strings.Builder, r *job.Result) {
	advice := ""
	if r.Changes != nil && !r.LoadsPartOfTable { // any other run may refuse the flag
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
	if report.Brief() != "" || len(report.Outdated) > 0 {
		b.WriteByte('\n')
		writeSchemaReport(b, report, plannedLabels, "")
	}
}
