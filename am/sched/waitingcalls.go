package sched

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

func (m *Machine) taskRequested(ev TaskRequested) {
	if m.config.Borrows {
		m.borrow(waitingCall{id: ev.ID, want: ev.TaskRequest})
		return
	}
	if ev.Run != m.config.Run || !m.heardFrom(ev.Container) && !m.collectingClaims() {
		m.emit(NoMoreWork{ID: ev.ID})
		return
	}
	if slices.Contains(m.idleSlots[ev.Container], ev.Slot) { // a new call of the slot replaces its old one, whose answer would be lost
		m.waitingCalls = slices.DeleteFunc(m.waitingCalls, func(p waitingCall) bool { return slotOf(p.want) == slotOf(ev.TaskRequest) })
	} else {
		m.idleSlots[ev.Container] = append(m.idleSlots[ev.Container], ev.Slot)
	}
	m.waitingCalls = append(m.waitingCalls, waitingCall{id: ev.ID, want: ev.TaskRequest, since: m.now})
}

func slotOf(w umbilical.TaskRequest) job.SlotID {
	return job.SlotID{Container: w.Container, Number: w.Slot}
}

// answerTaskRequests answers the calls of Next for which there is an answer now. While the phase and the containers
// stay the same, these can only be the oldest calls and the newest one.
func (m *Machine) answerTaskRequests() {
	if m.reviewed != m.phase {
		m.reviewed = m.phase
		m.waitingCalls = slices.DeleteFunc(m.waitingCalls, m.answerCall)
		return
	}
	for len(m.waitingCalls) > 0 && m.answerCall(m.waitingCalls[0]) {
		m.waitingCalls = m.waitingCalls[1:]
	}
	if last := len(m.waitingCalls) - 1; last > 0 && m.answerCall(m.waitingCalls[last]) {
		m.waitingCalls = m.waitingCalls[:last]
	}
}

// answerCall answers a call of Next, or returns false.
func (m *Machine) answerCall(p waitingCall) bool {
	switch c := m.containers[p.want.Container]; {
	case m.phase == finished && m.ending.Failure.Reason == plugins.ReasonFenced:
		return false // the next ApplicationMaster will answer
	case c == nil && !m.collectingClaims() || c != nil && c.leaving || m.directive("") != umbilical.GoOn:
		m.emit(NoMoreWork{ID: p.id})
	case m.phase == running && m.unconfirmedSplit(p.want) != nil:
		m.sendTask(p, m.unconfirmedSplit(p.want))
	case m.phase == running && m.splits.ready > 0 && m.running() < m.config.Slots:
		m.assign(p, m.nextSplit())
	case m.phase == running && (m.tables.Ready > 0 || p.want.KeepsViewOf != "") && m.running() < m.slots():
		m.lend(p)
	case m.now.Sub(p.since) >= m.config.RequestTimeout:
		m.emit(AskAgain{ID: p.id})
	default:
		return false
	}
	id := p.want.Container
	if m.idleSlots[id] = slices.DeleteFunc(m.idleSlots[id], func(slot int) bool { return slot == p.want.Slot }); len(m.idleSlots[id]) == 0 {
		delete(m.idleSlots, id)
	}
	return true
}
