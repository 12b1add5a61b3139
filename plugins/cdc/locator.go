package cdc

import "context"

// Origin is where a job wants to begin: at an offset of a file, or at a time in milliseconds. Each part may be zero.
type Origin struct {
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	Millis int64  `json:"millis,omitempty"`
}

// Locator is a Log that keeps its past for any consumer.
type Locator interface {
	// Locate returns the position before the first transaction from an origin on.
	Locate(ctx context.Context, o Origin) (Position, error)
}
