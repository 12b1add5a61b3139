package backend

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// clusterExecution is the Execution of a run on YARN or Kubernetes.
type clusterExecution struct {
	session *Session
	origin  ClusterBackend // may be closed
	info    Info
	// id is the application, or the run if its newest application is meant.
	id string
	// launched and spec are set if this client has submitted the application or attached to it.
	launched ClusterRun
	spec     *job.Spec
}

// Following returns the execution that a launch leads to.
func (l *Launch) Following(s *Session, b ClusterBackend, run ClusterRun, attached bool) Execution {
	d := run.Describe()
	info := Info{Run: l.Run, Application: d.Application, TrackingURL: d.TrackingURL, Attached: attached, Ended: !d.IsActive}
	return &clusterExecution{session: s, origin: b, info: info, id: d.Application, launched: run, spec: l.Spec}
}

// ConfirmKill stores the result of a launch that was killed before it had an application, and returns its execution.
func (l *Launch) ConfirmKill(ctx context.Context, s *Session, b ClusterBackend, result *job.Result) (Execution, error) {
	e := &clusterExecution{session: s, origin: b, id: l.Run, info: Info{Run: l.Run, Ended: true, Result: result}}
	return e, l.Folder.PutResult(context.WithoutCancel(ctx), result)
}

// FindOnCluster is Backend.Find. Either the run folder or the application is enough. So a run can be verified while the
// cluster is down, and killed while the staging folder is.
func FindOnCluster(ctx context.Context, s *Session, b ClusterBackend, id string, mayBeApplication bool) (Execution, error) {
	e := &clusterExecution{session: s, origin: b, id: id, info: Info{Run: job.ID(id)}}
	if !mayBeApplication && hasFolder(ctx, b, id) {
		return e, nil
	}
	run, err := b.Lookup(ctx, id)
	if err != nil {
		return nil, err
	}
	d := run.Describe()
	e.info.Run = d.Run
	if d.Application == id {
		e.info.Application, e.info.TrackingURL = id, d.TrackingURL
	}
	return e, nil
}

// hasFolder reports whether a run is known to have a folder, within AskTimeout.
func hasFolder(ctx context.Context, b Backend, run string) bool {
	ctx, cancel := context.WithTimeout(ctx, AskTimeout)
	defer cancel()
	root, err := b.Root(ctx)
	if err == nil {
		_, err = root.FS.Stat(ctx, root.Run(run).Dir)
	}
	return err == nil
}

// Info implements Execution.
func (e *clusterExecution) Info() Info { return e.info }

// connectedRun is a run with the connections of one call.
type connectedRun struct {
	ClusterRun
	session *Session
	backend ClusterBackend
}

// connect calls fn with the run as it is now. With the spec of the launch, it is the run as it was launched.
func (e *clusterExecution) connect(ctx context.Context, spec *job.Spec, fn func(connectedRun) error) error {
	s := e.session.Fork()
	defer s.Close()
	b, err := e.origin.Reopen(s, spec)
	if err != nil {
		return err
	}
	var run ClusterRun
	if spec != nil {
		run, err = b.Rejoin(ctx, e.launched, spec)
	} else {
		run, err = b.Lookup(ctx, e.id)
	}
	if err == nil {
		err = fn(connectedRun{run, s, b})
	}
	return errors.Join(err, b.Close())
}

// Status implements Execution.
func (e *clusterExecution) Status(ctx context.Context) (status *Status, err error) {
	err = e.connect(ctx, nil, func(run connectedRun) (err error) {
		status, err = run.Status(ctx)
		return err
	})
	return status, err
}

// Logs implements Execution. It masks the secrets of the run, if the user may read its folder. The processes of the run
// have already masked them in their own log lines.
func (e *clusterExecution) Logs(ctx context.Context, r LogRequest) error {
	return e.connect(ctx, nil, func(run connectedRun) error {
		d := run.Describe()
		if _, err := run.session.StoredSpec(ctx, d.Folder, d.Run); err != nil {
			run.session.Log.Debug("the secrets of the run are not known here", "err", err)
		}
		return run.Logs(ctx, r)
	})
}

// Wait implements Execution. The client of a launch waits for the cluster for timeout.cluster, as the run does. It also
// completes what a dead master has left undone.
func (e *clusterExecution) Wait(ctx context.Context, o WaitOptions) (result *job.Result, err error) {
	lookupCtx, uncancelled := ctx, context.WithoutCancel(ctx)
	if o.KillOnCancel {
		defer DelayExit(ctx)()
		lookupCtx = uncancelled // only a run that was found can be killed
	}
	err = e.connect(lookupCtx, e.spec, func(run connectedRun) (err error) {
		if run.Describe().IsActive {
			err = run.Follow(ctx, o.Progress)
		}
		if d := run.Describe(); d.IsActive && ctx.Err() != nil && o.KillOnCancel {
			run.session.Step("killing %s; press Ctrl-C again to leave at once", d.Application)
			result, err = run.stop(uncancelled, fmt.Sprintf("killed by its client: %v", context.Cause(ctx)))
			return err
		}
		if err != nil {
			return err
		}
		return run.Retry(ctx, func() (err error) {
			if e.launched != nil {
				result, err = run.complete(uncancelled)
				return err
			}
			var isStored bool
			if result, isStored, err = run.Result(ctx); err == nil && run.session.Site.IsMonitored() {
				run.session.reportEnd(ctx, run.Describe(), result, isStored)
			}
			return err
		})
	})
	return result, err
}

// Kill implements Execution.
func (e *clusterExecution) Kill(ctx context.Context, reason string) (result *job.Result, err error) {
	err = e.connect(ctx, nil, func(run connectedRun) (err error) {
		result, err = run.stop(ctx, KillCause(run.backend.UserName(ctx), reason))
		return err
	})
	return result, err
}

// stop kills the application or the submission of a run, and returns the result.
func (run connectedRun) stop(ctx context.Context, why string) (_ *job.Result, err error) {
	var killed *job.Result
	if d := run.Describe(); !d.IsActive && !d.IsForeign { // another user's client could not read the request
		if killed, err = run.KillSubmission(ctx, why); err != nil {
			return nil, err
		}
	}
	d := run.Describe()
	switch {
	case d.IsActive:
		if err := run.Kill(ctx, why); err != nil {
			return nil, err
		}
		return run.complete(ctx)
	case killed != nil:
		if spec, err := d.Folder.Spec(ctx); err == nil {
			killed.Job = spec.Name
		}
		return killed, d.Folder.PutResult(ctx, killed)
	}
	result, _, err := run.Result(ctx)
	if err == nil {
		run.session.Log.Info("the run has ended already", "run", d.Run, "application", result.ApplicationID)
	}
	return result, err
}

// complete returns the result of an application that has ended. If its master could not, it stores the result and undoes
// the target's settings for the load. YARN, for example, gives a killed master only 250 ms. Without a folder, or without
// access to it, the cluster alone keeps the result.
func (run connectedRun) complete(ctx context.Context) (*job.Result, error) {
	result, isStored, err := run.FinalResult(ctx)
	if err != nil {
		return nil, err
	}
	s, d := run.session, run.Describe()
	defer s.reportEnd(ctx, d, result, isStored)
	if isStored || result.State == job.StateSucceeded {
		return result, nil
	}
	if isContinued, err := d.isContinued(ctx); isContinued || err != nil {
		return result, IgnoreForeign(err) // the folder and the target may be in use
	}
	failed, err := s.RestoreTargets(ctx, d.Folder, d.Run)
	if err != nil { // such as the run of another user; most targets have nothing to restore
		s.Log.Debug("the target of the run is not known", "run", d.Run, "err", err)
	}
	if failed != nil {
		result.Cause += "; the target may keep its settings for the load until the run is resumed: " + failed.Error()
	}
	return result, IgnoreForeign(d.Folder.PutResult(ctx, result))
}

// isContinued reports whether the run folder names a later application.
func (d Description) isContinued(ctx context.Context) (bool, error) {
	_, last, err := d.Folder.NewestSubmission(ctx)
	return last != nil && last.Application != "" && last.Application != d.Application, err
}
