package restart

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// startFromScratch restarts a run under its id, unless it has succeeded or its commit has begun.
// flag is named in the message. aside is the new folder of the old journal.
func startFromScratch(ctx context.Context, r *openrun.Run, flag string) (aside string, err error) {
	if err := checkFromScratch(ctx, r); err != nil {
		return "", err
	}
	if aside, err = startOver(ctx, r, flag); err != nil {
		return "", err
	}
	r.Op.Step("run %s begins from scratch, as %s says; its output was removed from the target, and its journal was moved to %s", r.ID, flag, aside)
	return aside, nil
}

// checkFromScratch returns why a run cannot start from scratch. It changes nothing.
func checkFromScratch(ctx context.Context, r *openrun.Run) error {
	if err := refuseSucceeded(ctx, r); err != nil {
		return err
	}
	if err := refuseDuplicates(ctx, r); err != nil {
		return err
	}
	return checkCommitCanFinish(ctx, r)
}

// nextAgain returns --again with a key that the run has not had last.
func nextAgain(ctx context.Context, r *openrun.Run) remedy.Remedy {
	_, last, err := r.Folder.NewestSubmission(ctx)
	if err != nil {
		return remedy.Again.To("KEY")
	}
	return remedy.AgainAfter(last.Next().Again)
}

func refuseSucceeded(ctx context.Context, r *openrun.Run) error {
	result, err := r.Folder.Result(ctx)
	if err == nil && result.State == job.StateSucceeded {
		problem := errcode.New(errcode.Running, "run "+r.ID, errors.New("it has succeeded"))
		problem.Hint, problem.Advice = remedy.Hint("%s; to run it again, %s that has started it with %s %s",
			remedy.NothingChanged, remedy.Repeat, remedy.RunID.To(r.ID), nextAgain(ctx, r)).Fields()
		return problem
	}
	if errors.Is(err, checkpoint.ErrCorrupt) {
		return nil
	}
	return backend.IgnoreMissing(err)
}

// startOver removes the output of a run from its target, and moves its state aside.
func startOver(ctx context.Context, r *openrun.Run, flag string) (aside string, err error) {
	needsFence := r.MayHaveAttempts(ctx)
	startOver := checkpoint.StartOver
	if mayGiveUpCommit(ctx, r) {
		startOver = checkpoint.GiveUpCommit
	}
	aside, err = startOver(ctx, r.Folder, "weft "+flag, func(ctx context.Context, generation int64) error {
		return removeOutput(ctx, r, generation, needsFence)
	})
	if err != nil {
		return "", fmt.Errorf("begin run %s from scratch: %w", r.ID, err)
	}
	return aside, nil
}

// checkCommitCanFinish returns an error with a hint if the run's commit has begun and cannot
// finish. Such a run cannot restart either.
func checkCommitCanFinish(ctx context.Context, r *openrun.Run) error {
	commit, err := r.Folder.Commit(ctx)
	if err != nil {
		return backend.IgnoreMissing(err)
	}
	plan, err := r.Folder.Plan(ctx)
	if err != nil {
		return err
	}
	return r.Op.WithTarget(ctx, r.Spec, r.ID, plan.Created, func(ctx context.Context, writer plugins.Writer) error {
		if check := plugins.TargetInfoOf(writer).CheckCommit; check != nil {
			return check(ctx, commit.Ops)
		}
		return nil
	})
}

// keptRows describes the rows that a run has written and that cannot be removed; "" if there are none.
func keptRows(ctx context.Context, r *openrun.Run) (kept string, err error) {
	if _, err := r.Folder.Plan(ctx); errors.Is(err, fs.ErrNotExist) {
		return "", nil // it had not begun
	}
	if state, err := checkpoint.ReadState(ctx, r.Folder); err == nil && !state.Prepared && len(state.Splits) == 0 {
		return "", nil // no slot had a task, so the rows in the target are those of others
	}
	err = r.Op.WithTarget(ctx, r.Spec, r.ID, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if unfinished := abilities.OfWriter(writer).RunTracker; unfinished != nil {
			kept, err = unfinished.Remains(ctx)
		} else {
			kept = plugins.TargetInfoOf(writer).IrreversibleRows
		}
		return err
	})
	if kept != "" && err == nil && r.ExpectsDeletion && hasLostRows(ctx, r) {
		return "", nil
	}
	return kept, err
}

// hasMissedRows reports whether the last try has told the user that rows of the run are gone, and has offered --from-scratch.
func hasMissedRows(ctx context.Context, r *openrun.Run) bool {
	result, err := r.Folder.Result(ctx)
	if err != nil {
		return false
	}
	return result.Reason == plugins.ReasonGone || slices.ContainsFunc(result.Tables, func(t job.TableResult) bool { return t.Reason == plugins.ReasonGone })
}

// hasLostRows reports whether the run has inserted rows, of which none can be found any more.
func hasLostRows(ctx context.Context, r *openrun.Run) bool {
	return slices.Contains(FindDeletedRuns(ctx, r), r.ID)
}

// FindDeletedRuns returns the unfinished runs of the job whose rows seem to have been deleted. After an error it finds none.
func FindDeletedRuns(ctx context.Context, r *openrun.Run) (runs []string) {
	err := r.Op.WithTarget(ctx, r.Spec, "check", time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if database := abilities.OfWriter(writer).Abandoner; database != nil {
			runs, err = database.FindDeletedRuns(ctx)
		}
		return err
	})
	if err != nil {
		r.Op.Log.Debug("deleted rows are not looked for", "err", err)
	}
	return runs
}

// findDuplicates describes the rows that a restart would write a second time, and says what to do; "" if there are none.
func findDuplicates(ctx context.Context, r *openrun.Run) (rows string, hint plugins.Advice, err error) {
	if rows, err = keptRows(ctx, r); err != nil || rows != "" {
		condition := ""
		if result, err := r.Folder.Result(ctx); err == nil && (result.Reason == plugins.ReasonSchema || result.Reason == plugins.ReasonChanged) {
			condition = ", once you have undone the change that has stopped it"
		}
		return rows, remedy.Hint("%s continues after them%s. To start again, first delete them from the target, then repeat this command",
			remedy.Resume.Of(r.ID), condition), err
	}
	rows, err = replayedRows(ctx, r, r.Spec)
	limit := remedy.ErrorLimit.To(remedy.AnyNumber)
	if result, err := r.Folder.Result(ctx); err == nil {
		limit = job.SufficientErrorLimit(result)
	}
	return rows, remedy.Hint("%s continues without them. To start again, delete them from the target, and then the file %s",
		limit.Of(r.ID), r.Folder.Notebook().Path(checkpoint.NoteReplayed)), err
}

// refuseDuplicates refuses a restart that would write rows a second time.
func refuseDuplicates(ctx context.Context, r *openrun.Run) error {
	rows, hint, err := findDuplicates(ctx, r)
	if err != nil || rows == "" {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "begin run "+r.ID+" from scratch", job.NeedsPerson.Mark(fmt.Errorf("%s would be duplicated", rows)))
	problem.Hint, problem.Advice = remedy.Hint("%s; %s", remedy.NothingChanged, hint).Fields()
	return problem
}

// removeOutput takes away what the run has made in its target and not committed.
func removeOutput(ctx context.Context, r *openrun.Run, generation int64, needsFence bool) (err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	plan, err := r.Folder.Plan(ctx)
	if errors.Is(err, checkpoint.ErrCorrupt) || errors.Is(err, fs.ErrNotExist) {
		plan, err = &job.Plan{}, nil // what the run made bears its name, whatever the plan was
		if _, last, serr := r.Folder.NewestSubmission(ctx); serr == nil {
			plan.Earlier = last.Next().Earlier
		}
	}
	if err != nil {
		return err
	}
	if isOwn, err := r.AbortLoad(ctx, plan); !isOwn || err != nil && needsFence {
		return err
	}
	writer, err := r.Spec.NewWriter(r.Op.Registry, r.ID, plan, r.Op.Log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, writer.Close()) }()
	committer := abilities.OfWriter(writer).Committer
	if committer == nil {
		r.Op.Log.Warn("the rows written so far stay in the target, which cannot remove them", "run", r.ID, "plugin", r.Spec.Writer.Plugin)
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

// replayedRows describes the repaired dirty rows that a new read of the source could add a second time; "" if there are none.
// next is the job of that read.
func replayedRows(ctx context.Context, r *openrun.Run, next *job.Spec) (rows string, _ error) {
	if wasReplayed, err := r.Folder.Notebook().Has(ctx, checkpoint.NoteReplayed); err != nil || !wasReplayed {
		return "", err
	}
	err := r.Op.WithTarget(ctx, next, r.ID, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		target := plugins.TargetInfoOf(writer)
		if ledger.RemovesRecentRows(target.Removal) {
			return nil
		}
		if !target.Delivery.MovesFiles { // a table may be empty again, or take rows by their keys
			if kept, err := target.Duplicates(ctx, nil); err != nil || kept == "" {
				return err
			}
		}
		rows = "the rows that you have loaded with the job of weft dirty --replay"
		return nil
	})
	return rows, err
}
