package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// resumeFlags are the flags of `weft resume`.
type resumeFlags struct {
	submittingFlags
	errorLimit  string
	memoryMiB   int
	consistency string
	fromScratch bool
	deleted     bool
	staging     string
	stateDir    string
}

func newResumeCommand(e *env) *cobra.Command {
	var f resumeFlags
	cmd := &cobra.Command{
		Use:   "resume RUN",
		Short: "Continue a run that failed or was killed",
		Long: `Continues a run where it stopped. Rows that were accepted are not moved again. No job
file is needed: the run folder holds the job. A run of weft run continues in this
process, a run of weft submit in a new application. If the run is active, weft waits
for it; if it has succeeded, its result is printed. If a password has changed, use
weft submit JOB --run-id RUN, which takes the new one.

With --from-scratch the run starts again from the beginning, under the same id. weft
removes what this run has written to its target, and nothing else.`,
		Example: "  weft resume orders-2026-03-01\n  weft resume orders-2026-03-01 --error-limit 500",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.followFlags.check(); err != nil {
				return err
			}
			changes, err := f.changes(cmd)
			if err != nil {
				return err
			}
			return e.resume(cmd.Context(), list[0], changes, &f)
		},
	}
	flags := cmd.Flags()
	f.submittingFlags.add(cmd)
	flags.StringVar(&f.errorLimit, "error-limit", "", "new error limit for the whole run: N rows, or N% of the rows read")
	flags.IntVar(&f.memoryMiB, "memory", 0, "new size of each container in MiB")
	flags.StringVar(&f.consistency, "consistency", "", "consistency for the rest of the source: snapshot, split or none")
	flags.BoolVar(&f.fromScratch, "from-scratch", false, "remove what the run has written and start again from the beginning")
	flags.BoolVar(&f.deleted, "accept-deleted", false, "continue although rows of the run were deleted from its target")
	flags.StringVar(&f.staging, "staging", "", "staging folder of the run (default: the site's yarn.staging)")
	flags.StringVar(&f.stateDir, "state-dir", "", "state folder of weft run (default ~/.weft)")
	return cmd
}

// changes reads the flags that change settings of the run.
func (f *resumeFlags) changes(cmd *cobra.Command) (c job.Changes, err error) {
	if f.memoryMiB < 0 || f.memoryMiB == 0 && cmd.Flags().Changed("memory") {
		return c, usage(cmd, fmt.Errorf("--memory %d: want MiB", f.memoryMiB))
	}
	c.ContainerMemoryMiB = f.memoryMiB
	switch c.Consistency = plugins.Consistency(f.consistency); c.Consistency {
	case "", plugins.ConsistencySnapshot, plugins.ConsistencySplit, plugins.ConsistencyNone:
	default:
		return c, usage(cmd, fmt.Errorf("--consistency %s: want snapshot, split or none", f.consistency))
	}
	if !cmd.Flags().Changed("error-limit") {
		return c, nil
	}
	if text, percent := strings.CutSuffix(f.errorLimit, "%"); percent {
		share, err := strconv.ParseFloat(text, 64)
		if err != nil || !(share >= 0 && share <= 100) {
			return c, usage(cmd, fmt.Errorf("--error-limit %s: want 0%% to 100%%", f.errorLimit))
		}
		c.Percentage = &share
		return c, nil
	}
	rows, err := strconv.ParseInt(f.errorLimit, 10, 64)
	if err != nil || rows < 0 {
		return c, usage(cmd, fmt.Errorf("--error-limit %s: want a number of rows, or N%%", f.errorLimit))
	}
	c.Record = &rows
	return c, nil
}

// resume finds the run on this machine or on the cluster, and continues it there.
func (e *env) resume(ctx context.Context, word string, changes job.Changes, f *resumeFlags) error {
	if f.staging != "" && f.stateDir != "" {
		return errcode.New(errcode.Usage, "resume "+word, errors.New("--staging and --state-dir exclude each other"))
	}
	root, err := e.stateRoot(f.stateDir)
	if err != nil {
		return err
	}
	here, err := hasRun(ctx, root, word)
	if err != nil {
		return err
	}
	switch {
	case f.stateDir != "" && !here:
		return unknownRunError(word, fmt.Errorf("there is no run folder %s", root.Run(word).Dir), "")
	case f.staging != "" || !here:
		return e.withCluster(ctx, func(ctx context.Context, s *session) error { return s.resume(ctx, word, changes, f) })
	case f.stateDir == "":
		if err := e.refuseAmbiguousRun(ctx, word); err != nil {
			return err
		}
	}
	return e.resumeLocal(ctx, root, word, changes, f)
}

// ambiguityTimeout limits how long a local run waits for a cluster that is down.
const ambiguityTimeout = 15 * time.Second

// refuseAmbiguousRun refuses a run id of this machine that the cluster knows too.
func (e *env) refuseAmbiguousRun(ctx context.Context, word string) error {
	if !e.files.Configured() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ambiguityTimeout)
	defer cancel()
	there := false
	err := e.withCluster(ctx, func(ctx context.Context, s *session) error {
		_, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, e.site.YARN.Staging)
		if err == nil {
			there, err = hasRun(ctx, root, word)
		}
		return err
	})
	switch {
	case there && err == nil:
		problem := errcode.New(errcode.Usage, "run "+word, errors.New("this machine and the cluster both have a run with this id"))
		problem.Hint = "--state-dir ~/.weft selects the local run, --staging " + e.site.YARN.Staging + " that of the cluster"
		return problem
	case err != nil:
		e.log.Warn("weft could not ask the cluster whether it has a run with this id too", "run", word, "err", err)
	}
	return nil
}

// resumeLocal continues with a run of weft run.
func (e *env) resumeLocal(ctx context.Context, root checkpoint.Root, word string, changes job.Changes, f *resumeFlags) error {
	if changes.ContainerMemoryMiB > 0 || f.detach {
		return errcode.New(errcode.Usage, "resume "+word,
			errors.New("it is a local run, of weft run: --memory and --detach have no effect"))
	}
	l := &localRun{env: e, root: root, id: job.ID(word), follow: f.followFlags, noCheck: f.noCheck}
	var err error
	if l.spec, err = e.storedSpec(ctx, l.folder(), l.id); err != nil {
		return err
	}
	if f.fromScratch {
		if _, err := e.startFromScratch(ctx, l.folder(), l.id, l.spec, "--from-scratch"); err != nil {
			return err
		}
	}
	if f.deleted {
		if err := e.acceptDeleted(ctx, l.spec, l.id); err != nil {
			return err
		}
	}
	if err := l.change(ctx, changes, ""); err != nil {
		return err
	}
	return l.resume(ctx, false)
}

// resume continues with a run of the cluster, in a new application.
func (s *session) resume(ctx context.Context, word string, changes job.Changes, f *resumeFlags) error {
	run := word
	if report, err := s.byApplication(ctx, word); err != nil {
		return err
	} else if report != "" {
		run = report
	}
	sub := &submission{session: s, flags: &f.submittingFlags, run: job.ID(run), changes: changes, resumed: true}
	location := s.env.site.YARN.Staging
	if f.staging != "" {
		location = f.staging
	}
	if err := sub.findFolder(ctx, location); err != nil {
		return err
	}
	var err error
	if sub.open, err = s.env.storedSpec(ctx, sub.folder, sub.run); errors.Is(err, fs.ErrNotExist) {
		return unknownRunError(word, fmt.Errorf("there is no run folder %s", sub.folder.Dir),
			"weft list --all shows the runs that YARN knows; --staging DIR names another staging folder")
	} else if err != nil {
		return err
	}
	sub.spec = sub.open
	if f.deleted {
		if err := s.env.acceptDeleted(ctx, sub.open, sub.run); err != nil {
			return err
		}
	}
	return sub.resume(ctx, f.fromScratch)
}

// resume attaches to the run, prints its result, or submits it again.
func (s *submission) resume(ctx context.Context, fromScratch bool) error {
	live, err := s.applicationOf(ctx, s.run, rm.LiveStates())
	if err != nil {
		return err
	}
	if live != nil && (fromScratch || !s.changes.IsZero()) {
		problem := errcode.New(errcode.Running, "run "+s.run, fmt.Errorf("it is active, as %s, and cannot be changed", live.ID))
		problem.Hint = "weft kill " + s.run + " first, or resume it without these flags"
		return problem
	}
	if fromScratch {
		if _, err := s.env.startFromScratch(ctx, s.folder, s.run, s.open, "--from-scratch"); err != nil {
			return err
		}
		return s.submitRun(ctx)
	}
	if handled, err := s.followOrReport(ctx); handled || err != nil {
		return err
	}
	return s.submitRun(ctx)
}

// acceptDeleted notes in the target that missing rows of a run were deleted on purpose.
func (e *env) acceptDeleted(ctx context.Context, open *job.Spec, run string) error {
	return e.withTarget(ctx, open, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		if unfinished, ok := plugins.As[plugins.RunTracker](writer); ok {
			return unfinished.AcceptDeleted(ctx)
		}
		return errcode.New(errcode.Usage, "--accept-deleted", fmt.Errorf("a target of %s needs all that the run has accepted", open.Writer.Plugin))
	})
}

// followOrReport follows the run's active application, or prints its successful result. handled
// reports whether it did either.
func (s *submission) followOrReport(ctx context.Context) (handled bool, err error) {
	live, err := s.applicationOf(ctx, s.run, rm.LiveStates())
	if err != nil {
		return false, err
	}
	if live != nil {
		return true, s.attached(ctx, live)
	}
	return s.reportSuccess(ctx)
}
