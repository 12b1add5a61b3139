package checkpoint

import (
	"context"
	"sync"
)

// parallelCalls is the number of journal files that are read, closed or removed at the same time.
const parallelCalls = 128

// inOrder calls call for 0 to n-1, several at the same time. It passes the results to visit in their order, and
// stops at the first error of visit.
func inOrder[T any](ctx context.Context, n int, call func(ctx context.Context, i int) (T, error), visit func(i int, v T, err error) error) error {
	type result struct {
		value T
		err   error
	}
	var calls sync.WaitGroup
	defer calls.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var ahead []chan result
	for i := range n {
		for next := i + len(ahead); next < n && len(ahead) < parallelCalls; next++ {
			done := make(chan result, 1)
			ahead = append(ahead, done)
			calls.Go(func() {
				v, err := call(ctx, next)
				done <- result{v, err}
			})
		}
		got := <-ahead[0]
		ahead = ahead[1:]
		if err := visit(i, got.value, got.err); err != nil {
			return err
		}
	}
	return nil
}

// forAll is inOrder for calls without a result.
func forAll(ctx context.Context, n int, call func(ctx context.Context, i int) error) error {
	return inOrder(ctx, n, func(ctx context.Context, i int) (struct{}, error) { return struct{}{}, call(ctx, i) },
		func(_ int, _ struct{}, err error) error { return err })
}
