package sched

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Machine makes the decisions of the ApplicationMaster. Only one goroutine may use it.
type Machine struct {
	config Config
	now    time.Time // time of the current event
	out    []Effect  // effects of the current event

	phase        phase
	fenced       int64                  // see Planned
	verifyTarget bool                   // see Planned
	spared       map[job.AttemptID]bool // see Planned
	claims       map[job.AttemptID]claim
	claimsOf     map[string][]job.AttemptID // by container
	adoptUntil   time.Time                  // when the wait for kept containers ends
	lastAwaited  int                        // index in order
	containers   map[string]*container
	order        []string         // ids of containers, in the order of the grants
	leaving      int              // containers that get no more tasks
	asked        int              // number in the last RequestContainers
	contact      time.Time        // when the ResourceManager last answered
	accepted     plugins.Counters // of all accepted units
	unreadRows   int64            // see Planned.UnreadRows
	nodes        map[string]int   // failed containers by node
	excluded     map[string]bool  // excluded nodes
	failedInARow int              // containers that failed in a row, while no other one worked
	askNotBefore time.Time        // no container is requested before
	noFilesSince time.Time        // since when nodes cannot fetch the files of containers; zero if they can
	noRoomSince  time.Time        // since when the cluster cannot grant a container; zero if it can
	ending       Finish           // how the run ends after draining
	drainUntil   time.Time        // when draining ends at the latest
	endedDirty   reasons          // dirty rows of ended attempts
	discarded    []job.DirtyFile  // see job.Result.DiscardedDirty

	// See splitlist.go. The maps have splits by their ids.
	splits      *splitList
	byID        map[int]*split // those that are not packed
	moving      map[int]*split // those with an attempt
	doubted     map[int]*split // those whose attempt has reported a fatal error
	unconfirmed map[job.SlotID]*split
	journalling int              // units that are being written to the journal
	live        plugins.Counters // of all units in progress

	// See waitingcalls.go.
	waitingCalls []waitingCall    // the oldest first
	idleSlots    map[string][]int // the slots of these calls, by container
	reviewed     phase            // in which all calls were last looked at; empty after a change of their containers

	divisions divisions

	// See lending.go.
	tables    Workload
	lent      map[string][]lentSlot // by container
	lentCount int
	nextUnit  func(split int) int // see Planned
	wanted    *WantSlots          // the last one; nil if the machine of the run needs another
}

// New returns a Machine in the phase planning.
func New(c Config) *Machine {
	return &Machine{config: c.withDefaults(), phase: planning, byID: map[int]*split{}, lent: map[string][]lentSlot{},
		splits: newSplitList(), moving: map[int]*split{}, doubted: map[int]*split{}, unconfirmed: map[job.SlotID]*split{},
		idleSlots: map[string][]int{}, spared: map[job.AttemptID]bool{}, claimsOf: map[string][]job.AttemptID{},
		containers: map[string]*container{}, claims: map[job.AttemptID]claim{}, nodes: map[string]int{}, excluded: map[string]bool{}}
}

// Step processes one event and returns its effects in order. now must not be earlier than in
// the call before.
func (m *Machine) Step(now time.Time, ev Event) []Effect {
	m.now, m.out = now, nil
	m.endPauses()
	switch ev := ev.(type) {
	case Planned:
		m.planned(ev)
	case ContainerGranted:
		m.containerGranted(ev)
	case ContainerKept:
		m.containerKept(ev)
	case Fenced:
		m.targetsFenced()
	case Preempting:
		m.preempting(ev)
	case StartFailed:
		m.startFailed(ev)
	case ContainerEnded:
		m.containerEnded(ev)
	case TaskRequested:
		m.taskRequested(ev)
	case Reported:
		m.reported(ev)
	case UnitOffered:
		m.unitOffered(ev)
	case AttemptEnded:
		m.attemptEnded(ev)
	case Journalled:
		m.journalled(ev)
	case ResourceManagerAnswered:
		m.resourceManagerAnswered(ev)
	case Tick:
		m.tick()
		m.watchForRoom(ev.NoRoom)
		m.useIdleSlots()
	case Estimated:
		m.estimated(ev)
	case Cut:
		m.cut(ev)
	case DivisionJournalled:
		m.divisionJournalled(ev)
	case SpareSlots:
		m.divisions.spare = ev.Slots
	case Kill:
		m.kill(ev)
	case CannotContinue:
		m.cannotContinue(ev)
	case TargetVerified:
		m.targetVerified()
	case VerifyFailed:
		m.verifyFailed(ev)
	case Committed:
		m.committed()
	case CommitFailed:
		m.commitFailed(ev)
	case Workload:
		m.setWorkload(ev)
	case SlotReturned:
		m.slotReturned(ev.Slot)
	case SlotAdopted:
		m.addLent(ev.Slot)
	case TableCalled:
		m.tableCalled(ev)
	case LoansLost:
		m.endAttempts(ev.Container, ev.Kind, ev.Failure)
	}
	m.advance()
	m.packDone()
	return m.out
}

func (m *Machine) emit(e Effect) { m.out = append(m.out, e) }

// advance does what may be due after any event.
func (m *Machine) advance() {
	m.endAdoption()
	m.endForFatalErrors()
	m.dropDivisions()
	// Wait until the attempts of all splits have ended: their last message may contain dirty
	// rows, which belong into the result.
	if m.phase == running && m.allDone() && !m.tables.IsUnfinished && m.running() == 0 && (m.inWindow() || m.tables.IsCommitting) {
		if m.phase = verifying; m.verifyTarget {
			m.emit(VerifyTarget{})
		} else {
			m.targetVerified()
		}
	}
	if m.phase == draining && (m.running() == 0 || !m.now.Before(m.drainUntil)) && m.journalling == 0 {
		m.finish(m.ending)
	}
	if m.config.Borrows {
		m.wantSlots()
		return
	}
	m.answerTaskRequests()
	m.requestContainers()
}

func (m *Machine) allDone() bool { return m.open() == 0 }

func (m *Machine) running() int { return m.lentCount + len(m.moving) }

// inWindow reports whether the ResourceManager has answered within CommitWindow. Only then it is
// certain that no other ApplicationMaster has replaced this one.
func (m *Machine) inWindow() bool { return m.now.Sub(m.contact) <= m.config.CommitWindow }

func (m *Machine) planned(ev Planned) {
	if m.phase != planning {
		return
	}
	m.unreadRows = ev.UnreadRows
	m.phase = attaching
	m.adoptUntil = m.now.Add(m.config.AdoptTimeout)
	m.fenced, m.verifyTarget, m.divisions.isAllowed = ev.Fenced, ev.VerifyTarget, ev.Divides
	m.splits.firstLeads, m.nextUnit = ev.FirstLeads, ev.NextUnit
	for _, p := range ev.Claims {
		m.claims[idOf(p.Sender)] = claim{id: idOf(p.Sender), Progress: p}
	}
	for _, id := range ev.Spared {
		m.spared[id] = true
	}
	add := func(start SplitStart) {
		if start.Failures >= m.config.MaxAttempts && !start.Done {
			start.Failures = m.config.MaxAttempts - 1 // a resumed run has one more attempt
		}
		m.addSplit(start)
	}
	for _, start := range ev.Splits {
		add(start)
	}
	if ev.More != nil {
		for start := range ev.More {
			add(start)
		}
	}
}

func (m *Machine) tick() {
	for _, s := range m.movingWhere(func(s *split) bool { return m.now.Sub(s.attempt.heard) > m.config.Lease }) {
		m.lost(s, fmt.Sprintf("no message from container %s for %s", s.attempt.container, m.config.Lease))
	}
	m.watchContainers()
}

func (m *Machine) kill(ev Kill) {
	state := job.StateFailed
	if ev.Reason == job.ReasonKilled {
		state = job.StateKilled
	}
	m.stopRun(state, Failure{Reason: ev.Reason, Cause: ev.Cause, Hint: ev.Hint, Advice: ev.Advice, Facts: ev.Facts}, ev.Grace)
	if m.phase == draining { // a second Kill can shorten the time
		if until := m.now.Add(ev.Grace); until.Before(m.drainUntil) {
			m.drainUntil = until
		}
	}
}

// stopRun drains the attempts and then ends the run. The first reason counts. It has no effect
// after a commit has begun.
func (m *Machine) stopRun(state job.State, why Failure, grace time.Duration) {
	switch m.phase {
	case planning, attaching, fencing, running, verifying:
	default:
		return
	}
	if m.tables.IsCommitting {
		return
	}
	m.phase = draining
	m.ending = Finish{State: state, Failure: why}
	m.drainUntil = m.now.Add(grace)
}

// cannotContinue ends the run at once in any phase.
func (m *Machine) cannotContinue(ev CannotContinue) {
	if m.phase == finished {
		return
	}
	for _, s := range m.byID {
		s.journalling = false
	}
	m.journalling = 0
	state := job.StateFailed
	if m.phase == draining && ev.Failure.Reason != plugins.ReasonFenced { // a replaced ApplicationMaster must not decide how the run ends
		state, ev.Failure = m.ending.State, m.ending.Failure
	}
	m.finish(Finish{State: state, Failure: ev.Failure})
}

func (m *Machine) targetVerified() {
	if m.phase == verifying {
		m.phase = committing
		m.emit(Commit{})
	}
}

func (m *Machine) verifyFailed(ev VerifyFailed) {
	if m.phase == verifying {
		m.stopRun(job.StateFailed, ev.Failure, 0)
	}
}

func (m *Machine) committed() {
	if m.phase == committing {
		m.finish(Finish{State: job.StateSucceeded})
	}
}

func (m *Machine) commitFailed(ev CommitFailed) {
	if m.phase == committing {
		m.finish(Finish{State: job.StateFailed, Failure: ev.Failure})
	}
}

func (m *Machine) finish(f Finish) {
	m.phase, m.ending = finished, f
	if f.Failure.Reason == job.ReasonErrorLimit {
		all := m.reasons()
		f.Failure.Excess, f.Failure.Example = f.Failure.Cause, all.example()
		f.Failure.Cause += all.String()
		f.Failure.Facts.DirtyCodes, f.Failure.Facts.Constraint = strings.Join(FrequentCodes(all.codes), ", "), all.sample.constraint
	}
	for _, s := range slices.Collect(maps.Values(m.moving)) {
		m.endAttempt(s)
	}
	m.emit(f)
}

// directive returns the instruction for running attempts.
func (m *Machine) directive(container string) umbilical.Directive {
	switch m.phase {
	case planning, attaching, fencing, running:
		if m.tables.IsCommitting {
			return umbilical.Stop
		}
		if c := m.containers[container]; c != nil && c.leaving {
			return umbilical.Drain
		}
		return umbilical.GoOn
	case draining:
		return umbilical.Drain
	}
	return umbilical.Stop
}
