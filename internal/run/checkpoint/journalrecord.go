package checkpoint

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Errors of this package; test with errors.Is.
var (
	// ErrFenced: another generation has taken over. The caller must stop and change nothing.
	ErrFenced = errors.New("fenced: another generation has taken over")
	// ErrCorrupt: a file has damage that a crash cannot explain.
	ErrCorrupt error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("corrupt")}).
			WithAdvice(remedy.Hint("%s; the first command of the run with %s moves the damaged files aside, and goes on from the ledger of the target",
			remedy.NothingChanged, remedy.RunID.To(remedy.AnyRun)))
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
	// IsNew says that Open has found the folder of a table unused. It had no plan, no journal and no submission.
	IsNew bool
	// Splits holds the splits that appear in the journal, by id. In a large run it lacks most of those that are
	// done, so use Split and KnownSplits.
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

	log    recordLog
	done   doneSplits
	buffer []byte // for the records of a block
}

// SplitState is the journalled state of a split.
type SplitState struct {
	// Units counts the accepted ones. Position is that after the newest, and Counters are the sums of all.
	Units    int
	Position plugins.Position
	Counters plugins.Counters
	// Attempts is the highest known attempt number, and Failures counts failed attempts. A later
	// generation may reuse a number; only generation and number together are unique.
	Attempts int
	Failures int
	// Cause describes the last failure.
	Cause string
	// Divided says that other splits have the rows after its units.
	Divided bool
	// HasLast says that its last unit is accepted.
	HasLast bool
}

// Done reports whether the split's last unit is accepted, or the split is divided.
func (s SplitState) Done() bool { return s.Divided || s.HasLast }

// UnitCount returns the number of accepted units.
func (s *State) UnitCount() int { return s.log.units }

// Units returns all accepted units in the order of the splits: the given number of planned ones, then the parts.
func (s *State) Units(splits int) []plugins.Manifest {
	return slices.DeleteFunc(s.log.decodeUnits(""), func(u plugins.Manifest) bool { return u.Split < 0 || u.Split >= splits+len(s.Parts) })
}

// load adds a stored record or a block of them to the state.
func (s *State) load(f frame) error {
	if f.isBlock() {
		s.log.addBlock(f)
		return eachInBlock(f, &s.buffer, s.loadRecord)
	}
	s.log.add(f)
	return s.loadRecord(f.payload())
}

func (s *State) loadRecord(payload []byte) error {
	if unit := (plugins.Manifest{}); skimUnit(payload, &unit) {
		return s.applyUnit(&unit)
	}
	var r Record
	if err := json.Unmarshal(payload, &r); err != nil {
		return err
	}
	return s.apply(r)
}

// applyUnit uses only the fields that skimUnit reads. A unit out of sequence means that a record is missing.
func (s *State) applyUnit(u *plugins.Manifest) error {
	split := s.split(u.Split)
	if u.Sequence != split.Units || split.Done() {
		return errors.New("a unit does not follow the one before it")
	}
	split.Units, split.Position, split.HasLast = split.Units+1, u.Position, u.Last
	split.Attempts = max(split.Attempts, u.Number)
	split.Counters.Add(u.Counters)
	s.log.count(u)
	if len(s.Splits) > maxUnpacked && s.done.put(u.Split, split) {
		delete(s.Splits, u.Split)
	}
	return nil
}

// apply adds a record to the state.
func (s *State) apply(r Record) error {
	switch {
	case r.Unit != nil:
		return s.applyUnit(r.Unit)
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
