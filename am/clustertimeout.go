package am

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// confirmInterval is the polling interval of confirmCurrent.
const confirmInterval = 100 * time.Millisecond

// confirmCurrent waits until a recent answer of the ResourceManager confirms that this master
// is the current one. It waits instead of failing, so that a restart of the ResourceManager
// does not fail a commit.
func (m *Master) confirmCurrent(ctx context.Context) error {
	err := m.heartbeat.current()
	if err == nil || errors.Is(err, ErrNotCurrent) {
		return err
	}
	limit := step.ClusterTimeout(m.o.Spec)
	m.o.Log.Warn("waiting for the ResourceManager", "limit", limit, "err", err)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("it did not answer within %s (timeout.cluster)", limit))
	defer cancel()
	for {
		if cause := retry.Sleep(ctx, confirmInterval); cause != nil {
			return fmt.Errorf("%w: %w", err, cause)
		}
		if err = m.heartbeat.current(); err == nil || errors.Is(err, ErrNotCurrent) {
			return err
		}
	}
}
