package yarn

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/yarn/containerlog"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// aggregationPause is the polling interval for log aggregation.
const aggregationPause = 300 * time.Millisecond

// Logs implements backend.ClusterRun.
func (f *clusterRun) Logs(ctx context.Context, r backend.LogRequest) error {
	if f.active() {
		return f.runningLogs(ctx, r)
	}
	return f.aggregatedLogs(ctx, r)
}

// aggregatedLogs visits what log aggregation gathered.
func (f *clusterRun) aggregatedLogs(ctx context.Context, r backend.LogRequest) error {
	application, user, err := f.applicationAndUser(ctx)
	if err != nil {
		return err
	}
	gathered := containerlog.Aggregated{Files: f.cluster.Files, Conf: f.cluster.Conf, User: user}
	status := rm.LogSucceeded
	if f.report != nil {
		if status, err = f.awaitAggregation(ctx, f.report, gathered, r.Wait); err != nil {
			return err
		}
	}
	unfinished, err := gathered.Walk(ctx, application, r.Visit)
	if err == nil && r.Seen() == 0 && !status.Done() { // no node has begun to write
		err = containerlog.ErrNoLogs
	}
	if errors.Is(err, containerlog.ErrNoLogs) {
		return noLogsError(application, status, r.Wait, err)
	}
	if len(unfinished) > 0 {
		f.session.Log.Warn("log aggregation has not ended: logs are missing", "nodes", unfinished, "waited", r.Wait)
	}
	return err
}

// applicationAndUser is the application to look for and its user.
func (f *clusterRun) applicationAndUser(ctx context.Context) (application, user string, err error) {
	if f.report != nil {
		return f.application(), f.report.User, nil
	}
	result, _, err := f.Result(ctx)
	if err != nil {
		if _, last, _ := f.folder.NewestSubmission(ctx); last != nil && last.Application != "" { // it has died without a result
			return last.Application, f.cluster.User, nil
		}
		return "", "", err
	}
	if _, err := yarnid.ParseApplication(result.ApplicationID); err != nil {
		return "", "", errcode.New(errcode.NotFound, "run "+f.run, fmt.Errorf("find its application: %w", err))
	}
	return result.ApplicationID, f.cluster.User, nil
}

// awaitAggregation waits until no more logs will come, or the time is up, and
// returns how far aggregation is.
func (b *Backend) awaitAggregation(ctx context.Context, report *rm.Report, gathered containerlog.Aggregated, wait time.Duration) (rm.LogStatus, error) {
	if report.Logs == 0 { // before Hadoop 2.8
		if settled, err := gathered.Settle(ctx, report.ID.String(), wait); !settled {
			return rm.LogRunning, err
		}
		return rm.LogSucceeded, nil
	}
	up := time.NewTimer(wait)
	defer up.Stop()
	ticker := time.NewTicker(aggregationPause)
	defer ticker.Stop()
	for !report.Logs.Done() {
		select {
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		case <-up.C:
			return report.Logs, nil
		case <-ticker.C:
		}
		next, err := b.yarn.Report(ctx, report.ID)
		if err != nil {
			return 0, fmt.Errorf("wait for the logs of %v: %w", report.ID, err)
		}
		report = next
	}
	return report.Logs, nil
}

// noLogsError says why there are no logs.
func noLogsError(application string, status rm.LogStatus, wait time.Duration, cause error) error {
	problem := errcode.New(errcode.NotFound, "logs of "+application, cause)
	switch {
	case status == rm.LogDisabled:
		problem.Notes = []string{"log aggregation is disabled on this cluster (yarn.log-aggregation-enable)"}
		problem.Hint = "look on the nodes, in yarn.nodemanager.log-dirs"
	case !status.Done():
		problem.Code = errcode.Unavailable
		problem.Notes = []string{fmt.Sprintf("log aggregation had not ended within %s (--wait)", wait)}
	case errors.Is(cause, fs.ErrPermission):
		problem.Code = errcode.ClusterDenied
	}
	return problem
}
