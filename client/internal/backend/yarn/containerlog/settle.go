package containerlog

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// A node begins to copy its logs with its next heartbeat, which it sends every second by default.
const (
	settleTime  = 2 * time.Second
	settlePause = 300 * time.Millisecond
)

// Settle waits until the application has logs, no node writes any, and no new ones have come for a moment. It is for Hadoop
// before 2.8, whose ResourceManager does not know how far aggregation is. It returns false if the time is up first.
func (a Aggregated) Settle(ctx context.Context, application string, limit time.Duration) (bool, error) {
	began := time.Now()
	for files, changed := 0, began; ; {
		entries, err := a.find(ctx, application)
		switch {
		case errors.Is(err, ErrNoLogs): // a node makes the folder before it starts a container
			return true, nil
		case err != nil:
			return false, err
		case len(entries) == 0 || len(entries) != files || slices.ContainsFunc(entries, nodeFile.isTemporary):
			files, changed = len(entries), time.Now()
		case time.Since(changed) >= settleTime:
			return true, nil
		}
		if time.Since(began) >= limit {
			return false, nil
		}
		if err := retry.Sleep(ctx, settlePause); err != nil {
			return false, err
		}
	}
}
