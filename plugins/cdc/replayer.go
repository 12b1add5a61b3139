package cdc

import "context"

// Replayer is a Source that has nothing but its log, as a topic of changes. That may lack rows which have not changed for
// a while. So a sync does not compare with it. In a doubt it applies all changes again that the log still has.
//
// Its Log reads from Oldest, and reports a Gap only for changes that are lost.
type Replayer interface {
	// ChangeKey names the columns by which the changes find their rows.
	ChangeKey(ctx context.Context) ([]string, error)
	// HasForgotten reports whether the log has deleted its first changes.
	HasForgotten(ctx context.Context) (bool, error)
}

// Oldest is the position before all changes that the log of a Replayer still has.
const Oldest Position = "oldest"
