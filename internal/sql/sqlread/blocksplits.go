package sqlread

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

// A server reads a table fastest in the order of its file. An updated row moves to another block, so all ranges of blocks
// must be read in one snapshot. Otherwise that row would be read twice or never.

// SnapshotSharer is a Database that can read ranges of blocks in a snapshot of one table.
type SnapshotSharer interface {
	// ShareSnapshot takes a snapshot, which lives until the reader is closed. It returns "" if the server should hold none.
	ShareSnapshot(ctx context.Context) (token string, _ error)
}

// SnapshotOfRun takes the place of a token if the blocks are read in the snapshot of the whole run.
const SnapshotOfRun = "run"

const (
	// blocksPerSplit are 128 MiB in PostgreSQL. A split is one transaction of the target.
	blocksPerSplit = 1 << 14
	// mostBlocks are 8 GiB. A larger table is read in the order of its key, because it would take too long to read it again.
	mostBlocks = 1 << 20
)

// PreferBlocks lets Splits cut a table with a key by its blocks, too. The run must start again if it loses the snapshot.
func (r *Reader) PreferBlocks() { r.prefersBlocks = true }

// BlockSnapshot returns the snapshot in which the splits must be read; "" if they need none beyond the job's consistency.
func (r *Reader) BlockSnapshot() string { return r.blockSnapshot }

// UseBlockSnapshot takes the answer that BlockSnapshot has given when the run was planned.
func (r *Reader) UseBlockSnapshot(token string) { r.blockSnapshot = token }

// LostBlockSnapshot is the error of a split that cannot be read in its snapshot.
func LostBlockSnapshot(cause error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSnapshotLost, Op: "read the blocks of the table in one snapshot", Err: errors.New(cause.Error())}
}

// splitKeyedByBlocks returns nil if the table is better read in the order of its key. With a condition an index may be faster.
func (r *Reader) splitKeyedByBlocks(ctx context.Context, whole Split, t Table, chunks int) (_ []Split, err error) {
	sharer, canShare := r.db.(SnapshotSharer)
	isWholeTable := r.Job.sourceCount() == 1 && !r.SelectsInSQL() && whole.Increment == nil
	if !r.prefersBlocks || !canShare || !isWholeTable || !whole.Ordered || t.Blocks == 0 || t.Blocks > mostBlocks {
		return nil, nil
	}
	if r.Setup.Consistency == plugins.ConsistencySnapshot {
		r.blockSnapshot = SnapshotOfRun
	} else if r.moment.IsShared() && r.CanJoin(ctx, r.moment, whole) {
		r.blockSnapshot = r.SplitSnapshot()
	} else if r.blockSnapshot, err = sharer.ShareSnapshot(ctx); r.blockSnapshot == "" {
		return nil, err
	}
	whole.Ordered = false
	perSlot := (t.Blocks-1)/(blocksPerSplit*int64(slots(chunks))) + 1
	chunks = max(limitSplits(chunks, t.Rows, r.FullRows), int(perSlot)*slots(chunks))
	return cutBlocks(whole, t, int(min(int64(chunks), t.Blocks))), nil
}

// splitByBlocks cuts a table without a key, if the run has a snapshot.
func (r *Reader) splitByBlocks(whole Split, t Table, chunks int) []Split {
	chunks = int(min(int64(limitSplits(chunks, t.Rows, r.FullRows)), max(t.Rows/r.minRowsOf(t), 1), max(t.Blocks, 1)))
	if r.Setup.Consistency != plugins.ConsistencySnapshot || chunks < 2 {
		return []Split{whole}
	}
	return cutBlocks(whole, t, chunks)
}

// cutBlocks leaves the last range open, because the table may have grown before the snapshot.
func cutBlocks(whole Split, t Table, chunks int) []Split {
	list := make([]Split, chunks)
	for i := range list {
		split := whole
		split.Blocks = &Blocks{From: t.Blocks * int64(i) / int64(chunks)}
		if i+1 < chunks {
			split.Blocks.To = t.Blocks * int64(i+1) / int64(chunks)
		}
		split.Rows = t.Rows / int64(chunks)
		list[i] = split
	}
	return list
}
