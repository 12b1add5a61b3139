package sched

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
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
	s.attempt.heard = m.now
	m.confirm(s.attempt)
	m.heardFrom(st.Container)
	return s, s.attempt
}

// confirm notes that the slot of an attempt has its task, or needs it no more.
func (m *Machine) confirm(a *attempt) {
	if a.unconfirmed != (job.SlotID{}) {
		delete(m.unconfirmed, a.unconfirmed)
		a.unconfirmed = job.SlotID{}
	}
}

// busySlots returns the number of slots that are needed for the unfinished splits.
func (m *Machine) busySlots() int { return min(m.open(), m.slots()) }

// open returns the number of unfinished splits.
func (m *Machine) open() int { return m.tables.Open + m.splits.open }

func (m *Machine) mayStart(s *split) bool {
	return !s.Done && s.attempt == nil && !s.journalling && !s.isDividing && !m.now.Before(s.notBefore) &&
		!m.splits.awaitsFirst(s.index)
}

func (m *Machine) assign(p waitingCall, s *split) {
	s.Attempts++
	m.begin(s, &attempt{generation: m.config.Generation, number: s.Attempts, container: p.want.Container,
		heard: m.now, since: m.now, slot: slotOf(p.want), unconfirmed: slotOf(p.want)})
	m.sendTask(p, s)
}

// unconfirmedSplit returns the split that was assigned to a slot and for which no message has
// arrived since. If the slot asks again, the answer was lost.
func (m *Machine) unconfirmedSplit(w umbilical.TaskRequest) *split { return m.unconfirmed[slotOf(w)] }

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
		m.setLive(a, ev.Counters)
		m.observe(s, ev.Progress)
	}
	if ev.Dirty != nil && a.fatal == nil {
		a.dirty, a.sample = ev.Dirty, example{ev.Sample, ev.Constraint}
	}
	m.checkLimit()
	directive := m.directive(ev.Container)
	if s.isDividing && directive == umbilical.GoOn {
		directive = umbilical.Drain
	}
	m.emit(Instruct{ID: ev.ID, Directive: directive, Sharers: m.busySlots()})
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
		m.journalling++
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
	m.journalling--
	s.Next, s.From, s.Done = u.Sequence+1, u.Position, u.Last
	s.Counters.Add(u.Counters)
	m.accepted.Add(u.Counters)
	s.lost, m.failedInARow = 0, 0
	if s.attempt != nil {
		m.setLive(s.attempt, plugins.Counters{})
		s.attempt.heard, s.attempt.since = m.now, m.now
	}
	for _, id := range s.offers {
		m.emit(AnswerOffer{ID: id, Verdict: umbilical.Accepted})
	}
	s.offers = nil
	m.file(s)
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
		ev.Dirty, ev.Sample, ev.Constraint = a.dirty, a.sample.text, a.sample.constraint
	}
	m.endedDirty.add(ev.Dirty, example{ev.Sample, ev.Constraint})
	switch {
	case isFatal(ev.AttemptEnd):
		m.fatal(s, ev.AttemptEnd)
		m.endForFatalErrors()
	case ev.Outcome == umbilical.OutcomeFailed && ev.Class == plugins.Lost:
		m.lost(s, ev.Cause)
	case ev.Outcome == umbilical.OutcomeFailed:
		m.failedFor(s, Failure{Reason: ev.Reason, Cause: ev.Cause, Hint: ev.Hint, Advice: ev.Advice, Facts: ev.Facts})
	case ev.Outcome == umbilical.OutcomeDone && !s.Done:
		m.failed(s, "the attempt reported its end, but its last unit was not accepted")
	case ev.Outcome == umbilical.OutcomeDrained:
		if ev.Discarded.Rows > 0 && m.phase == draining {
			m.discarded = append(m.discarded, ev.Discarded)
		}
		m.endAttempt(s)
		m.drained(s)
	default:
		m.endAttempt(s)
	}
	m.emit(Instruct{ID: ev.ID, Directive: m.directive(ev.Container), Sharers: m.busySlots()})
}

// failed ends an attempt and counts a failure.
func (m *Machine) failed(s *split, cause string) {
	m.failedFor(s, Failure{Reason: job.ReasonAttempts, Cause: cause})
}

func (m *Machine) failedFor(s *split, why Failure) {
	number := s.attempt.number
	m.endAttempt(s)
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
	s.cause = cause
	m.endAttempt(s)
}

// delay makes a failed split wait before its next attempt.
func (m *Machine) delay(s *split) {
	s.notBefore = m.now.Add(m.config.pauseAfter(s.Failures))
	m.file(s)
}

// attemptsOf returns the splits that a container moves.
func (m *Machine) attemptsOf(container string) []*split {
	return m.movingWhere(func(s *split) bool { return s.attempt.container == container })
}
