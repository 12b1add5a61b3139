package sched

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// heardFrom records a call of a container. It returns false if the container is unknown.
func (m *Machine) heardFrom(id string) bool {
	c := m.containers[id]
	if c == nil {
		return false
	}
	if c.heard.IsZero() {
		m.noFilesSince = time.Time{}
	}
	c.heard = m.now
	return true
}

func (m *Machine) containerGranted(ev ContainerGranted) {
	if m.containers[ev.Container] != nil {
		return
	}
	m.asked = max(m.asked-1, 0)
	if m.needed() <= m.alive() {
		m.emit(Release{Container: ev.Container})
		return
	}
	m.containers[ev.Container] = &container{id: ev.Container, node: ev.Node, granted: m.now}
	m.order = append(m.order, ev.Container)
	m.emit(Launch(ev))
}

// alive returns the number of containers that move splits or will do so.
func (m *Machine) alive() int { return len(m.containers) - m.leaving }

// needed returns the number of containers that are needed for the unfinished splits.
func (m *Machine) needed() int {
	if m.phase != running {
		return 0
	}
	return (m.busySlots() + m.config.SlotsPerContainer - 1) / m.config.SlotsPerContainer
}

// requestContainers asks for the missing containers, if their number has changed.
func (m *Machine) requestContainers() {
	missing := max(m.needed()-m.alive(), 0)
	if m.now.Before(m.askNotBefore) {
		missing = 0
	}
	if missing != m.asked {
		m.asked = missing
		m.emit(RequestContainers{Containers: missing})
	}
}

func (m *Machine) startFailed(ev StartFailed) {
	m.end(ev.Container, EndFailed, Failure{Cause: "start: " + ev.Cause})
}

func (m *Machine) containerEnded(ev ContainerEnded) {
	cause := "exit status " + cmp.Or(ev.Status, strconv.Itoa(ev.Exit))
	if ev.Cause != "" {
		cause += ": " + ev.Cause
	}
	kind := ev.Kind
	switch {
	case kind == EndNoFiles && m.waitForFiles():
		kind = EndHarmless
	case kind == EndNoFiles, kind == EndByExit && ev.Exit != 0:
		kind = EndFailed
	case kind == EndByExit:
		kind = EndHarmless
	}
	m.end(ev.Container, kind, Failure{Cause: cause, Hint: ev.Hint, Advice: ev.Advice})
}

// waitForFiles reports whether the run waits for the files that a node could not fetch. It does so while
// no other container works, and requests the next one after a pause. After Config.ClusterTimeout such
// containers count as failed.
func (m *Machine) waitForFiles() bool {
	if m.running() > 0 {
		return false
	}
	if m.noFilesSince.IsZero() {
		m.noFilesSince = m.now
	}
	waited := m.now.Sub(m.noFilesSince)
	if waited >= m.config.ClusterTimeout {
		return false
	}
	m.askNotBefore = m.now.Add(min(m.config.RetryPause+waited/4, maxPause))
	return true
}

// end removes a container and ends its attempts.
func (m *Machine) end(id string, kind EndKind, why Failure) {
	c := m.containers[id]
	if c == nil {
		return
	}
	m.forget(id)
	why.Reason, why.Cause = job.ReasonAttempts, fmt.Sprintf("container %s on %s: %s", id, c.node, why.Cause)
	m.endAttempts(id, kind, why)
	m.loseLoans(id, kind, why)
	if kind == EndFailed {
		m.countFailureOn(c.node, why)
	}
}

// endAttempts ends the attempts of a container that has ended.
func (m *Machine) endAttempts(id string, kind EndKind, why Failure) {
	for _, s := range m.attemptsOf(id) {
		why := why
		if fatal := s.attempt.fatal; fatal != nil {
			why.Cause += "; before that it reported: " + fatal.Cause
		}
		switch {
		case kind == EndHarmless:
			s.cause = why.Cause
			m.endAttempt(s)
		case kind == EndLost:
			m.lost(s, why.Cause)
		default:
			m.failedFor(s, why.after(s.Counters.RowsRead+s.attempt.live.RowsRead))
		}
	}
}

func (m *Machine) forget(id string) {
	if m.containers[id].leaving {
		m.leaving--
	}
	if len(m.idleSlots[id]) > 0 {
		m.reviewed = ""
	}
	delete(m.containers, id)
	m.order = slices.DeleteFunc(m.order, func(other string) bool { return other == id })
}

// stop stops a container.
func (m *Machine) stop(c *container) {
	if c.kept {
		m.emit(GiveBack{Container: c.id})
		return
	}
	m.emit(Stop{Container: c.id})
}

// countFailureOn counts a failed container for its node and for the run.
//
// If other containers work, the job is not the cause. The next container is requested after a
// pause that grows, because on a small cluster it may start on the same node. If no other
// container works, the run ends after maxFailedInARow failures.
func (m *Machine) countFailureOn(node string, why Failure) {
	m.nodes[node]++
	if m.nodes[node] == nodeFailures && len(m.excluded) < maxExcluded {
		m.excluded[node] = true
		m.emit(ExcludeNode{Node: node})
	}
	if m.running() > 0 {
		m.askNotBefore = m.now.Add(m.config.pauseAfter(m.nodes[node]))
		return
	}
	if m.failedInARow++; m.failedInARow >= maxFailedInARow {
		why.Cause = fmt.Sprintf("%d containers failed one after the other, the last one: %s", m.failedInARow, why.Cause)
		m.stopRun(job.StateFailed, why, 0)
	}
}

// watchContainers stops containers that never called or have stopped calling.
func (m *Machine) watchContainers() {
	for _, id := range slices.Clone(m.order) {
		c := m.containers[id]
		switch {
		case c.heard.IsZero() && !c.kept && m.now.Sub(c.granted) > m.config.StartDeadline:
			m.stop(c)
			m.end(id, EndFailed, Failure{Cause: fmt.Sprintf("no call within %s", m.config.StartDeadline)})
		case !c.heard.IsZero() && m.now.Sub(c.heard) > 2*m.config.Lease:
			m.stop(c)
			m.end(id, EndLost, Failure{Cause: fmt.Sprintf("no call for %s", 2*m.config.Lease)})
		}
	}
}

// watchForRoom ends a run without containers if no node or queue can hold one. It waits for
// Config.ClusterTimeout, because larger nodes may come back.
func (m *Machine) watchForRoom(problem *Failure) {
	if problem == nil || m.phase != running || m.alive() > 0 {
		m.noRoomSince = time.Time{}
		return
	}
	if m.noRoomSince.IsZero() {
		m.noRoomSince = m.now
	}
	if m.now.Sub(m.noRoomSince) < m.config.ClusterTimeout {
		return
	}
	why := *problem
	why.Cause = fmt.Sprintf("no container within %s: %s", m.config.ClusterTimeout, why.Cause)
	m.stopRun(job.StateFailed, why, 0)
}

// preempting drains the containers that the ResourceManager wants back. Their attempts seal
// their units, and then the containers exit. If the ResourceManager leaves the choice, the
// containers with the newest units are drained: least is lost if there is no time to seal.
func (m *Machine) preempting(ev Preempting) {
	for _, id := range ev.Strict {
		if c := m.containers[id]; c != nil {
			m.drain(c)
		}
	}
	wanted := 0
	for _, id := range ev.Negotiable {
		if c := m.containers[id]; c != nil && !c.leaving {
			wanted++
		}
	}
	for _, c := range m.youngest()[:wanted] {
		m.drain(c)
	}
}

// drain gives a container no more tasks.
func (m *Machine) drain(c *container) {
	if !c.leaving {
		c.leaving, m.reviewed = true, ""
		m.leaving++
	}
}

// youngest returns the containers that are not being drained, idle ones first, then those with
// the newest units.
func (m *Machine) youngest() []*container {
	var staying []*container
	began := map[string]time.Time{}
	for _, id := range m.order {
		if c := m.containers[id]; !c.leaving {
			staying = append(staying, c)
			began[id] = m.now.Add(time.Nanosecond) // idle
		}
	}
	for _, s := range m.moving {
		if a := s.attempt; a.since.Before(began[a.container]) {
			began[a.container] = a.since
		}
	}
	for id, slots := range m.lent {
		if oldest := slots[0].since; oldest.Before(began[id]) {
			began[id] = oldest
		}
	}
	slices.SortStableFunc(staying, func(a, b *container) int { return began[b.id].Compare(began[a.id]) })
	return staying
}
