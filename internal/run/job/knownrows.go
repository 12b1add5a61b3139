package job

import "github.com/weft-hadoop/weft/internal/support/rowdigest"

// KnownRows are the rows that the look-back of the next run will cover, as the plan of a run has seen them. The commit
// stores them with the position. The next run leaves them out, unless they have changed.
type KnownRows struct {
	// The rows are those above the location From up to Until, and those with NULL.
	From  string `json:"from"`
	Until string `json:"until"`
	// Key and Values change with the names and the types of the columns that have made the digests.
	Key    string `json:"key"`
	Values string `json:"values"`
	// HasHiddenKey keeps the digests out of the target, where they would help to guess a hidden value.
	HasHiddenKey bool `json:"hidden_key,omitempty"`
	rowdigest.Set
}
