package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// runFlags are the flags of `weft run` and `weft submit`.
type runFlags struct {
	job    jobFlags
	start  startFlags
	follow followFlags
	// missingSQL is the file for what the target lacks. weft submit has no such flag.
	missingSQL string
	// runsOnce says that a run which has succeeded is not repeated for --again.
	runsOnce bool
}

func newRunCommand(e *env) *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run JOB",
		Short: "Run a job in this process, without a cluster",
		Long: `Runs the whole job in this process. Planning, journal and commit are those of a run
on a cluster. The state of runs is kept in ~/.weft (--state-dir).

With --run-id, a run that failed or was interrupted continues where it stopped. If
it had succeeded, its result is printed again, unless --again KEY has a new KEY.
--accept-changed takes a job that has changed since.`,
		Example: `  weft run quickstart
  weft run orders.json --run-id orders-2026-03-01
  weft run orders.json -p bizdate=20260301`,
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			return e.start(cmd, list[0], &f)
		},
	}
	f.job.add(cmd)
	f.job.addDecisionFlags(cmd)
	f.start.add(cmd)
	f.follow.add(cmd)
	addMissingSQLFlag(cmd, &f.missingSQL)
	cmd.Flags().String("state-dir", "", "folder for the state of runs, also on an object store (default ~/.weft)")
	cmd.Flags().BoolVar(&f.start.NoCheck, "no-check", false, "skip the check of source and target, and its warnings")
	return e.withScheduled(cmd, &f)
}

// start starts the job in a file, and follows its run.
func (e *env) start(cmd *cobra.Command, path string, f *runFlags) error {
	if err := f.start.check(cmd); err != nil {
		return err
	}
	j, err := e.loadJob(cmd, path, &f.job)
	if err != nil {
		return e.notifyFailure(cmd, path, f, err)
	}
	if err := f.follow.check(); err != nil {
		return err
	}
	options := start.Options(f.start)
	options.FailOnEmpty = f.follow.failOnEmpty
	if f.runsOnce {
		options.Again = ""
	}
	run, err := start.Job(cmd.Context(), e.client, j, options)
	if err != nil {
		return err
	}
	if f.missingSQL != "" {
		e.lacksChanged = func() { e.saveMissingSQL(cmd.Context(), j, f.missingSQL) }
	}
	return e.follow(cmd.Context(), run, &f.follow)
}

// follow waits for the end of a run that this command has started, unless it is detached, and gives its
// exit code. If ctx ends, it kills the run and waits for that.
func (e *env) follow(ctx context.Context, run *runhandle.Run, f *followFlags) error {
	if run.Backend == operation.Local {
		container.CollectLessOften() // the process is this run's alone
	}
	if run.ApplicationID != "" {
		e.say("Submitted application " + run.ApplicationID + "\n")
	}
	if f.detach && ctx.Err() == nil && !run.Ended {
		return e.printDetached(run)
	}
	result, err := e.wait(ctx, run, f.progress, true)
	if err != nil {
		return err
	}
	if err := e.endPipes(ctx, result); err != nil {
		return err
	}
	if e.lacksChanged != nil && result.State == job.StateSucceeded {
		e.lacksChanged()
	}
	return e.reportEnd(ctx, run, result, f.failOnEmpty)
}
