package cli

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// listFlags are the flags of `weft list`.
type listFlags struct {
	all            bool
	states         []string
	user, stateDir string
}

func newListCommand(e *env) *cobra.Command {
	var f listFlags
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the runs of the cluster and of this machine",
		Long: `Lists the active runs of all users on the cluster, and your local ones, the newest first.
With --all it also lists those that have ended, as long as the cluster remembers them or
you have their run folder. On Kubernetes it lists one namespace, which QUEUE shows.`,
		Example: `  weft list --all --user etl
  weft list --state FAILED,KILLED -o json
  weft list --cluster kubernetes`,
		GroupID: groupRun,
		Args:    args(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			o := runhandle.ListOptions{States: f.wanted(), User: f.user}
			if f.stateDir != "" {
				o.Backend = operation.Local
			}
			rows, err := runhandle.List(cmd.Context(), e.client, o)
			if err != nil {
				return err
			}
			if len(rows) == 0 && o.States == nil && e.output == "text" {
				defer e.say("no run is active; weft list --all also shows those that have ended\n")
			}
			return e.print("list", map[string]any{"runs": rows}, func() string { return listText(rows) })
		},
	}
	flags := cmd.Flags()
	flags.BoolVarP(&f.all, "all", "a", false, "also list runs that have ended")
	flags.StringSliceVar(&f.states, "state", nil, "only these: ACCEPTED, RUNNING, SUCCEEDED, FAILED, KILLED")
	flags.StringVar(&f.user, "user", "", "only the runs of this user")
	flags.StringVar(&f.stateDir, "state-dir", "", "only the local runs in this state folder")
	addClusterFlag(cmd)
	return cmd
}

// wanted returns the states to list; nil for those of active runs.
func (f *listFlags) wanted() (states []job.State) {
	if len(f.states) == 0 && f.all {
		return []job.State{job.StateAccepted, job.StateRunning, job.StateSucceeded, job.StateFailed, job.StateKilled}
	}
	for _, word := range f.states {
		states = append(states, job.State(strings.ToUpper(strings.TrimSpace(word))))
	}
	return states
}

func listText(rows []backend.Summary) string {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "RUN\tJOB\tSTATE\tPROGRESS\tSTARTED\tELAPSED\tQUEUE\tUSER\tAPPLICATION")
	for _, r := range rows {
		percent := "-"
		if r.Percent >= 0 {
			percent = fmt.Sprintf("%.0f%%", r.Percent)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", r.RunID, oneLine(r.Job), r.State, percent,
			r.Started.Format("2006-01-02 15:04:05Z"), time.Duration(r.ElapsedSeconds)*time.Second, dashIfEmpty(r.Queue), r.User, cmp.Or(r.ApplicationID, r.Backend))
	}
	_ = t.Flush() // into memory
	return b.String()
}
