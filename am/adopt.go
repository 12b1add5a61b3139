package am

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Timeouts of the steps before rows move. They are long, because a preSql may empty a table.
const (
	planDeadline    = time.Hour
	prepareDeadline = time.Hour
	fenceDeadline   = 10 * time.Minute
)

// adopt journals the adopted attempts, fences the targets for all others, and sends Fenced.
// Work is assigned only after that. The record keeps a successor from adopting a fenced
// attempt.
func (m *Master) adopt(ctx context.Context, adopted []job.AttemptID) {
	err := m.journalAdopted(ctx, adopted)
	if err == nil {
		err = m.fenceTarget(ctx, adopted)
	}
	if err != nil {
		m.events.put(sched.CannotContinue{Failure: failureOf(err)})
		return
	}
	m.events.put(sched.Fenced{})
}

// journalAdopted journals the adopted attempts. The first generation has none.
func (m *Master) journalAdopted(ctx context.Context, adopted []job.AttemptID) error {
	generation := m.journal.Generation()
	if generation == 1 {
		return nil
	}
	return m.journal.Append(ctx, checkpoint.Record{Adopted: &checkpoint.Adopted{Generation: generation, Attempts: adopted}})
}

func (m *Master) fenceTarget(ctx context.Context, adopted []job.AttemptID) error {
	target, ok := plugins.As[plugins.Committer](m.committer)
	if !ok || m.unchanged != nil {
		return nil
	}
	attempts := make([]plugins.Attempt, len(adopted))
	for i, id := range adopted {
		attempts[i] = m.attempt(id)
	}
	err := retry.Insist(ctx, m.o.Log, fenceDeadline, "fence target", func(ctx context.Context) error {
		return target.Fence(ctx, m.journal.Generation(), attempts)
	})
	if err != nil {
		return fmt.Errorf("fence target: %w", err)
	}
	return nil
}

// attempt describes an attempt to a plugin. The plan is read-only by now.
func (m *Master) attempt(id job.AttemptID) plugins.Attempt {
	return plugins.Attempt{Run: m.o.Run, Generation: id.Generation, Split: m.splitOf(id.Split), Number: id.Number,
		Columns: m.plan.ColumnsOf(id.Split), Target: m.plan.Target}
}

// resumePoint describes in one line where this generation starts, and why.
func (m *Master) resumePoint(adopted []job.AttemptID) string {
	generation := m.journal.Generation()
	if m.tables != nil {
		return fmt.Sprintf("generation %d has %d of %d tables to move", generation, len(m.tables.waiting)+len(m.tables.order.held), len(m.tables.list.Tables))
	}
	text := m.resumes
	if containers := m.machine.Overview(0).Containers; containers > 0 {
		text += fmt.Sprintf("; %d containers with %d attempts adopted", containers, len(adopted))
	}
	return text
}

// describeState says where the journal ends.
func (m *Master) describeState(state *checkpoint.State) string {
	generation, units, open := m.journal.Generation(), state.UnitCount(), 0
	for state.Split(open).Done() {
		open++
	}
	switch {
	case generation == 1:
		return "generation 1 starts from scratch: the run is new"
	case units == 0:
		return fmt.Sprintf("generation %d starts from scratch: no unit was accepted before", generation)
	case open == m.splitCount():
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
