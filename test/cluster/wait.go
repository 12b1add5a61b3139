package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// pollEvery is the polling interval. It is short, because a check is one system call or one request on loopback.
const pollEvery = 50 * time.Millisecond

// errPermanent marks an error that waiting cannot fix, such as the exit of the awaited process.
var errPermanent = errors.New("will not get ready")

// Await calls cond every 50 ms until it returns nil. It fails after limit, when ctx ends, or after a permanent error
// such as the exit of a daemon. The error contains what, limit and the last cause. cond must return promptly.
func Await(ctx context.Context, limit time.Duration, what string, cond func(context.Context) error) error {
	return poll(ctx, pollEvery, limit, what, cond)
}

// awaitJVM is Await for a condition that asks a Java server. It asks less often, because each answer costs the server about 7 ms.
func awaitJVM(ctx context.Context, limit time.Duration, what string, cond func(context.Context) error) error {
	return poll(ctx, 6*pollEvery, limit, what, cond)
}

func poll(ctx context.Context, every, limit time.Duration, what string, cond func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		err := cond(ctx)
		if err == nil {
			return nil
		}
		if errors.Is(err, errPermanent) {
			return fmt.Errorf("wait for %s: %w", what, err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w (limit %s), last seen: %w", what, ctx.Err(), limit, err)
		case <-ticker.C:
		}
	}
}
