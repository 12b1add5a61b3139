package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/checkpoint"
	"github.com/weft-hadoop/weft/internal/errcode"
	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// resumeFlags are those of `weft resume` alone.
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
		Args:    one(runName),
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
	case f.stateDir == "" && e.files.Configured():
		if err := e.refuseAmbiguousRun(ctx, word); err != nil {
			return err
		}
	}
	return e.resumeHere(ctx, root, word, changes, f)
}

// refuseAmbiguousRun refuses a run id of this machine that the cluster knows too.
func (e *env) refuseAmbiguousRun(ctx context.Context, word string) error {
	there := false
	err := e.withCluster(ctx, func(ctx context.Context, s *session) error {
		_, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, e.site.YARN.Staging)
		if err == nil {
			there, err = hasRun(ctx, root, word)
		}
		return err
	})
	switch {
	case there:
		problem := errcode.New(errcode.Usage, "resume "+word, errors.New("this machine and the cluster both have a run with this id"))
		problem.Hint = "--state-dir ~/.weft selects the local run, --staging " + e.site.YARN.Staging + " that of the cluster"
		return problem
	case err != nil:
		e.log.Warn("weft could not ask the cluster whether it has a run with this id too", "run", word, "err", err)
	}
	return nil
}

// resumeHere continues with a run of weft run.
func (e *env) resumeHere(ctx context.Context, root checkpoint.Root, word string, changes job.Changes, f *resumeFlags) error {
	if changes.ContainerMemoryMiB > 0 || f.detach {
		return errcode.New(errcode.Usage, "resume "+word,
			errors.New("it is a local run, of weft run: --memory and --detach have no effect"))
	}
	l := &localRun{env: e, root: root, id: job.ID(word), follow: f.followFlags}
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
	if told, err := s.followOrReport(ctx); told || err != nil {
		return err
	}
	return s.submitRun(ctx)
}

// maxNamedSplits limits how many partly done splits are listed.
const maxNamedSplits = 3

// reportResumePoint prints where a run starts or continues, and why. Unreadable state is an error.
func (e *env) reportResumePoint(ctx context.Context, folder checkpoint.Folder, run string, fresh bool) error {
	text := "starts from scratch: it is new"
	if !fresh {
		var err error
		if text, err = resumePoint(ctx, folder); err != nil {
			return err
		}
	}
	return e.reportBeginning(run, text)
}

// reportBeginning prints what a run begins with on standard error.
func (e *env) reportBeginning(run, text string) error {
	if _, err := io.WriteString(e.mask.Writer(e.stderr), "run "+run+" "+text+"\n"); err != nil {
		return fmt.Errorf("print where the run begins: %w", err)
	}
	return nil
}

// reportEarlierSuccess shows the result of a run that had succeeded before this call.
func (e *env) reportEarlierSuccess(ctx context.Context, run string, result *job.Result, failOnEmpty bool) error {
	if err := e.reportBeginning(run, "has succeeded before; nothing was moved this time (--again KEY runs it again)"); err != nil {
		return err
	}
	return e.reportEnd(ctx, result, failOnEmpty)
}

// resumePoint describes where a run continues, from its stored state.
func resumePoint(ctx context.Context, folder checkpoint.Folder) (string, error) {
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		return "", err
	}
	plan, err := folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return "starts from scratch: it had no plan yet", nil
	}
	if err != nil {
		return "", err
	}
	switch _, err := folder.Commit(ctx); {
	case err == nil:
		return "continues its unfinished commit", nil
	case !errors.Is(err, fs.ErrNotExist):
		return "", err
	}
	return acceptedSoFar(plan, state), nil
}

// acceptedSoFar says how far the run had got.
func acceptedSoFar(plan *job.Plan, state *checkpoint.State) string {
	units := state.Units(len(plan.Splits))
	if len(units) == 0 {
		return "starts from scratch: no rows had been accepted"
	}
	var rows plugins.Counters
	for _, u := range units {
		rows.Add(u.Counters)
	}
	var done, begun int
	var places []string
	for _, split := range plan.Splits {
		known := state.Splits[split.ID]
		switch {
		case known == nil || len(known.Units) == 0:
		case known.Done():
			done++
		default:
			begun++
			places = append(places, splitResumePoint(split.ID, known.Units))
		}
	}
	text := fmt.Sprintf("resumes: %d of %s done, %s with %d rows accepted", done, number(len(plan.Splits), "split"),
		number(len(units), "unit"), rows.RowsRead)
	if begun > maxNamedSplits {
		places = append(places[:maxNamedSplits], fmt.Sprintf("and %d more splits", begun-maxNamedSplits))
	}
	return strings.Join(append([]string{text}, places...), "; ")
}

// splitResumePoint names the next unit of a split and its start position.
func splitResumePoint(split int, units []plugins.Manifest) string {
	last := units[len(units)-1]
	text := fmt.Sprintf("split %d from unit %d", split, last.Sequence+1)
	if last.Position != "" {
		text += " after " + string(last.Position)
	}
	return text
}

// startFromScratch restarts a run under its id, unless it has succeeded or its commit has begun.
// flag is named in the message. aside is the new folder of the old journal.
func (e *env) startFromScratch(ctx context.Context, folder checkpoint.Folder, run string, spec *job.Spec, flag string) (aside string, err error) {
	result, err := folder.Result(ctx)
	if err == nil && result.State == job.StateSucceeded {
		problem := errcode.New(errcode.Running, "run "+run, errors.New("it has succeeded"))
		problem.Hint = "nothing was changed; weft submit JOB --run-id " + run + " --again KEY runs it again"
		return "", problem
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, checkpoint.ErrCorrupt) {
		return "", err
	}
	if err := e.refuseDuplicates(ctx, folder, run, spec); err != nil {
		return "", err
	}
	if err := e.checkCommitCanFinish(ctx, folder, run, spec); err != nil {
		return "", err
	}
	aside, err = checkpoint.StartOver(ctx, folder, "weft "+flag, func(ctx context.Context, generation int64) error {
		return e.removeOutput(ctx, folder, run, spec, generation)
	})
	if err != nil {
		return "", fmt.Errorf("begin run %s from scratch: %w", run, err)
	}
	text := fmt.Sprintf("run %s begins from scratch, as %s says; its output was removed from the target, and its journal was moved to %s\n", run, flag, aside)
	if _, err := io.WriteString(e.mask.Writer(e.stderr), text); err != nil {
		return "", fmt.Errorf("print where the run begins: %w", err)
	}
	return aside, nil
}

// checkCommitCanFinish returns an error with a hint if the run's commit has begun and cannot
// finish. Such a run cannot restart either.
func (e *env) checkCommitCanFinish(ctx context.Context, folder checkpoint.Folder, run string, spec *job.Spec) error {
	commit, err := folder.Commit(ctx)
	if err != nil {
		return ignoreMissing(err)
	}
	plan, err := folder.Plan(ctx)
	if err != nil {
		return err
	}
	return e.withTarget(ctx, spec, run, plan.Made, func(ctx context.Context, writer plugins.Writer) error {
		if target, ok := writer.(plugins.Foreseer); ok {
			return target.Foresee(ctx, commit.Ops)
		}
		return nil
	})
}

// refuseDuplicates refuses a restart if the run has written rows that cannot be removed.
func (e *env) refuseDuplicates(ctx context.Context, folder checkpoint.Folder, run string, spec *job.Spec) error {
	if _, err := folder.Plan(ctx); errors.Is(err, fs.ErrNotExist) {
		return nil // it had not begun
	}
	kept := ""
	err := e.withTarget(ctx, spec, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if unfinished, ok := writer.(plugins.Unfinished); ok {
			kept, err = unfinished.Remains(ctx)
		} else if keeper, ok := writer.(plugins.Keeper); ok {
			kept = keeper.Keeps()
		}
		return err
	})
	if err != nil || kept == "" {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "begin run "+run+" from scratch", fmt.Errorf("%s would be duplicated", kept))
	problem.Hint = fmt.Sprintf("nothing was changed; weft resume %s continues after them. To start again, first delete them from the target, then repeat this command", run)
	return problem
}

// removeOutput takes away what the run has made in its target and not committed.
func (e *env) removeOutput(ctx context.Context, folder checkpoint.Folder, run string, spec *job.Spec, generation int64) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, targetDeadline, fmt.Errorf("the target did not answer within %s", targetDeadline))
	defer cancel()
	plan, err := folder.Plan(ctx)
	if errors.Is(err, checkpoint.ErrCorrupt) || errors.Is(err, fs.ErrNotExist) {
		plan, err = &job.Plan{}, nil // what the run made bears its name, whatever the plan was
		if _, last, serr := folder.NewestSubmission(ctx); serr == nil {
			plan.Earlier = last.Next().Earlier
		}
	}
	if err != nil {
		return err
	}
	writer, err := spec.NewWriter(e.registry, run, plan, e.log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, writer.Close()) }()
	committer, ok := writer.(plugins.Committer)
	if !ok {
		e.log.Warn("the rows written so far stay in the target, which cannot remove them", "run", run, "plugin", spec.Writer.Plugin)
		return nil
	}
	if err := committer.Fence(ctx, generation, nil); err != nil {
		return fmt.Errorf("fence target: %w", err)
	}
	if err := committer.Abort(ctx); err != nil {
		return fmt.Errorf("remove its output from the target: %w", err)
	}
	return nil
}

// withTarget calls fn with a writer of a run's target, within targetDeadline. planned is the time
// of the plan, which some targets use in names.
func (e *env) withTarget(ctx context.Context, open *job.Spec, run string, planned time.Time, fn func(context.Context, plugins.Writer) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, targetDeadline, fmt.Errorf("the target did not answer within %s", targetDeadline))
	defer cancel()
	writer, err := open.NewWriter(e.registry, run, &job.Plan{Made: planned}, e.log)
	if err != nil {
		return err
	}
	return errors.Join(fn(ctx, writer), writer.Close())
}

// giveUp makes the target forget an unfinished run. It does nothing if run is empty.
func (e *env) giveUp(ctx context.Context, open *job.Spec, run string) error {
	if run == "" {
		return nil
	}
	return e.withTarget(ctx, open, "give-up", time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		unfinished, ok := writer.(plugins.Unfinished)
		if !ok {
			return errcode.New(errcode.Usage, "--give-up "+run, fmt.Errorf("a target of %s keeps nothing of runs that have not ended", open.Writer.Plugin))
		}
		if err := unfinished.GiveUp(ctx, run); err != nil {
			return err
		}
		e.log.Info("gave up a run that had not ended", "run", run)
		return nil
	})
}

// acceptDeleted notes in the target that missing rows of a run were deleted on purpose.
func (e *env) acceptDeleted(ctx context.Context, open *job.Spec, run string) error {
	return e.withTarget(ctx, open, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		if unfinished, ok := writer.(plugins.Unfinished); ok {
			return unfinished.AcceptDeleted(ctx)
		}
		return errcode.New(errcode.Usage, "--accept-deleted", fmt.Errorf("a target of %s needs all that the run has accepted", open.Writer.Plugin))
	})
}
