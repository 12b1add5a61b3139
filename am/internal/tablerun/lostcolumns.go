package tablerun

import (
	"context"
	"errors"
	"io/fs"
	"strings"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// ExplainLostColumns follows End. It looks whether a copy has failed because columns of its plan have left the source. Most
// servers report that like a missing table, after which a retry would keep the plan. After plugins.ReasonSchema it makes a new one.
func (r *Run) ExplainLostColumns(ctx context.Context, final *sched.Finish) {
	why := &final.Failure
	isUnexplained := why.Reason == plugins.ReasonNotFound || why.Reason == plugins.ReasonSchema && why.Hint == ""
	if final.State != job.StateFailed || !isUnexplained || r.plan == nil || r.plan.History != nil || r.Spec.OnlySyncs() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), describeDeadline)
	defer cancel()
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit reads no source
		return
	}
	step.Guard(r.Log, func() {
		lost := plan.LostColumns(ctx, plan.Options{Spec: r.Spec, Run: r.ID, Registry: r.Registry, Log: r.Log}, r.plan)
		if len(lost) > 0 {
			why.Cause += "; the source has lost columns since the run was planned: " + strings.Join(lost, ", ")
			why.Reason = plugins.ReasonSchema
			hint, q := r.lostColumnsHint(ctx)
			why.Hint, why.Advice = hint.Fields()
			why.Facts.Question, why.Facts.Side = q, fault.Source
			if len(r.plan.Inferred) == 0 { // inferred names may be values
				why.Facts.MissingColumns = strings.Join(lost, ", ")
			}
			r.offerRemoval(ctx, why)
		}
	}, func(sched.Failure) {})
}

// lostColumnsHint offers a new plan only if that doubles no row. Otherwise it asks about the rows of this run, if the target remembers it.
func (r *Run) lostColumnsHint(ctx context.Context) (_ plugins.Advice, q *question.Question) {
	run, newRun := r.ID, remedy.Hint("%s with a new %s", remedy.Repeat, remedy.RunID)
	if parent, _, isTable := job.CutTableRun(r.ID); isTable {
		run, newRun = parent, remedy.Hint("%s of only the failed tables", remedy.NewRun)
	}
	kept, isTracked, err := r.keptRows(ctx)
	if err == nil && kept == "" {
		return remedy.Hint("%s with %s, or %s: both read the source as it is now",
			remedy.Repeat, remedy.RunID.To(run), remedy.FromScratch.Of(run)), nil
	}
	if isTracked {
		newRun = remedy.Hint("%s, and add %s", newRun, remedy.GiveUp.To(run))
		q = question.UnfinishedRun.About(run).Asked()
	}
	return remedy.Hint("add these columns to the source again, then %s continues. Or, once the rows of the run have left the target, %s",
		remedy.Resume.Of(run), newRun), q
}

// keptRows describes the rows that the run cannot take back; "" if there are none. isTracked says that the target
// remembers the run.
func (r *Run) keptRows(ctx context.Context) (kept string, isTracked bool, err error) {
	target, err := r.OpenTarget(r.plan)
	if err != nil {
		return "", false, err
	}
	defer job.Close("writer", target.Writer, &err)
	tracker := target.Writer.RunTracker
	if tracker == nil {
		return plugins.TargetInfoOf(target.Writer).IrreversibleRows, false, nil
	}
	kept, err = tracker.Remains(ctx)
	return kept, true, err
}
