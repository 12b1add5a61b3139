package tablerun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that needs an empty target looks at it before it prepares it. While that run is stopped, another one may fill the
// target. So a resumed run looks again. It does that after the fence, because only then the number of its own rows stands still.

// refuseOtherRows fails if the target of a resumed run has got rows of somebody else. A run with adopted attempts has never
// stopped. The record in the target tells a sync of other runs.
func (r *Run) refuseOtherRows(ctx context.Context, adopted []job.AttemptID) error {
	if !r.isResumed || len(adopted) > 0 || r.unchanged != nil || r.syncRun.IsSync() {
		return nil
	}
	needsEmpty := plan.NeedsEmptyTarget(r.Spec, r.plan)
	if !needsEmpty && !r.plan.BuildsKeyLater {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	if wasReplayed, err := r.Folder.Notebook().Has(ctx, checkpoint.NoteReplayed); err != nil || wasReplayed { // those rows belong to the run
		return err
	}
	var target string
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "look for other rows in the target", func(ctx context.Context) (err error) {
		target, err = r.findOtherRows(ctx)
		return err
	})
	if err != nil || target == "" {
		return err
	}
	if !needsEmpty { // the commit would fail on a key that the table has. An ordinary append makes such a row dirty.
		r.mustLoadAgain.Store(true)
	}
	modes := remedy.Hint("%s or %s", remedy.Replace, remedy.Upsert)
	if plugins.DeliveryOf(r.committer).MovesFiles {
		modes = remedy.Hint("%s", remedy.Replace)
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonExists,
		Err: fmt.Errorf("%s is not empty: it has got other rows since this run began", target)}).
		WithAdvice(remedy.Hint("if a later run has loaded the target, this run is no longer needed, and weft clean removes its staging tables and files. "+
			"Otherwise delete the other rows and resume it, or %s with a new run id and with %s",
			remedy.Repeat, modes))
}

// findOtherRows names the target if it has rows that are certainly not those of this run.
func (r *Run) findOtherRows(ctx context.Context) (string, error) {
	if database := r.committer.OtherRowFinder; database != nil {
		return database.FindOtherRows(ctx, r.journal.EachUnit())
	}
	info := plugins.TargetInfoOf(r.committer)
	if info.Delivery.IsDirect() || info.FindRows == nil || info.Removal.Extent != "" || r.Spec.Writer.Has("preSql") {
		return "", nil
	}
	return info.FindRows(ctx)
}
