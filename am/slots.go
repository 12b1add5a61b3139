package am

import (
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// The master has the slots, and lends each to a table or to the stream for one attempt. It passes the calls of the
// attempt to its borrower, and sends the answers.

// beginSlots lets the run adopt the containers of an earlier generation, ask for others, and lend their slots. Only the
// first call counts.
func (m *Master) beginSlots(planned sched.Planned) {
	m.tables.useList()
	if m.machine.IsPlanning() {
		m.tables.told = m.workload()
		m.step(m.tables.told)
		m.step(planned)
	}
}

// adopt passes the claims of the kept containers to the table that waits for them. The slots work when that table has
// fenced its target.
func (m *Master) adopt(e sched.Adopt) {
	t := m.tables.adopter
	if t == nil {
		m.begins = m.layout.beginning()
		m.o.Log.Info(m.begins)
		m.pending = append(m.pending, sched.Fenced{})
		return
	}
	planned := t.planned
	m.tables.adopter, planned.Claims = nil, e.Claims
	m.stepTable(t, planned, false)
}

// handleCall handles a call of a container.
func (m *Master) handleCall(r umbilical.Request) {
	var warnings []job.Warning // they concern the whole container, not one table
	switch {
	case r.TaskRequest != nil:
		m.feed.LoseSlot(r.TaskRequest.Container, r.TaskRequest.Slot, "its slot has not got the task")
		m.advance()
		m.snap.admit(r.ID, *r.TaskRequest)
		return
	case r.Progress != nil:
		warnings = r.Progress.Warnings
	case r.AttemptEnd != nil:
		warnings = r.AttemptEnd.Warnings
	}
	for _, w := range warnings {
		m.o.Warnings.Add(w)
	}
	m.step(sched.TableCalled{Request: r})
}

// offerSlot handles a request for a task. If the last task of the slot has not arrived, its table repeats it.
func (m *Master) offerSlot(id uint64, r umbilical.TaskRequest) {
	slot, ev := job.SlotID{Container: r.Container, Number: r.Slot}, sched.TaskRequested{ID: id, TaskRequest: r}
	if t := m.tables.bySlot[slot]; t != nil && r.Run == m.o.Run && t.run.Machine().AwaitsSlot(slot) {
		m.stepTable(t, ev, false)
		return
	}
	delete(m.tables.bySlot, slot)
	if t := m.tables.byRun[r.KeepsViewOf]; r.KeepsViewOf != "" && (t == nil || !t.run.AwaitsView(r.Container)) {
		m.o.Inbox.AnswerNext(id, umbilical.Assignment{Directive: umbilical.Wait}) // at once, because the view has locks
		return
	}
	m.step(ev)
}

// lend gives a slot to the table whose view it has kept, to the stream, or to the oldest table that has a ready split.
func (m *Master) lend(e sched.Lend) {
	slot := job.SlotID{Container: e.TaskRequest.Container, Number: e.TaskRequest.Slot}
	m.tables.told.Ready--
	t, keepsView := m.tables.demand.next(), e.TaskRequest.KeepsViewOf != ""
	if keepsView {
		t = m.tables.byRun[e.TaskRequest.KeepsViewOf]
	}
	switch {
	case !keepsView && m.feed.WantsSlot():
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.GoOn, Stream: m.feed.Borrow(slot), Limits: m.share(e.Sharers)})
	case t != nil && t.run.IsActive():
		m.tables.bySlot[slot] = t
		m.stepTable(t, sched.TaskRequested{ID: e.ID, TaskRequest: e.TaskRequest}, false)
	default:
		m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.Wait})
		host{m}.ReturnSlot(slot)
	}
}

// relay passes the call of an attempt to its borrower. If that has ended, the call gets the answer of an old attempt.
func (m *Master) relay(e sched.Relay) {
	switch t := m.tables.byRun[e.Sender().Run]; {
	case m.feed.IsCaller(e.Request):
		m.o.Inbox.AnswerInstruction(e.ID, umbilical.Instruction{Directive: m.feed.Answer(e), Limits: m.share(e.Sharers)})
	case t != nil && t.run.IsActive():
		m.stepTable(t, t.eventOf(e.Request, m.tracker), e.Drains)
	case e.SealedUnit != nil:
		m.o.Inbox.AnswerSealed(e.ID, umbilical.Fenced)
	default:
		m.o.Inbox.AnswerInstruction(e.ID, umbilical.Instruction{Directive: umbilical.Stop})
	}
}

// eventOf turns the call of an attempt into an event for its table, and tells the trackers of the run and of the table.
func (t *tableRun) eventOf(r umbilical.Request, whole *tracker.Tracker) sched.Event {
	offset := t.index << 32 // the tracker tells attempts apart by their splits
	switch {
	case r.Progress != nil:
		p := *r.Progress
		p.Split += offset
		whole.Report(p)
		if t.tracker != nil {
			t.tracker.Report(*r.Progress)
		}
		return sched.Reported{ID: r.ID, Progress: *r.Progress}
	case r.AttemptEnd != nil:
		e := *r.AttemptEnd
		e.Split += offset
		whole.End(e)
		if t.tracker != nil {
			t.tracker.End(*r.AttemptEnd)
		}
		return sched.AttemptEnded{ID: r.ID, AttemptEnd: *r.AttemptEnd}
	}
	t.offers[r.ID] = true
	return sched.UnitOffered{ID: r.ID, SealedUnit: *r.SealedUnit}
}

// tableSent takes an event from a goroutine of a table.
func (m *Master) tableSent(t *tableRun, ev sched.Event) {
	switch ev := ev.(type) {
	case sched.Planned:
		if !t.run.IsActive() {
			return
		}
		ofRun := m.layout.planned(t, &ev)
		if m.machine.IsPlanning() {
			t.planned, m.tables.adopter = ev, t
			m.beginSlots(ofRun)
		} else {
			m.stepTable(t, ev, false)
		}
		return
	case sched.Fenced:
		m.pending = append(m.pending, ev)
	}
	m.stepTable(t, ev, false)
}

// stepTable passes an event to a table, and carries out the effects that concern slots. drains says that the caller must
// end its attempt, although the table would let it go on.
func (m *Master) stepTable(t *tableRun, ev sched.Event, drains bool) {
	if t.run.IsActive() && t.answered != m.answered {
		t.answered = m.answered
		m.stepTable(t, sched.ResourceManagerAnswered{At: m.answered}, false)
	}
	if !t.run.IsActive() {
		return
	}
	m.layout.follow(t, ev)
	for _, e := range t.run.Step(ev) {
		switch e := e.(type) {
		case sched.Assign:
			task := t.run.Task(e)
			m.o.Inbox.AnswerNext(e.ID, umbilical.Assignment{Directive: umbilical.GoOn, Task: task, Table: m.layout.assigned(t),
				SplitSnapshot: t.run.MomentOf(task), IgnoresNewColumns: t.run.IgnoresNewColumns(),
				Planned: t.run.Plan().Created, Limits: m.share(m.machine.Sharers()), Snapshot: m.snap.coordinator.Snapshot()})
		case sched.AskAgain:
			m.execute(e)
			asked := ev.(sched.TaskRequested)
			host{m}.ReturnSlot(job.SlotID{Container: asked.Container, Number: asked.Slot})
		case sched.Instruct:
			e.Sharers = m.machine.Sharers()
			if drains && e.Directive == umbilical.GoOn {
				e.Directive = umbilical.Drain
			}
			m.execute(e)
		case sched.AnswerOffer:
			delete(t.offers, e.ID)
			m.execute(e)
		case sched.JournalUnit:
			m.snap.coordinator.Accepted()
		case sched.JournalFailure:
			m.timeline.noteAttempt(t.run.Spec.TableName(), e)
		case sched.WantSlots:
			m.tables.demand.update(t, e)
		case sched.SlotReturned:
			m.pending = append(m.pending, e)
		case sched.SlotAdopted:
			m.pending = append(m.pending, e)
		case sched.Finish:
			t.achieved = m.snap.achieved()
			close(t.finished)
		}
		m.layout.follow(t, e)
	}
}

// tellTables passes an event to all active tables.
func (m *Master) tellTables(ev sched.Event) {
	for _, t := range m.tables.active {
		m.stepTable(t, ev, false)
	}
}

// shareSpareSlots gives each table with unfinished splits its share of the idle slots.
func (m *Master) shareSpareSlots(e sched.SpareSlots) {
	tables := 0
	for _, t := range m.tables.active {
		if t.want.Open > 0 {
			tables++
		}
	}
	if tables > 0 {
		m.tellTables(sched.SpareSlots{Slots: (e.Slots + tables - 1) / tables})
	}
}

// share returns the part of the job's speed limits that one of some slots gets.
func (m *Master) share(slots int) umbilical.Limits {
	s := m.o.Spec.Setting
	return umbilical.Limits{BytesPerSecond: s.BytesPerSecond, RowsPerSecond: s.RowsPerSecond}.Share(slots)
}
