package plugins

// KeyNamer is a reader that knows the unique key of a split's rows. Key returns the column names as in
// Describe, or nil. It does no I/O and is called before Open, on a separate value.
type KeyNamer interface {
	Key(s Split) []string
}

// SourceNamer is implemented by readers that can name what they read: a table, a path.
// SourceName is empty if the job names several. It does no I/O and is called before Open, on
// a separate value. The name is stored with each dirty row.
type SourceNamer interface {
	SourceName() string
}
