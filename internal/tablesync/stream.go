package tablesync

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StreamTargetOf returns false for a writer that takes no stream. It does no I/O.
func StreamTargetOf(writer plugins.Writer) (changelog.Target, bool) {
	can := abilities.OfWriter(writer)
	if target := can.StreamTarget; target != nil {
		return target, true
	}
	if can.KeyDeleter != nil && plugins.TargetInfoOf(writer).Sync.TakesStream {
		return keyedStores{}, true
	}
	return nil, false
}

// StreamCursor is the position that some tables share while a stream has them. It is their fence too. Its methods work in
// the open transaction of an applier, and fail with ErrStreamFenced if another run has taken a table.
type StreamCursor interface {
	// Join gives tables to the stream.
	Join(ctx context.Context, entries []string) error
	// Move stores the position after a batch that has changed some of the tables.
	Move(ctx context.Context, to LogCursor, changed []string) error
	// Release ends the stream, and returns the cursor that its tables have now. That may be zero if another run has
	// settled it.
	Release(ctx context.Context) (LogCursor, error)

	edit(ctx context.Context, entry string, change func(*record)) error
}

// WriterUser passes a new writer of one of the tables to use, and closes it after that.
type WriterUser func(use func(plugins.Writer) error) error

// NewStreamCursor returns the cursor with a name. Its tables have joined at start, which Release does not need. It does no I/O.
func NewStreamCursor(applier changelog.Applier, name string, start LogCursor, withWriter WriterUser) (cursor StreamCursor, _ error) {
	err := withWriter(func(w plugins.Writer) error {
		switch a := applier.(type) {
		case *keyedApplier:
			cursor = a.addCursor(w, name, start, withWriter)
		case changelog.RecordKeeper:
			cursor = &listedCursor{list: a.Records(w), name: name, start: start}
		default:
			return contractError("a list of records")
		}
		return nil
	})
	return cursor, err
}

// ErrStreamFenced says that another run has taken a table from a stream.
var ErrStreamFenced = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: errors.New("another run has taken the tables over")}

// NoteEmptiness stores whether a stream leaves a table empty. A table that is empty without that has lost its position.
func NoteEmptiness(ctx context.Context, cursor StreamCursor, entry string, isEmpty bool) error {
	return cursor.edit(ctx, entry, func(r *record) { r.IsEmpty = isEmpty })
}

// StorePartitions stores the state of a table whose partitions a stream has followed.
func StorePartitions(ctx context.Context, cursor StreamCursor, entry string, now cdc.TableState) error {
	return cursor.edit(ctx, entry, func(r *record) { r.Position.FollowMaintenance(now) })
}

// FollowMaintenance gives a position the partitions of a later state.
func (p *Position) FollowMaintenance(now cdc.TableState) {
	p.Storage, p.Dependencies, p.Partitioning = now.Storage, now.Dependencies, now.Partitioning
}
