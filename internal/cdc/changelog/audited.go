package changelog

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

// This file has what the audit needs of a source and of a target. Keys have two forms here. A source key is a text of
// rowkey.Key over the key columns, in the types of the source. A target key is the form in which the target tells its rows
// apart, so two source keys may have the same one.

// PageReader is a cdc.Source that can read its table in the order of a key, a few rows at a time.
type PageReader interface {
	RowFinder
	plugins.Splitter
	// OpenPage is Open for at most so many rows. It leaves no transaction open after them. It returns ErrNoOrder for a
	// split without positions.
	OpenPage(ctx context.Context, split plugins.Split, after plugins.Position, rows int) error
}

// ErrNoOrder says that a table has no key by which it can be read in pages.
var ErrNoOrder = errors.New("it has no key that the server can read in ranges")

// ErrUnknownKey says that a key of the target cannot be turned into the values from which it was made.
var ErrUnknownKey = errors.New("the target has a key that the audit cannot look up in the source")

// AuditedTable reads a table beside its stream, on the connections of its writer. It changes no row, and sees only the
// rows that are not marked as deleted. It may change each batch that it gets.
type AuditedTable interface {
	KeyConverter
	// Compare returns an entry for each row. isRange says that the rows follow each other in the source.
	Compare(ctx context.Context, rows *plugins.Batch, isRange bool) ([]Match, error)
	// Existing returns the target keys of those rows that the table has.
	Existing(ctx context.Context, keys *plugins.Batch) ([]string, error)
	// KeysBetween returns the source keys of the rows that the target sorts after one source key, and not after another.
	// An empty key is an open end. ok is false if there are more than most, or if the target has no such order.
	KeysBetween(ctx context.Context, after, last string, most int) (keys []string, ok bool, _ error)
	// ListKeys returns the source keys of about most rows after a cursor, and the next cursor. A cursor is nil at the start
	// and at the end.
	ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error)
	// Close precedes that of the writer.
	Close()
}

// KeyConverter is a table with a key.
type KeyConverter interface {
	// TargetKeys returns a target key for each row of a batch of source keys; "" if the target cannot have it. It may change
	// the batch.
	TargetKeys(ctx context.Context, keys *plugins.Batch) ([]string, error)
}

// Match says what the target has of a row of the source.
type Match byte

// The values of Match.
const (
	Equal Match = iota
	Missing
	Changed
	// Respelled says that the rows may differ only in the way in which the server spells a value; see RowTester.
	Respelled
	// Refused says that the target cannot store the row.
	Refused
)

// RowTester is an AppliedTable whose server may spell a value in another way than it has got it.
type RowTester interface {
	// WouldChange reports for each row whether writing it changes the target. It tries that in a transaction of its own, and
	// rolls that back. It ignores the columns with some indexes, and may change the batch.
	WouldChange(ctx context.Context, rows *plugins.Batch, skipped []int) ([]bool, error)
}
