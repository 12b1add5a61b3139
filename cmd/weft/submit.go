package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/job"
)

// submitFlags are those of `weft submit` alone.
type submitFlags struct {
	jobFlags
	runIDFlags
	submittingFlags
	giveUp string
}

func newSubmitCommand(e *env) *cobra.Command {
	var f submitFlags
	cmd := &cobra.Command{
		Use:   "submit JOB",
		Short: "Run a job on YARN and wait for its end",
		Long: `Checks a job, uploads what its containers need, submits it to YARN and waits for its
end. The exit code is that of the run. With --detach it returns as soon as YARN has
accepted the application, and prints the application id alone on standard output.

With --run-id a scheduler can repeat the same command: it waits for the run if it is
active, continues it if it failed, and prints its result if it succeeded. --again KEY
runs it once more if it succeeded under another KEY; --accept-changed takes a job that
has changed since.

Ctrl-C and SIGTERM kill the application and wait for its end. A second signal ends
weft at once.`,
		Example: `  weft submit orders.json -p bizdate=20260301
  weft submit orders.json --run-id orders-2026-03-01 --detach`,
		GroupID: groupRun,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.runIDFlags.check(cmd); err != nil {
				return err
			}
			spec, err := e.loadJob(cmd, list[0], &f.jobFlags)
			if err != nil {
				return err
			}
			if err := f.followFlags.check(); err != nil {
				return err
			}
			return e.submit(cmd.Context(), spec, &f)
		},
	}
	f.jobFlags.add(cmd)
	f.runIDFlags.add(cmd)
	f.submittingFlags.add(cmd)
	addGiveUp(cmd, &f.giveUp)
	return cmd
}

// submit brings a run onto the cluster, or finds it there, and follows it.
func (e *env) submit(ctx context.Context, spec *job.Spec, f *submitFlags) error {
	return e.withCluster(ctx, func(ctx context.Context, s *session) error {
		sub := &submission{session: s, flags: &f.submittingFlags, idFlags: f.runIDFlags, spec: spec, run: job.ID(f.runID)}
		if f.runID == "" {
			sub.run = job.NewRunID(spec.Name, time.Now())
		}
		var err error
		if sub.open, err = e.resolve(ctx, spec); err != nil {
			return err
		}
		if err := e.giveUp(ctx, sub.open, f.giveUp); err != nil {
			return err
		}
		return sub.start(ctx)
	})
}

func (s *submission) start(ctx context.Context) error {
	if err := s.findFolder(ctx, s.spec.Setting.YARN.Staging); err != nil {
		return err
	}
	if s.idFlags.runID != "" {
		handled, err := s.useExisting(ctx)
		if handled || err != nil {
			return err
		}
	}
	return s.submitRun(ctx)
}
