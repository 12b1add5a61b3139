package jobledger

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Saved is the content of ledger.Load.Saved. With it, any run folder can continue a load whose rows cannot be taken back.
type Saved struct {
	// Plan has its splits.
	Plan      *job.Plan              `json:"plan,omitempty"`
	Divisions []*checkpoint.Division `json:"divisions,omitempty"`
	// Units and Commit are set from the commit on. Before that, the checkpoints of the target have the units.
	Units  []plugins.Manifest `json:"units,omitempty"`
	Commit *checkpoint.Commit `json:"commit,omitempty"`
}

// ReadSaved returns zero fields for an empty text.
func ReadSaved(text string) (s Saved, _ error) {
	if err := ledger.Unpack(text, &s); err != nil {
		return s, fmt.Errorf("read the plan in the ledger: %w", err)
	}
	return s, nil
}

// Pack returns "" if the text would have more than limitBytes.
func (s Saved) Pack(limitBytes int) (string, error) {
	text, err := ledger.Pack(s)
	if len(text) > limitBytes {
		return "", err
	}
	return text, err
}
