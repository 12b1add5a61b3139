package sqlread

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// catchUpLimit is how long a replica gets to catch up.
const catchUpLimit = time.Minute

// CatchUp waits until the source has all data that existed when the run was planned. A lagging
// replica would miss rows, and an incremental job would never read them. lacks describes what is
// missing, or returns "". After limit, or a minute at most, CatchUp returns a Fatal error with
// ReasonBehind.
func CatchUp(ctx context.Context, setup plugins.Setup, limit time.Duration, lacks func(context.Context) (string, error)) error {
	limit = min(limit, catchUpLimit)
	start := time.Now()
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		what, err := lacks(ctx)
		if err != nil || what == "" {
			return err
		}
		if time.Since(start)+pause > limit {
			return behind(setup.Run, what)
		}
		setup.Log.Warn("the source is behind the plan of the run; waiting for it", "lacks", what, "waited", time.Since(start), "limit", limit)
		if err := retry.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func behind(run, what string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonBehind,
		Hint: fmt.Sprintf("what was accepted is kept: weft resume %s goes on when the server has caught up; if it never will, --from-scratch moves what it has now, and --consistency none reads the rest as it is", run),
		Err:  fmt.Errorf("the server lacks %s, which was there when the run was planned: is it a replica that lags behind?", what)}
}
