package sqlread

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// maxReplicaWait is how long a replica gets to catch up.
const maxReplicaWait = time.Minute

// AwaitReplica waits until the source has all data that existed when the run was planned. A lagging
// replica would miss rows, and an incremental job would never read them. lacks describes what is
// missing, or returns "". After limit, or a minute at most, AwaitReplica returns a Fatal error with
// ReasonBehind.
func AwaitReplica(ctx context.Context, setup plugins.Setup, limit time.Duration, lacks func(context.Context) (string, error)) error {
	limit = min(limit, maxReplicaWait)
	var what string
	done, err := retry.Backoff{First: 50 * time.Millisecond, Most: 2 * time.Second}.Poll(ctx, limit, func() (done bool, err error) {
		if what, err = lacks(ctx); err == nil && what != "" {
			setup.Log.Warn("the source is behind the plan of the run; waiting for it", "lacks", what, "limit", limit)
		}
		return what == "", err
	})
	if done || err != nil {
		return err
	}
	return replicaLagError(setup.Run, what)
}

func replicaLagError(run, what string) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonBehind,
		Err: fmt.Errorf("the server lacks %s, which was there when the run was planned: is it a replica that lags behind?", what)}).
		WithAdvice(remedy.Hint("what was accepted is kept: %s goes on when the server has caught up; "+
			"if it never will, %s moves what it has now, and %s reads the rest as it is",
			remedy.Resume.Of(run), remedy.FromScratch, remedy.Consistency.To("none")))
}
