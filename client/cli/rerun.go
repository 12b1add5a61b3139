package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// This file handles a run id that already exists. The command follows the run, prints its result,
// continues it, or starts it again.

// useExisting handles a run id that already exists. If handled is true, the caller must not submit.
func (s *submission) useExisting(ctx context.Context) (handled bool, err error) {
	stored, err := s.env.storedSpec(ctx, s.folder, s.run)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if !sameJob(stored, s.open) && !s.idFlags.acceptChanged {
		return false, otherJobError(s.run)
	}
	if s.idFlags.noAttach {
		return false, noAttachError(s.run, "it exists already")
	}
	live, err := s.applicationOf(ctx, s.run, rm.LiveStates())
	if err != nil {
		return false, err
	}
	if live != nil {
		return true, s.followActive(ctx, live, stored)
	}
	s.restart, err = s.env.findNewStart(ctx, s.root, s.run, stored, s.open, &s.idFlags)
	if s.restart != nil || err != nil {
		return false, err
	}
	if handled, err := s.reportSuccess(ctx); handled || err != nil {
		return handled, err
	}
	s.env.keepRules(s.spec, stored)
	s.env.keepRules(s.open, stored)
	s.changes, err = changesOfJob(ctx, s.folder, stored, s.open)
	return false, err
}

// followActive follows the active application of the run, which runs the job stored.
func (s *submission) followActive(ctx context.Context, live *rm.Report, stored *job.Spec) error {
	if !sameJob(stored, s.open) {
		problem := errcode.New(errcode.Running, "run "+s.run, fmt.Errorf("it is active, as %s, with the job as it was", live.ID))
		problem.Hint = "nothing was changed; wait for its end or weft kill " + s.run + ", then repeat this command"
		return problem
	}
	if s.idFlags.again != "" {
		err := noteSubmission(ctx, s.folder, func(a *checkpoint.Submission) { a.Again, a.Application = s.idFlags.again, live.ID.String() })
		if err != nil {
			return err
		}
	}
	return s.attached(ctx, live)
}

func (s *submission) attached(ctx context.Context, live *rm.Report) error {
	s.env.log.Info("attached to the running application", "run", s.run, "application", live.ID.String())
	return s.follow(ctx, live)
}

// reportSuccess prints the result if the run has succeeded, and reports whether it has.
func (s *submission) reportSuccess(ctx context.Context) (handled bool, err error) {
	result, err := s.folder.Result(ctx)
	if err == nil && result.State == job.StateSucceeded {
		return true, s.env.reportEarlierSuccess(ctx, s.run, result, s.flags.failOnEmpty)
	}
	return false, ignoreMissing(err)
}

// reportEarlierSuccess shows the result of a run that had succeeded before this call.
func (e *env) reportEarlierSuccess(ctx context.Context, run string, result *job.Result, failOnEmpty bool) error {
	if err := e.reportBeginning(run, "has succeeded before; nothing was moved this time (--again KEY runs it again)"); err != nil {
		return err
	}
	return e.reportEnd(ctx, result, failOnEmpty)
}

// useExisting handles a run id that already exists. It returns the limits and secrets that the job changes.
func (l *localRun) useExisting(ctx context.Context, f *runIDFlags) (renewed job.Changes, err error) {
	stored, err := l.env.storedSpec(ctx, l.folder(), l.id)
	if err != nil {
		return renewed, err
	}
	if !sameJob(stored, l.spec) && !f.acceptChanged {
		return renewed, otherJobError(l.id)
	}
	if f.noAttach {
		return renewed, noAttachError(l.id, "it exists already")
	}
	if err := l.refuseActive(ctx); err != nil {
		return renewed, err
	}
	restart, err := l.env.findNewStart(ctx, l.root, l.id, stored, l.spec, f)
	if err != nil {
		return renewed, err
	}
	if restart != nil {
		return renewed, restart.begin(ctx)
	}
	l.env.keepRules(l.spec, stored)
	return changesOfJob(ctx, l.folder(), stored, l.spec)
}

// keepRules gives the job of a run that continues the zone and the dialect with which it has begun, because
// they decide what a value means. Another version of weft may detect another dialect in the same file.
func (e *env) keepRules(spec, stored *job.Spec) {
	if spec.Dialect != stored.Dialect {
		e.warn(job.Warning{Subject: "dialect", Message: fmt.Sprintf("the run has begun with the dialect %s; it keeps that and its errorLimit", stored.Dialect),
			Hint: fmt.Sprintf("with --dialect %s it takes the errorLimit of the job file; a new --run-id starts a run as %s", stored.Dialect, spec.Dialect)})
		spec.Setting.ErrorLimit = stored.Setting.ErrorLimit
	}
	spec.Setting.Zone, spec.Dialect = stored.Setting.Zone, stored.Dialect
}

// sameJob reports whether two specs move the same rows. Settings and secrets may differ.
func sameJob(stored, open *job.Spec) bool {
	return sameSides(stored.QuoteNumericSecrets(open).Masked(), open.Masked())
}

func sameSides(a, b *job.Spec) bool {
	left, err1 := json.Marshal([]any{a.Name, a.Reader, a.Writer, a.Range})
	right, err2 := json.Marshal([]any{b.Name, b.Reader, b.Writer, b.Range})
	return err1 == nil && err2 == nil && string(left) == string(right)
}

// changesOfJob returns the limits and the sealed secrets of open, if they differ from those of the
// run. Both specs have their secrets in clear.
func changesOfJob(ctx context.Context, folder checkpoint.Folder, stored, open *job.Spec) (c job.Changes, err error) {
	earlier, err := folder.Changes(ctx)
	if err != nil {
		return c, err
	}
	if limits := open.Setting.Limits(); *limits != *cmp.Or(earlier.Limits, stored.Setting.Limits()) {
		c.Limits = limits
	}
	if sameSides(stored.QuoteNumericSecrets(open), open) {
		return c, nil
	}
	key, err := folder.Key(ctx)
	if err != nil {
		return c, err
	}
	sealed, err := job.Seal(open, key)
	if err != nil {
		return c, err
	}
	c.Secrets, err = sealed.SealedSecrets()
	return c, err
}

// otherJobError refuses a run id that stands for another job.
func otherJobError(run string) error {
	problem := errcode.New(errcode.Running, "run "+run, errors.New("this run id belongs to another job, or the job has changed"))
	problem.Hint = fmt.Sprintf("nothing was changed; --accept-changed starts the run again with the job as it is now, weft resume %s continues it with the job as it was, and a new --run-id starts a new run", run)
	return problem
}

// noAttachError refuses a run id that exists, as --no-attach says.
func noAttachError(run, what string) error {
	problem := errcode.New(errcode.Running, "run "+run, fmt.Errorf("%s, and --no-attach was given", what))
	problem.Hint = fmt.Sprintf("nothing was changed; weft status %s shows its state, and the same command without --no-attach follows, continues or reports it", run)
	return problem
}

// newStart restarts an existing run, for --again or --accept-changed.
type newStart struct {
	env  *env
	root checkpoint.Root
	run  string
	// stored is the old job and open the new one, both with secrets in clear.
	stored, open *job.Spec
	// succeeded is true for a successful run, and false for an unfinished run whose job has changed.
	succeeded bool
	// earlier has the plan times of successful runs with this id.
	earlier []time.Time
	// seen is the number of the newest submission that findNewStart saw.
	seen int64
}

func (n *newStart) folder() checkpoint.Folder { return n.root.Run(n.run) }

// findNewStart returns the restart that the flags request for an inactive run, or nil. It changes
// nothing.
func (e *env) findNewStart(ctx context.Context, root checkpoint.Root, run string, stored, open *job.Spec, f *runIDFlags) (*newStart, error) {
	n := &newStart{env: e, root: root, run: run, stored: stored, open: open}
	result, err := n.folder().Result(ctx)
	if ignoreMissing(err) != nil {
		return nil, err
	}
	seen, last, err := n.folder().NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	n.seen, n.earlier = seen, slices.Clone(last.Next().Earlier)
	n.succeeded = result != nil && result.State == job.StateSucceeded
	changed := !sameJob(stored, open)
	switch {
	case n.succeeded && f.again != "" && f.again != last.Next().Again:
		return n, n.checkAgain(ctx, changed)
	case n.succeeded && changed:
		problem := errcode.New(errcode.Running, "run "+run, errors.New("it has succeeded, and the job has changed since"))
		problem.Hint = "nothing was changed; --again KEY with a new KEY runs the changed job under this id"
		return nil, problem
	case changed:
		return n, nil
	}
	return nil, nil
}

// checkAgain refuses to move rows again that would be in the target twice.
func (n *newStart) checkAgain(ctx context.Context, changed bool) error {
	plan, err := n.folder().Plan(ctx)
	if err != nil {
		return ignoreMissing(err) // a new start was begun before, and has noted it
	}
	n.earlier = append(n.earlier, plan.Created)
	if plan.Until != "" && !changed {
		positions, err := n.root.Positions(ctx, n.open.Name, plan.SourceKey)
		if err != nil || len(positions) > 0 { // only rows that came since are moved
			return err
		}
	}
	if n.open.AcceptDeleted {
		return nil
	}
	commit, err := n.folder().Commit(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		commit, err = &checkpoint.Commit{}, nil
	}
	if err != nil {
		return err
	}
	doubled := ""
	err = n.env.withTarget(ctx, n.open, n.run, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if repeater, ok := plugins.As[plugins.RerunChecker](writer); ok {
			doubled, err = repeater.Doubled(ctx, commit.Ops)
		} else if keeper, ok := plugins.As[plugins.IrreversibleWriter](writer); ok {
			doubled = keeper.Keeps()
		}
		return err
	})
	if err != nil || doubled == "" {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "run "+n.run+" again", fmt.Errorf("%s would be duplicated", doubled))
	problem.Hint = "nothing was changed; remove these rows from the target, and repeat this command with --accept-deleted. A new --run-id adds the rows once more"
	return problem
}

// begin moves the run's state aside and stores the new job. Of concurrent clients only one
// succeeds.
func (n *newStart) begin(ctx context.Context) error {
	old, err := n.folder().Spec(ctx)
	if err != nil {
		return err
	}
	_, last, err := n.folder().NewestSubmission(ctx)
	if err != nil {
		return err
	}
	next := last.Next()
	next.Earlier = n.earlier
	err = n.folder().PutSubmission(ctx, n.seen+1, next)
	if errors.Is(err, fs.ErrExist) {
		problem := errcode.New(errcode.Running, "run "+n.run, errors.New("another client is working on it"))
		problem.Hint = "nothing was changed; repeat this command, which follows the run then"
		return problem
	}
	if err != nil {
		return err
	}
	aside, err := n.setAside(ctx)
	if err != nil {
		return err
	}
	// Settings and secrets that resumes have changed belong to the old run.
	if err := noteSubmission(ctx, n.folder(), func(s *checkpoint.Submission) { s.Changes = job.Changes{} }); err != nil {
		return err
	}
	key, err := n.folder().Key(ctx)
	if err != nil {
		return err
	}
	sealed, err := job.Seal(n.open, key)
	if err != nil {
		return err
	}
	if err := (checkpoint.Folder{FS: n.folder().FS, Dir: aside}).PutSpec(ctx, old); err != nil {
		return err
	}
	return n.folder().ReplaceSpec(ctx, sealed)
}

// setAside moves the state of the run so far into a folder of its own.
func (n *newStart) setAside(ctx context.Context) (aside string, err error) {
	if !n.succeeded {
		return n.env.startFromScratch(ctx, n.folder(), n.run, n.stored, "--accept-changed")
	}
	aside, err = checkpoint.StartAgain(ctx, n.folder(), "weft --again")
	if err != nil {
		return "", fmt.Errorf("begin run %s again: %w", n.run, err)
	}
	return aside, n.env.reportBeginning(n.run, "had succeeded and runs again, as --again says; the state of the earlier run was moved to "+aside)
}

// noteSubmission appends a changed copy of the newest submission record.
func noteSubmission(ctx context.Context, folder checkpoint.Folder, change func(*checkpoint.Submission)) error {
	for {
		number, last, err := folder.NewestSubmission(ctx)
		if err != nil {
			return err
		}
		next := last.Next()
		change(&next)
		if err = folder.PutSubmission(ctx, number+1, next); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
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
	return e.withTarget(ctx, spec, run, plan.Created, func(ctx context.Context, writer plugins.Writer) error {
		if target, ok := plugins.As[plugins.CommitChecker](writer); ok {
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
		if unfinished, ok := plugins.As[plugins.RunTracker](writer); ok {
			kept, err = unfinished.Remains(ctx)
		} else if keeper, ok := plugins.As[plugins.IrreversibleWriter](writer); ok {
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
	committer, ok := plugins.As[plugins.Committer](writer)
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
