package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
)

// checkGrace is how long kill waits for a run that is unknown, but may just be being submitted.
const checkGrace = 5 * time.Second

func newKillCommand(e *env) *cobra.Command {
	var reason string
	where := findFlags{FindOptions: runhandle.FindOptions{ClusterFirst: true, OrJob: true, ActiveFirst: true, Wait: checkGrace}}
	cmd := &cobra.Command{
		Use:   "kill RUN|APPLICATION|JOB",
		Short: "Kill a run and wait for its end",
		Long: `Kills a run and waits for its end. On the cluster it kills the application, or the
submission if that is still under way. It asks the process of a local run to end it.
The exit code is 7 if the run was killed, and 0 if it had succeeded before.
The name of a job stands for its active run.

A killed run does not commit, unless its commit had begun. Rows that it has written directly
into a table or an index stay there. weft resume RUN continues after the accepted rows.`,
		Example: `  weft kill orders-2026-03-01
  weft kill application_1741000000000_0042 --reason 'wrong day'
  weft kill shop-to-postgresql`,
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			run, err := e.find(cmd, list[0], &where)
			if err != nil {
				return err
			}
			result, err := run.Kill(cmd.Context(), reason)
			if err != nil {
				return err
			}
			return e.reportEnd(cmd.Context(), run, result, false)
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason to show on the cluster and in the result of the run")
	where.add(cmd)
	return cmd
}
