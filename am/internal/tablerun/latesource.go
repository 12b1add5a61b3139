package tablerun

import (
	"cmp"
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A late source must not empty the target. So a run reads up to its first row before it changes anything, if its
// partition is missing or if it must not succeed without rows. A refused run gives up its plan, and the next try of the
// same run id plans again.

// failsOnEmpty is false for one of many tables, which may be empty while others have rows. It is also false for a plan
// that leaves out the rows which the target has.
func (r *Run) failsOnEmpty() bool {
	p := r.plan
	readsChanges := p.Logged != nil || p.History != nil || p.IsByLog || p.Converts || p.RecentBy != ""
	return r.Spec.FailsOnEmpty && r.Spec.Table == nil && !readsChanges && !p.IsOldDay && p.UnreadRows == 0
}

// countSource reads the planned splits until it has seen most rows.
func (r *Run) countSource(ctx context.Context, most int64) (_ int64, err error) {
	reader, err := r.newReader()
	if err != nil {
		return 0, err
	}
	defer job.Close("reader", reader, &err)
	return plan.CountRows(ctx, reader, r.plan, r.eachPlannedSplit, most)
}

// refuseLateSource precedes the first change of the target.
func (r *Run) refuseLateSource(ctx context.Context) error {
	if r.isResumed || r.plan.MissingPartition == "" && !r.failsOnEmpty() {
		return nil
	}
	var rows int64
	err := retry.Insist(ctx, r.Log, exportDeadline, "look for rows in the source", func(ctx context.Context) (err error) {
		rows, err = r.countSource(ctx, 1)
		return err
	})
	if rows > 0 || err != nil {
		return err
	}
	if !r.hasMadePlan && r.o.Handover.count == 0 { // the rows may have come since an earlier try has made the plan
		r.handover.Store(&Handover{count: 1})
		return errHandover
	}
	refusal := plan.MissingPartitionError(r.plan)
	if !r.failsOnEmpty() && !r.plan.Increment.IsOldDay() {
		reads, _ := r.Spec.LoadSettings() // with the day
		refusal = r.ask(ctx, question.MissingPartition.About("", reads), refusal)
		if question.Of(refusal) == nil {
			return refusal
		}
	}
	if err := r.prepareHandover(ctx, new(Handover)); err != nil {
		return err
	}
	r.removeExports(ctx)
	if r.plan.Increment.IsOldDay() {
		return job.NewerLoad.Mark(fault.Fatal(job.ReasonEmpty, "the run is no longer needed", "a later day has taken the new rows"))
	}
	if r.failsOnEmpty() {
		return plan.NoRowsError(cmp.Or(r.plan.MissingPartition, "the source has no rows"))
	}
	return refusal
}

// refuseEmptyCommit keeps the old rows if all new ones were dirty, or have left the source since refuseLateSource.
func (r *Run) refuseEmptyCommit(ctx context.Context) error {
	if !r.failsOnEmpty() || plugins.RemovalOf(r.committer).Extent == "" {
		return nil
	}
	for unit := range r.journal.EachUnit() {
		if unit.Counters.RowsWritten > 0 {
			return nil
		}
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "give up the plan", func(ctx context.Context) error {
		if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		return r.journal.Outdate(ctx, r.plan)
	})
	return cmp.Or(err, plan.NoRowsError("the run has written no row, so it does not commit"))
}
