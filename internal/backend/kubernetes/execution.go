package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
)

// execution is a run on Kubernetes. It implements backend.Execution.
type execution struct {
	session *backend.Session
	staging string
	info    backend.Info
	// id is the Job, or the run if its newest Job is meant.
	id string
	// job and spec are set if this client has submitted the Job or attached to it.
	job  *runJob
	spec *job.Spec
}

// following returns the execution that a launch leads to.
func (b *Backend) following(l *backend.Launch, j *runJob, attached bool) *execution {
	return &execution{session: b.session, staging: b.staging, id: j.Name, job: j, spec: l.Spec,
		info: backend.Info{Run: l.Run, Application: j.Name, Attached: attached, Ended: !j.isActive()}}
}

// askDeadline bounds one question to the run folder whose answer is not needed.
const askDeadline = 5 * time.Second

// Find implements backend.Backend. Either the run folder or the Job is enough. So a run can be verified while the API server is
// down, and killed while the store is.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	e := &execution{session: b.session, staging: b.staging, id: id, info: backend.Info{Run: job.ID(id)}}
	if !jobNameExpr().MatchString(id) && b.hasFolder(ctx, id) {
		return e, nil
	}
	f, err := b.lookup(ctx, id)
	if err != nil {
		return nil, err
	}
	if e.info.Run = f.run; f.job != nil && f.job.Name == id {
		e.info.Application = id
	}
	return e, nil
}

// hasFolder reports whether a run is known to have a folder, within askDeadline.
func (b *Backend) hasFolder(ctx context.Context, run string) bool {
	ctx, cancel := context.WithTimeout(ctx, askDeadline)
	defer cancel()
	root, err := b.Root(ctx)
	if err == nil {
		_, err = root.FS.Stat(ctx, root.Run(run).Dir)
	}
	return err == nil
}

// Info implements backend.Execution.
func (e *execution) Info() backend.Info { return e.info }

// connect calls do with connections of its own.
func (e *execution) connect(patience time.Duration, do func(*Backend) error) error {
	s := e.session.Fork()
	defer s.Close()
	b, err := openBackend(s, e.staging, patience)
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

// sourceAPIServer is the Source of a status without the master's progress.
const sourceAPIServer = "apiserver"

// Status implements backend.Execution.
func (e *execution) Status(ctx context.Context) (status *backend.Status, err error) {
	err = e.look(ctx, func(b *Backend, f *clusterRun) error {
		if f.isActive() {
			status = b.statusOfActive(ctx, f)
			return nil
		}
		result, _, err := b.resultOf(ctx, f)
		if err == nil {
			status = backend.StatusOf(result)
		}
		return err
	})
	return status, err
}

func (b *Backend) statusOfActive(ctx context.Context, f *clusterRun) *backend.Status {
	j := f.job
	status := &backend.Status{Snapshot: backend.NoProgress(f.run, j.Annotations[annotationName], j.state()), ApplicationID: j.Name,
		Queue: b.api.Namespace, User: j.Annotations[annotationUser], Source: sourceAPIServer}
	status.Attempt = int64(j.Status.Failed + j.Status.Active)
	master, err := lookAtMaster(ctx, b.api, j)
	if err != nil {
		b.session.Log.Warn("the pod of the master is not known", "err", err)
	} else if !master.isRunning {
		status.State, status.Waiting, status.Diagnostics = string(job.StateAccepted), master.waiting(), master.waiting()
		return status
	}
	ctx, cancel := context.WithTimeout(ctx, askDeadline)
	defer cancel()
	switch progress, err := f.box().Progress(ctx); {
	case err == nil && progress.Snapshot.Attempt > 0 && (master.pod == "" || progress.Process == master.pod):
		status.Snapshot, status.Source = progress.Snapshot, backend.SourceMaster
		if progress.StatusPort != 0 {
			status.PageCommand = b.kubectl(fmt.Sprintf("port-forward %s 8080:%d", progress.Process, progress.StatusPort))
		}
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		b.session.Log.Warn("the progress of the master cannot be read; the status is that of Kubernetes", "err", err)
	}
	return status
}

// Wait implements backend.Execution. It waits for the API server and the run folder for timeout.cluster, as the run does. The client
// of a launch also completes what a dead master has left undone.
func (e *execution) Wait(ctx context.Context, o backend.WaitOptions) (result *job.Result, err error) {
	if o.KillOnCancel {
		defer backend.DelayExit(ctx)()
	}
	setting, uncancelled := e.session.Site.Setting(), context.WithoutCancel(ctx)
	if e.spec != nil {
		setting = e.spec.Setting
	}
	err = e.connect(hadoop.Patience, func(b *Backend) error {
		w := &waiter{Backend: b, limit: time.Duration(setting.Timeout.Cluster), mayStop: e.job != nil}
		lookCtx := ctx
		if o.KillOnCancel { // the run must be known to be killed
			lookCtx = uncancelled
		}
		f, err := e.toFollow(lookCtx, b)
		if err != nil {
			return err
		}
		if f.isActive() {
			err = w.waitForEnd(ctx, f, o.Progress)
		}
		switch {
		case ctx.Err() != nil && o.KillOnCancel && f.isActive():
			b.session.Step("killing %s; press Ctrl-C again to leave at once", f.job.Name)
			if err = b.killJob(uncancelled, f, fmt.Sprintf("killed by its client: %v", context.Cause(ctx))); err == nil {
				result, err = b.finalResult(uncancelled, f)
			}
			return err
		case err != nil:
			return err
		}
		return w.insist(ctx, f, func() (err error) {
			if e.job != nil {
				result, err = b.finalResult(uncancelled, f)
				return err
			}
			var isStored bool
			if result, isStored, err = b.resultOf(ctx, f); err == nil && f.job != nil && b.session.Site.IsMonitored() {
				b.session.ReportEnd(ctx, f.folder, f.job.Name, result, f.job.ended(), isStored)
			}
			return err
		})
	})
	return result, err
}

func (e *execution) toFollow(ctx context.Context, b *Backend) (*clusterRun, error) {
	if e.job == nil {
		return b.lookup(ctx, e.id)
	}
	own := *e.job
	return b.runOf(ctx, &own)
}

// Kill implements backend.Execution.
func (e *execution) Kill(ctx context.Context, reason string) (result *job.Result, err error) {
	err = e.look(ctx, func(b *Backend, f *clusterRun) (err error) {
		result, err = b.kill(ctx, f, backend.KillCause(b.userName(ctx), reason))
		return err
	})
	return result, err
}

// Logs implements backend.Execution.
func (e *execution) Logs(ctx context.Context, r backend.LogRequest) error {
	return e.look(ctx, func(b *Backend, f *clusterRun) error { return b.logs(ctx, f, r) })
}
