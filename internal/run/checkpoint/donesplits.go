package checkpoint

import (
	"encoding/binary"
	"iter"

	"github.com/weft-hadoop/weft/plugins"
)

// A State with more than maxUnpacked splits packs the further ones that end without a failure. Each then takes a
// quarter of the memory. Only ids below maxPackedID are packed.
const (
	maxUnpacked = 10_000
	maxPackedID = 1 << 26
)

// doneSplits holds the states of splits that have their last unit, and neither a failure nor a division.
type doneSplits struct {
	places []int // by id: 1 + where its state begins in states; 0 for none
	states []byte
}

func countersOf(s *SplitState) [6]*int64 {
	c := &s.Counters
	return [...]*int64{&c.RowsRead, &c.RowsWritten, &c.RowsDirty, &c.RowsFiltered, &c.BytesRead, &c.BytesWritten}
}

// put returns false if it cannot hold the split.
func (d *doneSplits) put(id int, s *SplitState) bool {
	if id < 0 || id >= maxPackedID || !s.HasLast || s.Failures > 0 || s.Divided {
		return false
	}
	if missing := id + 1 - len(d.places); missing > 0 {
		d.places = append(d.places, make([]int, missing)...)
	}
	d.places[id] = len(d.states) + 1
	for _, n := range countersOf(s) {
		d.states = binary.AppendVarint(d.states, *n)
	}
	for _, n := range [...]int{s.Units, s.Attempts, len(s.Position)} {
		d.states = binary.AppendVarint(d.states, int64(n))
	}
	d.states = append(d.states, s.Position...)
	return true
}

func (d *doneSplits) get(id int) (s SplitState, ok bool) {
	if id < 0 || id >= len(d.places) || d.places[id] == 0 {
		return s, false
	}
	rest := d.states[d.places[id]-1:]
	next := func() int64 {
		n, size := binary.Varint(rest)
		rest = rest[size:]
		return n
	}
	for _, n := range countersOf(&s) {
		*n = next()
	}
	s.Units, s.Attempts, s.HasLast = int(next()), int(next()), true
	length := next()
	s.Position = plugins.Position(rest[:length])
	return s, true
}

// Split returns the state of a split. It is zero if the split does not appear in the journal.
func (s *State) Split(id int) SplitState {
	if split := s.Splits[id]; split != nil {
		return *split
	}
	split, _ := s.done.get(id)
	return split
}

// KnownSplits yields the splits that appear in the journal, with their ids, in any order.
func (s *State) KnownSplits() iter.Seq2[int, SplitState] {
	return func(yield func(int, SplitState) bool) {
		for id, split := range s.Splits {
			if !yield(id, *split) {
				return
			}
		}
		for id := range s.done.places {
			if split, ok := s.done.get(id); ok && !yield(id, split) {
				return
			}
		}
	}
}

// split returns a split for a change.
func (s *State) split(id int) *SplitState {
	if s.Splits[id] == nil {
		split, wasPacked := s.done.get(id)
		if s.Splits[id] = &split; wasPacked {
			s.done.places[id] = 0
		}
	}
	return s.Splits[id]
}
