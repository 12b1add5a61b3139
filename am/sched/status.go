package sched

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Status is the state of a run for the status page and the client.
type Status struct {
	Phase string
	// Splits are in the order in which they start.
	Splits []SplitStatus
	// Unlisted adds up the splits that Overview has left out of Splits.
	Unlisted   Totals
	Containers int
	// Missing counts the containers that were asked for and not granted yet.
	Missing int
	// Accepted are the counters of all accepted units, Live those of the units in progress.
	Accepted, Live plugins.Counters
}

// SplitStatus is the state of one split.
type SplitStatus struct {
	ID        int
	State     string // waiting, running or done
	Attempt   int
	Container string
	Failures  int
	Cause     string
	Weight    int64
	Counters  plugins.Counters // of accepted units and of the unit in progress
}

// Totals add up splits that have not begun or are done.
type Totals struct {
	Waiting, Done Weights
	Attempts      int
}

// Weights add up the weights of splits.
type Weights struct {
	// Splits counts all of them, and Known those with an estimate. Sum is the sum of the estimates.
	Splits, Known int
	Sum           int64
}

// add adds a split if sign is 1, and removes it if sign is -1.
func (t *Totals) add(s SplitStart, sign int) {
	w := &t.Waiting
	if s.Done {
		w = &t.Done
	}
	t.Attempts += sign * s.Attempts
	if w.Splits += sign; s.Weight >= 0 {
		w.Known += sign
		w.Sum += int64(sign) * s.Weight
	}
}

// Status returns the current state with all splits. It does not change later.
func (m *Machine) Status() Status { return m.Overview(len(m.splits.entries)) }

// Overview is Status for frequent calls. If there are more than most splits, it lists only those that have begun
// and are not done, and those that have failed.
func (m *Machine) Overview(most int) Status {
	s := Status{Phase: string(m.phase), Containers: len(m.containers), Missing: m.asked, Accepted: m.accepted, Live: m.live}
	l := m.splits
	indexes := make([]int, 0, len(m.byID))
	if len(l.entries) <= most {
		for i := range l.entries {
			indexes = append(indexes, i)
		}
	} else {
		s.Unlisted = l.packed
		for _, split := range m.byID {
			indexes = append(indexes, split.index)
		}
	}
	slices.SortFunc(indexes, l.compare)
	s.Splits = slices.Grow(s.Splits, len(indexes))
	for _, i := range indexes {
		s.Splits = append(s.Splits, m.statusAt(i))
	}
	return s
}

// SplitStatus returns the state of one split. ok is false if there is no such split.
func (m *Machine) SplitStatus(id int) (_ SplitStatus, ok bool) {
	index, ok := m.splits.find(id)
	if !ok {
		return SplitStatus{}, false
	}
	return m.statusAt(index), true
}

func (m *Machine) statusAt(index int) SplitStatus {
	s := m.byID[m.splits.entries[index].id]
	if s == nil {
		s = &split{SplitStart: m.splits.read(index)}
	}
	view := SplitStatus{ID: s.ID, State: "waiting", Attempt: s.Attempts, Failures: s.Failures,
		Cause: s.cause, Weight: s.Weight, Counters: s.Counters}
	if s.attempt != nil {
		view.State, view.Container = "running", s.attempt.container
		view.Counters.Add(s.attempt.live)
	}
	if s.Done {
		view.State = "done"
	}
	return view
}
