package changelog

import (
	"context"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file has abilities of a log that only weft's own plugins have, and what weft does without each.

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
