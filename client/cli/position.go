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

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// positionFlags are the flags of the commands below `weft position`.
type positionFlags struct {
	stateDir string
	cluster  string
	at       string
	table    string
}

func newPositionCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "position",
		Short: "Show and set where incremental jobs continue",
		Long: `An incremental job keeps a position: the newest value that it has read. The ledger of the
target has it, so these commands work on any machine. Name the job by its file, or by
SOURCE and TARGET with the flags of weft copy. If a target has no ledger, weft run keeps its
positions in --state-dir, and weft submit in the staging folder of the cluster (--cluster).

In a job with many tables each table has its own position. set and reset then need --table.`,
		Example: "  weft position list\n  weft position show orders.json -p day=2026-03-01\n  weft position set orders.json --at 4711 --cluster",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var f positionFlags
	var ofList copyFlags
	list := &cobra.Command{Use: "list [JOB NAME | SOURCE TARGET]", Short: "List the positions that this machine knows, or those of a target",
		Args:    args(cobra.MaximumNArgs(2)),
		Example: "  weft position list\n  weft position list orders --cluster\n  weft position list shop/events dwh/event_archive",
		RunE: func(cmd *cobra.Command, names []string) error {
			on, err := f.backend(cmd, e.client)
			if err != nil {
				return err
			}
			var rows []position.Position
			if len(names) == 2 {
				rows, err = e.positionsOfTarget(cmd, &ofList, names, f.table)
			} else {
				rows, err = position.List(cmd.Context(), e.client, on, names...)
			}
			if err != nil {
				return err
			}
			return e.listPositions(rows, pick.If(len(names) == 2, "", f.table))
		}}
	addTableFlag(list, &f.table)
	ofList.addCopyFlagsTo(list)
	onJob := func(use, short, example string, do func(context.Context, operation.Backend, *jobload.Job) error) *cobra.Command {
		var ofJob copyFlags
		sub := &cobra.Command{Use: use, Short: short, Example: "  weft position " + example, RunE: func(cmd *cobra.Command, list []string) error {
			if cmd.Name() == "set" && f.at == "" {
				return usage(cmd, errors.New("--at names the value after which the next run starts"))
			}
			on, err := f.backend(cmd, e.client)
			if err == nil && len(list) == 2 && ofJob.Incremental == "" {
				err = e.takeOnlyPosition(cmd, &ofJob, list, f.table)
			}
			if err != nil {
				return err
			}
			j, err := e.loadJobOrCopy(cmd, &ofJob, list, f.table)
			if err != nil {
				return err
			}
			return do(cmd.Context(), on, j)
		}}
		sub.Args = func(cmd *cobra.Command, list []string) error {
			if len(list) == 2 {
				return nil
			}
			return oneArg(jobName)(cmd, list)
		}
		ofJob.job.addFileFlags(sub)
		addTableFlag(sub, &f.table)
		ofJob.addCopyFlagsTo(sub)
		return sub
	}
	move := func(ctx context.Context, on operation.Backend, j *jobload.Job) error {
		return e.setPosition(ctx, on, j, f.at)
	}
	set := onJob("set {JOB | SOURCE TARGET} --at VALUE", "Let the next run of a job start after a value", "set orders.json --at 4711", move)
	set.Flags().StringVar(&f.at, "at", "", "a `VALUE` of increColumn, written like startLocation")
	cmd.AddCommand(list, set,
		onJob("show {JOB | SOURCE TARGET}", "Show where the next run of a job starts, and the history of its position", "show orders.json -p day=2026-03-01", e.showPosition),
		onJob("reset {JOB | SOURCE TARGET}", "Let the next run of a job start at startLocation, or with all rows", "reset orders.json --cluster", move))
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

func (e *env) positionsOfTarget(cmd *cobra.Command, f *copyFlags, locations []string, table string) ([]position.Position, error) {
	j, err := e.loadJobOrCopy(cmd, f, locations, table)
	if err != nil {
		return nil, err
	}
	return position.ListOfTarget(cmd.Context(), e.client, j)
}

// takeOnlyPosition completes the flags of a copy whose target has just one position, unless that has a condition.
func (e *env) takeOnlyPosition(cmd *cobra.Command, f *copyFlags, locations []string, table string) error {
	rows, err := e.positionsOfTarget(cmd, f, locations, table)
	if err != nil {
		return err
	}
	if len(rows) != 1 || rows[0].Condition != "" {
		return apierror.Usage("find the position", "add the flags of the weft copy, such as --incremental and --where. weft position list SOURCE TARGET shows the positions",
			"the locations do not tell the job, and the ledger of the target has %s", phrase.Plural(len(rows), "position"))
	}
	err = errors.Join(cmd.Flags().Set("incremental", rows[0].Column), cmd.Flags().Set("name", rows[0].Job))
	if rows[0].IsNamed && err == nil {
		err = cmd.Flags().Set("reader", "positionName="+rows[0].Position)
	}
	return err
}

func (e *env) listPositions(rows []position.Position, table string) (err error) {
	if table != "" {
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
