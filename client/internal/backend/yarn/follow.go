package yarn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Rejoin implements backend.ClusterBackend.
func (b *Backend) Rejoin(ctx context.Context, launched backend.ClusterRun, spec *job.Spec) (backend.ClusterRun, error) {
	old, setting := launched.(*clusterRun), spec.Setting
	folder, err := b.folderOf(ctx, old.run, b.cluster.User)
	room := &masterWait{run: old.run, size: record.Resource{MemoryMB: int64(plan.SizeOf(setting, setting.Channel).MasterMiB)},
		label: setting.YARN.NodeLabel, timeout: cmp.Or(time.Duration(setting.Timeout.Cluster), hadoop.RunRetryTimeout)}
	return &clusterRun{Backend: b, run: old.run, report: old.report, folder: folder, masterWait: room}, err
}

// Retry implements backend.ClusterRun. The client of HDFS repeats its calls itself.
func (f *clusterRun) Retry(_ context.Context, step func() error) error { return step() }

// Follow implements backend.ClusterRun.
func (f *clusterRun) Follow(ctx context.Context, show func(tracker.Snapshot)) (err error) {
	master := &masterClient{folder: f.folder}
	watch := backend.NewRunProgress(f.run, func(ctx context.Context, status *tracker.Snapshot) error {
		err := master.status(ctx, status)
		f.session.Warn(status.Warnings...)
		return err
	})
	watch.SetReport(progressOf(f.report))
	stop := watch.Start(ctx)
	defer func() {
		show(watch.Snapshot())
		stop()
		err = errors.Join(err, master.close())
	}()
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for first := watch.First(); !f.report.State.Ended(); {
		show(watch.Snapshot())
		select {
		case <-first:
			first = nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C:
		}
		next, err := f.yarn.Report(ctx, f.report.ID)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return f.stateUnknown(ctx, err)
		}
		watch.SetReport(progressOf(next))
		f.report = next
		if f.masterWait == nil {
			continue
		}
		if late := f.masterWait.check(ctx, f.yarn, next.State); late != nil {
			return errors.Join(late, f.Kill(context.WithoutCancel(ctx), late.Error()))
		}
	}
	return nil
}

// stateUnknown returns the error for an application whose state is unknown. If the ResourceManager
// has lost the application but the run has stored a result, that result is used.
func (f *clusterRun) stateUnknown(ctx context.Context, err error) error {
	problem := errcode.New(errcode.StateUnknown, "follow application "+f.report.ID.String(), err)
	if !errors.Is(err, yarnrpc.ErrUnknownApplication) {
		return problem
	}
	if result, rerr := f.folder.Result(ctx); rerr == nil && result.ApplicationID == f.application() {
		f.report.State = rm.StateFinished // the stored result has the real state
		return nil
	}
	problem.Hint, problem.Advice = remedy.Hint("the ResourceManager has lost the application, but accepted rows are kept: %s continues the run", remedy.Resume.Of(f.run)).Fields()
	return problem
}

// reportPause is the polling interval for an application.
const reportPause = 300 * time.Millisecond

// masterWait limits the wait for a node that can hold the ApplicationMaster. YARN would wait
// forever. The run waits for a while, because larger nodes may return.
type masterWait struct {
	run     string
	size    record.Resource
	label   string
	timeout time.Duration

	looked time.Time // when the nodes were last looked at
	since  time.Time // since when none can hold it; zero if one can
}

// check returns an error when no node could hold the ApplicationMaster for too long.
func (m *masterWait) check(ctx context.Context, yarn *rm.Client, state rm.State) error {
	pause := min(10*time.Second, m.timeout/4)
	switch {
	case state != rm.StateAccepted:
		m.since = time.Time{}
		return nil
	case time.Since(m.looked) < pause:
		return nil
	}
	m.looked = time.Now()
	nodes, err := yarn.Nodes(ctx, record.NodeRunning, record.NodeDecommissioning)
	if err != nil {
		return nil // whether YARN answers is watched elsewhere
	}
	problem := submit.WhyNoNodeFits(nodes, m.label, m.size, yarnid.Node{}, record.Resource{})
	if problem == "" {
		m.since = time.Time{}
		return nil
	}
	if m.since.IsZero() {
		m.since = m.looked
	}
	if time.Since(m.since) < m.timeout {
		return nil
	}
	late := errcode.New(errcode.BadRequest, "run "+m.run, fmt.Errorf("no ApplicationMaster within %s (timeout.cluster): %w", m.timeout, errors.New(problem)))
	late.Hint, late.Advice = remedy.Hint("set a smaller yarn.masterMemoryMiB; %s continues when a larger node is available", remedy.Resume.Of(m.run)).Fields()
	return late
}

// FinalResult implements backend.ClusterRun.
func (f *clusterRun) FinalResult(ctx context.Context) (*job.Result, bool, error) {
	if err := f.cluster.RemoveKeytab(ctx, f.folder.FS, f.folder.Dir, f.report.ID); backend.IgnoreForeign(err) != nil {
		f.session.Log.Warn("the keytab of the run is still in its folder", "err", err, "hint", "weft clean removes it")
	}
	if result, stored, err := f.Result(ctx); stored || err != nil {
		return result, stored, err
	}
	f.awaitMasterGone(ctx)
	return f.Result(ctx)
}

// gonePause is the polling interval for the exit of a killed ApplicationMaster.
const gonePause = 100 * time.Millisecond

// awaitMasterGone returns when no ApplicationMaster of the run answers any more.
func (f *clusterRun) awaitMasterGone(ctx context.Context) {
	master := &masterClient{folder: f.folder}
	defer func() { _ = master.close() }() // only idle connections: never fails
	ctx, cancel := context.WithTimeout(ctx, backend.MasterExitTimeout)
	defer cancel()
	for master.status(ctx, new(tracker.Snapshot)) == nil {
		if retry.Sleep(ctx, gonePause) != nil {
			f.session.Log.Warn("an ApplicationMaster of the killed run still answers", "after", backend.MasterExitTimeout)
			return
		}
	}
}
