package tablerun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// An ALTER of the source can make any step of a run fail, each with another error: the plan, a read, the limit of dirty
// rows, the commit of a group. So a sync that has failed asks the source whether its table has changed. If it has, the run
// discards its output, and the master plans the table again. That is safe, because a sync finds the differences again.
// A job that appends would double its rows.
//
// A job.Misfit outdates a plan too. Only the plan of a run that can discard its output lets the attempts look for one.
// So does an initial load that must be repeated; see initialload.go. So does a table that has lost its moment; see secondread.go.

// Misfits returns those that the next plan of the table must make room for. It follows End.
func (r *Run) Misfits() []job.Misfit { return slices.Concat(r.o.Misfits, r.misfits) }

// ErrSourceChanged marks the failure of a group in which the source of one table has had a schema change.
var ErrSourceChanged = errors.New("the schema of a linked table has changed in the source")

// describeDeadline limits the question whether the source has changed. The run has failed already.
const describeDeadline = time.Minute

// MayComeFromSchema reports whether a schema change of the source could have caused a failure.
func MayComeFromSchema(reason plugins.Reason) bool {
	return !slices.Contains([]plugins.Reason{plugins.ReasonAuth, plugins.ReasonUnreachable, plugins.ReasonFenced, plugins.ReasonSpace, plugins.ReasonGone,
		job.ReasonKilled, job.ReasonRunTimeout, job.ReasonRunning, job.ReasonNoRoom, job.ReasonCheckpoint, job.ReasonVersion}, reason)
}

// HasSourceChanged reports whether the table has other columns or keys in the source than in its plan, or is gone.
func (t *Target) HasSourceChanged(ctx context.Context) bool {
	return t.hasSourceChanged(ctx, t.Plan.SourceDigest, t.Plan.Inferred)
}

func (t Table) hasSourceChanged(ctx context.Context, digest string, inferred json.RawMessage) (hasChanged bool) {
	ctx, cancel := context.WithTimeout(ctx, describeDeadline)
	defer cancel()
	step.Guard(t.Log, func() {
		hasChanged = plan.HasSourceChanged(ctx, plan.Options{Spec: t.Spec, Run: t.ID, Registry: t.Registry, Log: t.Log}, digest, inferred)
	}, func(sched.Failure) {})
	return hasChanged
}

// knownFlaw tells the user what the run itself has found wrong with its plan; "" if it has found nothing.
func (r *Run) knownFlaw() string {
	switch {
	case r.mustLoadAgain.Load():
		return "the table is loaded again, with its key in place"
	case r.mustReadAgain.Load():
		return "the table is read again"
	case r.misfits != nil:
		return r.misfits[0].Error() + ", so the table is planned again"
	}
	return ""
}

// MayBeOutdated reports whether End could find that an outdated plan has caused an outcome. It does no I/O.
func (r *Run) MayBeOutdated(final sched.Finish) bool {
	return r.mayBlameFiles(final) || r.mayBeOutdatedBySource(final)
}

func (r *Run) mayBeOutdatedBySource(final sched.Finish) bool {
	mayReplan := r.Spec.OnlySyncs() || r.knownFlaw() != "" || r.IsHandedOver()
	return final.State == job.StateFailed && MayComeFromSchema(final.Failure.Reason) && mayReplan
}

// isOutdated reports whether a run has failed because of its plan, and whether its output can still be discarded.
func (r *Run) isOutdated(ctx context.Context, final sched.Finish) bool {
	switch {
	case !r.mayBeOutdatedBySource(final) || ctx.Err() != nil:
		return false
	case r.isGroupOutdated: // its transaction was rolled back
		return true
	case r.plan == nil:
		return r.hasSourceChanged(ctx, r.sourceDigest, nil)
	}
	_, err := r.Folder.Commit(ctx) // a commit that has begun must be completed
	return errors.Is(err, fs.ErrNotExist) && (r.knownFlaw() != "" || r.hasSourceChanged(ctx, r.plan.SourceDigest, r.plan.Inferred))
}

// giveUpPlan lets the next Run of the table make a new plan, and reports whether that has worked. Otherwise it corrects
// the hint of the failure.
func (r *Run) giveUpPlan(ctx context.Context, why *sched.Failure) bool {
	if !r.o.MayReplan && !r.mustLoadAgain.Load() {
		why.Hint = "the schema of the source has changed during the run; sync again when the schema change has ended"
		return false
	}
	err := r.o.Host.ConfirmCurrent(ctx)
	if err == nil && r.plan != nil {
		discarded := *r.plan
		discarded.IsSecondRead = discarded.IsSecondRead || r.mustReadAgain.Load() // the next plan inherits it
		err = r.journal.Outdate(ctx, &discarded)
	}
	if err != nil {
		cause := why.Cause
		*why = step.FailureOf(err)
		why.Cause = cause + "; the table cannot be planned again: " + why.Cause
		return false
	}
	flaw := cmp.Or(r.knownFlaw(), "the schema of the source has changed during the run, so the table is planned again")
	if r.misfits == nil || r.mustLoadAgain.Load() || r.mustReadAgain.Load() { // the text of a misfit is the cause already
		flaw += ": " + why.Cause
	}
	weaker.ReportSlower(r.Log, flaw)
	return true
}

// forgetEarlierPlans precedes a new plan in a later generation. No attempt of an earlier plan may be adopted, and the
// target must lose the output of a discarded one.
func (r *Run) forgetEarlierPlans(ctx context.Context, state *checkpoint.State) (err error) {
	if r.journal == nil || r.journal.Generation() == 1 {
		return nil
	}
	if err := r.journalAdopted(ctx, nil); err != nil {
		return err
	}
	state.Adopted = checkpoint.Adopted{Generation: r.journal.Generation()}
	discarded, err := r.Folder.Discarded(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	r.isSecondRead = discarded.IsSecondRead
	target, err := r.OpenTarget(discarded)
	if err != nil {
		return err
	}
	defer job.Close("writer", target.Writer, &err)
	if committer := target.Writer.Committer; committer != nil {
		err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "discard the output of the outdated plan", func(ctx context.Context) error {
			if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
				return err
			}
			if err := committer.Fence(ctx, r.journal.Generation(), nil); err != nil {
				return err
			}
			return committer.Abort(ctx)
		})
		if err != nil {
			return fmt.Errorf("discard the output of the outdated plan: %w", err)
		}
	}
	return r.Folder.ForgetDiscarded(ctx)
}
