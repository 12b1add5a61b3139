package yarn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// execution is a run on the cluster. It implements backend.Execution.
type execution struct {
	session *backend.Session
	staging string
	info    backend.Info
	// id is the application, or the run if its newest application is meant.
	id string
	// report and spec are set if this client has submitted the application or attached to it.
	report *rm.Report
	spec   *job.Spec
}

// following returns the execution that a launch leads to.
func (b *Backend) following(l *backend.Launch, r *rm.Report, attached bool) *execution {
	return &execution{session: b.session, staging: b.staging, id: r.ID.String(), report: r, spec: l.Spec,
		info: backend.Info{Run: l.Run, Application: r.ID.String(), TrackingURL: r.TrackingURL, Attached: attached, Ended: r.State.Ended()}}
}

// Find implements backend.Backend. Either the run folder or YARN is enough. So a run can be verified while the
// ResourceManager is down, and killed while HDFS is.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	e := &execution{session: b.session, staging: b.staging, id: id, info: backend.Info{Run: job.ID(id)}}
	if _, err := yarnid.ParseApplication(id); err != nil && b.hasFolder(ctx, id) {
		return e, nil
	}
	f, err := b.lookup(ctx, id)
	if err != nil {
		return nil, err
	}
	e.info.Run = f.run
	if f.application() == id {
		e.info.Application, e.info.TrackingURL = id, f.report.TrackingURL
	}
	return e, nil
}

// hasFolder reports whether a run is known to have a folder, within askDeadline.
func (b *Backend) hasFolder(ctx context.Context, run string) bool {
	ctx, cancel := context.WithTimeout(ctx, askDeadline)
	defer cancel()
	folder, err := b.folderOf(ctx, run, b.cluster.User)
	if err == nil {
		_, err = folder.FS.Stat(ctx, folder.Dir)
	}
	return err == nil
}

// Info implements backend.Execution.
func (e *execution) Info() backend.Info { return e.info }

// connect calls do with connections of its own.
func (e *execution) connect(patience time.Duration, do func(*Backend) error) error {
	s := e.session.Fork()
	defer s.Close()
	b, err := Open(s, e.staging, patience)
	if err != nil {
		return err
	}
	return errors.Join(do(b), b.Close())
}

// look calls do with the run as it is now.
func (e *execution) look(ctx context.Context, do func(*Backend, *clusterRun) error) error {
	return e.connect(hadoop.Patience, func(b *Backend) error {
		f, err := b.lookup(ctx, e.id)
		if err != nil {
			return err
		}
		return do(b, f)
	})
}

// Status implements backend.Execution.
func (e *execution) Status(ctx context.Context) (status *backend.Status, err error) {
	err = e.look(ctx, func(b *Backend, f *clusterRun) (err error) {
		if !f.active() && e.info.Application == "" {
			if err := refuseContinuedElsewhere(ctx, f); err != nil {
				return err
			}
		}
		status, err = b.status(ctx, f)
		return err
	})
	return status, err
}

// Wait implements backend.Execution. The client of a launch retries calls to the cluster for
// timeout.cluster, as the run does, and completes what a dead ApplicationMaster has left undone.
func (e *execution) Wait(ctx context.Context, o backend.WaitOptions) (result *job.Result, err error) {
	if o.KillOnCancel {
		defer backend.DelayExit(ctx)()
	}
	patience := hadoop.Patience
	if e.spec != nil {
		patience = time.Duration(e.spec.Setting.Timeout.Cluster)
	}
	err = e.connect(patience, func(b *Backend) error {
		f, err := e.toFollow(ctx, b, o.KillOnCancel)
		if err != nil {
			return err
		}
		if f.active() {
			err = b.waitForEnd(ctx, f, o.Progress)
		}
		switch uncancelled := context.WithoutCancel(ctx); {
		case ctx.Err() != nil && o.KillOnCancel && f.active():
			b.session.Step("killing %s; press Ctrl-C again to leave at once", f.report.ID)
			if err = b.killApplication(uncancelled, f, fmt.Sprintf("killed by its client: %v", context.Cause(ctx))); err == nil {
				result, err = b.finalResult(uncancelled, f)
			}
		case err != nil:
		case e.report != nil:
			result, err = b.finalResult(uncancelled, f)
		default:
			var stored bool
			if result, stored, err = b.resultOf(ctx, f); err == nil && b.session.Site.IsMonitored() {
				b.reportEnd(ctx, f, result, stored)
			}
		}
		return err
	})
	return result, err
}

// toFollow returns the run to wait for. If it may have to be killed, the end of ctx does not count.
func (e *execution) toFollow(ctx context.Context, b *Backend, mayKill bool) (*clusterRun, error) {
	if mayKill {
		ctx = context.WithoutCancel(ctx)
	}
	if e.report == nil {
		return b.lookup(ctx, e.id)
	}
	folder, err := b.folderOf(ctx, e.info.Run, b.cluster.User)
	setting := e.spec.Setting
	room := &masterWait{run: e.info.Run, size: record.Resource{MemoryMB: int64(plan.SizeOf(setting, setting.Channel).MasterMiB)},
		label: setting.YARN.NodeLabel, patience: cmp.Or(time.Duration(setting.Timeout.Cluster), hadoop.RunPatience)}
	return &clusterRun{run: e.info.Run, report: e.report, folder: folder, masterWait: room}, err
}

// Kill implements backend.Execution.
func (e *execution) Kill(ctx context.Context, reason string) (result *job.Result, err error) {
	err = e.look(ctx, func(b *Backend, f *clusterRun) (err error) {
		result, err = b.kill(ctx, f, backend.KillCause(b.cluster.User, reason))
		return err
	})
	return result, err
}

// Logs implements backend.Execution.
func (e *execution) Logs(ctx context.Context, r backend.LogRequest) error {
	return e.look(ctx, func(b *Backend, f *clusterRun) error {
		b.maskRunSecrets(ctx, f)
		if f.active() {
			return b.runningLogs(ctx, f, r)
		}
		return b.aggregatedLogs(ctx, f, r)
	})
}
