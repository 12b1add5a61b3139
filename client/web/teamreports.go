package web

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// runKey names a run. The key of a run that has ended changes if it is resumed.
type runKey struct {
	id string
	on operation.Backend
	// ended is 0 for an active run.
	ended int64
}

// runReport is what only the status of a run tells the first page and the lists.
type runReport struct {
	key runKey
	// outcome and dirty are zero for an active run.
	outcome backend.Outcome
	dirty   int64
	// cause is nil unless the run has failed, or the last round of a follower.
	cause *namedCause
	// Follower is nil unless the run is active and repeats itself.
	Follower *followerReport
}

// followerReport says how current the target of a follower is.
type followerReport struct {
	// LagSeconds is -1 until a round has succeeded.
	LagSeconds float64
	// usualLag is the lag that the interval and the duration of the rounds explain.
	usualLag time.Duration
	// Dirty counts the dirty rows of the last round.
	Dirty int64
	// failedTables counts the tables that have failed while the others go on.
	failedTables int
}

// runReports has the reports of both back ends. So a cluster that is down does not hold the local ones back.
type runReports struct {
	local, cluster listing[runReport]
}

func (r *runReports) close() {
	r.local.close()
	r.cluster.close()
}

// homeReports has the reports of the first page.
type homeReports struct {
	active, failed runReports
}

func (h *homeReports) close() {
	h.active.close()
	h.failed.close()
}

const (
	concurrentReports = 8
	reportDeadline    = 20 * time.Second
)

// reportsOf returns the reports that are known, and reads the wanted ones for the next call. It reads an ended run only once.
func (s *Server) reportsOf(state *runReports, wanted []runKey) map[runKey]runReport {
	if len(wanted) == 0 {
		return nil
	}
	byKey := func(lists ...[]runReport) map[runKey]runReport {
		reports := map[runKey]runReport{}
		for _, list := range lists {
			for _, r := range list {
				reports[r.key] = r
			}
		}
		return reports
	}
	all, _ := fromBoth(s, &state.local, &state.cluster, func(ctx context.Context, on operation.Backend) ([]runReport, error) {
		known := byKey(state.local.items(), state.cluster.items())
		list := make([]runReport, len(wanted))
		return list, parallel.Each(ctx, concurrentReports, wanted, func(ctx context.Context, i int, key runKey) error {
			if key.on.IsCluster() != on.IsCluster() {
				return nil
			}
			report, isKnown := known[key]
			if !isKnown || key.ended == 0 {
				report = s.readReport(ctx, key)
			}
			list[i] = report
			return nil
		})
	})
	return byKey(all)
}

// readReport returns a report without a key if the run cannot be read. Its own page says why.
func (s *Server) readReport(ctx context.Context, key runKey) runReport {
	ctx, cancel := context.WithTimeout(ctx, reportDeadline)
	defer cancel()
	run, err := runhandle.Find(ctx, s.client, key.id, runhandle.FindOptions{Backend: key.on})
	var status *backend.Status
	if err == nil {
		status, err = run.Status(ctx)
	}
	if err != nil && key.ended != 0 && s.problemOf(err).Retry != job.RetryMayHelp {
		return runReport{key: key}
	}
	if err != nil {
		return runReport{}
	}
	report := runReport{key: key}
	if status.Result != nil {
		report.outcome, report.dirty = backend.OutcomeOf(status.Result), status.Result.RowsDirty
	}
	hasFailed := status.Result != nil && status.Result.State == job.StateFailed
	if !hasFailed && (status.Result != nil || status.Rounds == nil) {
		return report
	}
	spec, err := run.Spec(ctx)
	if err != nil {
		return runReport{}
	}
	from, to := route.Endpoints(spec)
	if hasFailed {
		report.cause = new(causeOfResult(status.Result, from, to))
	}
	if status.Result != nil {
		return report
	}
	f := &followerReport{LagSeconds: status.LagSeconds(), usualLag: time.Duration(spec.Setting.Every)}
	if status.Tables != nil {
		f.failedTables = status.Tables.Failed
	}
	if last := status.Rounds.Last; last != nil {
		f.Dirty = last.RowsDirty
		if status.Stream == nil {
			f.usualLag += time.Duration(last.DurationMillis) * time.Millisecond
		}
		if last.State == job.StateFailed {
			report.cause = new(causeOfRound(last, from, to))
		}
	}
	report.Follower = f
	return report
}
