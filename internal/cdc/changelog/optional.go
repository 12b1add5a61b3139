package changelog

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file has abilities of a log that only weft's own plugins have, and what weft does without each.

// RowFinder is a cdc.Source that can look rows up. So its log may lack values, and its reader may have a condition.
type RowFinder interface {
	// SelectsInSQL reports whether the reader has a condition, which only the server can evaluate.
	SelectsInSQL() bool
	// OpenKeys is Open for the rows with these keys, which rowkey.Key has made. It may find other rows too.
	OpenKeys(ctx context.Context, key []plugins.Column, keys []string) error
}

// SelectsInSQL reports whether only the server can evaluate the condition of a reader.
func SelectsInSQL(source cdc.Source) bool {
	finder, ok := source.(RowFinder)
	return ok && finder.SelectsInSQL()
}

// openKeys looks up rows whose images lack a value.
func openKeys(ctx context.Context, source cdc.Source, key []plugins.Column, keys []string) error {
	finder, ok := source.(RowFinder)
	if !ok {
		return fmt.Errorf("%w, and the reader cannot look it up", cdc.ErrIncomplete)
	}
	return finder.OpenKeys(ctx, key, keys)
}

// Sharded is a cdc.Source whose reader may merge several tables of one server.
type Sharded interface {
	// LoggedShards returns the tables that the reader reads. Otherwise it says why the log cannot tell which of the reader's
	// rows have changed. It does no I/O.
	LoggedShards() (_ []cdc.Table, why string)
	// ReadShard lets the reader read only one of these tables.
	ReadShard(i int)
}

// ShardsOf returns the tables that a reader reads, or else says why it cannot follow the log.
func ShardsOf(source cdc.Source) (_ []cdc.Table, why string) {
	if sharded, ok := source.(Sharded); ok {
		return sharded.LoggedShards()
	}
	table, why := source.LoggedTable()
	if why != "" {
		return nil, why
	}
	return []cdc.Table{table}, ""
}

// Evicter is a cdc.Log that only one stream at a time can read.
type Evicter interface {
	// EvictStream ends the stream of a follower that was replaced.
	EvictStream(ctx context.Context) error
}

// TransactionWaiter is a cdc.Log that can wait for some transactions at less cost than End and AwaitVisible.
type TransactionWaiter interface {
	// AwaitTransactions waits until new queries see some transactions of the log.
	AwaitTransactions(ctx context.Context, ids []string) error
}

// AwaitTransactions waits until new queries see some transactions that a log has passed.
func AwaitTransactions(ctx context.Context, log cdc.Log, ids []string) error {
	if waiter, ok := log.(TransactionWaiter); ok {
		return waiter.AwaitTransactions(ctx, ids)
	}
	end, err := log.End(ctx)
	if err != nil {
		return err
	}
	return log.AwaitVisible(ctx, end)
}

// Origin is where a job wants to begin: at an offset of a file, or at a time in milliseconds. Each part may be zero.
type Origin struct {
	// File and Offset are a place in the log.
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	// Millis is a time, in milliseconds.
	Millis int64 `json:"millis,omitempty"`
}

// Locator is a cdc.Log that keeps its past for any consumer.
type Locator interface {
	// Locate returns the position before the first transaction from an origin on.
	Locate(ctx context.Context, o Origin) (cdc.Position, error)
}

// Slot is a replication slot. It makes a server keep its log for one consumer.
type Slot struct {
	// Name is that of the replication slot.
	Name string `json:"name"`
	// State is "active" while it is read, "lost" if the server has removed its log, and otherwise "idle".
	State string `json:"state"`
	// RetainedBytes is how much of its log the server keeps for the slot.
	RetainedBytes int64 `json:"retained_bytes"`
}

// SlotKeeper is a cdc.Source whose server has replication slots.
type SlotKeeper interface {
	// Slots lists the slots of the reader's database, by name.
	Slots(ctx context.Context) ([]Slot, error)
	DropSlot(ctx context.Context, name string) error
}
