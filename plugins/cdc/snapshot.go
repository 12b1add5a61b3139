package cdc

import "sync/atomic"

// A table without a key cannot take a change twice. Its comparison reads rows that are newer than its position. So the
// comparison notes its view, and the stream leaves out the transactions that this view has seen.

// Snapshot says which transactions one query has seen.
type Snapshot string

// SnapshotRecorder is a Source that can tell the view in which it reads a split.
type SnapshotRecorder interface {
	// RecordSnapshots lets each Open store its view, or "" if that is unknown.
	RecordSnapshots(into *RecordedSnapshot)
}

// RecordedSnapshot passes a view from the reader of a slot to its writer. It is safe for concurrent use.
type RecordedSnapshot struct{ value atomic.Value }

// Store replaces the view.
func (n *RecordedSnapshot) Store(v Snapshot) { n.value.Store(v) }

// Load returns the newest one.
func (n *RecordedSnapshot) Load() Snapshot {
	v, _ := n.value.Load().(Snapshot)
	return v
}

// SnapshotChecker is the Log of a SnapshotRecorder.
type SnapshotChecker interface {
	// IsInSnapshot reports whether a view has seen a change of a stream, if that is known. Its transaction begins at the place.
	IsInSnapshot(v Snapshot, at Offset, c *Change) (isSeen, isKnown bool)
}
