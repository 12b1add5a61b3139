package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

func newVerifyCommand(e *env) *cobra.Command {
	where := findFlags{FindOptions: runhandle.FindOptions{OrJob: true}}
	cmd := &cobra.Command{
		Use:   "verify RUN|JOB",
		Short: "Compare a target with what a run wrote to it",
		Long: `Reads the rows that a run wrote, unit by unit or as a whole table, and compares their
number and their hashes with the journal of the run. If they differ, it reads the
source again and shows up to 20 rows that are on one side only. It changes nothing.
The name of a job stands for its newest run.

A sync that writes only the differences is compared with its source as that is now, as
weft diff does. That needs no hashes.

The exit code is 4 if anything differs. It is 1 if nothing differs but the run has not
succeeded: then only the rows accepted so far were compared. weft verify needs the run
folder, which weft clean removes, and the hashes, which a job with "verify": "off"
does not keep.

With many tables it compares all of them, and the exit code is 4 if one differs.`,
		Example: `  weft verify orders-2026-03-01
  weft verify shop-2026-03-01 --table orders
  weft verify shop-to-hive -o json`,
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			v, err := verification.Verify(cmd.Context(), run)
			if err != nil {
				return err
			}
			return exitWith(v.ExitCode, e.print("result", v, func() string { return verificationText(v) }))
		},
	}
	where.add(cmd)
	addTableFlag(cmd, &where.table)
	return cmd
}

func verificationText(v *verification.Result) string {
	var b strings.Builder
	if v.UsesSource() {
		fmt.Fprintf(&b, "%s  %s: %d rows, compared with the source as it is now\n", strings.ToUpper(v.State), v.RunID, v.Rows)
	} else {
		fmt.Fprintf(&b, "%s  %s: %d units, %d rows, hash %s\n", strings.ToUpper(v.State), v.RunID, v.Units, v.Rows, v.Hash)
	}
	if v.State == "incomplete" {
		fmt.Fprintf(&b, "these rows are correct, but the run has not succeeded and others are missing: weft resume %s\n", v.RunID)
	}
	writeMismatches(&b, "", v)
	if len(v.Tables) > 0 {
		writeVerifiedTables(&b, v.Tables)
	}
	return b.String()
}

// writeVerifiedTables counts the tables, and shows those that are not verified.
func writeVerifiedTables(b *strings.Builder, tables []verification.Table) {
	byState := map[string][]verification.Table{}
	for _, t := range tables {
		byState[t.State] = append(byState[t.State], t)
	}
	var counts []string
	for _, state := range []string{"verified", "mismatch", "unverified", "incomplete"} {
		if n := len(byState[state]); n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, state))
		}
	}
	fmt.Fprintf(b, "%s: %s\n", phrase.Plural(len(tables), "table"), strings.Join(counts, ", "))
	others := slices.Concat(byState["mismatch"], byState["unverified"], byState["incomplete"])
	writeRows(b, []string{"TABLE", "TARGET", "STATE", "FOUND"}, others, shownTables, func(t verification.Table) []string {
		return []string{t.Table, t.Target, t.State, fmt.Sprint(t.Rows)}
	}, jsonHasAll)
	for i, t := range byState["mismatch"] {
		if i == shownNames {
			fmt.Fprintf(b, "... and the rows of %s: %s\n", phrase.Plural(len(byState["mismatch"])-i, "more table"), jsonHasAll)
			break
		}
		writeMismatches(b, "table "+oneLine(t.Table)+", ", &t.Result)
	}
	var notes []tableNote
	for _, t := range byState["verified"] {
		if t.Diff != nil && len(t.Diff.SkippedColumns) > 0 {
			text := "columns that were not compared: " + strings.Join(t.Diff.SkippedColumns, ", ")
			notes = append(notes, tableNote{table: t.Table, target: t.Target, label: "verified   ", text: text})
		}
	}
	for _, t := range byState["unverified"] {
		notes = append(notes, tableNote{table: t.Table, target: t.Target, label: "unverified ", text: t.Cause, hint: t.Hint})
	}
	writeNotes(b, notes, shownGroups, jsonHasAll)
}

// writeDiff shows the comparison of a synced table with its source.
func writeDiff(b *strings.Builder, prefix string, v *verification.Result) {
	d := v.Diff
	for _, m := range v.Mismatches {
		fmt.Fprintf(b, "%s%d changed, %d missing, %d extra; %s\n", prefix, d.Changed, d.Missing, d.Extra, m.Cause)
	}
	for _, line := range diffDetails(*d, "weft diff --all", false) {
		fmt.Fprintf(b, "  %s\n", oneLine(line))
	}
}

func writeMismatches(b *strings.Builder, prefix string, v *verification.Result) {
	if v.Diff != nil {
		writeDiff(b, prefix, v)
		return
	}
	for _, m := range v.Mismatches {
		fmt.Fprintf(b, "%s%s: %d rows written, %d found", prefix, m.Part, m.Written, m.Found)
		for _, more := range []string{m.Cause, m.Unexplained} {
			if more != "" {
				fmt.Fprintf(b, "; %s", more)
			}
		}
		b.WriteByte('\n')
		for _, row := range m.Rows {
			fmt.Fprintf(b, "  only in the %s: %s\n", row.In, row.Row)
		}
	}
}
