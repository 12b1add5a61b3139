package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

func newCheckCommand(e *env) *cobra.Command {
	var flags jobFlags
	var connect bool
	var table string
	cmd := &cobra.Command{
		Use:   "check JOB",
		Short: "Find the mistakes in a job before it runs",
		Long: `Checks a job file: syntax, keys, types, values, variables and secrets. With
--connect it also asks the source, the target and the cluster whether they can be
reached and logged in to, whether tables, columns and folders exist, and whether
privileges, space, queue and container size suffice. It changes nothing.

Each line begins with OK, NOTE, WARN or FAIL. All problems are reported at once. With
many tables, those with a similar finding share a line; --table NAME shows all of one.`,
		Example: `  weft check orders.json -p bizdate=20260301
  weft check orders.json --connect
  weft check datax-job.json --dialect datax --strict`,
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if table != "" && !connect {
				return usage(cmd, errors.New("--table needs --connect, because only the source knows its tables"))
			}
			j, err := e.readJob(cmd, list[0], &flags)
			if problem, ok := errors.AsType[*apierror.Error](err); ok && problem.Diagnostics != nil {
				line := lineOf(plugins.Fail, job.Warning{Subject: "job", Message: fmt.Sprintf("%s cannot run: %s", list[0], diagnosticCounts(problem.Diagnostics))})
				return e.printChecks(&checks.Report{Checks: []backend.CheckResult{backend.CheckResult(line)}, Diagnostics: problem.Diagnostics, ExitCode: problem.ExitCode})
			}
			if err != nil {
				return err
			}
			report, err := checks.Job(cmd.Context(), e.client, j.WithTable(table), checks.Options{Connect: connect})
			if err != nil {
				return err
			}
			return e.printChecks(report)
		},
	}
	flags.add(cmd)
	addTableFlag(cmd, &table)
	cmd.Flags().String("state-dir", "", "folder of the state of runs of weft run (~/.weft)")
	cmd.Flags().BoolVar(&connect, "connect", false, "also ask the source, the target and the cluster")
	addClusterFlag(cmd)
	return cmd
}

// diagnosticCounts says how many failures, warnings and notes there are.
func diagnosticCounts(list []diag.Diagnostic) string {
	found := make(map[string]int)
	for _, d := range list {
		found[d.Level()]++
	}
	var parts []string
	for _, level := range []string{"error", "warning", "note"} {
		if n := found[level]; n > 0 {
			parts = append(parts, phrase.Plural(n, level))
		}
	}
	return strings.Join(parts, ", ")
}

// printChecks prints a report, and gives the exit code of its first failure.
func (e *env) printChecks(r *checks.Report) error {
	return exitWith(r.ExitCode, e.print("checks", r, func() string {
		var b strings.Builder
		_ = errcode.Diagnostics(&b, r.Diagnostics) // into memory
		if len(r.Diagnostics) > 0 {
			b.WriteByte('\n')
		}
		writeChecks(&b, r.Checks)
		return b.String()
	}))
}

// writeChecks prints the results. If they are about several tables, these come last, in groups.
func writeChecks(b *strings.Builder, results []backend.CheckResult) {
	var notes []tableNote
	for _, l := range results {
		if l.Table != "" {
			notes = append(notes, tableNote{table: l.Table, grade: l.Grade, label: fmt.Sprintf("%-4s  %-8s ", l.Grade, l.Subject),
				text: strings.TrimPrefix(l.Code+" "+l.Message, " "), hint: l.Hint,
				hasOwnHint: l.Subject == "position" || l.Code == errcode.Position})
		}
	}
	isGrouped := slices.ContainsFunc(notes, func(n tableNote) bool { return n.table != notes[0].table })
	for _, l := range results {
		if l.Table == "" || !isGrouped {
			b.WriteString(checkResult(l).String())
		}
	}
	if isGrouped {
		writeNotes(b, worstFirst(notes), shownGroups, jsonHasAll)
	}
}

// checkResult is a result with its forms for people.
type checkResult backend.CheckResult

// lineOf grades a warning.
func lineOf(severity plugins.Severity, w job.Warning) checkResult {
	return checkResult(backend.Grade(severity, w))
}

// String formats the result as a line of `weft check`, and its hint as another.
func (l checkResult) String() string {
	table := ""
	if l.Table != "" {
		table = "table " + oneLine(l.Table) + ": "
	}
	text := fmt.Sprintf("%-4s  %-8s %s%s\n", l.Grade, l.Subject, table, strings.TrimPrefix(l.Code+" "+l.shownText(), " "))
	if l.Hint != "" {
		text += fmt.Sprintf("%-15s = %s\n", "", l.Hint)
	}
	return text
}

// shownText indents further lines of a problem, so that a name with a line end cannot look like another
// result. Notes contain statements to copy.
func (l checkResult) shownText() string {
	if l.Severity == plugins.Note {
		return l.Message
	}
	return strings.ReplaceAll(l.Message, "\n", "\n      ")
}

// problem formats a failure as an error message.
func (l checkResult) problem() string {
	word := "error"
	if l.Code != "" {
		word += "[" + l.Code + "]"
	}
	text := fmt.Sprintf("%s: %s: %s\n", word, l.Subject, l.shownText())
	if l.Hint != "" {
		text += "   = help: " + l.Hint + "\n"
	}
	return text
}
