package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A scheduler may retry last night's run after tonight's has succeeded. The old plan is then outdated in two cases:
//
//	the run replaces its target   its commit would put the rows that it has read yesterday over newer ones
//	the run is incremental        the later run has moved its rows, so its commit is refused for ever

// findOutdatedTables adds the unfinished tables whose plans a later run has outdated to failedTables. A plain run has the name "".
// It refuses a resume, which keeps its plan, if a later run has replaced the target.
func (n *newStart) findOutdatedTables(ctx context.Context, at place, isResume bool) error {
	list, err := n.storedTables(ctx, "")
	if err != nil {
		return nil // the run reports a damaged list
	}
	otherRuns := sync.OnceValues(func() ([]runOfTarget, error) { return n.otherRunsOfTarget(ctx, at) })
	isOutdated, hasOldCommit := make([]bool, len(list.tables)), make([]bool, len(list.tables))
	err = list.each(ctx, func(ctx context.Context, i int, t *openRun) error {
		progress, progressErr := t.progress(ctx)
		if n.spec.OnlySyncs() && !progress.committing {
			return nil // the record in the target tells it of later runs
		}
		plan, planErr := t.folder.Plan(ctx)
		if progressErr != nil || planErr != nil || t.specErr != nil || progress.succeeded {
			return nil // the run reports a damaged folder
		}
		if plan.Until != "" && !n.spec.OnlySyncs() {
			isOutdated[i] = !progress.committing && errors.Is(n.root.Of(t.spec).Overtaken(ctx, t.spec.Name, plan), checkpoint.ErrOvertaken)
			return nil
		}
		if may, err := t.mayReplaceNewerRows(ctx); err != nil || !may {
			return err
		}
		others, err := otherRuns()
		if err != nil {
			return err
		}
		hasLater, committed := n.findLaterRuns(ctx, others, t, plan)
		if len(committed) == 0 {
			isOutdated[i] = hasLater && !progress.committing
			return nil
		}
		isOutdated[i], err = n.checkOvertakenRun(ctx, t, plan, committed, progress.committing, isResume)
		hasOldCommit[i] = isOutdated[i] && progress.committing
		return err
	})
	n.outdatedCommits = map[string]bool{}
	for i, t := range list.tables {
		if isOutdated[i] {
			n.failedTables[t.Name], n.outdatedCommits[t.Name] = true, hasOldCommit[i]
		}
	}
	return err
}

// checkOvertakenRun decides about a table whose target has got the rows of later runs. It reports whether the run reads its
// source again. It does not if that would replace all rows of another source, such as the file of the next day.
func (n *newStart) checkOvertakenRun(ctx context.Context, t *openRun, plan *job.Plan, later []laterRun, isCommitting, isResume bool) (readsAgain bool, _ error) {
	extent, status, err := t.commitStatus(ctx, plan)
	if err != nil {
		return false, err
	}
	if isCommitting {
		if givesUp, err := n.checkOvertakenCommit(ctx, t, extent, status, later, isResume); !givesUp {
			return false, err
		}
	} else if isResume {
		return false, replacedSinceError(n.id, later[0].id, extent, remedy.Hint("%s", remedy.FromScratch.Of(n.id)))
	}
	for _, run := range later {
		if run.hasOtherSource && extent == plugins.RemovesAll {
			return false, replacedSinceError(n.id, run.id, extent, remedy.Hint("a new %s", remedy.RunID))
		}
	}
	return true, nil
}

// mayReplaceNewerRows reports whether the run removes rows of its target, and would not notice a later run by itself.
// The record in the target tells a sync of later runs, but a commit into a folder or a Hive table does not read it again.
func (r *openRun) mayReplaceNewerRows(ctx context.Context) (may bool, err error) {
	if r.syncsRows(ctx) {
		return false, nil
	}
	spec, _ := kubernetes.WithReadableSecrets(r.spec)
	err = r.op.WithTarget(ctx, spec, r.id, time.Time{}, func(_ context.Context, writer plugins.Writer) error {
		target := plugins.TargetInfoOf(writer)
		hasFiles := target.CheckCommit != nil
		// Such a run has removed its rows before it wrote its own. Its checkpoints tell whether a later run has removed those.
		onlyAdds := target.IrreversibleRows != "" && target.Removal.Extent != plugins.RemovesAll
		may = target.Removal.Extent != "" && !target.Removal.OnlyOld && !onlyAdds && (!r.spec.OnlySyncs() || hasFiles)
		return nil
	})
	return may, err
}

// runOfTarget is another run of the job that has the same writer.
type runOfTarget struct {
	jobRun
	hasOtherSource bool
}

// otherRunsOfTarget returns the other runs of the job that have the same writer.
func (n *newStart) otherRunsOfTarget(ctx context.Context, at place) (others []runOfTarget, _ error) {
	stored, err := n.folder.Spec(ctx)
	if err != nil {
		return nil, err
	}
	reader, writer, err := maskedSidesOf(ctx, n.folder, stored)
	if err != nil {
		return nil, err
	}
	runs, err := runsInRoot(ctx, n.root, at, func(other *job.Spec) bool { return other.Name == stored.Name && other.Route == stored.Route })
	for _, run := range runs {
		otherReader, otherWriter, err := maskedSidesOf(ctx, n.root.Run(run.id), run.spec)
		if err == nil && run.id != n.id && otherWriter == writer { // a damaged folder belongs to no job
			others = append(others, runOfTarget{jobRun: run, hasOtherSource: otherReader != reader})
		}
	}
	return others, err
}

// maskedSidesOf returns the reader and the writer of a stored job without their passwords. Each run encrypts those with its own
// key, together with the URL that has them.
func maskedSidesOf(ctx context.Context, folder checkpoint.Folder, stored *job.Spec) (reader, writer string, _ error) {
	key, err := folder.Key(ctx)
	if err != nil {
		return "", "", err
	}
	open, _, err := job.Decrypt(stored, key)
	if err != nil {
		return "", "", err
	}
	masked := open.Masked()
	readerJSON, readerErr := json.Marshal(masked.Reader)
	writerJSON, writerErr := json.Marshal(masked.Writer)
	return string(readerJSON), string(writerJSON), errors.Join(readerErr, writerErr)
}

// laterRun is a run whose commit has begun or ended. Its folder is that of one table, if the run has many.
type laterRun struct {
	runOfTarget
	folder checkpoint.Folder
}

// findLaterRuns reports whether another run is later than the plan of a table, and returns those that have committed to its target.
// A retry needs only the first: clean.auto may have packed the runs between the two, and a new plan does no harm.
func (n *newStart) findLaterRuns(ctx context.Context, others []runOfTarget, t *openRun, plan *job.Plan) (hasLater bool, committed []laterRun) {
	for _, other := range others {
		same := &openRun{folder: n.root.Run(other.id), isTable: t.isTable}
		if t.isTable {
			same.folder = same.folder.Table(job.TableRun(other.id, t.table.Name))
		}
		switch otherPlan, err := same.folder.Plan(ctx); {
		case err != nil:
			hasLater = hasLater || other.began.After(plan.Created)
		case otherPlan.Created.After(plan.Created):
			if progress, _ := same.progress(ctx); progress.succeeded || progress.committing { // a damaged folder proves nothing
				committed = append(committed, laterRun{other, same.folder})
			}
			hasLater = true
		}
	}
	return hasLater, committed
}

// replacedSinceError refuses to continue a run whose rows are older than those of its target. extent is what the runs of
// the job remove, and way reads the source again.
func replacedSinceError(run, later string, extent plugins.Extent, way plugins.Advice) error {
	cause := fmt.Errorf("run %s may have replaced some of the same rows since, and this run has older ones", later)
	hint := remedy.Hint("%s; %s reads the source again", remedy.NothingChanged, way)
	if extent == plugins.RemovesAll {
		cause = fmt.Errorf("run %s has replaced the target since, and this run has older rows", later)
		hint = remedy.Hint("%s; the run is no longer needed. If you still want it, %s reads the source again", remedy.NothingChanged, way)
	}
	problem := errcode.New(errcode.Checkpoint, "resume "+run, cause)
	problem.Hint, problem.Advice = hint.Fields()
	return problem
}
