package plugins

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// Rereader is a writer whose target can be read back unit by unit. A run uses it to verify its
// output before the commit, and `weft verify` uses it later.
type Rereader interface {
	// Reread returns a reader and a split for the stored rows of a sealed unit, hidden or visible.
	// columns are the attempt's Target. It may be called on an open or unopened writer, also from
	// another goroutine, and does not affect writing. ErrNotReadable means that the job's settings make
	// the stored values ambiguous, or that the unit is still an [Upload].
	Reread(ctx context.Context, unit Manifest, columns []Column) (Reader, Split, error)
}

// RunRereader is a writer whose target, such as a table, can only be read back as a whole. The run
// is verified once, after all units are accepted and before the commit.
type RunRereader interface {
	// RereadRun returns a reader of all rows that the accepted units wrote, as the target holds
	// them now. columns are the attempt's Target. It may be called on an unopened writer, and
	// several times; the readers then share the splits. An error that wraps ErrNotReadable says
	// why verification is impossible, for example because the target has other rows.
	RereadRun(ctx context.Context, columns []Column) (RunReader, error)
}

// RunReader reads a target back.
type RunReader interface {
	Reader
	Splitter
	// Settled normalizes the values of a batch for comparison, because a server pads, trims or rewrites
	// some. Write leaves its batch in this form. b is not changed. The result is valid until the next
	// call, or until b changes.
	Settled(b *Batch) *Batch
}

// ErrNotReadable is what Reread and RereadRun return when reading back would prove
// nothing.
var ErrNotReadable = errors.New("the target cannot be read back value by value")

// RereadHash reads a unit back. It returns the row count and the sum of the row hashes, for
// comparison with Unit.Hash.
func RereadHash(ctx context.Context, target Rereader, unit Manifest, columns []Column) (rows int64, hash uint64, err error) {
	reader, split, err := target.Reread(ctx, unit, columns)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	return HashSplit(ctx, reader, split, columns)
}

// HashSplit reads a split of the output. It returns the row count and the sum of the row
// hashes. The rows of a RunReader pass through Settled first. The reader stays open.
func HashSplit(ctx context.Context, reader Reader, split Split, columns []Column) (rows int64, hash uint64, err error) {
	if err := reader.Open(ctx, split, ""); err != nil {
		return 0, 0, err
	}
	settled := func(b *Batch) *Batch { return b }
	if r, ok := As[RunReader](reader); ok {
		settled = r.Settled
	}
	b := NewBatch(columns)
	var hashes []uint64
	for {
		b.Reset(columns)
		if err := reader.Read(ctx, b); err != nil {
			if err == io.EOF {
				err = nil
			}
			return rows, hash, err
		}
		if len(b.Refused) > 0 {
			r := b.Refused[0]
			return rows, hash, fmt.Errorf("a row that was written cannot be read: column %s: %s", r.Column, r.Cause)
		}
		rows += int64(b.Rows)
		hashes = HashRows(hashes, settled(b))
		for _, h := range hashes {
			hash += h
		}
	}
}

// RereadChecker is a RunRereader that can tell without a reader whether its target can be read back.
type RereadChecker interface {
	// CheckReread returns the ErrNotReadable that RereadRun would return, or nil.
	CheckReread(ctx context.Context) error
}
