package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// writeLacks ends the summary or the plan of a copy with what its target lacks. verb has the tense.
func writeLacks(b *strings.Builder, verb string, list []job.Lack) {
	if len(list) > 0 {
		b.WriteByte('\n')
	}
	var known []string
	for _, l := range list {
		if l.IsKnown {
			known = append(known, l.Kind)
			continue
		}
		if l.Kind == job.LackUnknown {
			fmt.Fprintf(b, "warning    the target may lack more: %s\n", escapeLineFeeds(l.Some()))
		} else {
			fmt.Fprintf(b, "warning    the target %s %s: %s\n", verb, l.Kind, escapeLineFeeds(l.Some()))
		}
		if l.Hint != "" {
			fmt.Fprintf(b, "           = %s\n", l.Hint)
		}
	}
	if slices.ContainsFunc(list, func(l job.Lack) bool { return !l.IsKnown && l.Kind != job.LackUnknown && l.Kind != job.LackSchemas }) {
		b.WriteString("           = --missing-sql FILE writes the reason and the SQL of each into a file to edit\n")
	}
	if known != nil {
		fmt.Fprintf(b, "lacks      as before: %s (-o json has the names)\n", strings.Join(known, ", "))
	}
}

// lackPrinter returns a function that prints what the target of a repeated run lacks: all at first, and then the changes.
func (e *env) lackPrinter(how string) func(client.Progress) {
	var printed client.Progress
	var hasSaved bool
	return func(p client.Progress) {
		if p.Rounds == nil || p.Rounds.LastSuccess.IsZero() && p.Lacks == nil {
			return
		}
		news := lackNews(printed, p)
		printed = p
		if news != "" && how != "json" {
			e.say(news)
		}
		if e.lacksChanged != nil && (news != "" || !hasSaved) {
			hasSaved = true
			e.lacksChanged()
		}
	}
}

// lackNews says how the target has changed between two moments; "" if it has not.
func lackNews(before, now client.Progress) string {
	var b strings.Builder
	hadChecks := job.Lack{Kind: "checks", Count: len(before.Checks), Names: before.Checks}
	hasChecks := job.Lack{Kind: "checks", Count: len(now.Checks), Names: now.Checks}
	for _, l := range job.LacksBeyond([]job.Lack{hasChecks}, []job.Lack{hadChecks}) {
		fmt.Fprintf(&b, "schema     the target has the checks %s\n", escapeLineFeeds(l.Some()))
	}
	for _, l := range job.LacksBeyond(before.Lacks, now.Lacks) {
		if l.Kind != job.LackUnknown {
			fmt.Fprintf(&b, "schema     the target no longer lacks %s: %s\n", l.Kind, escapeLineFeeds(l.Some()))
		}
	}
	var lacks strings.Builder
	writeLacks(&lacks, "lacks", job.LacksBeyond(now.Lacks, before.Lacks))
	return b.String() + strings.TrimPrefix(lacks.String(), "\n")
}
