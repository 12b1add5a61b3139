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
}

// WithoutDigests returns what a ledger keeps if it cannot take the digests.
func (k KnownRows) WithoutDigests() *KnownRows {
	k.AreLost, k.Waiting, k.LowestWaiting, k.Set = true, 0, "", rowdigest.Set{}
	return &k
}

// IsRemembered reports whether the history of the position gets the run. A run that has only met NULLs has no location.
func (p *Plan) IsRemembered() bool {
	hasKnownRows := p.KnownRows != nil && len(p.KnownRows.Digests) > 0
	return p.Until != "" || p.Increment != nil && (hasKnownRows || p.Increment.HasWaitingRows)
}
