package sched

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Machine makes the decisions of the ApplicationMaster. Only one goroutine may use it.
type Machine struct {
	config Config
	now    time.Time // time of the current event
	out    []Effect  // effects of the current event

	phase        phase
	fenced       int64           // see Planned
	verifyTarget bool            // see Planned
	spared       []job.AttemptID // see Planned
	claims       map[job.AttemptID]claim
	adoptUntil   time.Time // when the wait for kept containers ends
	splits       []*split  // in the order in which they start
	byID         map[int]*split
	containers   map[string]*container
	order        []string // ids of containers, in the order of the grants
	waitingCalls []waitingCall
	asked        int              // number in the last RequestContainers
	contact      time.Time        // when the ResourceManager last answered
	accepted     plugins.Counters // of all accepted units
	nodes        map[string]int   // failed containers by node
	excluded     map[string]bool  // excluded nodes
	failedInARow int              // containers that failed in a row, while no other one worked
	askNotBefore time.Time        // no container is requested before
	noFilesSince time.Time        // since when nodes cannot fetch the files of containers; zero if they can
	noRoomSince  time.Time        // since when the cluster cannot grant a container; zero if it can
	ending       Finish           // how the run ends after draining
	drainUntil   time.Time        // when draining ends at the latest
	endedDirty   reasons          // dirty rows of ended attempts

	// See lending.go.
	tables Workload
	lent   map[job.SlotID]bool
	wanted *WantSlots // the last one; nil if the lender needs another
}

// New returns a Machine in the phase planning.
func New(c Config) *Machine {
	return &Machine{config: c.withDefaults(), phase: planning, byID: map[int]*split{}, lent: map[job.SlotID]bool{},
		containers: map[string]*container{}, claims: map[job.AttemptID]claim{}, nodes: map[string]int{}, excluded: map[string]bool{}}
}

// Step processes one event and returns its effects in order. now must not be earlier than in
// the call before.
func (m *Machine) Step(now time.Time, ev Event) []Effect {
	m.now, m.out = now, nil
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
		m.resourceManagerAnswered()
	case Tick:
		m.tick()
		m.watchForRoom(ev.NoRoom)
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
		delete(m.lent, ev.Slot)
	case TableCalled:
		m.tableCalled(ev)
	case LoansLost:
		m.endAttempts(ev.Container, ev.Kind, ev.Failure)
	}
	m.advance()
	return m.out
}

func (m *Machine) emit(e Effect) { m.out = append(m.out, e) }

// advance does what may be due after any event.
func (m *Machine) advance() {
	m.endAdoption()
	m.endForFatalErrors()
	// Wait until the attempts of all splits have ended: their last message may contain dirty
	// rows, which belong into the result.
	if m.phase == running && m.allDone() && !m.tables.IsUnfinished && m.running() == 0 && m.inWindow() {
		if m.phase = verifying; m.verifyTarget {
			m.emit(VerifyTarget{})
		} else {
			m.targetVerified()
		}
	}
	if m.phase == draining && (m.running() == 0 || !m.now.Before(m.drainUntil)) && m.nothingJournalling() {
		m.finish(m.ending)
	}
	if m.config.Borrows {
		m.wantSlots()
		return
	}
	m.answerTaskRequests()
	m.requestContainers()
}

// nothingJournalling reports whether no unit is being written to the journal.
func (m *Machine) nothingJournalling() bool {
	return !slices.ContainsFunc(m.splits, func(s *split) bool { return s.journalling })
}

func (m *Machine) allDone() bool { return m.open() == 0 }

func (m *Machine) running() int {
	n := len(m.lent)
	for _, s := range m.splits {
		if s.attempt != nil {
			n++
		}
	}
	return n
}

// inWindow reports whether the ResourceManager has answered within CommitWindow. Only then it is
// certain that no other ApplicationMaster has replaced this one.
func (m *Machine) inWindow() bool { return m.now.Sub(m.contact) <= m.config.CommitWindow }

func (m *Machine) planned(ev Planned) {
	if m.phase != planning {
		return
	}
	m.phase = attaching
	m.adoptUntil = m.now.Add(m.config.AdoptTimeout)
	m.fenced, m.spared, m.verifyTarget = ev.Fenced, ev.Spared, ev.VerifyTarget
	for _, start := range ev.Splits {
		s := &split{SplitStart: start}
		m.splits = append(m.splits, s)
		m.byID[s.ID] = s
		m.accepted.Add(s.Counters)
	}
	slices.SortStableFunc(m.splits, func(a, b *split) int { return cmp.Compare(b.Weight, a.Weight) })
	for _, s := range m.splits {
		if s.Failures >= m.config.MaxAttempts && !s.Done {
			s.Failures = m.config.MaxAttempts - 1 // a resumed run has one more attempt
		}
	}
}

func (m *Machine) tick() {
	for _, s := range m.splits {
		if a := s.attempt; a != nil && m.now.Sub(a.heard) > m.config.Lease {
			m.lost(s, fmt.Sprintf("no message from container %s for %s", a.container, m.config.Lease))
		}
	}
	m.watchContainers()
}

func (m *Machine) kill(ev Kill) {
	state := job.StateFailed
	if ev.Reason == job.ReasonKilled {
		state = job.StateKilled
	}
	m.stopRun(state, Failure{Reason: ev.Reason, Cause: ev.Cause}, ev.Grace)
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
	m.phase = draining
	m.ending = Finish{State: state, Failure: why}
	m.drainUntil = m.now.Add(grace)
}

// cannotContinue ends the run at once in any phase.
func (m *Machine) cannotContinue(ev CannotContinue) {
	if m.phase == finished {
		return
	}
	for _, s := range m.splits {
		s.journalling = false
	}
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
		f.Failure.Cause += m.reasons().String()
	}
	for _, s := range m.splits {
		s.attempt = nil
	}
	m.emit(f)
}

// directive returns the instruction for running attempts.
func (m *Machine) directive(container string) umbilical.Directive {
	switch m.phase {
	case planning, attaching, fencing, running:
		if c := m.containers[container]; c != nil && c.leaving {
			return umbilical.Drain
		}
		return umbilical.GoOn
	case draining:
		return umbilical.Drain
	}
	return umbilical.Stop
}
