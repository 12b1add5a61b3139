package yarn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/yarn/containerlog"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/yarnrpc/record"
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

// Deadlines of the web service of a NodeManager: to connect and begin to answer,
// and for all logs of one container.
const (
	nodeAnswer   = 10 * time.Second
	nodeDeadline = 5 * time.Minute
)

// containerAddress is a container and the web address of its node, if known.
type containerAddress struct {
	id   yarnid.Container
	node string
}

// runningLogs visits the logs of an active run: of running containers, and of the masters of
// earlier app attempts.
func (f *clusterRun) runningLogs(ctx context.Context, r backend.LogRequest) error {
	list, err := f.containers(ctx)
	if err != nil {
		return err
	}
	if only := r.Container; only != "" {
		list = slices.DeleteFunc(list, func(l containerAddress) bool { return l.id.String() != only })
		if len(list) == 0 {
			id, err := yarnid.ParseContainer(only)
			if err != nil {
				return errcode.New(errcode.Usage, "--container "+only, err)
			}
			list = []containerAddress{{id: id}}
		}
	}
	client, err := f.cluster.WebClient(nodeAnswer)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	var last error
	for _, l := range list {
		if err := f.containerLogs(ctx, client, l, r); err != nil {
			f.session.Log.Warn("logs of a container are missing", "err", err)
			last = err
		}
	}
	if last != nil && r.Seen() == 0 {
		return errcode.New(errcode.NotFound, "logs of "+f.application(), last)
	}
	return nil
}

// containers lists what may have logs, in the order of their ids.
func (f *clusterRun) containers(ctx context.Context) ([]containerAddress, error) {
	attempts, err := f.yarn.Attempts(ctx, f.report.ID)
	if err != nil {
		return nil, fmt.Errorf("list app attempts of %s: %w", f.application(), err)
	}
	var list []containerAddress
	for _, attempt := range attempts {
		running, err := f.yarn.Containers(ctx, attempt.ID)
		if err != nil {
			return nil, fmt.Errorf("list containers of %v: %w", attempt.ID, err)
		}
		for _, c := range running {
			list = append(list, containerAddress{id: c.ID, node: c.NodeHTTP})
		}
		known := slices.ContainsFunc(list, func(l containerAddress) bool { return l.id == attempt.Master })
		if !known && attempt.Master != (yarnid.Container{}) {
			list = append(list, containerAddress{id: attempt.Master})
		}
	}
	slices.SortFunc(list, func(a, b containerAddress) int {
		return cmp.Or(cmp.Compare(a.id.Attempt.Number, b.id.Attempt.Number), cmp.Compare(a.id.ID, b.id.ID))
	})
	return list, nil
}

// containerLogs visits the logs of one container. If its node is unknown, it tries all nodes.
func (b *Backend) containerLogs(ctx context.Context, client *http.Client, l containerAddress, r backend.LogRequest) error {
	ctx, cancel := context.WithTimeoutCause(ctx, nodeDeadline, fmt.Errorf("not read within %s", nodeDeadline))
	defer cancel()
	if l.node != "" {
		return containerlog.WalkRunning(ctx, client, l.node, l.id.String(), r.Visit)
	}
	nodes, err := b.yarn.Nodes(ctx, record.NodeRunning)
	if err != nil {
		return fmt.Errorf("list nodes: %w", err)
	}
	last := fmt.Errorf("no node has %v", l.id)
	for _, node := range nodes {
		address := b.cluster.Conf.WebScheme() + "://" + node.HTTP
		if last = containerlog.WalkRunning(ctx, client, address, l.id.String(), r.Visit); last == nil {
			return nil
		}
	}
	return last
}
