package plugins

import (
	"context"
	"fmt"
)

// Consistency says which state of the source a run reads.
type Consistency string

// The levels of consistency.
const (
	// ConsistencyAuto: each table of a database is read as of one moment, and all tables as of the same one if the server
	// offers that without a lock. A run that loses a moment goes on. This is the default. The engine sees to it, so a
	// reader finds ConsistencySplit in its Setup.
	ConsistencyAuto Consistency = "auto"
	// ConsistencySnapshot: all splits see the source as it was at one moment.
	// The reader must be a Snapshotter.
	ConsistencySnapshot Consistency = "snapshot"
	// ConsistencySplit: each split is read in its own view, taken when reading begins. After an
	// interruption it continues in a new view. A reader takes "" for this level.
	ConsistencySplit Consistency = "split"
	// ConsistencyNone: each query has its own view. No view is kept for a whole split.
	ConsistencyNone Consistency = "none"
)

// Snapshot is one view of the source that many readers can join. It travels
// from the ApplicationMaster to the slots, and is kept in the journal.
type Snapshot struct {
	// Token is what Attach needs. It is never empty, and no two Acquires give
	// the same one, so it also tells snapshots apart.
	Token string `json:"token"`
	// Point is the position in the source's log, for users: a binlog position and GTIDs, or an LSN. It
	// is empty if the source has none.
	Point string `json:"point,omitempty"`
	// Late means that readers can attach repeatedly during the whole run (PostgreSQL's exported
	// snapshots). Otherwise they attach once, before Release (MySQL's lock).
	Late bool `json:"late,omitempty"`
}

// NoSnapshots is the error of a job that asks for a snapshot of a source whose
// plugin has none.
func NoSnapshots(plugin string) error {
	return &Error{Class: Fatal, Reason: ReasonConfig, Op: "consistency: snapshot",
		Hint: "use consistency: split", Err: fmt.Errorf("%s cannot show a source as of one moment", plugin)}
}

// Snapshotter is a reader that can give many connections in many processes one
// view of the source. The engine asks for it when the job says
// `consistency: snapshot`, which the reader finds in Setup.Consistency.
//
//	master's value:  Acquire ............ Release        not Late: barrier
//	slots' values:        Attach  Attach         | Open Read ... Close
//
//	master's value:  Acquire ..................... Release (end of run)  Late
//	slots' values:        Attach  Open Read ...  Attach Open ...
//
// Acquire and Release are called by the ApplicationMaster on a Reader value that
// it never opens. Attach is called in each slot, on the value that will read
// there.
//
// A snapshot that is not Late is a barrier. The engine waits for the slots, calls Acquire,
// and lets all slots attach at the same time. It then calls Release at once, after 5 s at
// most. Slots that start later get no work. A slot that loses its view gets no more work
// either. A slot that still has the view continues that split after the last accepted unit.
// If there is no such slot, the snapshot is lost, and the job's onSnapshotLoss applies.
type Snapshotter interface {
	// Acquire blocks changes to the source (a read lock), or exports a view that Attach can
	// join. It holds the lock or view until Release or Close. Its errors are:
	//   - Fatal with ReasonPermission if a privilege is missing. The Hint names what to
	//     grant, or `consistency: split`.
	//   - Transient with ReasonTimeout if the lock is not available within 5 s.
	//   - Fatal with ReasonConfig if the source has no snapshots (several servers, or an
	//     engine without transactions).
	Acquire(ctx context.Context) (Snapshot, error)
	// Attach makes this reader use the snapshot in every later Open, until Close. It is called
	// before the first Open. With a Late snapshot it is also called on a new reader after an
	// error. With any other snapshot the attachment is valid only if Release succeeds. If the
	// snapshot cannot be joined, the error has ReasonSnapshotLost.
	//
	// An attached reader may be opened again after an error, after a cancelled Read, or in the
	// middle of a split. It keeps its view. The view is gone only if an error has Class Lost and
	// ReasonSnapshotLost; the engine then closes the reader. A reader never switches to another
	// view by itself.
	Attach(ctx context.Context, s Snapshot) error
	// Release frees the lock or view of Acquire. It returns an error if the source may have
	// changed since Acquire, because the connection with the lock was lost. All attachments are
	// then invalid.
	Release(ctx context.Context) error
}
