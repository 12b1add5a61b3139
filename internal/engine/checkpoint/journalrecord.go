package checkpoint

import (
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Errors of this package; test with errors.Is.
var (
	// ErrFenced: another generation has taken over. The caller must stop and change nothing.
	ErrFenced = errors.New("fenced: another generation has taken over")
	// ErrCorrupt: a file has damage that a crash cannot explain. A person must inspect it.
	ErrCorrupt error = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("corrupt"),
		Hint: "nothing was changed; weft resume RUN --from-scratch moves it aside and starts again; a new --run-id leaves it unchanged"}
)

// Record is one entry of the journal: exactly one field is set.
type Record struct {
	// Unit is an accepted unit.
	Unit *plugins.Manifest `json:"unit,omitempty"`
	// Failure is an attempt that failed and counts.
	Failure *Failed `json:"failure,omitempty"`
	// Prepared says that the target has been prepared, once for the run.
	Prepared bool `json:"prepared,omitempty"`
	// Committing says that the run has begun to commit.
	Committing bool `json:"committing,omitempty"`
	// Snapshot is the snapshot of the source. It is journalled when it is taken and when it is
	// abandoned.
	Snapshot *job.HeldSnapshot `json:"snapshot,omitempty"`
	// Adopted are the attempts that a generation took over.
	Adopted *Adopted `json:"adopted,omitempty"`
	// Division is a split whose rest has become new splits.
	Division *Division `json:"division,omitempty"`
}

// Failed is a failed attempt that counts towards maxAttempts.
type Failed struct {
	Split  int    `json:"split"`
	Number int    `json:"attempt"`
	Cause  string `json:"cause"`
}

// State is the journalled state of a run.
type State struct {
	// Generations counts the ApplicationMasters of the run, including this one.
	Generations int64
	// Splits holds the splits that appear in the journal, by id.
	Splits map[int]*SplitState
	// Prepared says that the target was prepared, Committing that a generation
	// had begun to commit.
	Prepared, Committing bool
	// Snapshot is the newest that was taken or given up; nil for none.
	Snapshot *job.HeldSnapshot
	// Adopted is the record of the newest generation that may have fenced the targets. Its
	// Generation is 0 if there is none.
	Adopted Adopted
	// Divisions are in the order of the journal, and Parts are the splits that they have added.
	Divisions []*Division
	Parts     []plugins.Split
}

// SplitState is the journalled state of a split.
type SplitState struct {
	// Units are the accepted ones; element i has sequence i.
	Units []plugins.Manifest
	// Attempts is the highest known attempt number, and Failures counts failed attempts. A later
	// generation may reuse a number; only generation and number together are unique.
	Attempts int
	Failures int
	// Cause describes the last failure.
	Cause string
	// Divided says that other splits have the rows after its units.
	Divided bool
}

// Done reports whether the split's last unit is accepted, or the split is divided.
func (s *SplitState) Done() bool {
	return s.Divided || len(s.Units) > 0 && s.Units[len(s.Units)-1].Last
}

// Units returns all accepted units in the order of the splits: the given number of planned ones, then the parts.
func (s *State) Units(splits int) []plugins.Manifest {
	var all []plugins.Manifest
	for id := range splits + len(s.Parts) {
		if split := s.Splits[id]; split != nil {
			all = append(all, split.Units...)
		}
	}
	return all
}

// records returns records from which apply rebuilds the state.
func (s *State) records() []Record {
	var all []Record
	for _, id := range slices.Sorted(maps.Keys(s.Splits)) {
		split := s.Splits[id]
		for i := range split.Units {
			all = append(all, Record{Unit: &split.Units[i]})
		}
		for range split.Failures {
			all = append(all, Record{Failure: &Failed{Split: id, Number: split.Attempts, Cause: split.Cause}})
		}
	}
	for _, d := range s.Divisions {
		all = append(all, Record{Division: d})
	}
	if s.Prepared {
		all = append(all, Record{Prepared: true})
	}
	if s.Committing {
		all = append(all, Record{Committing: true})
	}
	if s.Snapshot != nil {
		all = append(all, Record{Snapshot: s.Snapshot})
	}
	if s.Adopted.Generation > 0 {
		all = append(all, Record{Adopted: &s.Adopted})
	}
	return all
}

func (s *State) split(id int) *SplitState {
	if s.Splits[id] == nil {
		s.Splits[id] = &SplitState{}
	}
	return s.Splits[id]
}

// apply adds a record to the state. A unit out of sequence means that a record is missing.
func (s *State) apply(r Record) error {
	switch {
	case r.Unit != nil:
		split := s.split(r.Unit.Split)
		if r.Unit.Sequence != len(split.Units) || split.Done() {
			return errors.New("a unit does not follow the one before it")
		}
		split.Units = append(split.Units, *r.Unit)
		split.Attempts = max(split.Attempts, r.Unit.Number)
	case r.Failure != nil:
		split := s.split(r.Failure.Split)
		split.Failures++
		split.Cause = r.Failure.Cause
		split.Attempts = max(split.Attempts, r.Failure.Number)
	case r.Division != nil:
		return s.divide(r.Division)
	case r.Prepared:
		s.Prepared = true
	case r.Committing:
		s.Committing = true
	case r.Snapshot != nil:
		s.Snapshot = r.Snapshot
	case r.Adopted != nil:
		s.adopt(*r.Adopted)
	}
	return nil
}

// Adopted lists the only attempts from before Generation that may continue. It is journalled
// before that generation fences the targets, so that a successor never adopts an attempt
// that the targets refuse.
type Adopted struct {
	Generation int64           `json:"generation"`
	Attempts   []job.AttemptID `json:"attempts,omitempty"`
}

// adopt applies the record unless a newer one is known.
func (s *State) adopt(a Adopted) {
	if a.Generation < s.Adopted.Generation {
		return
	}
	s.Adopted = a
	for _, id := range a.Attempts {
		split := s.split(id.Split)
		split.Attempts = max(split.Attempts, id.Number)
	}
}
