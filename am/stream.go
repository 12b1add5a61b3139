package am

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// The stream of a sync by log borrows a slot, as a table does. It has no run folder and no journal, because the target
// has its position and its fence. So the master only hands its task out, and waits for the end.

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
	// hasMoved has the tables that it has taken beyond the window.
	hasMoved map[string]bool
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

// streamRun is the run in the calls of a stream. No table has this name.
func (m *Master) streamRun() string { return job.TableRun(m.o.Run, "\x00stream") }

// runStream is a logsync.StreamRunner.
func (m *Master) runStream(ctx context.Context, task *job.StreamTask, stop <-chan struct{}) (job.StreamState, error) {
	observer, ok := m.o.Observer.(StreamObserver)
	task.SendsPlans = ok && observer.NeedsPlans()
	a := &streamAttempt{task: task, ended: make(chan error, 1)}
	m.calls.put(func(ctx context.Context) {
		m.beginTables(ctx)
		m.tables.beginStream(a)
	})
	for {
		select {
		case failure := <-a.ended:
			if m.isEnding.Load() {
				<-ctx.Done() // no further attempt would get a slot
			}
			return a.state, failure
		case <-stop:
			stop = nil
			m.calls.put(func(context.Context) { m.stopStream(a) })
		case <-ctx.Done():
			return job.StreamState{}, context.Cause(ctx)
		}
	}
}

// beginStream refuses an attempt with a table that a group has taken back meanwhile.
func (t *tableRuns) beginStream(a *streamAttempt) {
	s := &t.stream
	if s.hasMoved == nil {
		s.hasMoved = map[string]bool{}
	}
	if a.task.IsEndless && t.groups.hasGrown {
		a.ended <- nil
		return
	}
	for _, table := range a.task.Tables {
		s.hasMoved[table.Table.Name] = s.hasMoved[table.Table.Name] || a.task.IsEndless
	}
	s.attempt = a
	s.attempts++
}

func (m *Master) stopStream(a *streamAttempt) {
	a.mustStop = true
	if a.slot == nil && m.tables.stream.attempt == a {
		m.endStream(nil)
	}
}

// endStream ends the attempt, and adds its counts to those of the run.
func (m *Master) endStream(failure error) {
	s := &m.tables.stream
	a := s.attempt
	s.attempt = nil
	s.add(a.state)
	m.noteCurrent(a)
	a.ended <- failure
}

func (s *streamSlot) add(state job.StreamState) {
	if s.sum == nil {
		s.sum = map[string]job.StreamedCounts{}
	}
	for name, counts := range state.Tables {
		sum := s.sum[name]
		sum.Add(counts)
		s.sum[name] = sum
	}
	if s.oldest.IsZero() && len(state.Tables) > 0 {
		s.oldest = state.Oldest
	}
}

// wantsSlot reports whether an attempt waits for one.
func (s *streamSlot) wantsSlot() bool { return s.attempt != nil && s.attempt.slot == nil }

func (m *Master) lendToStream(e sched.Lend) {
	s := &m.tables.stream
	s.attempt.slot, s.attempt.heard = &job.SlotID{Container: e.TaskRequest.Container, Number: e.TaskRequest.Slot}, time.Now()
	sender := umbilical.Sender{Run: m.streamRun(), Generation: m.journal.Generation(), Container: e.TaskRequest.Container, Attempt: s.attempts}
	m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.GoOn, Stream: &umbilical.Stream{Sender: sender, Task: s.attempt.task},
		Limits: m.share(e.Sharers)})
}

// answerStream answers a call of Report or Done. An attempt of an earlier master is not adopted.
func (m *Master) answerStream(e sched.Relay) {
	s, sender := &m.tables.stream, e.Sender()
	a, answer := s.attempt, umbilical.Instruction{Directive: umbilical.Stop, Limits: m.share(e.Sharers)}
	switch {
	case a == nil || sender.Generation != m.journal.Generation() || sender.Attempt != s.attempts:
	case e.Progress != nil && e.Progress.Stream != nil:
		a.heard, a.state = time.Now(), *e.Progress.Stream
		if !e.Drains && !a.mustStop {
			answer.Directive = umbilical.GoOn
		}
	case e.AttemptEnd != nil && e.AttemptEnd.Stream != nil:
		a.state = *e.AttemptEnd.Stream
		var failure error
		if e.AttemptEnd.Outcome == umbilical.OutcomeFailed {
			failure = errors.New(e.AttemptEnd.Cause)
		}
		m.endStream(failure)
	}
	m.o.Inbox.AnswerInstruction(e.ID, answer)
}

// loseStream ends an attempt whose slot is gone. number is -1 for all slots of the container.
func (m *Master) loseStream(container string, number int, cause string) {
	if a := m.tables.stream.attempt; a != nil && a.slot != nil && a.slot.Container == container && (number < 0 || a.slot.Number == number) {
		m.endStream(errors.New(cause))
	}
}

// starvationLimit is how long the stream keeps the only slot from tables that wait for one.
const starvationLimit = 20 * time.Second

// advanceStream ends the stream when it is silent, or when the other tables need the next round.
func (m *Master) advanceStream() {
	t := m.tables
	s := &t.stream
	if a := s.attempt; a != nil && a.slot != nil && time.Since(a.heard) > m.streamLease() {
		m.endStream(fmt.Errorf("no message from container %s for %s", a.slot.Container, m.streamLease()))
	}
	if !s.isBeside || s.isDue {
		return
	}
	if t.demand.ready == 0 || s.attempt == nil || m.machine.LentSlots() != 1 {
		s.starvedSince = time.Time{}
	} else if s.starvedSince.IsZero() {
		s.starvedSince = time.Now()
	}
	isStarved := !s.starvedSince.IsZero() && time.Since(s.starvedSince) > starvationLimit
	haveEnded := !t.isPreparing && len(t.active) == 0 && (len(t.waiting) == 0 || t.halted != "")
	// A table that has failed gets a pause before its next try. The others need not wait with it.
	if isStarved || haveEnded && (t.summary.failed == 0 || time.Since(m.start) >= m.o.Following.RetryPause) {
		s.isDue = true
		close(s.due)
	}
}

func (m *Master) streamLease() time.Duration {
	if lease := m.o.Sched.Lease; lease > 0 {
		return lease
	}
	return umbilical.DefaultLease
}

// addTo adds the slot of the stream to the work of the tables.
func (s *streamSlot) addTo(w *sched.Workload) {
	if s.attempt != nil {
		w.Open++
		w.HasStream = s.isBeside
	}
	if s.wantsSlot() {
		w.Ready++
	}
	w.IsUnfinished = w.IsUnfinished || s.isBeside
}
