package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// This file prints lists about many tables. They must stay readable with 10,000 of them.

// Limits of what is printed for people; -o json has everything.
const (
	shownTables = 20 // rows of a list
	shownGroups = 10 // groups of one grade
	shownNames  = 5  // names of further tables in a group
)

// addTableFlag adds --table.
func addTableFlag(cmd *cobra.Command, pattern *string) {
	cmd.Flags().StringVar(pattern, "table", "", "of a job with many tables, only those with this `NAME` or pattern")
	before := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, list []string) error {
		if *pattern == "" && cmd.Flags().Changed("table") { // an unset variable of a script
			return usage(cmd, errors.New("--table is empty"))
		}
		if before != nil {
			return before(cmd, list)
		}
		return nil
	}
}

// tableNote is something that is said about one table.
type tableNote struct {
	table, target string
	// label begins its line, such as "FAIL  writer  ".
	grade, label string
	text, hint   string
	// isExact says that its numbers matter, such as the digits that a column loses.
	isExact bool
	// hasOwnHint says that the hint works only for this table, so notes with other hints form no group with it.
	hasOwnHint bool
}

// noteGroup is a note, and the other tables that have a similar one.
type noteGroup struct {
	tableNote
	others []string
}

// groupNotes joins the notes that differ only in names and numbers. The groups keep the order of their first notes.
func groupNotes(notes []tableNote) (groups []noteGroup) {
	index := map[string]int{}
	for _, n := range notes {
		kind := n.label + job.KindOf(n.text, n.table, n.target)
		if n.isExact {
			kind = n.label + strings.NewReplacer(n.target, "", n.table, "").Replace(n.text)
		}
		if n.hasOwnHint {
			kind += n.hint
		}
		i, isKnown := index[kind]
		if isKnown {
			g := &groups[i]
			// Two notes about one table are about different things, such as two columns.
			if n.table != g.table {
				if len(g.others) == 0 || g.others[len(g.others)-1] != n.table {
					g.others = append(g.others, n.table)
				}
				continue
			}
		} else {
			index[kind] = len(groups)
		}
		groups = append(groups, noteGroup{tableNote: n})
	}
	return groups
}

// writeNotes prints notes in groups, at most limit of each grade; 0 for all. rest says where the others are.
func writeNotes(b *strings.Builder, notes []tableNote, limit int, rest string) {
	groups := groupNotes(notes)
	for len(groups) > 0 {
		grade := groups[0].grade
		same := slices.DeleteFunc(slices.Clone(groups), func(g noteGroup) bool { return g.grade != grade })
		groups = slices.DeleteFunc(groups, func(g noteGroup) bool { return g.grade == grade })
		for i, g := range same {
			indent := strings.Repeat(" ", len(g.label))
			if i == limit && limit > 0 {
				fmt.Fprintf(b, "%s... and %d more: %s\n", g.label, len(same)-i, rest)
				break
			}
			fmt.Fprintf(b, "%stable %s: %s\n", g.label, oneLine(g.table), strings.ReplaceAll(g.text, "\n", "\n"+indent+"  "))
			if g.hint != "" {
				fmt.Fprintf(b, "%s= %s\n", indent, escapeLineFeeds(g.hint))
			}
			if len(g.others) > 0 {
				fmt.Fprintf(b, "%slikewise %s: %s\n", indent, phrase.Plural(len(g.others), "more table"), someNames(g.others))
			}
		}
	}
}

// someNames joins the first names of a list.
func someNames(names []string) string {
	text := oneLine(strings.Join(names[:min(len(names), shownNames)], ", "))
	if len(names) > shownNames {
		text += ", ..."
	}
	return text
}

// writeRows prints the first rows of a list as a table, at most limit; 0 for all. It leaves out columns without a
// value. rest says where the other rows are.
func writeRows[T any](b *strings.Builder, header []string, items []T, limit int, cells func(T) []string, rest string) {
	rows := [][]string{header}
	for _, item := range items[:min(len(items), cmp.Or(limit, len(items)))] {
		rows = append(rows, cells(item))
	}
	var used []int
	for i := range header {
		if slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != "" }) {
			used = append(used, i)
		}
	}
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	for _, row := range rows[:len(rows)*min(len(items), 1)] {
		line := make([]string, len(used))
		for n, i := range used {
			line[n] = dashIfEmpty(oneLine(row[i]))
		}
		fmt.Fprintln(w, strings.Join(line, "\t"))
	}
	_ = w.Flush() // into memory
	if more := len(items) - (len(rows) - 1); more > 0 {
		fmt.Fprintf(b, "... and %s: %s\n", phrase.Plural(more, "more table"), rest)
	}
}

// jsonHasAll ends a list that was cut.
const jsonHasAll = "-o json has all, and --table NAME shows one"

// countIfAny returns "" for 0, so that writeRows can leave a column out.
func countIfAny(n int64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}
