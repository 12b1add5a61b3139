package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Most tables of a database are small, and the same in most nights. The master compares such a table by itself. If
// nothing differs, the table needs no slot, no checkpoint and no staging table.

// needsSlot reports whether only a slot can read rows in the way that a job asks for.
func needsSlot(s job.Setting) bool {
	return s.Consistency == plugins.ConsistencySnapshot || s.Verify == job.VerifyChecksum || s.BytesPerSecond+s.RowsPerSecond > 0
}

// findUnchanged sets r.unchanged. A failure only leaves the table to the slots, which report its cause.
func (r *Run) findUnchanged(ctx context.Context, state *checkpoint.State) {
	if r.plan.LeavesTarget() {
		r.unchanged = new(tablesync.Unchanged)
		return
	}
	if !r.o.ComparesSmall || needsSlot(r.Spec.Setting) || state.Prepared || len(state.Splits) > 0 || r.SplitCount() != 1 {
		return
	}
	var found *tablesync.Unchanged
	err := retry.Call(ctx, step.PlanDeadline, "compare a small table", func(ctx context.Context) (err error) {
		found, err = r.syncRun.FindUnchanged(ctx, r.splitOf(0), func() (plugins.Reader, error) {
			reader, err := r.newReader()
			if database := abilities.OfReader(reader).SQL; err == nil && database != nil {
				database.Shared().PreferSnapshotOfRun(r.Spec.SnapshotOfRun(ctx))
			}
			return reader, err
		})
		return err
	})
	if err != nil {
		r.Log.Debug("the table gets a slot", "err", err)
		return
	}
	r.unchanged = found
}

// plannedUnchanged tells the state machine that the only split is done.
func (r *Run) plannedUnchanged() sched.Planned {
	if r.plan.LeavesTarget() || r.earlierLoad != nil { // it reads no split
		return sched.Planned{}
	}
	done := sched.SplitStart{Weight: r.rowsOf(0), Done: true, Counters: r.unchanged.Counters}
	return sched.Planned{More: func(yield func(sched.SplitStart) bool) { yield(done) }}
}

// commitUnchanged commits a table that has needed no slot. Only its record may change.
func (r *Run) commitUnchanged(ctx context.Context) {
	if r.earlierLoad != nil || r.plan.HasNoNewFiles() {
		r.o.Host.Send(sched.Committed{})
		return
	}
	if r.plan.IsOldDay {
		r.changes = &plugins.Changes{Unchanged: r.syncRun.OldDayRows()}
		r.o.Host.Send(sched.Committed{})
		return
	}
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "store the record of the target", func(ctx context.Context) error {
		if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		return r.syncRun.FinishUnchanged(ctx, r.unchanged)
	})
	if err == nil && r.load != nil {
		r.load.request.Counters = r.unchanged.Counters
		err = r.load.finish(ctx)
	}
	if err != nil {
		r.o.Host.Send(sched.CommitFailed{Failure: step.FailureOf(err)})
		return
	}
	r.outputs = []string{r.unchanged.Output}
	r.changes = &plugins.Changes{Unchanged: r.unchanged.Counters.RowsWritten}
	r.o.Host.Send(sched.Committed{})
}

// rowHash returns the sum of the hashes of all written rows.
func (r *Run) rowHash() uint64 {
	if r.unchanged != nil {
		return r.unchanged.Hash
	}
	return r.journal.Hash()
}
