package tablerun

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

const fenceDeadline = 10 * time.Minute

// adopt journals the adopted attempts, fences the targets for all others, and sends Fenced.
// Work is assigned only after that. The record keeps a successor from adopting a fenced
// attempt.
func (r *Run) adopt(ctx context.Context, adopted []job.AttemptID) {
	err := r.journalAdopted(ctx, adopted)
	if err == nil {
		err = r.fenceTarget(ctx, adopted)
	}
	if err == nil {
		err = r.refuseOtherRows(ctx, adopted)
	}
	if err != nil {
		r.o.Host.Send(sched.CannotContinue{Failure: step.FailureOf(err)})
		return
	}
	r.o.Host.Send(sched.Fenced{})
}

// journalAdopted journals the adopted attempts. The first generation has none.
func (r *Run) journalAdopted(ctx context.Context, adopted []job.AttemptID) error {
	generation := r.journal.Generation()
	if generation == 1 {
		return nil
	}
	return r.journal.Append(ctx, checkpoint.Record{Adopted: &checkpoint.Adopted{Generation: generation, Attempts: adopted}})
}

func (r *Run) fenceTarget(ctx context.Context, adopted []job.AttemptID) error {
	target := r.committer.Committer
	if target == nil || r.unchanged != nil {
		return nil
	}
	attempts := make([]plugins.Attempt, len(adopted))
	for i, id := range adopted {
		attempts[i] = r.attempt(id)
	}
	err := retry.Insist(ctx, r.Log, fenceDeadline, "fence target", func(ctx context.Context) error {
		return target.Fence(ctx, r.journal.Generation(), attempts)
	})
	if err != nil {
		return fmt.Errorf("fence target: %w", err)
	}
	return nil
}

// attempt describes an attempt to a plugin. The plan is read-only by now.
func (r *Run) attempt(id job.AttemptID) plugins.Attempt {
	return plugins.Attempt{Run: r.ID, Generation: id.Generation, Split: r.splitOf(id.Split), Number: id.Number,
		Columns: r.plan.ColumnsOf(id.Split), Target: r.plan.Target}
}

// describeState says where the journal ends.
func (r *Run) describeState(state *checkpoint.State) string {
	generation, units, open := r.journal.Generation(), state.UnitCount(), 0
	for state.Split(open).Done() {
		open++
	}
	switch {
	case generation == 1:
		return "generation 1 starts from scratch: the run is new"
	case units == 0:
		return fmt.Sprintf("generation %d starts from scratch: no unit was accepted before", generation)
	case open == r.SplitCount():
		return fmt.Sprintf("generation %d resumes after the last of %d accepted units: all splits are done", generation, units)
	}
	return fmt.Sprintf("generation %d resumes after %d accepted units, split %d %s", generation, units, open, describePosition(state.Split(open)))
}

// describePosition describes the position at which a split continues.
func describePosition(split checkpoint.SplitState) string {
	const most = 100 // bytes of a key that is shown
	if split.Units == 0 {
		return "at its start"
	}
	if transform.IsEncrypted(split.Position) {
		return fmt.Sprintf("at unit %d", split.Units)
	}
	return fmt.Sprintf("at unit %d after %.*s", split.Units, most, split.Position)
}
