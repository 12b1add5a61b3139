package am

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// The default of timeout.cluster, and the polling interval of confirmCurrent.
const (
	defaultClusterTimeout = 10 * time.Minute
	confirmInterval       = 100 * time.Millisecond
)

// clusterTimeout is how long this master waits for HDFS or the ResourceManager to come
// back: timeout.cluster.
func (m *Master) clusterTimeout() time.Duration {
	if d := time.Duration(m.o.Spec.Setting.Timeout.Cluster); d > 0 {
		return d
	}
	return defaultClusterTimeout
}

// confirmCurrent waits until a recent answer of the ResourceManager confirms that this master
// is the current one. It waits instead of failing, so that a restart of the ResourceManager
// does not fail a commit.
func (m *Master) confirmCurrent(ctx context.Context) error {
	if m.loan != nil {
		return m.loan.lender.confirmCurrent(ctx)
	}
	err := m.heartbeat.current()
	if err == nil || errors.Is(err, ErrNotCurrent) {
		return err
	}
	limit := m.clusterTimeout()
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

// detectReplacement checks whether the master of a failed run was replaced. A master that was frozen
// may fail only because its deadlines have passed, or because its successor has committed.
// It must not report a result then.
func (m *Master) detectReplacement(ctx context.Context) {
	if m.final.State == job.StateSucceeded {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, sched.CommitWindow)
	defer cancel()
	if err := m.confirmCurrent(ctx); errors.Is(err, ErrNotCurrent) {
		m.final.Failure = failureOf(err)
	}
}
