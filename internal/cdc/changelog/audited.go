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

// RangeSummer is an AuditedTable whose server may be able to compute the same checksums as the source.
type RangeSummer interface {
	// OpenSums returns nil if the rows must be read, or if that is faster. Close ends the result too.
	OpenSums(ctx context.Context, o SumOptions) (RangeSums, error)
}

// SumOptions describe a source whose rows all reach the target, and that is read in the order of the target's key.
type SumOptions struct {
	Source PageReader
	// Origins has the index of the source's column for each written column that arrives unchanged.
	Origins map[int]int
	// IsFaster says that an earlier call has found checksums to be faster, so that this one need not measure.
	IsFaster bool
}

// RangeSums compares ranges by their checksums.
type RangeSums interface {
	// Next compares the range of about so many rows after a position of the source. It returns nil if they may differ.
	Next(ctx context.Context, after plugins.Position, rows int) (*EqualRange, error)
}

// EqualRange is a range in which both sides have the same rows.
type EqualRange struct {
	Rows int64
	// End is the position after it, and LastKey the source key at that position. Both are empty at the end of the table.
	End     plugins.Position
	LastKey string
}
