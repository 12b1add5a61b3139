package step

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

const (
	// PlanDeadline limits a step that reads catalogs or makes a plan.
	PlanDeadline = time.Hour
	// PrepareDeadline limits a step that changes the target. It is long, because a preSql may empty a table.
	PrepareDeadline = time.Hour
	// LinkDeadline limits a step on foreign keys. It is long, because the server checks all rows of the table.
	LinkDeadline = 24 * time.Hour
)

const defaultClusterTimeout = 10 * time.Minute

// ClusterTimeout returns timeout.cluster: how long a master waits for HDFS or the ResourceManager to come back.
func ClusterTimeout(spec *job.Spec) time.Duration {
	if d := time.Duration(spec.Setting.Timeout.Cluster); d > 0 {
		return d
	}
	return defaultClusterTimeout
}

// ShutdownContext returns the context for one step at the end of a run. Each step may take timeout.cluster, so that a
// short outage after the commit does not cost another app attempt.
func ShutdownContext(ctx context.Context, spec *job.Spec) (context.Context, context.CancelFunc) {
	limit := ClusterTimeout(spec)
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("the end of the run could not be reported within %s (timeout.cluster)", limit))
}
