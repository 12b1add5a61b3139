package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// positionFlags are the flags of the commands below `weft position`.
type positionFlags struct {
	jobFlags
	stateDir string
	cluster  bool
	at       string
}

func newPositionCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "position",
		Short: "Show and set where incremental jobs continue",
		Long: `An incremental job keeps a position: the newest value that it has read. weft run keeps its
positions in --state-dir, weft submit in the staging folder of the cluster (--cluster).`,
		Example: "  weft position list\n  weft position show orders.json -p day=2026-03-01\n  weft position set orders.json --at 4711 --cluster",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var f positionFlags
	list := &cobra.Command{Use: "list [JOB NAME]", Short: "List the positions of all jobs, or of one", Args: args(cobra.MaximumNArgs(1)),
		Example: "  weft position list\n  weft position list orders --cluster",
		RunE: func(cmd *cobra.Command, names []string) error {
			return e.withPositions(cmd, &f, e.site.YARN.Staging, func(root checkpoint.Root) error { return e.listPositions(cmd.Context(), root, names) })
		}}
	onJob := func(use, short, example string, do func(context.Context, increment.Options) error) *cobra.Command {
		sub := &cobra.Command{Use: use, Short: short, Example: "  weft position " + example, Args: oneArg(jobName), RunE: func(cmd *cobra.Command, list []string) error {
			if cmd.Name() == "set" && f.at == "" {
				return usage(cmd, errors.New("--at names the value after which the next run starts"))
			}
			spec, err := e.loadJob(cmd, list[0], &f.jobFlags)
			if err == nil {
				spec, err = e.resolveSecrets(cmd.Context(), spec)
			}
			if err != nil {
				return err
			}
			return e.withPositions(cmd, &f, spec.Setting.YARN.Staging, func(root checkpoint.Root) error {
				return do(cmd.Context(), increment.Options{Spec: spec, Run: "position", Registry: e.registry, Root: root, OnCluster: f.cluster, Log: e.log})
			})
		}}
		f.addFileFlags(sub)
		return sub
	}
	move := func(ctx context.Context, o increment.Options) error { return e.setPosition(ctx, o, f.at) }
	set := onJob("set JOB --at VALUE", "Let the next run of a job start after a value", "set orders.json --at 4711", move)
	set.Flags().StringVar(&f.at, "at", "", "a `VALUE` of increColumn, written like startLocation")
	cmd.AddCommand(list, set,
		onJob("show JOB", "Show where the next run of a job starts, and the history of its position", "show orders.json -p day=2026-03-01", e.showPosition),
		onJob("reset JOB", "Let the next run of a job start at startLocation, or with all rows", "reset orders.json --cluster", move))
	cmd.PersistentFlags().StringVar(&f.stateDir, "state-dir", "", "folder for the state of runs (default ~/.weft)")
	cmd.PersistentFlags().BoolVar(&f.cluster, "cluster", false, "use the positions of weft submit, in the staging folder")
	return cmd
}

// withPositions calls do with the root that the flags choose.
func (e *env) withPositions(cmd *cobra.Command, f *positionFlags, staging string, do func(checkpoint.Root) error) error {
	if !f.cluster {
		root, err := e.stateRoot(f.stateDir)
		if err != nil {
			return err
		}
		return do(root)
	}
	if f.stateDir != "" {
		return usage(cmd, errors.New("--cluster and --state-dir exclude each other"))
	}
	return e.withCluster(cmd.Context(), func(ctx context.Context, s *session) error {
		_, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, staging)
		if err != nil {
			return err
		}
		return do(root)
	})
}

// listedPosition is one line of `weft position list`.
type listedPosition struct {
	Job       string `json:"job"`
	Position  string `json:"position"`
	Location  string `json:"location"`
	Run       string `json:"run_id"`
	Source    string `json:"source"`
	Condition string `json:"condition"`
	Target    string `json:"target"`
}

func (e *env) listPositions(ctx context.Context, root checkpoint.Root, jobs []string) (err error) {
	if len(jobs) == 0 {
		if jobs, err = root.Jobs(ctx); err != nil {
			return fmt.Errorf("list positions: %w", err)
		}
	}
	rows := []listedPosition{}
	for _, name := range jobs {
		positions, err := root.AllPositions(ctx, name)
		if err != nil {
			return err
		}
		for _, p := range positions {
			s := p.Stream
			rows = append(rows, listedPosition{name, s.ID, p.Location, p.Run, s.SourceKey, s.Source.Condition, s.Target.Name + s.Target.Partition})
		}
	}
	if e.output == "json" {
		return e.printJSON(map[string]any{"positions": rows})
	}
	cells := [][]string{{"JOB", "POSITION", "AT", "SET BY", "SOURCE", "CONDITION", "TARGET"}}
	for _, r := range rows {
		cells = append(cells, []string{r.Job, r.Position, r.Location, r.Run, r.Source, r.Condition, r.Target})
	}
	return e.printPositions("", cells)
}

func (e *env) showPosition(ctx context.Context, o increment.Options) error {
	start, err := increment.FindStart(ctx, o)
	if err != nil || start == nil || start.Stream == nil {
		return cmp.Or(err, increment.ErrNotIncremental)
	}
	if e.output == "json" {
		return e.printJSON(map[string]any{"job": o.Spec.Name, "position": start.Stream.ID, "location": start.Location, "message": start.Why,
			"history": append([]job.Increment{}, start.History...)})
	}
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
		cells = append(cells, []string{n.Run, planned, string(n.Kind), n.From, n.Until, fmt.Sprint(n.Rows), n.Target.Name + n.Target.Partition, strings.Join(variables, " ")})
	}
	return e.printPositions(start.Why, cells)
}

func (e *env) setPosition(ctx context.Context, o increment.Options, value string) error {
	was, p, err := increment.SetPosition(ctx, o, value)
	if plugins.ReasonOf(err) == plugins.ReasonConfig {
		return errcode.New(errcode.Usage, "set the position of job "+o.Spec.Name, err)
	}
	if err != nil {
		return err
	}
	if e.output == "json" {
		return e.printJSON(map[string]any{"job": o.Spec.Name, "position": p.Stream.ID, "location": p.Location, "previous_location": was})
	}
	place := func(location string) string { return cmp.Or(location, "its start") }
	return e.printPositions(fmt.Sprintf("position %s of job %s was at %s, and is at %s now. The next run reads all rows above it, even if the target has them",
		p.Stream.ID, o.Spec.Name, place(was), place(p.Location)), nil)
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
	if _, err := io.WriteString(e.mask.Writer(e.stdout), b.String()); err != nil {
		return fmt.Errorf("print positions: %w", err)
	}
	return nil
}
