package backoff

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, start := Backoff{Pause: time.Second, Max: 4 * time.Second}, time.Now()
		for b.EndsBefore(start.Add(14 * time.Second)) {
			if err := b.Wait(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(start); took != (1+2+4+4)*time.Second {
			t.Errorf("waited for %s", took)
		}
		ctx, cancel := context.WithCancelCause(t.Context())
		cause := errors.New("stopped")
		cancel(cause)
		if err := b.Wait(ctx); !errors.Is(err, cause) {
			t.Errorf("after the end of the context: %v", err)
		}
	})
}
