// Package parallel runs a function for the items of a list, several at a time. The first error
// ends the work. It also runs a few independent calls at the same time, and lets the items share one answer of a server.
package parallel

import (
	"cmp"
	"context"
	"sync"

	"golang.org/x/sync/errgroup"
)

// Each calls fn for all items, with at most limit calls at once, and waits for them. It returns the first error. That
// error cancels the context of the other calls, and the remaining items are skipped. If ctx ends early, they are skipped
// too, and Each returns an error. So nil means that fn has succeeded for every item.
func Each[T any](ctx context.Context, limit int, items []T, fn func(ctx context.Context, i int, item T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(limit)
	for i, item := range items {
		if err := ctx.Err(); err != nil {
			return cmp.Or(group.Wait(), err)
		}
		group.Go(func() error { return fn(ctx, i, item) })
	}
	return group.Wait()
}

// Do runs all functions at the same time, and waits for them. Each keeps its own result.
func Do(first func(), others ...func()) {
	var running sync.WaitGroup
	defer running.Wait()
	for _, fn := range others {
		running.Go(fn)
	}
	first()
}
