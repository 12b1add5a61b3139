package plugins

import (
	"context"
	"time"
)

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

// UnitSizer is a writer that reports the size of the current unit, in bytes of the target. The
// engine uses it to decide when to seal. For other writers it uses the bytes read.
type UnitSizer interface {
	// UnitBytes returns the size of the rows that were written since the last Seal. It is called often, so it must be cheap.
	UnitBytes() int64
}
