package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// writeLacks ends the summary or the plan of a copy with what its target lacks. verb has the tense. The parts that the job
// does not ask for share one note. That the account cannot see some of those parts is said only in JSON.
func writeLacks(b *strings.Builder, verb string, list []job.Lack) {
	list = slices.DeleteFunc(slices.Clone(list), func(l job.Lack) bool { return l.Kind == job.LackUnknown && l.IsUnasked })
	if len(list) > 0 {
		b.WriteByte('\n')
	}
	var known []string
	var unasked []job.Lack
	hasSQL := false
	for _, l := range list {
		if l.IsKnown {
			known = append(known, l.Kind)
			continue
		}
		if l.IsUnasked {
			unasked = append(unasked, l)
			continue
		}
		hasSQL = hasSQL || l.Kind != job.LackUnknown && l.Kind != job.LackSchemas
		if l.Kind == job.LackUnknown {
			fmt.Fprintf(b, "warning    the target may lack more: %s\n", escapeLineFeeds(l.Some()))
		} else {
			fmt.Fprintf(b, "warning    the target %s %s: %s\n", verb, l.Kind, escapeLineFeeds(l.Some()))
		}
		if l.Hint != "" {
			fmt.Fprintf(b, "           = %s\n", l.Hint)
		}
	}
	if hasSQL {
		b.WriteString("           = --missing-sql FILE writes the reason and the SQL of each into a file to edit\n")
	}
	if unasked != nil {
		fmt.Fprintf(b, "note       the target %s %s\n", verb, unaskedText(unasked))
	}
	if known != nil {
		fmt.Fprintf(b, "lacks      as before: %s (-o json has the names)\n", strings.Join(known, ", "))
	}
}

// withOf returns the front end and the value with which a hint names --with. It fails if the hint has a further remedy.
func withOf(l job.Lack) (with spelledWith, ok bool) {
	for _, part := range l.Advice.Parts() {
		r := remedy.Remedy(part.Remedy)
		if r.Kind == "" {
			continue
		}
		if !r.Is(remedy.With) {
			return spelledWith{}, false
		}
		with, ok = spelledWith{remedy.CommandLine, r.Value}, true
		for _, f := range []remedy.FrontEnd{remedy.JobFile, remedy.Sqoop} {
			if f.Words(r) == part.Text {
				with.frontEnd = f
			}
		}
	}
	return with, ok
}

// spelledWith is a value of --with, and the front end in whose words the user gives it.
type spelledWith struct {
	frontEnd remedy.FrontEnd
	value    string
}

// unaskedText lists kinds of objects, grouped by the way to get them. It names the objects if there is only one kind.
func unaskedText(list []job.Lack) string {
	var tables, parts, translated, others []string
	var withParts spelledWith
	var translation string
	for _, l := range list {
		kind := l.Kind
		if len(list) == 1 {
			kind += ": " + escapeLineFeeds(l.Some())
		}
		switch with, ok := withOf(l); {
		case l.Kind == string(inventory.Tables):
			tables = append(tables, kind)
		case !ok:
			others = append(others, kind)
		case with.value == "schema":
			translated, translation = append(translated, kind), l.Hint
		default:
			if parts != nil && with.value != withParts.value {
				with.value = "all"
			}
			parts, withParts = append(parts, kind), with
		}
	}
	var groups []string
	add := func(kinds []string, way string) {
		if kinds != nil {
			groups = append(groups, strings.Join(kinds, ", ")+" ("+way+")")
		}
	}
	add(tables, "the job leaves them out")
	add(parts, withParts.frontEnd.Words(remedy.With.To(withParts.value))+" adds them to new tables")
	add(translated, translation)
	add(others, "--missing-sql FILE writes their SQL")
	return strings.Join(groups, "; ")
}

// lackPrinter returns a function that prints what the target of a repeated run lacks: all at first, and then the changes.
func (e *env) lackPrinter(how string) func(tracker.Snapshot) {
	var printed tracker.Snapshot
	var hasSaved bool
	return func(p tracker.Snapshot) {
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
func lackNews(before, now tracker.Snapshot) string {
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
