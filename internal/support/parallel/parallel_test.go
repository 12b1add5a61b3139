package parallel

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
)

func TestEachKeepsItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		items, seen := []int{1, 2, 3}, make([]int, 3)
		release, done := make(chan struct{}), make(chan error)
		go func() {
			done <- Each(t.Context(), 2, items, func(_ context.Context, i, item int) error {
				seen[i] = item
				<-release
				return nil
			})
		}()
		synctest.Wait()
		if !slices.Equal(seen, []int{1, 2, 0}) {
			t.Errorf("begun: %v", seen)
		}
		close(release)
		if err := <-done; err != nil || !slices.Equal(seen, items) {
			t.Errorf("ended: %v, %v", seen, err)
		}
	})
}

func TestSkippedItemsAreAnError(t *testing.T) {
	broken := errors.New("broken")
	for result, want := range map[error]error{broken: broken, nil: context.Canceled} {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		err := Each(ctx, 1, make([]int, 10), func(context.Context, int, int) error {
			if calls++; result == nil {
				cancel()
			}
			return result
		})
		cancel()
		if !errors.Is(err, want) || calls > 2 {
			t.Errorf("%d calls and %v, want %v", calls, err, want)
		}
	}
}

func TestDoRunsAllAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		meeting, got := make(chan int), 0
		Do(func() { meeting <- 1 }, func() { meeting <- 2 }, func() { got = <-meeting + <-meeting })
		if got != 3 {
			t.Errorf("the last function has got %d", got)
		}
	})
}
