package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

func newPlanCommand(e *env) *cobra.Command {
	var flags jobFlags
	var table string
	cmd := &cobra.Command{
		Use:        "plan JOB",
		SuggestFor: []string{"explain"},
		Short:      "Show what a job would do, without running it",
		Long: `Asks the source and the target, and shows what the job would do: splits with their
SQL, columns with their types on both sides, the files that appear and those that are
replaced, containers and memory, and the settings with secrets masked. It changes
nothing. If it prints FAIL, the exit code is not 0.

With many tables it shows source, target and rows of each, all statements, and all
that may be lost. --table NAME shows the whole plan of one table.`,
		Example: `  weft plan orders.json -p bizdate=20260301
  weft plan shop.json --table orders
  weft plan orders.json --from 1000 --until 2000`,
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			return e.plan(cmd, list[0], &flags, table)
		},
	}
	flags.add(cmd)
	addTableFlag(cmd, &table)
	cmd.Flags().String("state-dir", "", "folder of the state of runs of weft run (~/.weft)")
	addClusterFlag(cmd)
	return cmd
}

// plan prints the plan of a job, or of one of its tables, and gives the exit code of its first failure.
func (e *env) plan(cmd *cobra.Command, path string, flags *jobFlags, table string) error {
	j, err := e.loadJob(cmd, path, flags)
	if err != nil {
		return err
	}
	p, err := planning.Make(cmd.Context(), e.client, j.WithTable(table))
	if err != nil {
		return err
	}
	return exitWith(p.ExitCode, e.print("plan", p, (*shownPlan)(p).text))
}

// shownPlan is a plan with its form for people.
type shownPlan planning.Plan

// indentJSON returns indented JSON.
func indentJSON(raw json.RawMessage) string {
	var out bytes.Buffer
	if json.Indent(&out, raw, "  ", "  ") != nil {
		return string(raw)
	}
	return "  " + out.String()
}

func (p *shownPlan) text() string {
	var b strings.Builder
	s := p.Job.Setting
	fmt.Fprintf(&b, "job         %s (%s): %s -> %s\n", p.Job.Name, p.Job.Dialect, p.Job.Reader.Plugin, p.Job.Writer.Plugin)
	if t := p.Job.Table; t != nil {
		fmt.Fprintf(&b, "table       %s -> %s\n", oneLine(t.Name), oneLine(t.Target))
	}
	if p.Guarantee != "" { // it is unknown if no table can be planned
		fmt.Fprintf(&b, "guarantee   %s: %s\n", p.Guarantee, p.Why)
	}
	if p.AcrossRuns != "" {
		fmt.Fprintf(&b, "retries     %s\n", p.AcrossRuns)
	}
	fmt.Fprintf(&b, "consistency %s\n", consistencyText(s))
	fmt.Fprintf(&b, "error limit %s\n", phrase.ErrorLimit(s.ErrorLimit))
	if text := phrase.DirtyPlace(s.Dirty); text != "" {
		fmt.Fprintf(&b, "dirty rows  %s\n", text)
	}
	fmt.Fprintf(&b, "values      %s\n", p.Values)
	fmt.Fprintf(&b, "verify      %s\n", s.Verify)
	fmt.Fprintf(&b, "time zone   %s for instants written as text\n", s.Zone)
	fmt.Fprintf(&b, "units       %d MiB or %v\n", s.UnitBytes>>20, time.Duration(s.UnitInterval))
	fmt.Fprintf(&b, "limits      %s\n", speedText(s))
	fmt.Fprintf(&b, "cluster     %s of %d MiB and %s with %s each, a master of %d MiB, queue %s\n",
		phrase.Plural(p.Size.Containers, "container"), p.Size.ContainerMiB, phrase.Plural(p.Size.VCores, "vcore"),
		phrase.Plural(p.Size.SlotsPerContainer, "slot"), p.Size.MasterMiB, s.YARN.Queue)
	if p.Until != "" {
		fmt.Fprintf(&b, "increment   up to and with %s\n", p.Until)
	}
	for _, n := range p.Begins {
		if n.Text != "" {
			fmt.Fprintf(&b, "            weft %s: %s\n", n.Verb, n.Text)
		}
	}
	p.printTransforms(&b)
	if len(p.Tables) > 0 {
		p.printTables(&b)
		p.printSchemaChanges(&b)
		writeLacks(&b, "would lack", p.Lacks)
		return b.String()
	}
	p.printColumns(&b)
	p.printSchemaChanges(&b)
	p.printDDL(&b)
	p.printSplits(&b)
	printFindings(&b, "target", p.Target)
	fmt.Fprintf(&b, "\nreader %s:\n%s\n\nwriter %s:\n%s\n", p.Job.Reader.Plugin, indentJSON(p.Job.Reader.Config),
		p.Job.Writer.Plugin, indentJSON(p.Job.Writer.Config))
	writeLacks(&b, "would lack", p.Lacks)
	return b.String()
}

func speedText(s job.Setting) string {
	parts := []string{phrase.Plural(s.Channel, "slot")}
	if s.BytesPerSecond > 0 {
		parts = append(parts, fmt.Sprintf("%d bytes a second", s.BytesPerSecond))
	}
	if s.RowsPerSecond > 0 {
		parts = append(parts, fmt.Sprintf("%d rows a second", s.RowsPerSecond))
	}
	return strings.Join(append(parts, fmt.Sprintf("rows of at most %d bytes", s.MaxRowBytes)), ", ")
}

func (p *shownPlan) printColumns(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s:\n", phrase.Plural(len(p.Columns), "column"))
	t := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	for i, c := range p.Columns {
		target := plugins.Column{}
		if i < len(p.Targets) {
			target = p.Targets[i]
		}
		fmt.Fprintf(t, "  %s\t%s\t-> %s\t%s\n", oneLine(c.Name), typeText(c), oneLine(target.Name), typeText(target))
	}
	_ = t.Flush() // a strings.Builder never fails
	printFindings(b, "", p.Remarks)
}

// typeText is the system's own word for a type, or weft's.
func typeText(c plugins.Column) string {
	if c.SourceType != "" {
		return c.SourceType
	}
	switch {
	case c.Kind == plugins.KindDecimal && c.Precision > 0:
		return fmt.Sprintf("%s(%d,%d)", c.Kind, c.Precision, c.Scale)
	case c.Length > 0:
		return fmt.Sprintf("%s(%d)", c.Kind, c.Length)
	}
	return c.Kind.String()
}

func (p *shownPlan) printDDL(b *strings.Builder) {
	if len(p.DDL) > 0 {
		fmt.Fprintf(b, "\n%s:\n", phrase.Plural(len(p.DDL), "statement"))
	}
	writeStatements(b, p.DDL)
}

func writeStatements(b *strings.Builder, list []string) {
	for _, statement := range list {
		fmt.Fprintf(b, "  %s;\n", strings.ReplaceAll(statement, "\n", "\n  "))
	}
}

// shownSplits is how many splits are written out for people; -o json has all.
const shownSplits = 20

func (p *shownPlan) printSplits(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s:\n", phrase.Plural(len(p.Splits), "split"))
	for i, s := range p.Splits {
		if i == shownSplits {
			fmt.Fprintf(b, "  ... %d more (-o json shows all)\n", len(p.Splits)-i)
			break
		}
		rows := "rows unknown"
		if s.Rows >= 0 {
			rows = fmt.Sprintf("about %d rows", s.Rows)
		}
		fmt.Fprintf(b, "  %d  %s (%s)\n", s.ID, s.Label, rows)
		if s.Explain != "" {
			fmt.Fprintf(b, "     %s\n", s.Explain)
		}
	}
}

func printFindings(b *strings.Builder, title string, list []operation.Remark) {
	if len(list) > 0 && title != "" {
		fmt.Fprintf(b, "\n%s:\n", title)
	}
	for _, f := range list {
		fmt.Fprintf(b, "  %-4s  %s\n", f.Grade, f.Text)
		if f.Hint != "" {
			fmt.Fprintf(b, "        = %s\n", f.Hint)
		}
	}
}

// consistencyText describes the consistency of a job, and what happens if its snapshot is lost.
func consistencyText(s job.Setting) string {
	switch s.Consistency {
	case plugins.ConsistencySnapshot:
		end := "the run fails (onSnapshotLoss: fail)"
		if s.OnSnapshotLoss == job.LossDegrade {
			end = "the remaining rows are read as they are then (onSnapshotLoss: degrade)"
		}
		return "snapshot: all splits see the source at one moment, as long as one slot is connected; if all containers are lost, " + end
	case plugins.ConsistencyAuto:
		return "auto: each table of a database is read as of one moment, if its server can do that"
	case plugins.ConsistencyNone:
		return "none: each query sees the source at its own moment"
	}
	return "split: each split may see the source at its own moment"
}
