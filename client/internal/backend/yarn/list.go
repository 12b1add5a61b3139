package yarn

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// List implements backend.Backend. Of the runs that YARN has forgotten, it finds those of this user.
func (b *Backend) List(ctx context.Context, f backend.Filter) (rows []backend.Summary, err error) {
	filter := rm.Filter{Types: []string{submit.ApplicationType}}
	if !f.Ended {
		filter.States = rm.LiveStates()
	}
	if f.User != "" {
		filter.Users = []string{f.User}
	}
	reports, err := b.yarn.Applications(ctx, filter)
	if err != nil {
		return nil, fmt.Errorf("list applications: %w", err)
	}
	known := map[string]bool{}
	for i := range reports {
		row := summaryOf(&reports[i], time.Now())
		rows, known[row.RunID] = append(rows, row), known[row.RunID] || row.User == b.cluster.User
	}
	if !f.Ended || f.User != "" && f.User != b.cluster.User {
		return rows, nil
	}
	older, err := backend.ForgottenRuns(ctx, b, known, backend.YARN)
	if err != nil {
		b.session.Log.Warn("runs that YARN has forgotten are not listed", "err", err)
	}
	return append(rows, older...), nil
}

func summaryOf(r *rm.Report, now time.Time) backend.Summary {
	row := backend.Summary{Backend: backend.YARN, RunID: runOf(r), Job: r.Name, State: stateOf(r), Percent: -1, Started: r.Started.UTC(), Queue: r.Queue,
		User: r.User, ApplicationID: r.ID.String(), TrackingURL: r.TrackingURL}
	if row.State == job.StateRunning || row.State == job.StateSucceeded { // YARN gives whatever has unregistered 100 %
		row.Percent = 100 * float64(r.Progress)
	}
	end := now
	if r.State.Ended() && !r.Finished.IsZero() {
		end = r.Finished
	}
	if !r.Started.IsZero() {
		row.ElapsedSeconds = max(int64(end.Sub(r.Started).Seconds()), 0)
	}
	return row
}
