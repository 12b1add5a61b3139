package plugins

import "context"

// ReasonPosition: the start of an incremental run is unknown, or the source's values have restarted
// below it.
const ReasonPosition Reason = "position"

// Stream identifies the rows that an incremental job reads, together with IncrementalReader.Grows.
// It is stored with the job's position.
type Stream struct {
	// Name is the one that the job gives its position; empty if it gives none.
	Name string `json:"name,omitempty"`
	// Servers has the addresses, host:port, of each server that is read.
	Servers [][]string `json:"servers,omitempty"`
	// Scope names the account and the session settings that affect which rows a query returns.
	// It is empty if they are unknown.
	Scope string `json:"scope,omitempty"`
	// Column is the increasing column. Tables are the tables of a location, in its order; none for a
	// query.
	Column string   `json:"column,omitempty"`
	Tables []string `json:"tables,omitempty"`
	// Query is the job's own query. Condition is the filter on that query or on the tables.
	Query     string `json:"query,omitempty"`
	Condition string `json:"condition,omitempty"`
	// Filter describes which of these rows the job's transform keeps; empty for all. The engine sets and compares it.
	Filter string `json:"filter,omitempty"`
	// Start is where the job wants its first run to start, as the job writes it; empty for all rows.
	// It is nil if it is unknown.
	Start *string `json:"start,omitempty"`
	// Inclusive says that the first run also reads the rows at Start.
	Inclusive bool `json:"inclusive,omitempty"`
	// Reread is empty if the job does not set it.
	Reread Reread `json:"reread,omitempty"`
}

// Reread says which rows an incremental run reads again because its writer removes them.
type Reread string

// The values of Reread.
const (
	// RereadWindow: the rows of earlier runs with the same target and the same removing statements.
	RereadWindow Reread = "window"
	// RereadAll: all rows that the job selects.
	RereadAll Reread = "all"
	// RereadNothing: the removed rows are not needed any more.
	RereadNothing Reread = "nothing"
)

// Relation says how the rows of one Stream relate to those of another.
type Relation string

// The relations.
const (
	// Unclear: it is not known.
	Unclear Relation = ""
	// Same: both mean the same rows.
	Same Relation = "same"
	// Within: all rows of the one are rows of the other.
	Within Relation = "within"
	// Apart: no row is in both.
	Apart Relation = "apart"
)

// Target says where a writer writes.
type Target struct {
	// Servers are the server's addresses, as host:port. It is empty if Name alone identifies the
	// target.
	Servers []string `json:"servers,omitempty"`
	// Name is the table or folder.
	Name string `json:"name"`
	// Partition lists the static partition values of a Hive table: /dt=2026-03-01/region=cn, or
	// / if there are none. Another table has Part.Partition there. It is empty if it is unknown.
	Partition string `json:"partition,omitempty"`
	// Scope is like Stream.Scope, for the target table.
	Scope string `json:"scope,omitempty"`
}

// IncrementalReader is a reader that can read only what was added since the last
// run. Until fixes the upper end (inclusive) of this run before Splits is
// called; the run's commit stores it as the next run's Setup.StartLocation.
// ok is false if the job is not incremental.
type IncrementalReader interface {
	// Grows identifies what is read incrementally, such as tables and a column. Each name has its own
	// stored location. It is empty if the job is not incremental. It does no I/O.
	Grows() string
	// Until returns the highest value that the source has now, as a text that the reader accepts in Setup.StartLocation.
	Until(ctx context.Context) (location string, ok bool, err error)
}

// IncrementComparer is an IncrementalReader whose jobs may read several streams of one source, such
// as one for each region, and keep a position for each of them.
type IncrementComparer interface {
	IncrementalReader
	// Stream describes which rows the settings select. It is stored with the position, and does no I/O.
	Stream() Stream
	// Relate compares the rows that this reader and earlier runs select between two locations. An empty
	// from is the beginning. With an empty until it compares only the settings, for all rows, without
	// I/O. Servers are not compared.
	Relate(ctx context.Context, earlier Stream, from, until string) (Relation, error)
}

// ConditionWidener is an IncrementComparer that can summarize conditions. A position then knows which rows its old
// runs may have read, without an entry for each of them.
type ConditionWidener interface {
	// Widen returns a stream that has all rows of a and b, and maybe more. It does no I/O.
	Widen(a, b Stream) Stream
}

// RangeReader is an IncrementComparer that can read a range of its column, for a back-fill or to load a window
// again. It obeys Setup.Until.
type RangeReader interface {
	// Locate converts a value, written like the job's start, to the location that has this value in
	// all tables.
	Locate(ctx context.Context, value string) (string, error)
	// Shares reports whether this reader and earlier runs select a common row between two locations.
	// An empty from is the beginning. If that is unknown, it returns true.
	Shares(ctx context.Context, earlier Stream, from, until string) (bool, error)
	// Compare is Relate for any two streams, without I/O.
	Compare(a, b Stream) Relation
}

// IncrementKindReporter is an incremental reader that knows the kind of its increasing column, after Until. The engine
// stores that kind with the position, and refuses a later run if it has changed.
type IncrementKindReporter interface {
	// IncrementKind returns the kind of that column.
	IncrementKind() Kind
}
