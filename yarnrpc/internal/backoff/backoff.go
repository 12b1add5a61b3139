// Package backoff has the pauses between the retries and polls of the clients in yarnrpc. The rest
// of weft uses internal/support/retry, which yarnrpc may not import.
package backoff

import (
	"context"
	"math/rand/v2"
	"time"
)

// Backoff is a pause that doubles after each wait.
type Backoff struct {
	// Pause is the length of the next wait. It grows up to Max.
	Pause, Max time.Duration
	// Jitter varies each wait by up to a half, so that clients do not retry at the same time.
	Jitter bool
}

// EndsBefore reports whether the next wait, without jitter, would end before the deadline.
func (b *Backoff) EndsBefore(deadline time.Time) bool { return time.Until(deadline) > b.Pause }

// Wait sleeps for the pause, and doubles it.
func (b *Backoff) Wait(ctx context.Context) error {
	d := b.Pause
	if b.Jitter {
		d = d/2 + rand.N(d+1)
	}
	b.Pause = min(2*b.Pause, b.Max)
	return Sleep(ctx, d)
}

// Sleep waits for d. If ctx ends first, it returns the cause.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
