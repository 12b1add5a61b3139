package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// The stream of a sync by log borrows a slot, as a table does. It has no run folder and no journal, because the target
// has its position and its fence. So the feed only hands its task out, and waits for the end.

// streamSlot is the state of the stream. Only the loop uses it.
type streamSlot struct {
	// attempt is nil between attempts, and attempts counts them.
	attempt  *streamAttempt
	attempts int
	// sum has the counts of the attempts that have ended, by table.
	sum    map[string]job.StreamedCounts
	oldest time.Time

	// isBeside says that the stream may go on beside the tables. due is closed when they need the next round.
	isBeside bool
	due      chan struct{}
	isDue    bool
	// hasMoved has the tables that the stream has taken beyond the log range. isHeldBack says that it may take no more.
	hasMoved   map[string]bool
	isHeldBack bool
	// starvedSince is when the tables began to wait for the only slot that the cluster grants.
	starvedSince time.Time
}

type streamAttempt struct {
	task *job.StreamTask
	// slot is nil until it is lent.
	slot     *job.SlotID
	heard    time.Time
	mustStop bool
	state    job.StreamState
	// ended gets the failure, or nil.
	ended chan error
}

// streamRun is the run id in the calls of a stream. No table has this name.
func (f *Feed) streamRun() string { return job.TableRun(f.o.Run, "\x00stream") }

// runStream lets a slot do one attempt, and returns what that has committed. It ends the attempt when stop is closed.
func (f *Feed) runStream(ctx context.Context, task *job.StreamTask, stop <-chan struct{}) (job.StreamState, error) {
	task.SendsPlans = f.o.SendsPlans
	a := &streamAttempt{task: task, ended: make(chan error, 1)}
	f.o.Host.Post(func() {
		f.o.Host.BeginSlots()
		f.stream.begin(a)
	})
	for {
		select {
		case failure := <-a.ended:
			if f.isEnding.Load() {
				<-ctx.Done() // no further attempt would get a slot
			}
			return a.state, failure
		case <-stop:
			stop = nil
			f.o.Host.Post(func() { f.stopAttempt(a) })
		case <-ctx.Done():
			return job.StreamState{}, context.Cause(ctx)
		}
	}
}

// begin refuses an attempt with a table that a group has taken back meanwhile.
func (s *streamSlot) begin(a *streamAttempt) {
	isBeyondRange := a.task.IsEndless && !a.task.IsAuditOfRun()
	if isBeyondRange && s.isHeldBack {
		a.ended <- nil
		return
	}
	for _, table := range a.task.Tables {
		s.hasMoved[table.Table.Name] = s.hasMoved[table.Table.Name] || isBeyondRange
	}
	s.attempt = a
	s.attempts++
}

// HasMoved reports whether the stream has taken an idle table beyond the log range.
func (f *Feed) HasMoved(table string) bool { return f.stream.hasMoved[table] }

// HoldBack keeps the other idle tables at the end of the log range, because they get runs after all.
func (f *Feed) HoldBack() { f.stream.isHeldBack = true }

func (f *Feed) stopAttempt(a *streamAttempt) {
	a.mustStop = true
	if a.slot == nil && f.stream.attempt == a {
		f.endAttempt(nil)
	}
}

// endAttempt ends the attempt, and adds its counts to those of the run.
func (f *Feed) endAttempt(failure error) {
	s := &f.stream
	a := s.attempt
	s.attempt = nil
	for name, counts := range a.state.Tables {
		sum := s.sum[name]
		sum.Add(counts)
		s.sum[name] = sum
		f.comparisons.noteApplied(cmp.Or(name, f.o.Spec.Name))
	}
	if s.oldest.IsZero() && len(a.state.Tables) > 0 {
		s.oldest = a.state.Oldest
	}
	f.o.Following.noteStreamed(a)
	f.audits.noteStreamed(a.state.Audits)
	a.ended <- failure
	if a.slot != nil {
		f.o.Host.ReturnSlot(*a.slot)
	}
}

// Drain says that the run ends, so that no further attempt of the stream begins.
func (f *Feed) Drain() { f.isEnding.Store(true) }

// End ends the stream after the loop.
func (f *Feed) End() {
	f.Drain()
	if f.stream.attempt != nil {
		f.endAttempt(nil)
	}
}

// WantsSlot reports whether an attempt of the stream waits for a slot.
func (f *Feed) WantsSlot() bool { return f.stream.attempt != nil && f.stream.attempt.slot == nil }

// Borrow gives the waiting attempt a slot, and returns the task for that.
func (f *Feed) Borrow(slot job.SlotID) *umbilical.Stream {
	s := &f.stream
	s.attempt.slot, s.attempt.heard = &slot, time.Now()
	sender := umbilical.Sender{Run: f.streamRun(), Generation: f.o.Generation, Container: slot.Container, Attempt: s.attempts}
	return &umbilical.Stream{Sender: sender, Task: s.attempt.task}
}

// IsCaller reports whether a call of Report or Done comes from a stream.
func (f *Feed) IsCaller(r umbilical.Request) bool {
	return r.SealedUnit == nil && r.Sender().Run == f.streamRun()
}

// Answer answers a call of the stream. An attempt of an earlier master is not adopted.
func (f *Feed) Answer(e sched.Relay) umbilical.Directive {
	a, sender := f.stream.attempt, e.Sender()
	switch {
	case a == nil || sender.Generation != f.o.Generation || sender.Attempt != f.stream.attempts:
	case e.Progress != nil && e.Progress.Stream != nil:
		a.heard, a.state = time.Now(), *e.Progress.Stream
		if !e.Drains && !a.mustStop {
			return umbilical.GoOn
		}
	case e.AttemptEnd != nil && e.AttemptEnd.Stream != nil:
		a.state = *e.AttemptEnd.Stream
		var failure error
		if e.AttemptEnd.Outcome == umbilical.OutcomeFailed {
			failure = errors.New(e.AttemptEnd.Cause)
		}
		f.endAttempt(failure)
	}
	return umbilical.Stop
}

// AllSlots is the number with which LoseSlot loses a whole container.
const AllSlots = -1

// LoseSlot ends the attempt of the stream, if it has this slot.
func (f *Feed) LoseSlot(container string, number int, cause string) {
	if a := f.stream.attempt; a != nil && a.slot != nil && a.slot.Container == container && (number == AllSlots || a.slot.Number == number) {
		f.endAttempt(errors.New(cause))
	}
}

// Tables says what the runs of the tables beside the stream do.
type Tables struct {
	// AreStarved says that they wait for a slot, and that only one is lent.
	AreStarved bool
	// HaveEnded says that none has work left, and HaveFailed that at least one has failed.
	HaveEnded, HaveFailed bool
}

// starvationLimit is how long the stream keeps the only slot from tables that wait for one.
const starvationLimit = 20 * time.Second

// Advance ends the stream when it is silent, or when the other tables need the next round.
func (f *Feed) Advance(t Tables) {
	s := &f.stream
	if a := s.attempt; a != nil && a.slot != nil && time.Since(a.heard) > f.o.Lease {
		f.endAttempt(fmt.Errorf("no message from container %s for %s", a.slot.Container, f.o.Lease))
	}
	if !s.isBeside || s.isDue {
		return
	}
	if !t.AreStarved || s.attempt == nil {
		s.starvedSince = time.Time{}
	} else if s.starvedSince.IsZero() {
		s.starvedSince = time.Now()
	}
	isStarved := !s.starvedSince.IsZero() && time.Since(s.starvedSince) > starvationLimit
	// A table that has failed gets a pause before its next try. The others need not wait with it.
	if isStarved || t.HaveEnded && (!t.HaveFailed || time.Since(f.o.Began) >= f.o.RetryPause) {
		s.isDue = true
		close(s.due)
	}
}

// AddWork adds the slot of the stream to the work of the tables.
func (f *Feed) AddWork(w *sched.Workload) {
	s := &f.stream
	if s.attempt != nil {
		w.Open++
		w.HasStream = s.isBeside
	}
	if f.WantsSlot() {
		w.Ready++
	}
	w.IsUnfinished = w.IsUnfinished || s.isBeside
}
