package audit

import "time"

// State is what the record of a table keeps of its audit. The zero value stands for a mirror that has never had one.
type State struct {
	// Repairs says that the mirror has had an audit from its start. Any other mirror only reports, unless its job sets a period.
	Repairs bool `json:"repairs,omitempty"`
	// Proved is the time as of which all rows are known to be equal.
	Proved time.Time `json:"proved,omitzero"`
	Pass   Pass      `json:"pass,omitzero"`
	// Size is the expected Place.Done of a whole pass.
	Size int64 `json:"size,omitempty"`
	// Differing counts the differences that the last complete pass has left in the target.
	Differing int64 `json:"differing,omitempty"`

	// Drifted and Repaired count the rows of all passes. LastDrift is when the newest difference was found.
	Drifted   int64     `json:"drifted,omitempty"`
	Repaired  int64     `json:"repaired,omitempty"`
	LastDrift time.Time `json:"last_drift,omitzero"`
	// Unrepaired counts the drifted rows that the audit has left to a comparison.
	Unrepaired int64 `json:"unrepaired,omitempty"`

	// NoRanges says why the table cannot be read in ranges. The next run of the table forgets that.
	NoRanges string `json:"no_ranges,omitempty"`
	// NeedsComparison says why an ordinary comparison must take over at once.
	NeedsComparison string `json:"needs_comparison,omitempty"`
	// RestsUntil is the time up to which the budget of the whole job is used.
	RestsUntil time.Time `json:"rests_until,omitzero"`
}

// Pass is one comparison of all rows.
type Pass struct {
	// Began is the start of its period. It is zero until a stream has taken up the audit of the table.
	Began time.Time `json:"began,omitzero"`
	// Started is the time before its first read.
	Started time.Time `json:"started,omitzero"`
	Place
	// Found counts its differences, and Extra those of them that only the target has had.
	Found int64 `json:"found,omitempty"`
	Extra int64 `json:"extra,omitempty"`
}

// Place says how far a pass has come. It first reads the rows of the source, and then perhaps the keys of the target.
type Place struct {
	// Shard is the index of the source table, and After the position of its reader. Order names the columns of that position.
	Shard int    `json:"shard,omitempty"`
	After string `json:"after,omitempty"`
	Order string `json:"order,omitempty"`
	// LastKey is the key up to which the target was searched for extra rows.
	LastKey []byte `json:"last_key,omitempty"`
	// NeedsKeys says that the ranges of the source do not fit the target, so that all its keys must be listed.
	NeedsKeys bool `json:"needs_keys,omitempty"`
	// ListsKeys says that all rows are read. Cursor is the place in the list of keys then.
	ListsKeys bool   `json:"lists_keys,omitempty"`
	Cursor    []byte `json:"cursor,omitempty"`
	// Done counts the rows and the keys that were read. Dirty counts the rows that could not be compared.
	Done  int64 `json:"done,omitempty"`
	Dirty int64 `json:"dirty,omitempty"`
}

// IsAtStart reports whether nothing has been read yet.
func (p Place) IsAtStart() bool { return p.Done == 0 && p.Shard == 0 }

// WithoutPass returns the state with which an ordinary comparison begins.
func (s State) WithoutPass() State {
	s.Pass, s.Size, s.Differing, s.NeedsComparison = Pass{}, 0, 0, ""
	return s
}

// ProvedByComparison returns the state after the success of an ordinary comparison that was planned at a time.
func (s State) ProvedByComparison(planned time.Time) State {
	s.Proved, s.Repaired, s.Unrepaired = planned, s.Repaired+s.Unrepaired, 0
	return s
}

// Counts say what the audit has done to a table in one run.
type Counts struct {
	// Checked counts the rows of the source that it has compared.
	Checked int64 `json:"checked_rows"`
	// Drifted counts the differences that it has found, and Repaired those that it has removed itself.
	Drifted  int64 `json:"drifted_rows"`
	Repaired int64 `json:"repaired_rows"`
}

// Plus returns the sum of both counts.
func (c Counts) Plus(more Counts) Counts {
	return Counts{Checked: c.Checked + more.Checked, Drifted: c.Drifted + more.Drifted, Repaired: c.Repaired + more.Repaired}
}

// Progress is what one attempt of a stream reports about a table.
type Progress struct {
	State  State  `json:"state"`
	Counts Counts `json:"counts"`
}
