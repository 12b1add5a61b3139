package plugins

// RowMatcher is a writer that may replace a row by another one with the same key.
type RowMatcher interface {
	// MatchedColumns returns the indexes of the columns by which it finds such rows; none if it only inserts. It is
	// called after Map.
	MatchedColumns() []int
}

// Upserter is a writer in which a row replaces an earlier one with the same key.
type Upserter interface {
	// UpsertKey returns the indexes of the key's columns, and of those among them in which the target ignores case. It
	// returns no key if rows never replace each other. It is called after Map.
	UpsertKey() (key, caseless []int)
}

// KeyJoiner is an Upserter that may make one key of different values, for example by joining them without escapes.
type KeyJoiner interface {
	// JoinedKeys returns nil if that cannot happen with the columns of the plan. It is called after Map.
	JoinedKeys() JoinKeys
}

// JoinKeys returns the key of each row of a batch with the target's columns, as bytes that are valid until its next call.
type JoinKeys func(b *Batch, refused *Refusals) *Vector

// SourceKeyUser is a writer that creates no table, but may take its keys from the primary key of the source.
type SourceKeyUser interface {
	// NeedsSourceKey asks the plan for Setup.Definition. It does no I/O.
	NeedsSourceKey() bool
}

// DeleteMarker is a writer that may mark deleted rows in a column. The engine refuses a source that has a column of that
// name, because its values would be taken for marks.
type DeleteMarker interface {
	// MarkColumn returns the name of that column, or "" if the settings mark no rows.
	MarkColumn() string
}
