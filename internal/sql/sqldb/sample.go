package sqldb

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/plugins"
)

// Sample holds some columns of a few rows that a split has committed. It is stored in the split's
// checkpoint row, and later shows whether the run's rows still exist.
type Sample struct {
	// Columns are those of a unique key if Unique, else all that can be compared.
	Columns []string `json:"columns"`
	Unique  bool     `json:"unique,omitempty"`
	// Rows are spread over the units: the first is of the first unit, the last of
	// the newest. A nil is NULL.
	Rows [][]*string `json:"rows"`
	// HadDeletions is true if rows disappeared during the run without a TRUNCATE; see Writer.detectDeletions.
	HadDeletions bool `json:"taken,omitempty"`
}

// storedManifest is the stored form of a manifest.
type storedManifest struct {
	plugins.Manifest
	Progress
}

// Progress is what the row of a split has beside its newest unit.
type Progress struct {
	Sample *Sample `json:"sample,omitempty"`
	// Before lets a run without its journal continue the split. It is nil if these sums are unknown.
	Before *Sums `json:"before,omitempty"`
}

// Sums are the counters and the hash of the units before the newest one.
type Sums struct {
	Counters plugins.Counters `json:"counters,omitzero"`
	Hash     uint64           `json:"hash,omitempty"`
}

// Plus returns the sums with one more unit. Unknown sums are nil, and stay so.
func (s *Sums) Plus(u plugins.Unit) *Sums {
	if s == nil {
		return nil
	}
	next := Sums{Counters: s.Counters, Hash: s.Hash + u.Hash}
	next.Counters.Add(u.Counters)
	return &next
}

func (r *CheckpointRow) progress() Progress {
	var stored storedManifest
	if r == nil || r.sequence < 0 || json.Unmarshal([]byte(r.manifest), &stored) != nil {
		return Progress{}
	}
	if stored.Sample != nil && len(stored.Sample.Rows) == 0 {
		stored.Sample = nil
	}
	return stored.Progress
}

// Sample returns the sample stored in a split's row, or nil.
func (r *CheckpointRow) Sample() *Sample { return r.progress().Sample }
