package sched

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// A run has one machine for itself, and one for each active table. The first has the containers and no splits. The
// others have splits and no containers; see Config.Borrows. A slot is lent for one attempt:
//
//	      machine of the run                   machine of a table
//	               Workload  <---------------  WantSlots
//	TaskRequested -> Lend    --------------->  TaskRequested -> Assign or AskAgain
//	  TableCalled -> Relay   --------------->  Reported, UnitOffered, AttemptEnded
//	           SlotReturned  <---------------  an attempt has ended
//	ContainerEnded -> LoansLost ------------>  LoansLost
//
// A slot that has kept its view of a table is lent although no split is ready. That table may have hidden its splits from
// all other slots.
//
// A table that has the id of its run can adopt the attempts of an earlier generation (adopt.go):
//
//	Planned.NextUnit, TableCalled -> Adopt.Claims --->  Planned.Claims -> Adopt
//	                                  SlotAdopted <---  an attempt is adopted

// Workload says how much work the tables of a run have.
type Workload struct {
	// Ready is the number of splits that could start now. Open counts all that are not done, and at least one for
	// each table that has no plan yet.
	Ready, Open int
	// IsUnfinished says that a table has not ended.
	IsUnfinished bool
	// HasStream says that the stream of a log runs beside the tables. It gets one more slot than the job has.
	HasStream bool
	// IsCommitting says that the only table verifies or commits. The containers may then exit, and Kill has no effect.
	IsCommitting bool
}

// SlotReturned says that the attempt in a lent slot has ended. It is an effect of a table's machine, and an event for
// the machine of the run.
type SlotReturned struct{ Slot job.SlotID }

// SlotAdopted says that a table has taken over the attempt in a slot, which counts as lent from now on. It is an effect
// of a table's machine, and an event for the machine of the run.
type SlotAdopted struct{ Slot job.SlotID }

// TableCalled is a call of Report, Sealed or Done by an attempt of a table.
type TableCalled struct{ umbilical.Request }

// LoansLost says that a container has ended while tables had its slots. It is an effect of the run's machine, and
// an event for those of the tables.
type LoansLost struct {
	Container string
	Kind      EndKind
	Failure   Failure
}

// Lend passes a call of Next to a table that has a ready split.
type Lend struct {
	ID          uint64
	TaskRequest umbilical.TaskRequest
	Sharers     int
}

// Relay passes a call to its table. If Drains is set, the attempt must end although the table would let it go on.
type Relay struct {
	umbilical.Request
	Drains  bool
	Sharers int
}

// WantSlots says how many splits of a table could start now, and how many are not done.
type WantSlots struct{ Ready, Open int }

func (Workload) event()      {}
func (SlotReturned) event()  {}
func (SlotReturned) effect() {}
func (SlotAdopted) event()   {}
func (SlotAdopted) effect()  {}
func (TableCalled) event()   {}
func (LoansLost) event()     {}
func (LoansLost) effect()    {}
func (Lend) effect()         {}
func (Relay) effect()        {}
func (WantSlots) effect()    {}

// slots returns how many slots may work.
func (m *Machine) slots() int {
	if m.tables.HasStream {
		return m.config.Slots + 1
	}
	return m.config.Slots
}

// lentSlot is a slot that works for a table or for the stream.
type lentSlot struct {
	number int
	since  time.Time // when its unit began, as far as the run can tell
}

// unknownSlot is the number of an adopted slot. Reports name only the container.
const unknownSlot = -1

// LentSlots counts the slots that tables and the stream have.
func (m *Machine) LentSlots() int { return m.lentCount }

// Attempts counts the running attempts of a table.
func (m *Machine) Attempts() int { return m.running() }

// Sharers returns the number of slots that share the speed limits of the job.
func (m *Machine) Sharers() int { return m.busySlots() }

// AwaitsSlot reports whether a slot has got a task, and has sent no message since. If the slot asks for a task again,
// the answer was lost, and this machine repeats it.
func (m *Machine) AwaitsSlot(slot job.SlotID) bool {
	return m.phase == running && m.unconfirmed[slot] != nil
}

func (m *Machine) lend(p waitingCall) {
	m.tables.Ready--
	m.addLent(slotOf(p.want))
	m.emit(Lend{ID: p.id, TaskRequest: p.want, Sharers: m.busySlots()})
}

// addLent keeps the slots of a container in the order of their units, the oldest first.
func (m *Machine) addLent(slot job.SlotID) {
	m.lent[slot.Container] = append(m.lent[slot.Container], lentSlot{number: slot.Number, since: m.now})
	m.lentCount++
}

func (m *Machine) slotReturned(slot job.SlotID) {
	slots := m.lent[slot.Container]
	i := slices.IndexFunc(slots, func(s lentSlot) bool { return s.number == slot.Number })
	if i < 0 {
		return
	}
	m.lentCount--
	m.lent[slot.Container] = slices.Delete(slots, i, i+1)
	if len(slots) == 1 {
		delete(m.lent, slot.Container)
	}
}

// setWorkload also takes all slots back when no table is left.
func (m *Machine) setWorkload(w Workload) {
	if w.IsCommitting != m.tables.IsCommitting {
		m.reviewed = ""
	}
	if m.tables = w; !w.IsUnfinished {
		clear(m.lent)
		m.lentCount = 0
	}
}

func (m *Machine) tableCalled(ev TableCalled) {
	if m.mayClaim(ev.Sender()) {
		m.claimantCalled(ev.Request)
		return
	}
	container := ev.Sender().Container
	m.heardFrom(container)
	if ev.SealedUnit != nil {
		m.failedInARow = 0
		if slots := m.lent[container]; len(slots) > 0 { // the oldest unit is the likeliest one
			m.lent[container] = append(slots[1:], lentSlot{number: slots[0].number, since: m.now})
		}
	}
	m.emit(Relay{Request: ev.Request, Drains: m.directive(container) != umbilical.GoOn, Sharers: m.busySlots()})
}

// claimantCalled answers an attempt of an earlier generation while it may still be adopted.
func (m *Machine) claimantCalled(r umbilical.Request) {
	switch {
	case r.Progress != nil:
		m.reported(Reported{ID: r.ID, Progress: *r.Progress})
	case r.SealedUnit != nil:
		m.unitOffered(UnitOffered{ID: r.ID, SealedUnit: *r.SealedUnit})
	case r.AttemptEnd != nil:
		m.attemptEnded(AttemptEnded{ID: r.ID, AttemptEnd: *r.AttemptEnd})
	}
}

// loseLoans tells the tables that a container has ended. They also need to know if its slots have returned: a
// fatal error may be the container's fault.
func (m *Machine) loseLoans(container string, kind EndKind, why Failure) {
	m.lentCount -= len(m.lent[container])
	delete(m.lent, container)
	if m.tables.IsUnfinished {
		m.emit(LoansLost{Container: container, Kind: kind, Failure: why})
	}
}

// borrow answers a call of Next at once, because other tables may have work for the slot.
func (m *Machine) borrow(p waitingCall) {
	m.wanted = nil // the machine of the run has counted one split less
	switch {
	case m.phase == running && m.unconfirmedSplit(p.want) != nil:
		m.sendTask(p, m.unconfirmedSplit(p.want))
	case m.phase == running && m.splits.ready > 0:
		m.assign(p, m.nextSplit())
	default:
		m.emit(AskAgain{ID: p.id})
	}
}

// wantSlots tells the machine of the run about the splits, if their numbers have changed.
func (m *Machine) wantSlots() {
	var want WantSlots
	switch m.phase {
	case planning, attaching, fencing:
		return
	case running:
		want = WantSlots{Ready: m.splits.ready, Open: m.open()}
	}
	if m.wanted == nil || *m.wanted != want {
		m.wanted = &want
		m.emit(want)
	}
}
