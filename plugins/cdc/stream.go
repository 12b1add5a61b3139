package cdc

import "context"

// Streamer is a Log that can be followed on one open connection.
type Streamer interface {
	// OffsetOf returns false for a position that is not from the server and the timeline of end. It does no I/O.
	OffsetOf(p, end Position) (_ Offset, ok bool)
	// Probe asks the server how far its log is. It writes nothing, and is cheap enough for each second.
	Probe(ctx context.Context) (Probe, error)
	// OpenStream follows Inspect. It returns a *LostError if it cannot read from the oldest start.
	OpenStream(ctx context.Context, r StreamRequest) (Stream, error)
	// EvictStream ends the stream of a replaced follower, if that would keep others from reading.
	EvictStream(ctx context.Context) error
	// AwaitTransactions waits until new queries see some transactions of the log.
	AwaitTransactions(ctx context.Context, ids []string) error
}

// Offset orders the positions of one server.
type Offset uint64

// Probe is the state of a source at one moment.
type Probe struct {
	// End follows all transactions that the log has.
	End Offset
	// Catalogue is a digest of all definitions. It is empty if the log itself shows their changes.
	Catalogue string
}

// StreamRequest says what a Stream reads.
type StreamRequest struct {
	// Starts are the positions of the tables, the oldest first. The stream begins there, and proves that the log has the others.
	Starts []Position
	Tables []Table
	// End is that of the window.
	End Position
	// IsEndless says that the stream waits for new transactions.
	IsEndless bool
}

// Stream is an open log.
type Stream interface {
	// Read passes the log to sink until that returns an error. Its memory does not grow with a transaction.
	Read(ctx context.Context, sink StreamSink) error
	// Position returns the newest one that the stream has reached. It may be called from StreamSink.Reach until the next Begin.
	// It is "" while nothing may be committed, as before the log has proved to be that of the starts.
	Position() Position
	// Confirm is Log.Confirm. Any goroutine may call it.
	Confirm(p Position)
	// Close follows Read.
	Close()
}

// StreamSink takes what a Stream reads. Begin may be repeated within a transaction.
type StreamSink interface {
	Sink
	// Reach ends the open transaction, if there is one. The sink has got all transactions before the place, and no other.
	Reach(p Offset) error
	// Redefined says that a statement may have created or altered a table beside those of the stream.
	Redefined()
}

// Cascade is a foreign key by which the source deletes or changes the rows of a child, without logging them.
type Cascade struct {
	Parent Table `json:"parent"`
	// Columns are those of the child, and References those of the parent.
	Columns    []string `json:"columns"`
	References []string `json:"references"`
	// SetsNull says that the child keeps its rows.
	SetsNull bool `json:"sets_null,omitempty"`
}
