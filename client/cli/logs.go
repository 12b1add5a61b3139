package cli

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/runlog"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func newLogsCommand(e *env) *cobra.Command {
	var o runlog.Options
	where := findFlags{FindOptions: runhandle.FindOptions{OrJob: true, ClusterFirst: true}}
	cmd := &cobra.Command{
		Use:   "logs RUN|APPLICATION|JOB",
		Short: "Print the logs of a run's containers",
		Long: `Prints the logs of a run's containers: of an active run from the NodeManagers, of one
that has ended from YARN's log aggregation. Aggregation takes a moment after the end;
--wait limits how long weft waits for it. On Kubernetes the logs come from the pods, and
from the run folder once these are gone. A local run has one log, in its folder. The name
of a job stands for its newest run.

--failed prints only logs with an error, and of these only the end. Secrets of the run
are masked if you may read its run folder.`,
		Example: "  weft logs orders-2026-03-01 --failed\n  weft logs application_1741000000000_0042 --grep 'split 7'",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if e.output == "json" {
				return errcode.New(errcode.Usage, "-o json", errors.New("logs are text"))
			}
			if o.Wait < 0 {
				return errcode.New(errcode.Usage, "--wait "+o.Wait.String(), errors.New("want a duration of 0 or more"))
			}
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			return runlog.Write(cmd.Context(), run, controlEscaper{w: e.rows, tabs: true}, o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.Container, "container", "", "only this container")
	flags.BoolVar(&o.Failed, "failed", false, "only logs with an error, and of these the end")
	flags.StringVar(&o.Grep, "grep", "", "only lines that contain this text")
	flags.BoolVar(&o.All, "all", false, "also print the files that YARN puts beside the logs")
	flags.DurationVar(&o.Wait, "wait", 30*time.Second, "how long to wait for log aggregation")
	where.add(cmd)
	addTableFlag(cmd, &where.table)
	return cmd
}
