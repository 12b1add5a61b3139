package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

func newPlanCommand(e *env) *cobra.Command {
	var flags jobFlags
	var stateDir string
	cmd := &cobra.Command{
		Use:     "plan JOB",
		Aliases: []string{"explain"},
		Short:   "Show what a job would do, without running it",
		Long: `Asks the source and the target, and shows what the job would do: splits with their
SQL, columns with their types on both sides, the files that appear and those that are
replaced, containers and memory, and the settings with secrets masked. It changes
nothing.`,
		Example: "  weft plan orders.json -p bizdate=20260301",
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			spec, err := e.loadJob(cmd, list[0], &flags)
			if err != nil {
				return err
			}
			open, err := e.resolveSecrets(cmd.Context(), spec)
			if err != nil {
				return err
			}
			shown, err := e.makePlan(cmd.Context(), open, stateDir)
			if err != nil {
				return err
			}
			shown.Job = spec.Masked()
			if e.output == "json" {
				return e.printJSON(shown)
			}
			return shown.print(e.mask.Writer(e.stdout))
		},
	}
	flags.add(cmd)
	cmd.Flags().StringVar(&stateDir, "state-dir", "", "folder of the state of runs of weft run (~/.weft)")
	return cmd
}

// shownPlan is what `plan` shows: the plan and all that is known about it.
type shownPlan struct {
	Job       *job.Spec         `json:"job"`
	Columns   []plugins.Column  `json:"columns"`
	Targets   []plugins.Column  `json:"target_columns"`
	Splits    []shownSplit      `json:"splits"`
	Until     string            `json:"until,omitempty"`
	Begins    []startPosition   `json:"positions,omitempty"`
	Remarks   []shownFinding    `json:"remarks"`
	Target    []shownFinding    `json:"target"`
	Size      plan.Size         `json:"size"`
	Guarantee plugins.Guarantee `json:"guarantee"`
	Why       string            `json:"guarantee_why"`
	// Values says what becomes of values that do not fit their column.
	Values string `json:"values"`
}

type shownSplit struct {
	ID      int    `json:"id"`
	Label   string `json:"label"`
	Rows    int64  `json:"rows"`
	Explain string `json:"explain,omitempty"`
}

type shownFinding struct {
	Grade string `json:"grade"`
	Key   string `json:"key,omitempty"`
	Text  string `json:"message"`
	Hint  string `json:"hint,omitempty"`
}

func shownFindings(list []plugins.Finding) []shownFinding {
	shown := make([]shownFinding, 0, len(list))
	for _, f := range list {
		shown = append(shown, shownFinding{f.Severity.String(), f.Key, f.Text, f.Hint})
	}
	return shown
}

// makePlan plans a job whose secrets are resolved. It allows timeout.call for each call to source
// or target.
func (e *env) makePlan(ctx context.Context, open *job.Spec, stateDir string) (*shownPlan, error) {
	const questions = 4 // describe, map, split, check
	bound := questions * time.Duration(open.Setting.Timeout.Call)
	ctx, cancel := context.WithTimeoutCause(ctx, bound, fmt.Errorf("no answer within %v (4 times timeout.call)", bound))
	defer cancel()
	list, err := e.startPositions(ctx, open, stateDir)
	if err != nil {
		return nil, err
	}
	start, err := startOf(list)
	if err != nil {
		return nil, err
	}
	made, err := plan.Make(ctx, plan.Options{Spec: open, Run: "plan", Registry: e.registry, Start: start, Log: e.log})
	if err != nil {
		if ctx.Err() != nil {
			err = errcode.New(errcode.Deadline, "plan job "+open.Name, fmt.Errorf("%w: %w", context.Cause(ctx), err))
		}
		return nil, err
	}
	shown := &shownPlan{Begins: list, Columns: made.Plan.Columns, Targets: made.Plan.Target, Until: made.Plan.Until, Size: made.Size,
		Remarks: shownFindings(made.Findings), Guarantee: made.Guarantee, Why: made.GuaranteeReason,
		Values: valuesText(open.Dialect)}
	if shown.Splits, err = e.explainSplits(open, made.Plan); err != nil {
		return nil, err
	}
	shown.Target, err = e.targetFindings(ctx, open, made.Plan)
	return shown, err
}

// startOf returns the first start point in list that has a location, or else the last one. It returns the error
// of a refused position.
func startOf(list []startPosition) (start *increment.StartPoint, err error) {
	for _, b := range list {
		if b.err != nil && plugins.ReasonOf(b.err) == plugins.ReasonPosition {
			return nil, b.err
		}
		if b.start != nil && (start == nil || start.Location == "") {
			start = b.start
		}
	}
	return start, nil
}

func (e *env) explainSplits(open *job.Spec, plan *job.Plan) ([]shownSplit, error) {
	reader, err := open.NewReader(e.registry, plan.Run, plan, e.log)
	if err != nil {
		return nil, err
	}
	explainer, _ := plugins.As[plugins.Explainer](reader)
	var shown []shownSplit
	for _, s := range plan.Splits {
		one := shownSplit{ID: s.ID, Label: s.Label, Rows: s.Rows}
		if explainer != nil {
			if one.Explain, err = explainer.Explain(s); err != nil {
				break
			}
		}
		shown = append(shown, one)
	}
	if cerr := reader.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close reader: %w", cerr)
	}
	return shown, err
}

// targetFindings returns the findings of the writer's Check.
func (e *env) targetFindings(ctx context.Context, open *job.Spec, plan *job.Plan) ([]shownFinding, error) {
	writer, err := open.NewWriter(e.registry, plan.Run, plan, e.log)
	if err != nil {
		return nil, err
	}
	var found []plugins.Finding
	if checker, ok := plugins.As[plugins.Checker](writer); ok {
		found = checker.Check(ctx)
	}
	if err := writer.Close(); err != nil {
		return nil, fmt.Errorf("close writer: %w", err)
	}
	return shownFindings(found), nil
}

// indentJSON returns indented JSON.
func indentJSON(raw json.RawMessage) string {
	var out bytes.Buffer
	if json.Indent(&out, raw, "  ", "  ") != nil {
		return string(raw)
	}
	return "  " + out.String()
}

// print shows the plan to people.
func (p *shownPlan) print(w io.Writer) error {
	var b strings.Builder
	s := p.Job.Setting
	fmt.Fprintf(&b, "job         %s (%s): %s -> %s\n", p.Job.Name, p.Job.Dialect, p.Job.Reader.Plugin, p.Job.Writer.Plugin)
	fmt.Fprintf(&b, "guarantee   %s: %s\n", p.Guarantee, p.Why)
	fmt.Fprintf(&b, "consistency %s\n", consistencyText(s))
	fmt.Fprintf(&b, "error limit %s\n", limitText(s.ErrorLimit))
	if text := dirtyText(s.Dirty); text != "" {
		fmt.Fprintf(&b, "dirty rows  %s\n", text)
	}
	fmt.Fprintf(&b, "values      %s\n", p.Values)
	fmt.Fprintf(&b, "verify      %s\n", s.Verify)
	fmt.Fprintf(&b, "time zone   %s for instants written as text\n", s.Zone)
	fmt.Fprintf(&b, "units       %d MiB or %v\n", s.UnitBytes>>20, time.Duration(s.UnitInterval))
	fmt.Fprintf(&b, "limits      %s\n", speedText(s))
	fmt.Fprintf(&b, "cluster     %s of %d MiB and %s with %s each, a master of %d MiB, queue %s\n",
		plural(p.Size.Containers, "container"), p.Size.ContainerMiB, plural(p.Size.VCores, "vcore"),
		plural(p.Size.SlotsPerContainer, "slot"), p.Size.MasterMiB, s.YARN.Queue)
	if p.Until != "" {
		fmt.Fprintf(&b, "increment   up to and with %s\n", p.Until)
	}
	for _, n := range p.Begins {
		if n.err == nil {
			fmt.Fprintf(&b, "            weft %s: %s\n", n.Verb, n.Text)
		}
	}
	p.printColumns(&b)
	p.printSplits(&b)
	printFindings(&b, "target", p.Target)
	fmt.Fprintf(&b, "\nreader %s:\n%s\n\nwriter %s:\n%s\n", p.Job.Reader.Plugin, indentJSON(p.Job.Reader.Config),
		p.Job.Writer.Plugin, indentJSON(p.Job.Writer.Config))
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("print plan: %w", err)
	}
	return nil
}

func speedText(s job.Setting) string {
	parts := []string{plural(s.Channel, "slot")}
	if s.BytesPerSecond > 0 {
		parts = append(parts, fmt.Sprintf("%d bytes a second", s.BytesPerSecond))
	}
	if s.RowsPerSecond > 0 {
		parts = append(parts, fmt.Sprintf("%d rows a second", s.RowsPerSecond))
	}
	return strings.Join(append(parts, fmt.Sprintf("rows of at most %d bytes", s.MaxRowBytes)), ", ")
}

func (p *shownPlan) printColumns(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s:\n", plural(len(p.Columns), "column"))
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

// shownSplits is how many splits are written out for people; -o json has all.
const shownSplits = 20

func (p *shownPlan) printSplits(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s:\n", plural(len(p.Splits), "split"))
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

func printFindings(b *strings.Builder, title string, list []shownFinding) {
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
	case plugins.ConsistencyNone:
		return "none: each query sees the source at its own moment"
	}
	return "split: each split sees the source at its own moment"
}
