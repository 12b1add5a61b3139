package sched

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// Containers can survive their ApplicationMaster. The next generation adopts their attempts:
//
//	ContainerKept              Reported (claims), TaskRequested (idle slots)
//	        \                  /
//	 planning -> attaching ----+---- all their slots have called, or AdoptTimeout is over
//	                           v
//	                  Adopt: journal the adopted attempts, fence the targets for all others
//	                           | Fenced
//	                           v
//	                        running
//
// An attempt claims its split with a report. It is adopted if all of these are true:
//
//   - YARN has kept its container.
//   - No later generation has fenced it, and its split is not divided.
//   - It continues exactly where the journal ends. Otherwise rows would be lost or doubled.
//
// If two attempts claim one split, the newer one counts.
//
// A report may be older than the journal: the container sent it before its unit was
// accepted. Then the machine waits for the next report of this attempt.
//
// The machine of the run collects the claims, because it has the containers. It passes them to the machine of the
// table, which has the splits and decides; see lending.go.

// claim is the newest report of an attempt of an earlier generation.
type claim struct {
	id    job.AttemptID
	over  bool // the attempt has ended; later reports have no effect
	again bool // this generation has received more than one report of the attempt
	umbilical.Progress
}

func idOf(st umbilical.Sender) job.AttemptID {
	return job.AttemptID{Generation: st.Generation, Split: st.Split, Number: st.Attempt}
}

// collectingClaims reports whether attempts can still be adopted.
func (m *Machine) collectingClaims() bool { return m.phase == planning || m.phase == attaching }

// mayClaim reports whether the sender may be an attempt that can be adopted.
func (m *Machine) mayClaim(st umbilical.Sender) bool {
	return m.collectingClaims() && st.Run == m.config.Run && st.Generation < m.config.Generation
}

// containerKept adds a container of an earlier app attempt. After the targets are fenced it is
// too late, and the container goes back to YARN.
func (m *Machine) containerKept(ev ContainerKept) {
	switch {
	case m.containers[ev.Container] != nil:
	case !m.collectingClaims():
		m.emit(GiveBack{Container: ev.Container})
	default:
		m.containers[ev.Container] = &container{id: ev.Container, node: ev.Node, granted: m.now, kept: true}
		m.order = append(m.order, ev.Container)
	}
}

// claim stores the report of an attempt that wants to be adopted. The report with the latest
// unit counts.
func (m *Machine) claim(ev Reported) {
	m.heardFrom(ev.Container)
	id := idOf(ev.Sender)
	known, again := m.claims[id]
	if !known.over && ev.Unit >= known.Unit {
		if !slices.Contains(m.claimsOf[ev.Container], id) {
			m.claimsOf[ev.Container] = append(m.claimsOf[ev.Container], id)
		}
		m.claims[id] = claim{id: id, again: again, Progress: ev.Progress}
	}
}

// outdated reports whether the claim is older than the journal, so that another report will
// follow.
func (m *Machine) outdated(c claim) bool {
	if m.nextUnit != nil {
		return c.Unit < m.nextUnit(c.Split) && !c.again
	}
	s := m.split(c.Split)
	return s != nil && c.Unit < s.Next && !c.again
}

// claimEnded records that an attempt has ended that could have been adopted.
func (m *Machine) claimEnded(st umbilical.Sender) {
	if m.mayClaim(st) {
		m.claims[idOf(st)] = claim{id: idOf(st), over: true}
	}
}

// resourceManagerAnswered records an answer of the ResourceManager. The first answer names the
// kept containers, so AdoptTimeout begins with it.
func (m *Machine) resourceManagerAnswered(ev ResourceManagerAnswered) {
	if m.contact.IsZero() && m.phase == attaching {
		m.adoptUntil = m.now.Add(m.config.AdoptTimeout)
	}
	m.contact = cmp.Or(ev.At, m.now)
}

// endAdoption decides which attempts are adopted, when all kept containers have called or the
// time is over.
func (m *Machine) endAdoption() {
	if m.phase != attaching || m.contact.IsZero() {
		return // the kept containers are not known yet
	}
	if m.now.Before(m.adoptUntil) && m.awaitsContainer() {
		return
	}
	m.phase = fencing
	var decided Adopt
	if m.nextUnit == nil {
		decided.Attempts = m.adopt()
	} else {
		for _, c := range m.openClaims() {
			decided.Claims = append(decided.Claims, c.Progress)
		}
	}
	for _, id := range slices.Clone(m.order) {
		if c := m.containers[id]; c.kept && c.heard.IsZero() && m.slotsHeard(id) == 0 {
			m.forget(id)
			m.emit(GiveBack{Container: id})
		}
	}
	m.claims, m.claimsOf = nil, nil
	m.emit(decided)
}

// awaitsContainer reports whether a container is awaited. It begins with the one that it has found last.
func (m *Machine) awaitsContainer() bool {
	for range m.order {
		if m.lastAwaited %= len(m.order); m.awaited(m.order[m.lastAwaited]) {
			return true
		}
		m.lastAwaited++
	}
	return false
}

// awaited reports whether slots of a kept container have not called yet.
func (m *Machine) awaited(id string) bool {
	return m.containers[id].kept && m.slotsHeard(id) < m.config.SlotsPerContainer
}

// slotsHeard returns the number of slots of a container that have called.
func (m *Machine) slotsHeard(id string) int {
	heard := len(m.idleSlots[id])
	for _, attempt := range m.claimsOf[id] {
		if c := m.claims[attempt]; c.Container == id && !m.outdated(c) { // a claim that has ended has no container
			heard++
		}
	}
	return heard
}

// openClaims returns the newest claim of each split, if its container is alive. They are ordered by split.
func (m *Machine) openClaims() []claim {
	var all []claim
	for _, c := range m.claims {
		if !c.over {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b claim) int {
		return cmp.Or(cmp.Compare(a.Split, b.Split), cmp.Compare(b.Generation, a.Generation), cmp.Compare(b.Attempt, a.Attempt))
	})
	all = slices.CompactFunc(all, func(a, b claim) bool { return a.Split == b.Split }) // keeps the newest attempt
	return slices.DeleteFunc(all, func(c claim) bool { return !m.config.Borrows && m.containers[c.Container] == nil })
}

// adopt takes over the attempts that may continue, and returns them ordered by split.
func (m *Machine) adopt() []job.AttemptID {
	var adopted []job.AttemptID
	for _, c := range m.openClaims() {
		s := m.split(c.Split)
		if s == nil || s.Divided || m.running() >= m.config.Slots || !m.notFenced(c.id) || !fits(s, c.Progress) {
			continue
		}
		slot := job.SlotID{Container: c.Container, Number: unknownSlot}
		if m.config.Borrows {
			m.emit(SlotAdopted{Slot: slot})
		}
		s.Attempts = max(s.Attempts, c.Attempt)
		m.begin(s, &attempt{generation: c.Generation, number: c.Attempt, container: c.Container,
			slot: slot, heard: m.now, since: m.now, dirty: c.Dirty, sample: example{c.Sample, c.Constraint}})
		if c.Unit >= s.Next && !s.Done {
			m.setLive(s.attempt, c.Counters)
		}
		adopted = append(adopted, c.id)
	}
	return adopted
}

// notFenced reports whether no generation has fenced the attempt.
func (m *Machine) notFenced(id job.AttemptID) bool {
	return id.Generation >= m.fenced || m.spared[id]
}

// fits reports whether an attempt continues exactly where the journal ends. Either all units
// in the journal are accepted as far as the attempt knows, or only the answer to its last unit
// is missing.
func fits(s *split, p umbilical.Progress) bool {
	journal := umbilical.UnitStart{Unit: s.Next, From: s.From}
	return p.Accepted == journal || p.Accepted.Unit+1 == journal.Unit && p.UnitStart == journal
}

// targetsFenced starts the distribution of splits.
func (m *Machine) targetsFenced() {
	if m.phase != fencing {
		return
	}
	m.phase = running
	m.checkLimit()
}
