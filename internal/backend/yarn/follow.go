package yarn

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// waitForEnd polls the application and shows progress until the application or ctx ends. It updates
// f.report.
func (b *Backend) waitForEnd(ctx context.Context, f *clusterRun, show func(tracker.Snapshot)) (err error) {
	master := &masterClient{folder: f.folder}
	watch := backend.NewRunProgress(f.run, func(ctx context.Context, status *tracker.Snapshot) error {
		err := master.status(ctx, status)
		b.session.Warn(status.Warnings...)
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
		next, err := b.yarn.Report(ctx, f.report.ID)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return b.stateUnknown(ctx, f, err)
		}
		watch.SetReport(progressOf(next))
		f.report = next
		if f.masterWait == nil {
			continue
		}
		if late := f.masterWait.check(ctx, b.yarn, next.State); late != nil {
			return errors.Join(late, b.killApplication(context.WithoutCancel(ctx), f, late.Error()))
		}
	}
	return nil
}

// stateUnknown returns the error for an application whose state is unknown. If the ResourceManager
// has lost the application but the run has stored a result, that result is used.
func (b *Backend) stateUnknown(ctx context.Context, f *clusterRun, err error) error {
	problem := errcode.New(errcode.StateUnknown, "follow application "+f.report.ID.String(), err)
	if !errors.Is(err, yarnrpc.ErrUnknownApplication) {
		return problem
	}
	if result, rerr := f.folder.Result(ctx); rerr == nil && result.ApplicationID == f.application() {
		f.report.State = rm.StateFinished // the stored result has the real state
		return nil
	}
	problem.Hint = "the ResourceManager has lost the application, but accepted rows are kept: weft resume " + f.run + " continues the run"
	return problem
}

// reportPause is the polling interval for an application.
const reportPause = 300 * time.Millisecond

// masterWait limits the wait for a node that can hold the ApplicationMaster. YARN would wait
// forever. The run waits for a while, because larger nodes may return.
type masterWait struct {
	run      string
	size     record.Resource
	label    string
	patience time.Duration

	looked time.Time // when the nodes were last looked at
	since  time.Time // since when none can hold it; zero if one can
}

// check returns an error when no node could hold the ApplicationMaster for too long.
func (m *masterWait) check(ctx context.Context, yarn *rm.Client, state rm.State) error {
	pause := min(10*time.Second, m.patience/4)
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
	if time.Since(m.since) < m.patience {
		return nil
	}
	late := errcode.New(errcode.BadRequest, "run "+m.run, fmt.Errorf("no ApplicationMaster within %s (timeout.cluster): %w", m.patience, errors.New(problem)))
	late.Hint = "set a smaller yarn.masterMemoryMiB; weft resume " + m.run + " continues when a larger node is available"
	return late
}

// finalResult returns the result of an application, and stores it if the ApplicationMaster could
// not. It first waits until a killed ApplicationMaster exits, which may still store a success.
func (b *Backend) finalResult(ctx context.Context, f *clusterRun) (*job.Result, error) {
	if err := b.cluster.RemoveKeytab(ctx, f.folder.FS, f.folder.Dir, f.report.ID); backend.IgnoreForeign(err) != nil {
		b.session.Log.Warn("the keytab of the run is still in its folder", "err", err, "hint", "weft clean removes it")
	}
	result, stored, err := b.resultOf(ctx, f)
	if err == nil && !stored {
		b.awaitMasterGone(ctx, &masterClient{folder: f.folder})
		result, stored, err = b.resultOf(ctx, f)
	}
	if err != nil {
		return result, err
	}
	defer b.reportEnd(ctx, f, result, stored)
	if stored || result.State == job.StateSucceeded {
		return result, nil
	}
	if err := b.session.StoreEnd(ctx, f.folder, result); err != nil { // YARN gives a killed ApplicationMaster only 250 ms
		return nil, err
	}
	return result, nil
}

// How long and how often to look whether a killed ApplicationMaster has exited.
const (
	goneDeadline = 15 * time.Second
	gonePause    = 100 * time.Millisecond
)

// awaitMasterGone returns when no ApplicationMaster of the run answers any more.
func (b *Backend) awaitMasterGone(ctx context.Context, master *masterClient) {
	defer func() { _ = master.close() }() // only idle connections: never fails
	ctx, cancel := context.WithTimeout(ctx, goneDeadline)
	defer cancel()
	ticker := time.NewTicker(gonePause)
	defer ticker.Stop()
	for {
		var ignored tracker.Snapshot
		if master.status(ctx, &ignored) != nil {
			return
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			b.session.Log.Warn("an ApplicationMaster of the killed run still answers", "after", goneDeadline)
			return
		}
	}
}

// reportEnd reports the end of one of this user's applications.
func (b *Backend) reportEnd(ctx context.Context, f *clusterRun, r *job.Result, isStored bool) {
	if f.report != nil && f.report.User == b.cluster.User {
		b.session.ReportEnd(ctx, f.folder, f.application(), r, f.report.Finished, isStored)
	}
}
