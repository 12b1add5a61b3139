package sched

import (
	"maps"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// A run with many tables has one machine for itself, and one for each active table. The first has the containers
// and no splits. The others have splits and no containers; see Config.Borrows. A slot is lent for one attempt:
//
//	      machine of the run                   machine of a table
//	               Workload  <---------------  WantSlots
//	TaskRequested -> Lend    --------------->  TaskRequested -> Assign or AskAgain
//	  TableCalled -> Relay   --------------->  Reported, UnitOffered, AttemptEnded
//	ContainerEnded -> LoansLost ------------>  LoansLost
//	 SlotReturned

// Workload says how much work the tables of a run have.
type Workload struct {
	// Ready is the number of splits that could start now. Open counts all that are not done, and at least one for
	// each table that has no plan yet.
	Ready, Open int
	// IsUnfinished says that a table has not ended.
	IsUnfinished bool
	// HasStream says that the stream of a log runs beside the tables. It gets one more slot than the job has.
	HasStream bool
}

// SlotReturned says that a slot asks for a task, so its last one has ended.
type SlotReturned struct{ Slot job.SlotID }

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

func (Workload) event()     {}
func (SlotReturned) event() {}
func (TableCalled) event()  {}
func (LoansLost) event()    {}
func (LoansLost) effect()   {}
func (Lend) effect()        {}
func (Relay) effect()       {}
func (WantSlots) effect()   {}

// slots returns how many slots may work.
func (m *Machine) slots() int {
	if m.tables.HasStream {
		return m.config.Slots + 1
	}
	return m.config.Slots
}

// LentSlots counts the slots that tables and the stream have.
func (m *Machine) LentSlots() int { return len(m.lent) }

func (m *Machine) lend(p waitingCall) {
	m.tables.Ready--
	m.lent[slotOf(p.want)] = true
	m.emit(Lend{ID: p.id, TaskRequest: p.want, Sharers: m.busySlots()})
}

// setWorkload also ends the loans when no table is left, because a slot that was told to stop never returns.
func (m *Machine) setWorkload(w Workload) {
	if m.tables = w; !w.IsUnfinished {
		clear(m.lent)
	}
}

func (m *Machine) tableCalled(ev TableCalled) {
	container := ev.Sender().Container
	m.heardFrom(container)
	if ev.SealedUnit != nil {
		m.failedInARow = 0
	}
	m.emit(Relay{Request: ev.Request, Drains: m.directive(container) != umbilical.GoOn, Sharers: m.busySlots()})
}

// loseLoans tells the tables that a container has ended. They also need to know if its slots have returned: a
// fatal error may be the container's fault.
func (m *Machine) loseLoans(container string, kind EndKind, why Failure) {
	maps.DeleteFunc(m.lent, func(slot job.SlotID, _ bool) bool { return slot.Container == container })
	if m.tables.IsUnfinished {
		m.emit(LoansLost{Container: container, Kind: kind, Failure: why})
	}
}

// borrow answers a call of Next at once, because other tables may have work for the slot.
func (m *Machine) borrow(p waitingCall) {
	m.wanted = nil // the lender has counted one split less
	switch {
	case m.phase == running && m.unconfirmedSplit(p.want) != nil:
		m.sendTask(p, m.unconfirmedSplit(p.want))
	case m.phase == running && m.splits.ready > 0:
		m.assign(p, m.nextSplit())
	default:
		m.emit(AskAgain{ID: p.id})
	}
}

// wantSlots tells the lender about the splits, if their numbers have changed.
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

// Draining returns until when attempts may seal their units, and why the run ends. ok is false unless it drains.
func (m *Machine) Draining() (until time.Time, why Failure, ok bool) {
	return m.drainUntil, m.ending.Failure, m.phase == draining
}
