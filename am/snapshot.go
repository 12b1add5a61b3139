package am

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/snapshot"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Timeouts of calls to the source. The plugin has a shorter one for taking a lock.
const (
	acquireDeadline = 30 * time.Second
	releaseDeadline = 5 * time.Second
)

// snapshotState is the state with which the master executes the actions of the snapshot coordinator.
type snapshotState struct {
	coordinator *snapshot.Coordinator            // only the loop uses it
	calls       *queue[func() []snapshot.Action] // calls of the coordinator, queued for the loop
	holder      plugins.Reader                   // that took the snapshot; nil for none
	held        *job.HeldSnapshot                // of an earlier generation
	// early are calls of kept containers that came before the coordinator began. They must not bypass it.
	early []uint64
	// table is the one whose reader takes and joins the snapshot, in a run with many tables.
	table *job.Table
	// outcome is snapshotOutcome as of the last slot that was lent, for the masters of the tables.
	outcome atomic.Pointer[job.HeldSnapshot]
}

// beginSnapshot starts the coordinator before any work, if the job asks for a snapshot. open is the number
// of splits that are left. hasUnits says that earlier generations may have accepted units.
func (m *Master) beginSnapshot(state *checkpoint.State, open int, hasUnits bool) {
	setting := m.o.Spec.Setting
	held := state.Snapshot
	if setting.Consistency != plugins.ConsistencySnapshot {
		m.abandonSnapshot(held)
		return
	}
	if held != nil && held.Degraded != "" {
		m.snap.held = held
		return
	}
	if held == nil {
		held = &job.HeldSnapshot{Degraded: "units were accepted before consistency: snapshot was set"}
	}
	o := snapshot.Options{Slots: max(min(setting.Channel, open), 1), Loss: setting.OnSnapshotLoss, Gather: m.o.Gather}
	if !m.takesFirstSnapshot(state, hasUnits) {
		o.Earlier, o.Anew = held, !hasUnits
		m.snap.held = held
	}
	if open == 0 {
		return
	}
	m.snap.calls.put(func() []snapshot.Action {
		m.snap.coordinator.Begin(o)
		return nil
	})
}

// takesFirstSnapshot reports whether this generation takes the first snapshot: the job asks for one,
// none was taken, and no unit was accepted.
func (m *Master) takesFirstSnapshot(state *checkpoint.State, hasUnits bool) bool {
	return m.o.Spec.Setting.Consistency == plugins.ConsistencySnapshot && state.Snapshot == nil && !hasUnits
}

// abandonSnapshot journals that the user has resumed the run without its snapshot. Later
// generations and the result need to know.
func (m *Master) abandonSnapshot(held *job.HeldSnapshot) {
	if held != nil && held.Degraded == "" {
		held = &job.HeldSnapshot{Snapshot: held.Snapshot, Degraded: "resumed with consistency " + string(m.o.Spec.Setting.Consistency)}
		m.records.put(journalEntry{record: checkpoint.Record{Snapshot: held}})
	}
	m.snap.held = held
}

// tellCoordinator forwards the events that concern the coordinator.
func (m *Master) tellCoordinator(ctx context.Context, ev sched.Event) {
	if m.machine.AllRead() {
		m.snap.coordinator.Done()
	}
	switch ev := ev.(type) {
	case sched.ContainerEnded:
		m.runSnapshotActions(ctx, m.snap.coordinator.Ended(time.Now(), ev.Container))
	case sched.StartFailed:
		m.runSnapshotActions(ctx, m.snap.coordinator.Ended(time.Now(), ev.Container))
	case sched.Tick:
		for _, id := range m.snap.early {
			m.o.Inbox.AnswerNext(id, umbilical.Assignment{Directive: umbilical.Wait})
		}
		m.snap.early = nil
		m.runSnapshotActions(ctx, m.snap.coordinator.Tick(time.Now()))
	}
}

// runCoordinatorCalls runs the queued calls of the coordinator.
func (m *Master) runCoordinatorCalls(ctx context.Context) {
	for _, tell := range m.snap.calls.take() {
		m.runSnapshotActions(ctx, tell())
	}
}

// handleTaskRequest handles a container's request for a task.
func (m *Master) handleTaskRequest(ctx context.Context, id uint64, w umbilical.TaskRequest) {
	if m.o.Spec.Setting.Consistency == plugins.ConsistencySnapshot && m.loan == nil && m.machine.IsPlanning() {
		m.snap.early = append(m.snap.early, id)
		return
	}
	m.runSnapshotActions(ctx, m.snap.coordinator.Request(time.Now(), id, w))
}

// adoptSnapshot tells the coordinator which containers survived the generation that took the
// snapshot.
func (m *Master) adoptSnapshot(ctx context.Context) {
	if held := m.snap.held; held != nil && held.Degraded == "" {
		m.runSnapshotActions(ctx, m.snap.coordinator.Adopt(time.Now(), m.machine.Containers()))
	}
}

// runSnapshotActions executes the coordinator's actions. It does not block.
func (m *Master) runSnapshotActions(ctx context.Context, actions []snapshot.Action) {
	for _, a := range actions {
		switch a := a.(type) {
		case snapshot.Admit:
			m.step(ctx, sched.TaskRequested{ID: a.ID, TaskRequest: a.TaskRequest})
		case snapshot.Answer:
			m.o.Inbox.AnswerNext(a.ID, umbilical.Assignment{Directive: a.Directive, Snapshot: a.Snapshot, Table: m.snapshotTable()})
		case snapshot.Ask:
			m.heartbeat.ask(a.Containers)
		case snapshot.Acquire:
			m.goroutines.Go(func() { m.acquire(ctx) })
		case snapshot.Release:
			m.goroutines.Go(func() { m.release(ctx) })
		case snapshot.Taken:
			m.o.Log.Info("snapshot of the source taken", "point", a.Held.Point, "slots", len(a.Held.Slots))
			m.snap.held = nil // the new snapshot replaces an earlier one
			m.records.put(journalEntry{record: checkpoint.Record{Snapshot: &a.Held}, onDurable: func() {
				m.snap.calls.put(func() []snapshot.Action { return m.snap.coordinator.Journalled(time.Now()) })
			}})
		case snapshot.Degraded:
			m.o.Log.Warn("snapshot of the source lost; the rest is read as it is now", "cause", a.Cause)
			m.records.put(journalEntry{record: checkpoint.Record{Snapshot: &job.HeldSnapshot{Degraded: a.Cause}}})
		case snapshot.Fail:
			m.step(ctx, sched.CannotContinue{Failure: failureOf(a.Err)})
		}
	}
}

// snapshotTable returns the table with which a slot joins the snapshot; nil if the run has only one.
func (m *Master) snapshotTable() *umbilical.Table {
	if m.snap.table == nil {
		return nil
	}
	return &umbilical.Table{Run: m.o.Run, Table: *m.snap.table, Plan: new(job.Plan)}
}

// acquire takes the snapshot and passes the result to the coordinator.
func (m *Master) acquire(ctx context.Context) {
	var taken plugins.Snapshot
	err := retry.Call(ctx, acquireDeadline, "take a snapshot of the source", func(ctx context.Context) (err error) {
		taken, err = m.acquireFrom(ctx)
		return err
	})
	m.snap.calls.put(func() []snapshot.Action { return m.snap.coordinator.Acquired(time.Now(), taken, err) })
}

func (m *Master) acquireFrom(ctx context.Context) (plugins.Snapshot, error) {
	spec, err := m.o.Spec, error(nil)
	if m.snap.table != nil {
		if spec, err = spec.ForTable(*m.snap.table); err != nil {
			return plugins.Snapshot{}, err
		}
	}
	reader, err := spec.NewReader(m.o.Registry, m.o.Run, m.plan, m.o.Log)
	if err != nil {
		return plugins.Snapshot{}, err
	}
	source, ok := plugins.As[plugins.Snapshotter](reader)
	if !ok {
		return plugins.Snapshot{}, errors.Join(plugins.NoSnapshots(m.o.Spec.Reader.Plugin), reader.Close())
	}
	snapshot, err := source.Acquire(ctx)
	if err != nil {
		return snapshot, errors.Join(err, reader.Close())
	}
	m.snap.holder = reader // acquire and release never run concurrently
	return snapshot, nil
}

// release unlocks the source and passes the result to the coordinator.
func (m *Master) release(ctx context.Context) {
	err := m.releaseSnapshot(ctx)
	m.snap.calls.put(func() []snapshot.Action { return m.snap.coordinator.Released(time.Now(), err) })
}

// releaseSnapshot releases the snapshot, if one is held.
func (m *Master) releaseSnapshot(ctx context.Context) error {
	reader := m.snap.holder
	m.snap.holder = nil
	source, ok := plugins.As[plugins.Snapshotter](reader)
	if !ok {
		return nil
	}
	err := retry.Call(ctx, releaseDeadline, "release the source", source.Release)
	if closing := reader.Close(); err == nil && closing != nil {
		m.o.Log.Debug("close the reader that held the snapshot", "err", closing)
	}
	return err
}

// endSnapshot releases what is still held when the run has ended.
func (m *Master) endSnapshot(ctx context.Context) {
	if err := m.releaseSnapshot(context.WithoutCancel(ctx)); err != nil {
		m.o.Log.Warn("release the snapshot", "err", err) // its connection is closed anyway
	}
}

// snapshotOutcome returns the source's name for the moment of the snapshot, and why rows were read outside it.
func (m *Master) snapshotOutcome() (point, degraded string) {
	_, point, degraded = m.snap.coordinator.Outcome()
	if held := m.snap.held; held != nil {
		return held.Point, max(degraded, held.Degraded)
	}
	return point, degraded
}

// addConsistency adds the achieved consistency to the result.
func (m *Master) addConsistency(r *job.Result) {
	r.Consistency = cmp.Or(string(m.o.Spec.Setting.Consistency), string(plugins.ConsistencySplit))
	if m.loan == nil {
		r.Snapshot, r.Degraded = m.snapshotOutcome()
	} else if outcome := m.loan.lender.snap.outcome.Load(); outcome != nil {
		r.Snapshot, r.Degraded = outcome.Point, outcome.Degraded
	}
	if r.Degraded != "" && r.Consistency == string(plugins.ConsistencySnapshot) {
		r.Consistency = string(plugins.ConsistencySplit)
	}
}
