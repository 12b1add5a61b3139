package changelog

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file finds out whether a source is still written, for a cut-over.

// OpenWrite is a transaction that has written and has not ended. It may be prepared.
type OpenWrite struct {
	// ID stays the same until it ends. Session tells an administrator where to find it.
	ID, Session string
	// Tables are those that it has written; none if the server does not tell.
	Tables []string
}

// WriteLister is a reader whose server shows its open transactions.
type WriteLister interface {
	// OpenWrites returns the transactions that may have written one of some tables on the reader's server.
	OpenWrites(ctx context.Context, tables []cdc.Table) ([]OpenWrite, error)
}

// Writes are the changes of some tables after their positions.
type Writes struct {
	// Tables has the names of the starts that have a change or a gap.
	Tables []string
	// Oldest is the commit of the first change; zero without one.
	Oldest time.Time
}

// FindWrites reads the log from the positions of some tables up to end. It follows Log.Inspect. With onlyFirst it stops
// after the first transaction that has changed one of them.
func FindWrites(ctx context.Context, log cdc.Log, starts []Start, end cdc.Position, onlyFirst bool) (Writes, error) {
	request := cdc.Request{End: end, Until: end}
	var names []string
	for _, s := range starts {
		for _, shard := range s.Shards {
			request.Tables = append(request.Tables, cdc.TableRequest{Table: shard, From: s.From, Seen: s.Seen})
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return Writes{}, nil
	}
	seen := &writtenTables{isWritten: make([]bool, len(names)), onlyFirst: onlyFirst}
	_, err := collect(ctx, log, request, seen)
	if errors.Is(err, errOver) {
		err = nil
	}
	found := Writes{Oldest: seen.oldest}
	for i, name := range names {
		if seen.isWritten[i] {
			found.Tables = append(found.Tables, name)
		}
	}
	found.Tables = slices.Compact(found.Tables)
	return found, err
}

// writtenTables is a destination that notes which tables have a change or a gap.
type writtenTables struct {
	storing
	onlyFirst bool
	isWritten []bool
	oldest    time.Time
}

func (w *writtenTables) add(table int, c *cdc.Change) error {
	w.isWritten[table] = true
	if w.oldest.IsZero() {
		w.oldest = c.Committed
	}
	return nil
}

func (w *writtenTables) takeBack(table int, _ int64) { w.isWritten[table] = true }

func (w *writtenTables) commit(cdc.Offset, func() cdc.Position) error {
	if w.onlyFirst && !w.oldest.IsZero() {
		return errOver
	}
	return nil
}
