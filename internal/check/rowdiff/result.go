package rowdiff

// Counts are the numbers of rows of a comparison.
type Counts struct {
	// Equal rows are the same on both sides.
	Equal int64 `json:"equal"`
	// Changed rows have the same key on both sides, but other values.
	Changed int64 `json:"changed"`
	// Missing rows are only in the source, and Extra ones only in the target.
	Missing int64 `json:"missing"`
	Extra   int64 `json:"extra"`
	// Unreadable rows were refused by a reader or a transform.
	Unreadable int64 `json:"unreadable"`
	// Ignored rows of the target are marked as deleted, or were kept.
	Ignored int64 `json:"ignored"`
	// InFlight rows have changed during the comparison. They are no difference.
	InFlight int64 `json:"in_flight"`
	// Pending rows are not equal, but the target is behind the log of its source. So their changes may still arrive.
	Pending int64 `json:"pending"`
	// RepeatedKeys counts the keys that several rows of one side have.
	RepeatedKeys int64 `json:"repeated_keys"`
}

// Differences is the number of rows that differ or cannot be read.
func (c Counts) Differences() int64 { return c.Changed + c.Missing + c.Extra + c.Unreadable }

// Row is one difference.
type Row struct {
	// Kind is changed, missing, extra or unreadable.
	Kind string `json:"kind"`
	// Key, Source and Target have canonical texts by the source's names of the columns; nil is NULL. A changed row has only
	// the columns that differ.
	Key    map[string]*string `json:"key,omitempty"`
	Source map[string]*string `json:"source,omitempty"`
	Target map[string]*string `json:"target,omitempty"`
	// Cause says why a row is unreadable, and on which side.
	Cause string `json:"cause,omitempty"`
}
