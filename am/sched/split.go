package sched

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// current returns the split and the running attempt of a sender. It returns nil for a message
// of an old attempt.
func (m *Machine) current(st umbilical.Sender) (*split, *attempt) {
	s := m.byID[st.Split]
	if s == nil || s.attempt == nil || st.Run != m.config.Run || st.Generation != s.attempt.generation ||
		st.Attempt != s.attempt.number || st.Container != s.attempt.container {
		return nil, nil
	}
	s.attempt.heard, s.attempt.unconfirmed = m.now, job.SlotID{}
	m.heardFrom(st.Container)
	return s, s.attempt
}

func (m *Machine) taskRequested(ev TaskRequested) {
	if m.config.Borrows {
		m.borrow(waitingCall{id: ev.ID, want: ev.TaskRequest})
		return
	}
	if ev.Run != m.config.Run || !m.heardFrom(ev.Container) && !m.collectingClaims() {
		m.emit(NoMoreWork{ID: ev.ID})
		return
	}
	// A new call of the slot replaces its old one, whose answer would be lost.
	m.waitingCalls = slices.DeleteFunc(m.waitingCalls, func(p waitingCall) bool { return slotOf(p.want) == slotOf(ev.TaskRequest) })
	m.waitingCalls = append(m.waitingCalls, waitingCall{id: ev.ID, want: ev.TaskRequest, since: m.now})
}

func slotOf(w umbilical.TaskRequest) job.SlotID {
	return job.SlotID{Container: w.Container, Number: w.Slot}
}

// answerTaskRequests answers the calls of Next for which there is an answer now.
func (m *Machine) answerTaskRequests() {
	waiting := m.waitingCalls
	m.waitingCalls = nil
	for _, p := range waiting {
		c := m.containers[p.want.Container]
		switch s := m.nextSplit(); {
		case m.phase == finished && m.ending.Failure.Reason == plugins.ReasonFenced:
			m.waitingCalls = append(m.waitingCalls, p) // the next ApplicationMaster will answer
		case c == nil && !m.collectingClaims() || c != nil && c.leaving || m.directive("") != umbilical.GoOn:
			m.emit(NoMoreWork{ID: p.id})
		case m.phase == running && m.unconfirmedSplit(p.want) != nil:
			m.sendTask(p, m.unconfirmedSplit(p.want))
		case m.phase == running && s != nil && m.running() < m.config.Slots:
			m.assign(p, s)
		case m.phase == running && m.tables.Ready > 0 && m.running() < m.config.Slots:
			m.lend(p)
		case m.now.Sub(p.since) >= m.config.RequestTimeout:
			m.emit(AskAgain{ID: p.id})
		default:
			m.waitingCalls = append(m.waitingCalls, p)
		}
	}
}

// busySlots returns the number of slots that are needed for the unfinished splits.
func (m *Machine) busySlots() int { return min(m.open(), m.config.Slots) }

// open returns the number of unfinished splits.
func (m *Machine) open() int {
	n := m.tables.Open
	for _, s := range m.splits {
		if !s.Done {
			n++
		}
	}
	return n
}

// nextSplit returns the first split that may start now.
func (m *Machine) nextSplit() *split {
	for _, s := range m.splits {
		if m.mayStart(s) {
			return s
		}
	}
	return nil
}

func (m *Machine) mayStart(s *split) bool {
	return !s.Done && s.attempt == nil && !s.journalling && !m.now.Before(s.notBefore)
}

func (m *Machine) assign(p waitingCall, s *split) {
	s.Attempts++
	s.attempt = &attempt{generation: m.config.Generation, number: s.Attempts, container: p.want.Container,
		heard: m.now, since: m.now, unconfirmed: slotOf(p.want)}
	m.sendTask(p, s)
}

// unconfirmedSplit returns the split that was assigned to a slot and for which no message has
// arrived since. If the slot asks again, the answer was lost.
func (m *Machine) unconfirmedSplit(w umbilical.TaskRequest) *split {
	i := slices.IndexFunc(m.splits, func(s *split) bool { return s.attempt != nil && s.attempt.unconfirmed == slotOf(w) })
	if i < 0 {
		return nil
	}
	return m.splits[i]
}

// sendTask answers a call with the current attempt of a split.
func (m *Machine) sendTask(p waitingCall, s *split) {
	m.emit(Assign{ID: p.id, Split: s.ID, Attempt: s.Attempts, From: s.From, Sequence: s.Next, Sharers: m.busySlots()})
}

func (m *Machine) reported(ev Reported) {
	s, a := m.current(ev.Sender)
	if s == nil && m.mayClaim(ev.Sender) {
		m.claim(ev)
		m.emit(Instruct{ID: ev.ID, Directive: umbilical.GoOn, Sharers: m.config.Slots})
		return
	}
	if s == nil {
		m.emit(Instruct{ID: ev.ID, Directive: umbilical.Stop})
		return
	}
	// Ignore the counters if the unit was accepted meanwhile. They would count twice.
	if ev.Unit >= s.Next {
		a.live = ev.Counters
	}
	if ev.Dirty != nil && a.fatal == nil {
		a.dirty, a.sample = ev.Dirty, ev.Sample
	}
	m.checkLimit()
	m.emit(Instruct{ID: ev.ID, Directive: m.directive(ev.Container), Sharers: m.busySlots()})
}

func (m *Machine) unitOffered(ev UnitOffered) {
	s, _ := m.current(ev.Sender)
	u := ev.Manifest
	switch {
	case s == nil && m.mayClaim(ev.Sender), s != nil && m.phase == fencing:
		m.emit(AnswerOffer{ID: ev.ID, Verdict: umbilical.NotYet}) // it is not decided yet which attempts are adopted
	case s == nil || u.Split != s.ID || m.phase != running && m.phase != draining:
		m.emit(AnswerOffer{ID: ev.ID, Verdict: umbilical.Fenced})
	case u.Sequence < s.Next: // the unit is accepted, but the answer was lost
		m.emit(AnswerOffer{ID: ev.ID, Verdict: umbilical.Accepted})
	case u.Sequence > s.Next, s.Done, !u.Counters.Conserved():
		m.emit(AnswerOffer{ID: ev.ID, Verdict: umbilical.Fenced})
		m.failed(s, fmt.Sprintf("attempt %d offered unit %d, %+v, but unit %d was expected",
			s.attempt.number, u.Sequence, u.Counters, s.Next))
	case s.journalling:
		s.offers = append(s.offers, ev.ID)
	case !m.inWindow():
		m.emit(AnswerOffer{ID: ev.ID, Verdict: umbilical.NotYet})
	default:
		s.journalling = true
		s.offers = []uint64{ev.ID}
		m.emit(JournalUnit{Manifest: u})
		s.pending = u
	}
}

func (m *Machine) journalled(ev Journalled) {
	s := m.byID[ev.Split]
	if s == nil || !s.journalling || ev.Sequence != s.pending.Sequence {
		return
	}
	u := s.pending
	s.journalling, s.pending = false, plugins.Manifest{}
	s.Next, s.From, s.Done = u.Sequence+1, u.Position, u.Last
	s.Counters.Add(u.Counters)
	m.accepted.Add(u.Counters)
	s.lost, m.failedInARow = 0, 0
	if s.attempt != nil {
		s.attempt.live = plugins.Counters{}
		s.attempt.heard, s.attempt.since = m.now, m.now
	}
	for _, id := range s.offers {
		m.emit(AnswerOffer{ID: id, Verdict: umbilical.Accepted})
	}
	s.offers = nil
	m.checkLimit()
}

func (m *Machine) attemptEnded(ev AttemptEnded) {
	s, a := m.current(ev.Sender)
	if s == nil {
		m.claimEnded(ev.Sender)
		m.emit(Instruct{ID: ev.ID, Directive: umbilical.Stop})
		return
	}
	if a.fatal != nil { // a repeated message, because the answer was lost
		m.emit(Instruct{ID: ev.ID, Directive: m.directive(ev.Container), Sharers: m.busySlots()})
		return
	}
	if ev.Dirty == nil { // use its last report
		ev.Dirty, ev.Sample = a.dirty, a.sample
	}
	m.endedDirty.add(ev.Dirty, ev.Sample)
	s.attempt = nil
	switch {
	case isFatal(ev.AttemptEnd):
		s.attempt = a
		m.fatal(s, ev.AttemptEnd)
		m.endForFatalErrors()
	case ev.Outcome == umbilical.OutcomeFailed && ev.Class == plugins.Lost:
		s.attempt = a
		m.lost(s, ev.Cause)
	case ev.Outcome == umbilical.OutcomeFailed:
		s.attempt = a
		m.failedFor(s, Failure{Reason: ev.Reason, Cause: ev.Cause, Hint: ev.Hint})
	case ev.Outcome == umbilical.OutcomeDone && !s.Done:
		s.attempt = a
		m.failed(s, "the attempt reported its end, but its last unit was not accepted")
	}
	m.emit(Instruct{ID: ev.ID, Directive: m.directive(ev.Container), Sharers: m.busySlots()})
}

// failed ends an attempt and counts a failure.
func (m *Machine) failed(s *split, cause string) {
	m.failedFor(s, Failure{Reason: job.ReasonAttempts, Cause: cause})
}

func (m *Machine) failedFor(s *split, why Failure) {
	number := s.attempt.number
	s.attempt = nil
	if s.Done {
		return
	}
	s.Failures++
	s.lost, s.cause = 0, why.Cause
	m.delay(s)
	m.emit(JournalFailure{Split: s.ID, Attempt: number, Cause: why.Cause})
	if s.Failures >= m.config.MaxAttempts {
		why.Cause = fmt.Sprintf("split %d failed %d times, the last time: %s", s.ID, s.Failures, why.Cause)
		m.stopRun(job.StateFailed, why, m.config.DrainDeadline)
	}
}

// lost ends an attempt whose container or server is gone. This counts as a failure only if it
// happens lostPerFailure times in a row.
func (m *Machine) lost(s *split, cause string) {
	if s.lost++; s.lost >= lostPerFailure {
		m.failed(s, fmt.Sprintf("lost %d times in a row, the last time: %s", s.lost, cause))
		return
	}
	s.attempt, s.cause = nil, cause
}

// delay makes a failed split wait before its next attempt.
func (m *Machine) delay(s *split) {
	s.notBefore = m.now.Add(m.config.pauseAfter(s.Failures))
}

// attemptsOf returns the splits that a container moves.
func (m *Machine) attemptsOf(container string) []*split {
	return slices.DeleteFunc(slices.Clone(m.splits), func(s *split) bool {
		return s.attempt == nil || s.attempt.container != container
	})
}
