package cli

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/job"
)

// runFlags are the flags of `weft run`.
type runFlags struct {
	jobFlags
	runIDFlags
	followFlags
	stateDir string
	giveUp   string
	noCheck  bool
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
		Example: "  weft run quickstart\n  weft run orders.json --run-id orders-2026-03-01",
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.runIDFlags.check(cmd); err != nil {
				return err
			}
			spec, err := e.loadJob(cmd, list[0], &f.jobFlags)
			if err != nil {
				return err
			}
			return e.run(cmd.Context(), spec, &f)
		},
	}
	f.jobFlags.add(cmd)
	f.runIDFlags.add(cmd)
	f.followFlags.add(cmd)
	cmd.Flags().StringVar(&f.stateDir, "state-dir", "", "folder for the state of runs (default ~/.weft)")
	cmd.Flags().BoolVar(&f.noCheck, "no-check", false, "skip the check of source and target, and its warnings")
	addGiveUp(cmd, &f.giveUp)
	return cmd
}

// run runs a job in this process and tells how it ended.
func (e *env) run(ctx context.Context, spec *job.Spec, f *runFlags) error {
	if err := f.followFlags.check(); err != nil {
		return err
	}
	root, err := e.stateRoot(f.stateDir)
	if err != nil {
		return err
	}
	here := &localRun{env: e, root: root, id: job.ID(f.runID), follow: f.followFlags, noCheck: f.noCheck}
	if f.runID == "" {
		here.id = job.NewRunID(spec.Name, time.Now())
	}
	if here.spec, err = e.resolveSecrets(ctx, spec); err != nil {
		return err
	}
	if err := e.giveUp(ctx, here.spec, f.giveUp); err != nil {
		return err
	}
	return here.start(ctx, &f.runIDFlags)
}

// start starts a new run, or continues the existing run with this id.
func (l *localRun) start(ctx context.Context, f *runIDFlags) error {
	if err := l.folder().CheckFormat(ctx); err != nil {
		return err
	}
	fresh, err := createRunFolder(ctx, l.folder(), l.id, l.spec)
	if err != nil {
		return err
	}
	var renewed job.Changes
	if !fresh {
		if renewed, err = l.useExisting(ctx, f); err != nil {
			return err
		}
	}
	if err := l.change(ctx, renewed, f.again); err != nil {
		return err
	}
	return l.resume(ctx, fresh)
}
