package am

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/snapshot"
	"github.com/weft-hadoop/weft/internal/abilities"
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

// sourceSnapshot carries out the actions of the snapshot coordinator. Only the loop uses it, except for acquire and release.
type sourceSnapshot struct {
	m           *Master
	coordinator snapshot.Coordinator
	holder      plugins.Reader    // that took the snapshot; nil for none
	held        *job.HeldSnapshot // of an earlier generation
	hasBegun    bool              // the coordinator has begun
	// early are calls of kept containers that came before the coordinator began. They must not bypass it.
	early []uint64
	// newReader makes the reader that takes the snapshot. joinWith is the Table of the assignments that join it.
	newReader func() (plugins.Reader, error)
	joinWith  *umbilical.Table
}

// begin starts the coordinator before any work, if the job asks for a snapshot. open is the number
// of splits that are left. hasUnits says that earlier generations may have accepted units.
func (s *sourceSnapshot) begin(state *checkpoint.State, open int, hasUnits bool) {
	setting := s.m.o.Spec.Setting
	held := state.Snapshot
	if setting.Consistency != plugins.ConsistencySnapshot {
		s.abandon(held)
		return
	}
	if held != nil && held.Degraded != "" {
		s.held = held
		return
	}
	if held == nil {
		held = &job.HeldSnapshot{Degraded: "units were accepted before consistency: snapshot was set"}
	}
	o := snapshot.Options{Slots: max(min(setting.Channel, open), 1), Loss: setting.OnSnapshotLoss, Gather: s.m.o.Gather}
	if !s.isFirst(state, hasUnits) {
		o.Earlier, o.Anew = held, !hasUnits
		s.held = held
	}
	if open == 0 {
		return
	}
	s.coordinator.Begin(o)
	s.hasBegun = true
}

// keep lets the next plan of the only table use the snapshot of its last one. That plan has a new journal.
func (s *sourceSnapshot) keep() {
	if held := s.coordinator.Held(); held != nil {
		s.m.journal.Queue(checkpoint.Record{Snapshot: held}, nil)
	}
}

// isFirst reports whether this generation takes the first snapshot: the job asks for one,
// none was taken, and no unit was accepted.
func (s *sourceSnapshot) isFirst(state *checkpoint.State, hasUnits bool) bool {
	return s.m.o.Spec.Setting.Consistency == plugins.ConsistencySnapshot && state.Snapshot == nil && !hasUnits
}

// abandon journals that the user has resumed the run without its snapshot. Later
// generations and the result need to know.
func (s *sourceSnapshot) abandon(held *job.HeldSnapshot) {
	if held != nil && held.Degraded == "" {
		held = &job.HeldSnapshot{Snapshot: held.Snapshot, Degraded: "resumed with consistency " + string(s.m.o.Spec.Setting.Consistency)}
		s.m.journal.Queue(checkpoint.Record{Snapshot: held}, nil)
	}
	s.held = held
}

// follow forwards the events that concern the coordinator.
func (s *sourceSnapshot) follow(ev sched.Event) {
	if s.m.machine.AllRead() {
		s.coordinator.Done()
	} else {
		s.coordinator.NotDone()
	}
	switch ev := ev.(type) {
	case sched.ContainerEnded:
		s.execute(s.coordinator.Ended(time.Now(), ev.Container))
	case sched.StartFailed:
		s.execute(s.coordinator.Ended(time.Now(), ev.Container))
	case sched.Tick:
		for _, id := range s.early {
			s.m.o.Inbox.AnswerNext(id, umbilical.Assignment{Directive: umbilical.Wait})
		}
		s.early = nil
		s.execute(s.coordinator.Tick(time.Now()))
	}
}

// admit passes a request for a task on, as soon as its slot has joined the snapshot.
func (s *sourceSnapshot) admit(id uint64, w umbilical.TaskRequest) {
	if s.m.o.Spec.Setting.Consistency == plugins.ConsistencySnapshot && s.m.machine.IsPlanning() {
		s.early = append(s.early, id)
		return
	}
	s.execute(s.coordinator.Request(time.Now(), id, w))
}

// adopt tells the coordinator which containers survived the generation that took the
// snapshot.
func (s *sourceSnapshot) adopt() {
	if held := s.held; held != nil && held.Degraded == "" {
		s.execute(s.coordinator.Adopt(time.Now(), s.m.machine.Containers()))
	}
}

// execute carries out the coordinator's actions. It does not block.
func (s *sourceSnapshot) execute(actions []snapshot.Action) {
	for _, a := range actions {
		switch a := a.(type) {
		case snapshot.Admit:
			s.m.offerSlot(a.ID, a.TaskRequest)
		case snapshot.Answer:
			s.m.o.Inbox.AnswerNext(a.ID, umbilical.Assignment{Directive: a.Directive, Snapshot: a.Snapshot, Table: s.joinWith})
		case snapshot.Ask:
			s.m.heartbeat.ask(a.Containers)
		case snapshot.Acquire:
			s.m.goroutines.Go(func() { s.acquire(s.m.working) })
		case snapshot.Release:
			s.m.goroutines.Go(func() { s.release(s.m.working) })
		case snapshot.Taken:
			s.m.o.Log.Info("snapshot of the source taken", "point", a.Held.Point, "slots", len(a.Held.Slots))
			s.held = nil // the new snapshot replaces an earlier one
			s.m.journal.Queue(checkpoint.Record{Snapshot: &a.Held}, func() {
				s.post(func() []snapshot.Action { return s.coordinator.Journalled(time.Now()) })
			})
		case snapshot.Degraded:
			s.m.o.Log.Warn("snapshot of the source lost; the rest is read as it is now", "cause", a.Cause)
			s.m.journal.Queue(checkpoint.Record{Snapshot: &job.HeldSnapshot{Degraded: a.Cause}}, nil)
		case snapshot.Fail:
			s.m.step(sched.CannotContinue{Failure: step.FailureOf(a.Err)})
		}
	}
}

// acquire takes the snapshot and passes the result to the coordinator.
func (s *sourceSnapshot) acquire(ctx context.Context) {
	var taken plugins.Snapshot
	err := retry.Call(ctx, acquireDeadline, "take a snapshot of the source", func(ctx context.Context) (err error) {
		taken, err = s.acquireFrom(ctx)
		return err
	})
	s.post(func() []snapshot.Action { return s.coordinator.Acquired(time.Now(), taken, err) })
}

func (s *sourceSnapshot) acquireFrom(ctx context.Context) (plugins.Snapshot, error) {
	reader, err := s.newReader()
	if err != nil {
		return plugins.Snapshot{}, err
	}
	source := abilities.OfReader(reader).Snapshotter
	if source == nil {
		return plugins.Snapshot{}, errors.Join(plugins.NoSnapshots(s.m.o.Spec.Reader.Plugin), reader.Close())
	}
	snapshot, err := source.Acquire(ctx)
	if err != nil {
		return snapshot, errors.Join(err, reader.Close())
	}
	s.holder = reader // acquire and release never run concurrently
	return snapshot, nil
}

// release unlocks the source and passes the result to the coordinator.
func (s *sourceSnapshot) release(ctx context.Context) {
	err := s.releaseHeld(ctx)
	s.post(func() []snapshot.Action { return s.coordinator.Released(time.Now(), err) })
}

// releaseHeld releases the snapshot, if one is held.
func (s *sourceSnapshot) releaseHeld(ctx context.Context) error {
	reader := s.holder
	s.holder = nil
	source := abilities.OfReader(reader).Snapshotter
	if source == nil {
		return nil
	}
	err := retry.Call(ctx, releaseDeadline, "release the source", source.Release)
	if closing := reader.Close(); err == nil && closing != nil {
		s.m.o.Log.Debug("close the reader that held the snapshot", "err", closing)
	}
	return err
}

// end releases what is still held when the run has ended.
func (s *sourceSnapshot) end(ctx context.Context) {
	if err := s.releaseHeld(context.WithoutCancel(ctx)); err != nil {
		s.m.o.Log.Warn("release the snapshot", "err", err) // its connection is closed anyway
	}
}

// post lets the loop call the coordinator, and carry out its actions.
func (s *sourceSnapshot) post(call func() []snapshot.Action) { s.m.post(func() { s.execute(call()) }) }

// consistency is what a run has achieved, as job.Result has it.
type consistency struct{ level, point, degraded string }

// achieved returns the consistency of the rows that were read so far.
func (s *sourceSnapshot) achieved() consistency {
	c := consistency{level: cmp.Or(string(s.m.o.Spec.Setting.Consistency), string(plugins.ConsistencySplit))}
	_, c.point, c.degraded = s.coordinator.Outcome()
	if s.held != nil {
		c.point, c.degraded = s.held.Point, max(c.degraded, s.held.Degraded)
	}
	if c.degraded != "" && c.level == string(plugins.ConsistencySnapshot) {
		c.level = string(plugins.ConsistencySplit)
	}
	return c
}

func (c consistency) addTo(r *job.Result) {
	r.Consistency, r.Snapshot, r.Degraded = c.level, c.point, c.degraded
}
