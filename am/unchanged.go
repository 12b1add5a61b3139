package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Most tables of a database are small, and the same in most nights. The master of such a table compares it by itself. If
// nothing differs, the table needs no slot, no checkpoint and no staging table.

// findUnchanged sets m.unchanged. A failure only leaves the table to the slots, which report its cause.
func (m *Master) findUnchanged(ctx context.Context, state *checkpoint.State) {
	if m.plan.IsOldDay {
		m.unchanged = new(tablesync.Unchanged)
		return
	}
	s := m.o.Spec.Setting
	needsSlot := s.Consistency == plugins.ConsistencySnapshot || s.Verify == job.VerifyChecksum || s.BytesPerSecond+s.RowsPerSecond > 0
	if m.loan == nil || needsSlot || state.Prepared || len(state.Splits) > 0 || m.splitCount() != 1 {
		return
	}
	var found *tablesync.Unchanged
	err := retry.Call(ctx, planDeadline, "compare a small table", func(ctx context.Context) (err error) {
		found, err = m.syncRun.FindUnchanged(ctx, m.splitOf(0), m.newReader)
		return err
	})
	if err != nil {
		m.o.Log.Debug("the table gets a slot", "err", err)
		return
	}
	m.unchanged = found
}

// plannedUnchanged tells the state machine that the only split is done.
func (m *Master) plannedUnchanged() sched.Planned {
	if m.plan.IsOldDay { // it has no split
		return sched.Planned{}
	}
	done := sched.SplitStart{Weight: m.rowsOf(0), Done: true, Counters: m.unchanged.Counters}
	return sched.Planned{More: func(yield func(sched.SplitStart) bool) { yield(done) }}
}

// commitUnchanged is commit for such a table. Only its record may change.
func (m *Master) commitUnchanged(ctx context.Context) {
	if m.plan.IsOldDay {
		m.keepOldDay(ctx)
		return
	}
	err := retry.Insist(ctx, m.o.Log, prepareDeadline, "store the record of the target", func(ctx context.Context) error {
		if err := m.confirmCurrent(ctx); err != nil {
			return err
		}
		return m.syncRun.FinishUnchanged(ctx, m.unchanged)
	})
	if err != nil {
		m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		return
	}
	m.outputs = []string{m.unchanged.Output}
	m.changes = &plugins.Changes{Unchanged: m.unchanged.Counters.RowsWritten}
	m.events.put(sched.Committed{})
}

// keepOldDay ends the run of a day that stays as it is.
func (m *Master) keepOldDay(ctx context.Context) {
	if err := m.finishWindow(ctx); err != nil {
		m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		return
	}
	m.changes = &plugins.Changes{Unchanged: m.syncRun.OldDayRows()}
	m.events.put(sched.Committed{})
}

// rowHash returns the sum of the hashes of all written rows.
func (m *Master) rowHash() uint64 {
	if m.unchanged != nil {
		return m.unchanged.Hash
	}
	return m.journal.Hash()
}
