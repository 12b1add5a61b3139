package cdc

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Source is the reader of a database that has a log.
type Source interface {
	// LoggedTable returns the only table that the reader reads. Otherwise it says why the log cannot tell which of the
	// reader's rows have changed. It does no I/O.
	LoggedTable() (_ Table, why string)
	// LoggedShards is LoggedTable for a reader that may merge tables. ReadShard lets it read only one of them.
	LoggedShards() (_ []Table, why string)
	ReadShard(i int)
	// SelectsInSQL reports whether the reader has a condition, which only the server can evaluate.
	SelectsInSQL() bool
	// OpenKeys is Open for the rows with these keys, which rowkey.Key has made. It may find other rows too.
	OpenKeys(ctx context.Context, key []plugins.Column, keys []string) error

	// OpenLog returns the log of the reader's first server. consumer is the same in all runs that continue each other. The
	// Log is closed before the reader.
	OpenLog(ctx context.Context, consumer string) (Log, error)
	// NewDecoder returns a decoder for some or all of the columns in Setup.Columns. It may ask the catalogue.
	NewDecoder(ctx context.Context, columns []plugins.Column) (Decoder, error)
}

// Selector is a Source that is no SQL database.
type Selector interface {
	// Selection returns the settings that decide which rows and values it delivers. It does no I/O.
	Selection() string
}

// Table names a table. The schema "" is that of the connection.
type Table struct {
	// Server is equal for the tables that one Log serves.
	Server       string
	Schema, Name string
}

// Position is a place between two transactions. It also identifies the server and its log.
type Position string

// Span is the part of a log that a target lacks.
type Span struct {
	From, End Position
	// Seen is a position after all that the target has got from queries, which may be newer than From. After a failover
	// the new primary must have that too. It is "" if no such position is known.
	Seen Position
}

// Log is the log of one database. Its methods may be repeated after an error.
type Log interface {
	// Check returns a Fail for each setting or privilege that is missing, with the SQL that provides it. It changes nothing.
	Check(ctx context.Context, tables []Table) []plugins.Finding
	// Inspect describes each table. It changes nothing, and sends as many queries for many tables as for one.
	Inspect(ctx context.Context, tables []Table) ([]TableState, error)
	// End returns a position after all transactions that a query could see before. If the server can keep its log from
	// there on, End makes it do so.
	End(ctx context.Context) (Position, error)
	// AwaitVisible waits until a copy can begin at end: each change is then visible to new queries, or in the log after end.
	AwaitVisible(ctx context.Context, end Position) error
	// Read passes the committed changes of the tables in a span to sink, in their order. When it returns, new queries see
	// them. It returns a *LostError if it cannot read from there. Its memory does not grow with a transaction.
	Read(ctx context.Context, span Span, tables []Table, sink Sink) error
	// Confirm lets the server remove the log before a position.
	Confirm(ctx context.Context, p Position) error
	// Retention says how much log the server keeps.
	Retention(ctx context.Context) (Retention, error)
	Close() error
}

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

// TableState is what the catalogue says about a table.
type TableState struct {
	// Unlogged says why the log never has all changes of the table, as that of a view; "" if it has.
	Unlogged string `json:"unlogged,omitempty"`
	// Remedy is the SQL or the step after which the log has them. It is "" if there is none.
	Remedy string `json:"remedy,omitempty"`
	// Unordered says why two rows may have one key within a transaction, as with a deferrable constraint.
	Unordered string `json:"unordered,omitempty"`
	// Definition is a digest of its columns and keys.
	Definition string `json:"definition,omitempty"`
	// Storage is a digest that changes when rows may have changed without any trace in the log.
	Storage string `json:"storage,omitempty"`
	// Dependencies is such a digest of other objects, such as the types of its columns. It is empty if the system has none.
	Dependencies string `json:"dependencies,omitempty"`
	// Facts are the parts of these digests that matter to a history, by names such as "column id".
	Facts map[string]Fact `json:"facts,omitempty"`
	// Identity names the columns that Change.Before has; nil for all.
	Identity []string `json:"identity,omitempty"`
	// Partitioning is nil unless a stream can follow the upkeep of its partitions.
	Partitioning *Partitioning `json:"partitioning,omitempty"`
	// Cascades are those from its parents that a Stream leaves to its sink.
	Cascades []Cascade `json:"-"`
}

// Fact is one part of a table whose change the log does not show as rows, such as a column or a partition.
type Fact struct {
	Digest string `json:"digest"`
	// Version changes with each ALTER of a column. That may have rewritten the table, which a TRUNCATE would hide.
	// The marks of weft 0.4.0 lack it.
	Version string `json:"version,omitempty"`
	// IsBlank says that adding it has given no row a value.
	IsBlank bool `json:"blank,omitempty"`
	// IsFile says that TRUNCATE changes Digest.
	IsFile bool `json:"file,omitempty"`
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

// LostError says why the log does not continue a position.
type LostError struct{ Why string }

// Error implements error.
func (e *LostError) Error() string { return e.Why }

// ErrUnsettledFailover refuses a span that begins on another server and lacks Span.Seen.
var ErrUnsettledFailover = &LostError{Why: "the source has had a failover before the last run ended, so the target may have rows that this server lacks"}

// Sink takes what a Log reads. table is an index into the tables of Read.
type Sink interface {
	// Begin precedes each transaction. Gap takes back the table's changes since then.
	Begin()
	// Add copies a change.
	Add(table int, c *Change) error
	// Gap says that rows may have changed in a way that the log does not show, or that added changes were undone. why has
	// no values of rows.
	Gap(table int, why string)
	// Unordered sets TableState.Unordered for this window.
	Unordered(table int, why string)
}

// Op is the kind of a change.
type Op byte

// The kinds.
const (
	Insert   Op = 'i'
	Update   Op = 'u'
	Delete   Op = 'd'
	Truncate Op = 't'
)

// Change is the change of one row, or the truncation of a table.
type Change struct {
	Op Op
	// Transaction is the id that the server has given it.
	Transaction string
	Committed   time.Time
	// Layout describes the images for a Decoder.
	Layout string
	// Before and After are images of the row; each is empty if there is none. An Update may lack Before if it leaves
	// TableState.Identity as it is. Each image has all columns of the identity.
	Before, After []byte
	// Number counts the changes of all tables in a window, from 1. The spool sets it.
	Number int64
	// Cascades says that the source has passed a Delete on to children, as TableState.Cascades describes. Only a Stream sets it.
	Cascades bool
	// Partitions are those of DropPartitions and ReshapePartitions.
	Partitions []string
}

// ErrIncomplete says that an image lacks a value, or that only the server can spell it.
var ErrIncomplete = errors.New("the log lacks a value of the row")

// Decoder decodes images.
type Decoder interface {
	// Append adds a row to b, or refuses it, exactly as the reader does with that row in the result of a query. If the error
	// wraps ErrIncomplete, b is unchanged.
	Append(b *plugins.Batch, layout string, image []byte) error
}
