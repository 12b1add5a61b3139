package checkpoint

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// An incremental run may add visible rows long before it moves its position. If it stops, only its own plan can load the rest.
// So it leaves its id beside the position, where the next start of the job finds it.

const (
	begunRunsName = "begun.json"
	maxBegunRuns  = 20
)

// begunRuns have begun to add the rows above one location, in this order.
type begunRuns struct {
	Location string   `json:"location"`
	Runs     []string `json:"runs"`
}

// BegunRuns returns the runs that have begun to add visible rows above a position. None of them has moved it.
func (r Root) BegunRuns(ctx context.Context, name string, p Position) ([]string, error) {
	begun, err := getUnlessDamaged[begunRuns](ctx, r.streamFolder(name, p.Stream.SourceKey, p.Stream), begunRunsName)
	if err != nil || begun.Location != p.Location {
		return nil, ignoreAbsent(err)
	}
	return begun.Runs, nil
}

// AddBegunRun precedes the first visible row of a run that holds its position. The oldest runs stay if the list is full,
// because the later ones meet their rows.
func (r Root) AddBegunRun(ctx context.Context, name string, plan *job.Plan) error {
	location := plan.PositionBefore()
	runs, err := r.BegunRuns(ctx, name, Position{Location: location, Stream: plan.Stream})
	if err != nil {
		return err
	}
	if len(runs) >= maxBegunRuns || slices.Contains(runs, plan.Run) {
		return nil
	}
	begun := &begunRuns{Location: location, Runs: append(runs, plan.Run)}
	return r.streamFolder(name, plan.Stream.SourceKey, plan.Stream).put(ctx, begunRunsName, begun)
}
