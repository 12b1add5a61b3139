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
	Sample *Sample `json:"sample,omitempty"`
}

// Sample returns the sample stored in a split's row, or nil.
func (r *CheckpointRow) Sample() *Sample {
	var c storedManifest
	if r == nil || r.sequence < 0 || json.Unmarshal([]byte(r.manifest), &c) != nil || c.Sample == nil || len(c.Sample.Rows) == 0 {
		return nil
	}
	return c.Sample
}
