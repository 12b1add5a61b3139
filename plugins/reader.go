package plugins

import (
	"context"
	"time"
)

// Reader reads one split at a time. A value is used for many splits, one
// after the other: Open, Read until io.EOF, Open again; at last Close.
type Reader interface {
	// Open starts reading split just after from; the zero Position is the
	// start of the split. ctx covers opening only.
	Open(ctx context.Context, split Split, from Position) error
	// Read appends up to b.MaxRows rows to the empty batch b, and sets b.Position to the
	// position after them. It adds dirty rows to b.Refused and counts filtered rows. A batch may
	// have no rows, for example if all were refused. At the end of the split Read returns io.EOF
	// and leaves b empty. An error that wraps io.EOF, such as that of a lost connection, is a
	// failure.
	Read(ctx context.Context, b *Batch) error
	// Close frees everything. It may be called at any time, twice, and
	// without Open.
	Close() error
}

// Describer returns the reader's columns, with names and types resolved against the source. A
// reader needs it unless the job fully defines them. It is called once per run; the result is
// stored in the plan and passed in Setup.Columns.
type Describer interface {
	Describe(ctx context.Context) ([]Column, error)
}

// Splitter cuts the source into about want splits (more if that balances
// better, fewer if there is no cheap way to cut). With the same config and
// the same source it gives the same splits with the same ids. Called once per
// run. A reader without it has a single split.
type Splitter interface {
	Splits(ctx context.Context, want int) ([]Split, error)
}

// IncrementalReader is a reader that can read only what was added since the last
// run. Until fixes the upper end (inclusive) of this run before Splits is
// called; the run's commit stores it as the next run's Setup.StartLocation.
// ok is false if the job is not incremental.
type IncrementalReader interface {
	// Grows identifies what is read incrementally, such as tables and a column. Each name has its own
	// stored location. It is empty if the job is not incremental. It does no I/O.
	Grows() string
	Until(ctx context.Context) (location string, ok bool, err error)
}

// Checker is a reader or writer that checks connection, permissions, schema and space before a run.
// It has no side effects and reports all findings, good and bad.
type Checker interface {
	Check(ctx context.Context) []Finding
}

// Pauser is a reader whose source must not wait during a split, such as a server that disconnects
// slow clients. The engine calls Pause when Patience has passed since Open or the last Read. If
// Read notices a longer wait, the reader must pause by itself.
type Pauser interface {
	// Patience is how long the open split may be idle; 0 means no limit. It is called after each Open.
	Patience() time.Duration
	// Pause ends the running query. The split stays open, and the next Read continues with the next
	// row. It may be called between any two Reads, also repeatedly. Errors are handled like those of
	// Read.
	Pause(ctx context.Context) error
}

// Explainer is a reader that can say how it will read a split, in its
// system's own words: the SQL of a database. `weft plan` shows it. It needs
// Setup.Columns and does no I/O.
type Explainer interface {
	Explain(split Split) (string, error)
}
