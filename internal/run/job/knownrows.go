package job

import (
	"time"

	"github.com/weft-hadoop/weft/internal/support/rowdigest"
)

// KnownRows are the rows that the look-back of the next run will cover, as the plan of a run has seen them. The commit
// stores them with the position. The next run leaves them out, unless they have changed.
type KnownRows struct {
	// Run and Planned name that plan. The commit sets them.
	Run     string    `json:"run,omitempty"`
	Planned time.Time `json:"planned,omitzero"`
	// The rows are those above the location From up to Until, and those with NULL.
	From  string `json:"from"`
	Until string `json:"until"`
	// KeyNames are the columns of the upsert's key; nil if all columns stand for it. Key changes with their types.
	KeyNames []string `json:"key_names"`
	Key      string   `json:"key"`
	// Columns has a number for the name and the type of each column.
	Columns []uint32 `json:"columns"`
	// Transforms is a digest of those of the job.
	Transforms string `json:"transforms"`
	// HasHiddenValues keeps the digests out of the target, where they would help to guess a hidden value.
	HasHiddenValues bool `json:"hidden,omitempty"`
	// AreLost says that the digests were left out. All rows then count as changed.
	AreLost bool `json:"lost,omitempty"`
	// Waiting counts the first digests, which are those of the rows with NULL. It is 0 if no run can find them by their keys.
	Waiting int `json:"waiting,omitempty"`
	// LowestWaiting is the lowest value that these rows have in the first column of the key; "" if it is unknown.
	LowestWaiting string `json:"lowest_waiting,omitempty"`
	rowdigest.Set
	// Older is nil if the digests are lost, or if those rows are unknown.
	Older *OlderRows `json:"older,omitempty"`
}

// OlderRows describe the rows below those of KnownRows, so that the next run notices a late one among them.
type OlderRows struct {
	// Marks stand for the rows above the location From, up to KnownRows.From. Shape is a digest of all else that they depend on.
	From  string          `json:"from"`
	Shape string          `json:"shape"`
	Marks rowdigest.Marks `json:"marks,omitempty"`
	// Counts cover the ranges of the last runs, as far as they are at or below From.
	Counts []RangeCount `json:"counts,omitempty"`
}

// RangeCount says how many rows the source has had above the location From, up to Until.
type RangeCount struct {
	// RunUntil is the end of the whole range of the run that has read these rows.
	RunUntil string `json:"run_until"`
	From     string `json:"from"`
	Until    string `json:"until"`
	Rows     int64  `json:"rows"`
}

// WithoutDigests returns what a ledger keeps if it cannot take the digests.
func (k KnownRows) WithoutDigests() *KnownRows {
	k.AreLost, k.Waiting, k.LowestWaiting, k.Set, k.Older = true, 0, "", rowdigest.Set{}, nil
	return &k
}

// IsRemembered reports whether the history of the position gets the run. A run that has only met NULLs has no location.
func (p *Plan) IsRemembered() bool {
	hasKnownRows := p.KnownRows != nil && len(p.KnownRows.Digests) > 0
	return p.Until != "" || p.Increment != nil && (hasKnownRows || p.Increment.HasWaitingRows)
}
