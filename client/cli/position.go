package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// positionFlags are the flags of the commands below `weft position`.
type positionFlags struct {
	jobFlags
	stateDir string
	cluster  string
	at       string
	table    string
}

func newPositionCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "position",
		Short: "Show and set where incremental jobs continue",
		Long: `An incremental job keeps a position: the newest value that it has read. weft run keeps its
positions in --state-dir, weft submit in the staging folder of the cluster (--cluster).

In a job with many tables each table has its own position. set and reset then need --table.`,
		Example: "  weft position list\n  weft position show orders.json -p day=2026-03-01\n  weft position set orders.json --at 4711 --cluster",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var f positionFlags
	list := &cobra.Command{Use: "list [JOB NAME]", Short: "List the positions of all jobs, or of one", Args: args(cobra.MaximumNArgs(1)),
		Example: "  weft position list\n  weft position list orders --cluster",
		RunE: func(cmd *cobra.Command, names []string) error {
			on, err := f.backend(cmd, e.client)
			if err != nil {
				return err
			}
			return e.listPositions(cmd.Context(), on, names, f.table)
		}}
	addTableFlag(list, &f.table)
	onJob := func(use, short, example string, do func(context.Context, operation.Backend, *jobload.Job) error) *cobra.Command {
		sub := &cobra.Command{Use: use, Short: short, Example: "  weft position " + example, Args: oneArg(jobName), RunE: func(cmd *cobra.Command, list []string) error {
			if cmd.Name() == "set" && f.at == "" {
				return usage(cmd, errors.New("--at names the value after which the next run starts"))
			}
			on, err := f.backend(cmd, e.client)
			if err != nil {
				return err
			}
			j, err := e.loadJob(cmd, list[0], &f.jobFlags)
			if err != nil {
				return err
			}
			return do(cmd.Context(), on, j.WithTable(f.table))
		}}
		f.addFileFlags(sub)
		addTableFlag(sub, &f.table)
		return sub
	}
	move := func(ctx context.Context, on operation.Backend, j *jobload.Job) error {
		return e.setPosition(ctx, on, j, f.at)
	}
	set := onJob("set JOB --at VALUE", "Let the next run of a job start after a value", "set orders.json --at 4711", move)
	set.Flags().StringVar(&f.at, "at", "", "a `VALUE` of increColumn, written like startLocation")
	cmd.AddCommand(list, set,
		onJob("show JOB", "Show where the next run of a job starts, and the history of its position", "show orders.json -p day=2026-03-01", e.showPosition),
		onJob("reset JOB", "Let the next run of a job start at startLocation, or with all rows", "reset orders.json --cluster", move))
	cmd.PersistentFlags().StringVar(&f.stateDir, "state-dir", "", "folder for the state of runs (default ~/.weft)")
	cmd.PersistentFlags().StringVar(&f.cluster, clusterFlag, "", "use the positions of weft submit, in the staging folder; --cluster=kubernetes names the cluster")
	cmd.PersistentFlags().Lookup(clusterFlag).NoOptDefVal = "true"
	return cmd
}

// backend returns whose positions the flags choose.
func (f *positionFlags) backend(cmd *cobra.Command, c *operation.Env) (operation.Backend, error) {
	switch isOn, err := strconv.ParseBool(f.cluster); {
	case f.cluster == "" || err == nil && !isOn:
		return operation.Local, nil
	case f.stateDir != "":
		return "", usage(cmd, errors.New("--cluster and --state-dir exclude each other"))
	}
	return c.Cluster(), nil
}

func (e *env) listPositions(ctx context.Context, on operation.Backend, jobs []string, table string) error {
	rows, err := position.List(ctx, e.client, on, jobs...)
	if err == nil && table != "" {
		rows = slices.DeleteFunc(rows, func(r position.Position) bool { return r.Table == "" })
		rows, err = backend.SelectTables(rows, table, func(r position.Position) string { return r.Table })
	}
	if err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(map[string]any{"positions": rows})
	}
	hasTables := slices.ContainsFunc(rows, func(r position.Position) bool { return r.Table != "" })
	var cells [][]string
	add := func(name, table string, rest ...string) {
		row := []string{name}
		if hasTables {
			row = append(row, table)
		}
		cells = append(cells, append(row, rest...))
	}
	add("JOB", "TABLE", "POSITION", "AT", "SET BY", "SOURCE", "CONDITION", "TARGET")
	ofTables, omitted := map[string]int{}, 0
	for _, r := range rows {
		if r.Table == "" {
			add(r.Job, "", r.Position, r.Location, r.Run, r.Source, r.Condition, r.Target)
		} else if ofTables[r.Job]++; ofTables[r.Job] <= shownTables || table != "" {
			add(r.Job, r.Table, r.Position, shorten(r.Location, 60), job.WithoutTableRuns(r.Run), shorten(r.Source, 60), r.Condition, r.Target)
		} else {
			omitted++
		}
	}
	if err := e.printPositions("", cells); err != nil || omitted == 0 {
		return err
	}
	return e.printText("positions", fmt.Sprintf("... and %d more of tables: --table '*' shows all\n", omitted))
}

// showPositionsOfTables shows where the next run of each table starts. It exits with the code of the first refusal.
func (e *env) showPositionsOfTables(ctx context.Context, on operation.Backend, j *jobload.Job) error {
	list, err := position.OfTables(ctx, e.client, on, j)
	if err != nil {
		return err
	}
	code := errcode.ExitOK
	var notes []tableNote
	for _, h := range list {
		if code = cmp.Or(code, h.ExitCode); h.ExitCode != errcode.ExitOK {
			notes = append(notes, tableNote{table: h.Table, label: "refused  ", text: h.Message, hint: h.Hint, hasOwnHint: true})
		}
	}
	if e.output == "json" {
		return exitWith(code, e.printJSON(map[string]any{"job": j.Name, "exit_code": code, "tables": list}))
	}
	if len(list) == 1 && len(list[0].History) > 0 {
		return e.printHistory(&list[0])
	}
	var b strings.Builder
	list = slices.DeleteFunc(list, func(h position.History) bool { return h.ExitCode != errcode.ExitOK })
	writeRows(&b, []string{"TABLE", "NEXT RUN"}, list, shownTables, func(h position.History) []string { return []string{h.Table, shorten(h.Message, 160)} }, jsonHasAll)
	writeNotes(&b, notes, shownGroups, jsonHasAll)
	return exitWith(code, e.printText("positions", b.String()))
}

// setPositionsOfTables also prints the changes that were made before an error.
func (e *env) setPositionsOfTables(ctx context.Context, on operation.Backend, j *jobload.Job, value string) error {
	changes, err := position.SetOfTables(ctx, e.client, on, j, value)
	var b strings.Builder
	place := func(location string) string { return shorten(cmp.Or(location, "its start"), 60) }
	writeRows(&b, []string{"TABLE", "POSITION", "WAS AT", "IS AT"}, changes, 0, func(p position.Change) []string {
		return []string{p.Table, p.Position, place(p.Previous), place(p.Location)}
	}, "")
	if err != nil {
		e.say(b.String())
		return err
	}
	b.WriteString("The next run reads all rows above these positions, even if the targets have them\n")
	return e.print("positions", map[string]any{"job": j.Name, "tables": changes}, b.String)
}

func (e *env) showPosition(ctx context.Context, on operation.Backend, j *jobload.Job) error {
	if j.Spec.HasTables() {
		return e.showPositionsOfTables(ctx, on, j)
	}
	start, err := position.Of(ctx, e.client, on, j)
	if err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(start)
	}
	return e.printHistory(start)
}

func (e *env) printHistory(start *position.History) error {
	cells := [][]string{{"RUN", "PLANNED", "KIND", "AFTER", "UP TO", "ROWS", "TARGET", "VARIABLES"}}
	for _, n := range start.History {
		var planned string
		if !n.Planned.IsZero() {
			planned = n.Planned.Format(time.DateTime + "Z")
		}
		var variables []string
		for _, name := range slices.Sorted(maps.Keys(n.Variables)) {
			variables = append(variables, name+"="+n.Variables[name])
		}
		cells = append(cells, []string{job.WithoutTableRuns(n.Run), planned, string(n.Kind), n.From, n.Until, fmt.Sprint(n.Rows), n.Target.Name + n.Target.Partition, strings.Join(variables, " ")})
	}
	return e.printPositions(start.Message, cells)
}

func (e *env) setPosition(ctx context.Context, on operation.Backend, j *jobload.Job, value string) error {
	if j.Spec.HasTables() {
		return e.setPositionsOfTables(ctx, on, j, value)
	}
	p, err := position.Set(ctx, e.client, on, j, value)
	if err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(p)
	}
	place := func(location string) string { return cmp.Or(location, "its start") }
	return e.printPositions(fmt.Sprintf("position %s of job %s was at %s, and is at %s now. The next run reads all rows above it, even if the target has them",
		p.Position, p.Job, place(p.Previous), place(p.Location)), nil)
}

// printPositions prints a line and a table.
func (e *env) printPositions(line string, cells [][]string) error {
	var b strings.Builder
	if line != "" {
		b.WriteString(oneLine(line) + "\n")
	}
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range cells {
		for i, cell := range row {
			row[i] = cmp.Or(oneLine(cell), "-")
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	_ = t.Flush() // into memory
	return e.printText("positions", b.String())
}
