package sched

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// A run may have millions of splits and thousands of slots, so no event may visit all of them. The machine keeps
// counts and indexes instead:
//
//   - Only begin, setLive and endAttempt change the attempt of a split.
//   - file must follow any other change that decides whether a split is done or may start.
//
// A split that has not begun, or that is done and has never failed, is packed into a few bytes.

// splitList has all splits of a machine.
type splitList struct {
	entries []entry     // in the order in which they were added
	indexOf map[int]int // by id, where the id is not the index
	states  []byte      // of the packed splits
	packed  Totals      // of the packed splits

	open, ready int         // the splits that are not done, and those that may start now
	queue       heap[int32] // indexes of the ready splits, and of some that were ready
	pauses      heap[pause]
	filed       []*split // during this event
	firstLeads  bool     // as in Planned
}

// entry is what the list knows of each split. It has no pointers, so the garbage collector skips it.
type entry struct {
	id              int
	weight          int64  // decides the order of starts
	state           uint32 // 1 + where it begins in states; 0 if nothing has happened to the split
	isDone, isReady bool
}

// pause is the time for which a failed split waits.
type pause struct {
	until time.Time
	split int
}

func newSplitList() *splitList {
	l := &splitList{indexOf: map[int]int{}}
	l.queue.before = func(a, b int32) bool { return l.compare(int(a), int(b)) < 0 }
	l.pauses.before = func(a, b pause) bool { return a.until.Before(b.until) }
	return l
}

// compare orders two indexes as their splits start: the largest first.
func (l *splitList) compare(a, b int) int {
	return cmp.Or(cmp.Compare(l.entries[b].weight, l.entries[a].weight), cmp.Compare(a, b))
}

// addSplit adds a split.
func (m *Machine) addSplit(start SplitStart) {
	l := m.splits
	index := len(l.entries)
	l.entries = append(l.entries, entry{id: start.ID, weight: start.Weight, isDone: start.Done})
	if start.ID != index {
		l.indexOf[start.ID] = index
	}
	m.accepted.Add(start.Counters)
	if !start.Done {
		l.open++
	}
	switch {
	case start == SplitStart{ID: start.ID, Weight: start.Weight}:
		l.packed.add(start, 1)
		l.setReady(index, !l.awaitsFirst(index))
	case (&split{SplitStart: start}).canBePacked():
		l.pack(index, start)
	default:
		m.byID[start.ID] = &split{SplitStart: start, index: index}
		m.file(m.byID[start.ID])
	}
}

// split returns the split with an id, or nil. It unpacks the split.
func (m *Machine) split(id int) *split {
	if s := m.byID[id]; s != nil {
		return s
	}
	index, ok := m.splits.find(id)
	if !ok {
		return nil
	}
	s := &split{SplitStart: m.splits.read(index), index: index}
	m.splits.packed.add(s.SplitStart, -1)
	m.byID[id] = s
	return s
}

func (l *splitList) find(id int) (index int, ok bool) {
	if id >= 0 && id < len(l.entries) && l.entries[id].id == id {
		return id, true
	}
	index, ok = l.indexOf[id]
	return index, ok
}

// file updates the counts and the queues after a change of a split.
func (m *Machine) file(s *split) {
	l := m.splits
	if e := &l.entries[s.index]; s.Done && !e.isDone {
		e.isDone = true
		l.open--
		if l.firstLeads && s.index == 0 {
			m.releaseFollowers()
		}
	}
	l.setReady(s.index, m.mayStart(s))
	if s.Done {
		l.filed = append(l.filed, s)
	} else if m.now.Before(s.notBefore) {
		l.pauses.push(pause{until: s.notBefore, split: s.ID})
	}
}

// awaitsFirst reports whether a split must wait for the end of the first one.
func (l *splitList) awaitsFirst(index int) bool {
	return l.firstLeads && index > 0 && !l.entries[0].isDone
}

// releaseFollowers lets the splits start that have waited for the first one. It visits all splits, but only once.
func (m *Machine) releaseFollowers() {
	for index, e := range m.splits.entries {
		s := m.byID[e.id]
		m.splits.setReady(index, !e.isDone && (s == nil || m.mayStart(s)))
	}
}

func (l *splitList) setReady(index int, isReady bool) {
	e := &l.entries[index]
	switch {
	case isReady && !e.isReady:
		l.ready++
		l.queue.push(int32(index))
	case !isReady && e.isReady:
		l.ready--
	}
	e.isReady = isReady
}

// nextSplit returns the first split that may start now. There must be one.
func (m *Machine) nextSplit() *split {
	l := m.splits
	for !l.entries[l.queue.first()].isReady {
		l.queue.pop()
	}
	return m.split(l.entries[l.queue.first()].id)
}

// endPauses lets the splits start whose pause is over.
func (m *Machine) endPauses() {
	for p := &m.splits.pauses; len(p.items) > 0 && !m.now.Before(p.first().until); {
		if s := m.byID[p.pop().split]; s != nil {
			m.file(s)
		}
	}
}

// packDone packs the splits that this event has finished.
func (m *Machine) packDone() {
	l := m.splits
	for _, s := range l.filed {
		if m.byID[s.ID] == s && s.canBePacked() {
			delete(m.byID, s.ID)
			l.pack(s.index, s.SplitStart)
		}
	}
	clear(l.filed)
	l.filed = l.filed[:0]
}

// canBePacked reports whether pack keeps all that is known of a split.
func (s *split) canBePacked() bool {
	return s.Done && s.attempt == nil && !s.journalling && s.Failures == 0 && s.cause == "" && !s.Divided
}

// packedNumbers returns the numbers of a split that pack stores, besides Next and Attempts.
func packedNumbers(s *SplitStart) [7]*int64 {
	c := &s.Counters
	return [...]*int64{&s.Weight, &c.RowsRead, &c.RowsWritten, &c.RowsDirty, &c.RowsFiltered, &c.BytesRead, &c.BytesWritten}
}

func (l *splitList) pack(index int, s SplitStart) {
	l.packed.add(s, 1)
	l.entries[index].state = uint32(len(l.states)) + 1
	for _, n := range packedNumbers(&s) {
		l.states = binary.AppendVarint(l.states, *n)
	}
	for _, n := range [...]int{s.Next, s.Attempts, len(s.From)} {
		l.states = binary.AppendVarint(l.states, int64(n))
	}
	l.states = append(l.states, s.From...)
}

// read returns the state of a packed split.
func (l *splitList) read(index int) SplitStart {
	e := l.entries[index]
	s := SplitStart{ID: e.id, Weight: e.weight, Done: e.isDone}
	if e.state == 0 {
		return s
	}
	rest := l.states[e.state-1:]
	next := func() int64 {
		n, size := binary.Varint(rest)
		rest = rest[size:]
		return n
	}
	for _, n := range packedNumbers(&s) {
		*n = next()
	}
	s.Next, s.Attempts = int(next()), int(next())
	length := next()
	s.From = plugins.Position(rest[:length])
	return s
}

// begin gives a waiting split an attempt.
func (m *Machine) begin(s *split, a *attempt) {
	s.attempt, m.moving[s.ID] = a, s
	m.live.Add(a.live)
	if a.unconfirmed.Container != "" {
		m.unconfirmed[a.unconfirmed] = s
	}
	m.file(s)
}

// setLive sets the counters of the unit in progress.
func (m *Machine) setLive(a *attempt, c plugins.Counters) {
	old := a.live
	m.live.Add(plugins.Counters{RowsRead: c.RowsRead - old.RowsRead, RowsWritten: c.RowsWritten - old.RowsWritten,
		RowsDirty: c.RowsDirty - old.RowsDirty, RowsFiltered: c.RowsFiltered - old.RowsFiltered,
		BytesRead: c.BytesRead - old.BytesRead, BytesWritten: c.BytesWritten - old.BytesWritten})
	a.live = c
}

// endAttempt removes the attempt of a split.
func (m *Machine) endAttempt(s *split) {
	m.setLive(s.attempt, plugins.Counters{})
	m.confirm(s.attempt)
	if m.config.Borrows {
		m.emit(SlotReturned{Slot: s.attempt.slot})
	}
	s.attempt = nil
	delete(m.moving, s.ID)
	delete(m.doubted, s.ID)
	m.file(s)
}

// movingWhere returns the running splits for which keep is true, in the order of starts. It visits all slots.
func (m *Machine) movingWhere(keep func(*split) bool) []*split {
	var found []*split
	for _, s := range m.moving {
		if keep(s) {
			found = append(found, s)
		}
	}
	slices.SortFunc(found, m.compareSplits)
	return found
}

// inOrder returns splits in the order of starts.
func (m *Machine) inOrder(splits map[int]*split) []*split {
	return slices.SortedFunc(maps.Values(splits), m.compareSplits)
}

func (m *Machine) compareSplits(a, b *split) int { return m.splits.compare(a.index, b.index) }
