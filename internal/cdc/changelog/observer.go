package changelog

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file finds out how far a target is behind a log. It changes neither of them.

// Observer is a cdc.Log that can tell its end without changing anything in its server.
type Observer interface {
	cdc.Log
	// Head returns a position after all transactions that a query could see before the call. No read can begin there.
	Head(ctx context.Context) (cdc.Position, error)
}

// SlotObserver is an Observer whose log can only be read through the replication slot of a consumer.
type SlotObserver interface {
	// BorrowSlot lets Read show the log between two positions, without moving the slot. It returns false if another
	// session reads the slot, or if that part of the log is too long.
	BorrowSlot(ctx context.Context, from, head cdc.Position) (bool, error)
	// AskForPosition asks the followers of the log to store a new position, although their tables have not changed.
	AskForPosition(ctx context.Context) error
	// TimeOf returns when the log was at a position.
	TimeOf(p cdc.Position) time.Time
}

// RecordReader is a writer that can read any entry in the list with its record.
type RecordReader interface {
	// ReadRecord returns "" for a missing entry. It takes no lock.
	ReadRecord(ctx context.Context, entry string) (string, error)
}

// Backlog describes the changes of a table that a log has after a position.
type Backlog struct {
	// IsEmpty says that there are none. It is false if that is unknown.
	IsEmpty bool
	// Since is the commit of the oldest change, or else the time of the position. It is zero if both are unknown.
	Since time.Time
}

// FindBacklog reads the log from a position, until the first change of a table or until head. The table is given by its
// shards, and stored has its Definition and its Storage at that position. The result is valid also with an error.
func FindBacklog(ctx context.Context, log Observer, shards []cdc.Table, stored cdc.TableState, from, head cdc.Position) (b Backlog, _ error) {
	if slots, ok := log.(SlotObserver); ok {
		b.Since = slots.TimeOf(from)
		if isBorrowed, err := slots.BorrowSlot(ctx, from, head); !isBorrowed {
			return b, err
		}
	}
	if len(shards) == 0 {
		return b, errors.New("the log does not show which rows of this selection have changed")
	}
	states, err := InspectShards(ctx, log, [][]cdc.Table{shards})
	if err != nil {
		return b, err
	}
	now := states[0]
	if now.Unlogged != "" {
		return b, errors.New("the log does not show the changes of the table: " + now.Unlogged)
	}
	request := cdc.Request{End: head, Until: head}
	for _, shard := range shards {
		request.Tables = append(request.Tables, cdc.TableRequest{Table: shard, From: from})
	}
	first := new(firstChange)
	_, err = collect(ctx, log, request, first)
	if !first.committed.IsZero() {
		b.Since = first.committed
	}
	if first.isFound {
		return b, nil
	}
	b.IsEmpty = err == nil && now.Definition == stored.Definition && now.Storage == stored.Storage
	return b, err
}

// firstChange is a destination that ends the read at the first change or gap.
type firstChange struct {
	storing
	isFound bool
	// committed is zero for a gap.
	committed time.Time
}

func (f *firstChange) add(_ int, c *cdc.Change) error {
	f.isFound, f.committed = true, c.Committed
	return errOver
}

func (f *firstChange) takeBack(int, int64) { f.isFound = true }

func (f *firstChange) commit(cdc.Offset, func() cdc.Position) error {
	if f.isFound {
		return errOver
	}
	return nil
}
