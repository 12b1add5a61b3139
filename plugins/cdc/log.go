package cdc

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// Position is a point between two transactions of a log, as a text that only its Log reads. weft stores it in the target,
// so later releases of a plugin must still read it. It should identify the server and its log too: after a restore, the
// same numbers stand for other transactions.
type Position string

// Offset orders the points of one log. A later point has a larger offset. weft never stores it.
type Offset uint64

// Log is the log of one server. An implementation embeds Defaults, and writes the first five methods.
//
// weft calls one method at a time, apart from OffsetOf, and may repeat a call after an error.
type Log interface {
	// Inspect returns the state of each table. It precedes Read, with the tables of the Request or more. It changes nothing.
	Inspect(ctx context.Context, tables []Table) ([]TableState, error)
	// End returns a position after all transactions that a query could see before the call. If the server keeps its log
	// only on request, End makes it keep the log from there on.
	End(ctx context.Context) (Position, error)
	// OffsetOf returns the offset of p in the log from which End has returned end. It returns false if only a read could
	// find p there, as with a position from before a failover. It does no I/O, and any goroutine may call it.
	OffsetOf(p, end Position) (_ Offset, ok bool)
	// Read passes the committed transactions to sink, in the order of their commits: Sink.Add for each change of a
	// requested table, and then Sink.Commit. Its memory must not grow with the size of a transaction.
	//
	// It returns nil when it has passed all transactions before Request.Until, and none after it. Without Until it waits
	// for new transactions until ctx ends. It returns each error of the sink at once, and a *LostError if the log does not
	// continue a position.
	Read(ctx context.Context, r Request, sink Sink) error
	// AwaitVisible waits until a copy of a table can begin at end: each change is then visible to new queries, or in the
	// log after end. It has nothing to do if the server shows each transaction before it logs it.
	AwaitVisible(ctx context.Context, end Position) error

	// Check returns a Fail for each setting or privilege that is missing, with the step that provides it. It changes nothing.
	Check(ctx context.Context, tables []Table) []plugins.Finding
	// Probe asks the server how far its log is. A follower calls it each second, on a Log without Inspect. It writes nothing.
	Probe(ctx context.Context) (Probe, error)
	// Confirm lets the server remove the log before a position. weft does not call it during a Read, which finds the same
	// permission in Sink.Confirmed.
	Confirm(ctx context.Context, p Position) error
	// Retention says how much log the server keeps.
	Retention(ctx context.Context) (Retention, error)
	// Close releases what OpenLog has opened.
	Close() error

	embedsDefaults()
}

// Defaults has the methods that a Log may leave out. Each Log must embed it, so that a later release of weft can add a
// method. A method with one of these names and another signature is a compile error.
type Defaults struct{}

// Check finds nothing that is missing.
func (Defaults) Check(context.Context, []Table) []plugins.Finding { return nil }

// Probe returns the zero value, so a follower calls End each second.
func (Defaults) Probe(context.Context) (Probe, error) { return Probe{}, nil }

// Confirm does nothing, as befits a server that removes its log by age or by size.
func (Defaults) Confirm(context.Context, Position) error { return nil }

// Retention returns the zero value, which says that the size of the log is unknown.
func (Defaults) Retention(context.Context) (Retention, error) { return Retention{}, nil }

// Close does nothing, as befits a Log that uses the connection of its reader.
func (Defaults) Close() error { return nil }

//lint:ignore U1000 Nothing calls it. It only makes each Log embed Defaults.
func (Defaults) embedsDefaults() {}

// Probe is the state of a source at one moment.
type Probe struct {
	// End follows all transactions that the log has. If it is 0, weft asks Log.End.
	End Offset
	// Catalogue is a digest of the definitions of all tables. A follower inspects its tables again when that changes.
	// It is empty if Read reports such changes to the Sink.
	Catalogue string
}

// Retention is the size of a log.
type Retention struct {
	// RetainedBytes is the log that the server keeps; in PostgreSQL, for this consumer.
	RetainedBytes int64 `json:"retained_bytes"`
	// LeftBytes may still be written, and LeftSeconds may pass, before the server removes what the next run needs. They are
	// nil without such a limit.
	LeftBytes   *int64 `json:"left_bytes,omitempty"`
	LeftSeconds *int64 `json:"left_seconds,omitempty"`
	// Slot is the name of the replication slot, if there is one.
	Slot string `json:"slot,omitempty"`
}
