package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
)

func newSubmitCommand(e *env) *cobra.Command {
	var f runFlags
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "submit JOB",
		Short: "Run a job on YARN or Kubernetes and wait for its end",
		Long: `Checks a job, uploads what its containers need, submits it to the cluster and waits for
its end. The exit code is that of the run. With --detach it returns as soon as the cluster
has accepted the application, and prints the application id alone on standard output.
On Kubernetes the application is a Job, and its id is the name of that Job.

With --run-id a scheduler can repeat the same command: it waits for the run if it is
active, continues it if it failed, and prints its result if it succeeded. --again KEY
runs it once more if it succeeded under another KEY; --accept-changed takes a job that
has changed since.

Ctrl-C and SIGTERM kill the application and wait for its end. A second signal ends
weft at once.`,
		Example: `  weft submit orders.json -p bizdate=20260301
  weft submit orders.json --run-id orders-2026-03-01 --detach
  weft submit orders.json --cluster kubernetes --dry-run`,
		GroupID: groupRun,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if dryRun {
				return e.printDryRun(cmd, list[0], &f)
			}
			f.start.Backend = e.client.Cluster()
			return e.start(cmd, list[0], &f)
		},
	}
	f.job.add(cmd)
	f.job.addDecisionFlags(cmd)
	f.start.add(cmd)
	f.follow.addSubmitting(cmd, &f.start.NoCheck)
	addClusterFlag(cmd)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "print the objects for Kubernetes, without secrets, and submit nothing")
	return e.withScheduled(cmd, &f)
}

// printDetached prints the application's id as the only line on standard output.
func (e *env) printDetached(run *runhandle.Run) error {
	object := map[string]any{"run_id": run.ID, "application_id": run.ApplicationID, "tracking_url": run.TrackingURL}
	if warnings := e.warnings.List(); len(warnings) > 0 {
		object["warnings"] = warnings
	}
	if e.output != "text" {
		return e.printObject(object)
	}
	if _, err := fmt.Fprintln(e.stdout, run.ApplicationID); err != nil { // not masked: a password may be digits
		return fmt.Errorf("print application id: %w", err)
	}
	return nil
}
