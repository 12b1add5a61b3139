package client

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// newStart restarts an existing run, for --again, a changed job or a retry.
type newStart struct {
	// openRun has the old job. open is the new one, with its secrets in clear.
	*openRun
	open *job.Spec
	root checkpoint.Root
	// succeeded is true for a successful run, and false for an unfinished run whose job has changed.
	succeeded bool
	// earlier has the plan times of successful runs with this id.
	earlier []time.Time
	// seen is the number of the newest submission that findNewStart saw.
	seen int64
	// noCheck is StartOptions.NoCheck.
	noCheck bool
	// tables is set for a run with many tables.
	tables *tableStarts
	// isRetry says that the job is unchanged, and that its plan would fail again. failedTables names the tables with such a plan.
	isRetry      bool
	failedTables map[string]bool
	// isCorrection says that the job has changed after a refusal; see wasOnlyRefused.
	isCorrection bool
	// refill says why a successful run is repeated without --again. It is empty for other new starts.
	refill ledger.Reason
}

// owner names the cause of the new start in the journal.
func (n *newStart) owner() string {
	switch {
	case n.isRetry:
		return "retry"
	case n.succeeded:
		return "--again"
	}
	return "--accept-changed"
}

// begin moves the run's state aside and stores the new job. Of concurrent clients only one
// succeeds.
func (n *newStart) begin(ctx context.Context) error {
	if n.open.ReadsHistory(n.op.Registry) || n.spec.ReadsHistory(n.op.Registry) {
		problem := errcode.New(errcode.Checkpoint, "run "+n.id+" again", errors.New("a run of a history has its own part of the log"))
		problem.Hint, problem.Advice = remedy.Hint("%s; a run with a new %s continues the history", remedy.NothingChanged, remedy.RunID).Fields()
		return problem
	}
	old, err := n.folder.Spec(ctx)
	if err != nil {
		return err
	}
	_, last, err := n.folder.NewestSubmission(ctx)
	if err != nil {
		return err
	}
	next := last.Next()
	next.Earlier = n.earlier
	err = n.folder.PutSubmission(ctx, n.seen+1, next)
	if errors.Is(err, fs.ErrExist) {
		problem := errcode.New(errcode.Running, "run "+n.id, job.Overlap.Mark(errors.New("another client is working on it")))
		problem.Hint, problem.Advice = remedy.Hint("%s; repeat this command, which follows the run then", remedy.NothingChanged).Fields()
		return problem
	}
	if err != nil {
		return err
	}
	if err := n.folder.RemoveLogRange(ctx); err != nil { // it would hide later changes, and those of the job
		return err
	}
	aside, err := n.setAside(ctx)
	if err != nil {
		return err
	}
	// Settings and secrets that resumes have changed belong to the old run.
	if err := backend.NoteSubmission(ctx, n.folder, func(s *checkpoint.Submission) { s.Changes = job.Changes{} }); err != nil {
		return err
	}
	key, err := n.folder.Key(ctx)
	if err != nil {
		return err
	}
	encrypted, err := job.Encrypt(n.open, key)
	if err != nil {
		return err
	}
	if err := (checkpoint.Folder{FS: n.folder.FS, Dir: aside}).PutSpec(ctx, old); err != nil {
		return err
	}
	if err := n.folder.ReplaceSpec(ctx, encrypted); err != nil || n.tables == nil {
		return err
	}
	return n.tables.storeList(ctx)
}

// setAside moves the state of the run so far into a folder of its own.
func (n *newStart) setAside(ctx context.Context) (aside string, err error) {
	if n.isCorrection {
		return n.replaceRefused(ctx)
	}
	if n.tables != nil {
		return n.tables.restart(ctx)
	}
	if n.isRetry {
		if aside, err = n.startOver(ctx, n.owner()); err == nil {
			n.op.Step("run %s is planned again, because its old plan would fail in the same way or is outdated; its journal was moved to %s", n.id, aside)
		}
		return aside, err
	}
	if !n.succeeded {
		return n.startFromScratch(ctx, n.owner())
	}
	aside, err = checkpoint.StartAgain(ctx, n.folder, "weft --again")
	if err != nil {
		return "", fmt.Errorf("begin run %s again: %w", n.id, err)
	}
	why := "as --again says"
	switch n.refill {
	case ledger.Emptied:
		why = "because its target is empty now"
	case ledger.Restored:
		why = "because its target was restored to an earlier time"
	case ledger.Unrecorded:
		why = fromPositionInTarget
	}
	n.op.Step("run %s had succeeded and runs again, %s; the state of the earlier run was moved to %s", n.id, why, aside)
	return aside, nil
}

// startFromScratch restarts a run under its id, unless it has succeeded or its commit has begun.
// flag is named in the message. aside is the new folder of the old journal.
func (r *openRun) startFromScratch(ctx context.Context, flag string) (aside string, err error) {
	if err := r.checkFromScratch(ctx); err != nil {
		return "", err
	}
	if aside, err = r.startOver(ctx, flag); err != nil {
		return "", err
	}
	r.op.Step("run %s begins from scratch, as %s says; its output was removed from the target, and its journal was moved to %s", r.id, flag, aside)
	return aside, nil
}

// checkFromScratch returns why a run cannot start from scratch. It changes nothing.
func (r *openRun) checkFromScratch(ctx context.Context) error {
	if err := r.refuseSucceeded(ctx); err != nil {
		return err
	}
	if err := r.refuseDuplicates(ctx); err != nil {
		return err
	}
	return r.checkCommitCanFinish(ctx)
}

// nextAgain returns --again with a key that the run has not had last.
func (r *openRun) nextAgain(ctx context.Context) remedy.Remedy {
	_, last, err := r.folder.NewestSubmission(ctx)
	if err != nil {
		return remedy.Again.To("KEY")
	}
	return remedy.AgainAfter(last.Next().Again)
}

func (r *openRun) refuseSucceeded(ctx context.Context) error {
	result, err := r.folder.Result(ctx)
	if err == nil && result.State == job.StateSucceeded {
		problem := errcode.New(errcode.Running, "run "+r.id, errors.New("it has succeeded"))
		problem.Hint, problem.Advice = remedy.Hint("%s; to run it again, %s that has started it with %s %s",
			remedy.NothingChanged, remedy.Repeat, remedy.RunID.To(r.id), r.nextAgain(ctx)).Fields()
		return problem
	}
	if errors.Is(err, checkpoint.ErrCorrupt) {
		return nil
	}
	return backend.IgnoreMissing(err)
}

// startOver removes the output of a run from its target, and moves its state aside.
func (r *openRun) startOver(ctx context.Context, flag string) (aside string, err error) {
	needsFence := r.mayHaveAttempts(ctx)
	startOver := checkpoint.StartOver
	if r.mayGiveUpCommit(ctx) {
		startOver = checkpoint.GiveUpCommit
	}
	aside, err = startOver(ctx, r.folder, "weft "+flag, func(ctx context.Context, generation int64) error {
		return r.removeOutput(ctx, generation, needsFence)
	})
	if err != nil {
		return "", fmt.Errorf("begin run %s from scratch: %w", r.id, err)
	}
	return aside, nil
}

// checkCommitCanFinish returns an error with a hint if the run's commit has begun and cannot
// finish. Such a run cannot restart either.
func (r *openRun) checkCommitCanFinish(ctx context.Context) error {
	commit, err := r.folder.Commit(ctx)
	if err != nil {
		return backend.IgnoreMissing(err)
	}
	plan, err := r.folder.Plan(ctx)
	if err != nil {
		return err
	}
	return r.op.WithTarget(ctx, r.spec, r.id, plan.Created, func(ctx context.Context, writer plugins.Writer) error {
		if check := plugins.TargetInfoOf(writer).CheckCommit; check != nil {
			return check(ctx, commit.Ops)
		}
		return nil
	})
}

// keptRows describes the rows that a run has written and that cannot be removed; "" if there are none.
func (r *openRun) keptRows(ctx context.Context) (kept string, err error) {
	if _, err := r.folder.Plan(ctx); errors.Is(err, fs.ErrNotExist) {
		return "", nil // it had not begun
	}
	if state, err := checkpoint.ReadState(ctx, r.folder); err == nil && !state.Prepared && len(state.Splits) == 0 {
		return "", nil // no slot had a task, so the rows in the target are those of others
	}
	err = r.op.WithTarget(ctx, r.spec, r.id, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if unfinished := abilities.OfWriter(writer).RunTracker; unfinished != nil {
			kept, err = unfinished.Remains(ctx)
		} else {
			kept = plugins.TargetInfoOf(writer).IrreversibleRows
		}
		return err
	})
	if kept != "" && err == nil && r.expectsDeletion && r.hasLostRows(ctx) {
		return "", nil
	}
	return kept, err
}

// hasMissedRows reports whether the last try has told the user that rows of the run are gone, and has offered --from-scratch.
func (r *openRun) hasMissedRows(ctx context.Context) bool {
	result, err := r.folder.Result(ctx)
	if err != nil {
		return false
	}
	return result.Reason == plugins.ReasonGone || slices.ContainsFunc(result.Tables, func(t job.TableResult) bool { return t.Reason == plugins.ReasonGone })
}

// hasLostRows reports whether the run has inserted rows, of which none can be found any more.
func (r *openRun) hasLostRows(ctx context.Context) bool {
	return slices.Contains(r.findDeletedRuns(ctx), r.id)
}

// findDeletedRuns returns the unfinished runs of the job whose rows seem to have been deleted. After an error it finds none.
func (r *openRun) findDeletedRuns(ctx context.Context) (runs []string) {
	err := r.op.WithTarget(ctx, r.spec, "check", time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if database := abilities.OfWriter(writer).Abandoner; database != nil {
			runs, err = database.FindDeletedRuns(ctx)
		}
		return err
	})
	if err != nil {
		r.op.Log.Debug("deleted rows are not looked for", "err", err)
	}
	return runs
}

// findDuplicates describes the rows that a restart would write a second time, and says what to do; "" if there are none.
func (r *openRun) findDuplicates(ctx context.Context) (rows string, hint plugins.Advice, err error) {
	if rows, err = r.keptRows(ctx); err != nil || rows != "" {
		condition := ""
		if result, err := r.folder.Result(ctx); err == nil && (result.Reason == plugins.ReasonSchema || result.Reason == plugins.ReasonChanged) {
			condition = ", once you have undone the change that has stopped it"
		}
		return rows, remedy.Hint("%s continues after them%s. To start again, first delete them from the target, then repeat this command",
			remedy.Resume.Of(r.id), condition), err
	}
	rows, err = r.replayedRows(ctx, r.spec)
	limit := remedy.ErrorLimit.To(remedy.AnyNumber)
	if result, err := r.folder.Result(ctx); err == nil {
		limit = job.SufficientErrorLimit(result)
	}
	return rows, remedy.Hint("%s continues without them. To start again, delete them from the target, and then the file %s",
		limit.Of(r.id), r.folder.Notebook().Path(checkpoint.NoteReplayed)), err
}

// refuseDuplicates refuses a restart that would write rows a second time.
func (r *openRun) refuseDuplicates(ctx context.Context) error {
	rows, hint, err := r.findDuplicates(ctx)
	if err != nil || rows == "" {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "begin run "+r.id+" from scratch", job.NeedsPerson.Mark(fmt.Errorf("%s would be duplicated", rows)))
	problem.Hint, problem.Advice = remedy.Hint("%s; %s", remedy.NothingChanged, hint).Fields()
	return problem
}

// mayHaveAttempts is false if no plan of the run has got as far as to prepare its target.
func (r *openRun) mayHaveAttempts(ctx context.Context) bool {
	if _, err := r.folder.Discarded(ctx); !errors.Is(err, fs.ErrNotExist) {
		return true
	}
	if state, err := checkpoint.ReadState(ctx, r.folder); err == nil {
		return state.Prepared || len(state.Splits) > 0
	}
	_, err := r.folder.Plan(ctx) // the journal is damaged, or an earlier start from scratch has stopped halfway
	return !errors.Is(err, fs.ErrNotExist)
}

// removeOutput takes away what the run has made in its target and not committed.
func (r *openRun) removeOutput(ctx context.Context, generation int64, needsFence bool) (err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	plan, err := r.folder.Plan(ctx)
	if errors.Is(err, checkpoint.ErrCorrupt) || errors.Is(err, fs.ErrNotExist) {
		plan, err = &job.Plan{}, nil // what the run made bears its name, whatever the plan was
		if _, last, serr := r.folder.NewestSubmission(ctx); serr == nil {
			plan.Earlier = last.Next().Earlier
		}
	}
	if err != nil {
		return err
	}
	if isOwn, err := r.abortLoad(ctx, plan); !isOwn || err != nil && needsFence {
		return err
	}
	writer, err := r.spec.NewWriter(r.op.Registry, r.id, plan, r.op.Log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, writer.Close()) }()
	committer := abilities.OfWriter(writer).Committer
	if committer == nil {
		r.op.Log.Warn("the rows written so far stay in the target, which cannot remove them", "run", r.id, "plugin", r.spec.Writer.Plugin)
		return nil
	}
	if err := committer.Fence(ctx, generation, nil); err != nil && needsFence { // otherwise the target may lack its checkpoints
		return fmt.Errorf("fence target: %w", err)
	}
	if err := committer.Abort(ctx); err != nil {
		return fmt.Errorf("remove its output from the target: %w", err)
	}
	return nil
}

// fromPositionInTarget says why a sync by log runs again under its id.
const fromPositionInTarget = "from the position that its target has now"
