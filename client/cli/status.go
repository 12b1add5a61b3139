package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func newStatusCommand(e *env) *cobra.Command {
	var watched bool
	var progress string
	where := findFlags{FindOptions: runhandle.FindOptions{ClusterFirst: true, OrJob: true}}
	cmd := &cobra.Command{
		Use:   "status RUN|APPLICATION|JOB",
		Short: "Show the progress or the result of a run",
		Long: `Shows the progress of an active run, on the cluster or on this machine; the exit code
is 0. For a run that has ended it prints the same result as weft submit or weft run,
with the same exit code. The name of a job stands for its newest run.

With --watch it shows progress until the run has ended. Ctrl-C ends only the display,
not the run.

With --table it shows some tables of a run with many tables, also while that is active.
The exit code is then that of the first of them that has failed.`,
		Example: `  weft status orders-2026-03-01
  weft status application_1741000000000_0042 --watch -o json
  weft status shop-to-postgresql --table orders`,
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := checkProgressMode(progress); err != nil {
				return err
			}
			_, _, isTable := job.CutTableRun(list[0])
			if isTable = isTable || where.table != ""; isTable && watched {
				return usage(cmd, errors.New("--watch shows the whole run, and no single table"))
			}
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			if isTable {
				return e.showTables(cmd.Context(), run)
			}
			if watched {
				result, err := e.wait(cmd.Context(), run, progress, false)
				if err != nil {
					return err
				}
				return e.reportEnd(cmd.Context(), run, result, false)
			}
			status, err := run.Status(cmd.Context())
			if err != nil {
				return err
			}
			if status.Result != nil {
				return e.reportEnd(cmd.Context(), run, status.Result, false)
			}
			return e.print("status", status, func() string { return statusText(status) })
		},
	}
	cmd.Flags().BoolVarP(&watched, "watch", "w", false, "show progress until the run has ended")
	cmd.Flags().StringVar(&progress, "progress", "auto", "with --watch: progress on standard error: auto, json or none")
	where.add(cmd)
	addTableFlag(cmd, &where.table)
	return cmd
}

// maxStatusSplits is how many splits the text of a status shows.
const maxStatusSplits = 20

func statusText(l *backend.Status) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", l.RunID)
	if l.Source == backend.SourceMaster {
		fmt.Fprintf(&b, "%s\n", progressLine(l.Snapshot))
	} else {
		fmt.Fprintf(&b, "%s%s\n", l.State, percentOf(l.Percent))
	}
	if !isFollowing(l.Snapshot) {
		writeLastRound(&b, l.Rounds, len("application "))
	} else {
		writeAudit(&b, &l.Stream.Log, len("application "))
	}
	if l.Beginning != "" {
		fmt.Fprintf(&b, "began       %s\n", l.Beginning)
	}
	place, reporter := "queue", "yarn says"
	if backend.ClusterOf(l.ApplicationID) == backend.Kubernetes {
		place, reporter = "namespace", "waiting"
	}
	if l.ApplicationID != "" {
		fmt.Fprintf(&b, "application %s of %s in %s %s, %d containers\n", l.ApplicationID, l.User, place, l.Queue, l.Containers)
	}
	if l.Diagnostics != "" {
		fmt.Fprintf(&b, "%-11s %s\n", reporter, strings.TrimSpace(l.Diagnostics))
	}
	if l.TrackingURL != "" {
		fmt.Fprintf(&b, "page        %s\n", l.TrackingURL)
	}
	if l.PageCommand != "" {
		fmt.Fprintf(&b, "page        http://localhost:8080 after %s\n", l.PageCommand)
	}
	splitTable(&b, l.Detail, l.Splits-l.SplitsDone)
	if l.Stream != nil {
		b.WriteByte('\n')
		writeStreamTables(&b, l.Stream)
	}
	if l.Tables != nil && len(l.Tables.Active) > 0 {
		b.WriteByte('\n')
		writeActiveTables(&b, l.Tables, shownTables)
	}
	if l.Tables != nil && l.Tables.Failed > 0 {
		fmt.Fprintf(&b, "weft status %s --table '*' shows why tables have failed\n", l.RunID)
	}
	writeLacks(&b, "lacks", l.Lacks)
	return b.String()
}

// percentOf is " 42.3%", or nothing when it is not known.
func percentOf(percent float64) string {
	if percent < 0 {
		return ""
	}
	return fmt.Sprintf(" %.1f%%", percent)
}

// splitTable shows the splits that are not done: the failing ones first, then
// the running ones. A large run lists only some of its unfinished splits.
func splitTable(b *strings.Builder, listed []tracker.Split, unfinished int) {
	open := slices.DeleteFunc(slices.Clone(listed), func(s tracker.Split) bool { return s.State == "done" })
	slices.SortStableFunc(open, func(x, y tracker.Split) int {
		if x.Failures != y.Failures {
			return y.Failures - x.Failures
		}
		return rank(x.State) - rank(y.State)
	})
	if len(open) == 0 {
		return
	}
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nSPLIT\tSTATE\tATTEMPT\tROWS\tFAILURES\tCONTAINER\tLAST ERROR")
	shown := open[:min(len(open), maxStatusSplits)]
	for _, s := range shown {
		fmt.Fprintf(w, "%d\t%s\t%d\t%d\t%d\t%s\t%s\n", s.ID, s.State, s.Attempt, s.RowsRead, s.Failures, s.Container, firstLine(s.Cause))
	}
	_ = w.Flush() // into memory
	if more := unfinished - len(shown); more > 0 {
		fmt.Fprintf(b, "... and %d more unfinished splits\n", more)
	}
}

func rank(state string) int {
	if state == "running" {
		return 0
	}
	return 1
}
