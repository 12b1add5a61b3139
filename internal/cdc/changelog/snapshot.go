package changelog

import (
	"sync/atomic"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A table without a key cannot take a change twice. Its comparison reads rows that are newer than its position. So the
// comparison notes its snapshot, and the next read leaves out the transactions that this snapshot has seen.

// Snapshot says which transactions one query has seen.
type Snapshot string

// SnapshotRecorder is a cdc.Source that can tell the snapshot in which it reads a split.
type SnapshotRecorder interface {
	// RecordSnapshots lets each Open store its snapshot, or "" if that is unknown.
	RecordSnapshots(into *RecordedSnapshot)
}

// RecordedSnapshot passes a snapshot from the reader of a slot to its writer. It is safe for concurrent use.
type RecordedSnapshot struct{ value atomic.Value }

// Store replaces the snapshot.
func (r *RecordedSnapshot) Store(s Snapshot) { r.value.Store(s) }

// Load returns the snapshot that was stored last, or "".
func (r *RecordedSnapshot) Load() Snapshot {
	s, _ := r.value.Load().(Snapshot)
	return s
}

// SnapshotChecker is a cdc.Log that can read the snapshots which its source has recorded.
type SnapshotChecker interface {
	// IsInSnapshot reports whether a snapshot has seen a change, if that is known. The change's transaction begins at the offset.
	IsInSnapshot(s Snapshot, at cdc.Offset, c *cdc.Change) (isSeen, isKnown bool)
}
