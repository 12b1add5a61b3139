package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// jobPause is the polling interval for a Job, and podPause that for the pod of a master that does not run.
const (
	jobPause = 400 * time.Millisecond
	podPause = 2 * time.Second
)

// waiter waits for the end of one Job.
type waiter struct {
	*clusterRun

	failing time.Time // since when the API server does not answer; zero if it does
	looked  time.Time // when the master's pod was last looked at
	pending time.Time // since when no master runs; zero if one does
	waiting string    // why no master runs
	// isUnready says that the master runs, although its pod is not ready. A sidecar or a gate of a template can cause that.
	isUnready bool
}

// clusterTimeout is how long the API server or the run folder may be away.
func (f *clusterRun) clusterTimeout() time.Duration {
	if f.spec != nil {
		return time.Duration(f.spec.Setting.Timeout.Cluster)
	}
	return time.Duration(f.session.Site.Setting().Timeout.Cluster)
}

// Follow implements backend.ClusterRun.
func (f *clusterRun) Follow(ctx context.Context, show func(tracker.Snapshot)) error {
	w := &waiter{clusterRun: f}
	watch := backend.NewRunProgress(f.run, w.progressReader(f.box()))
	stop := watch.Start(ctx)
	defer func() {
		stop()
		show(watch.Snapshot())
	}()
	for f.isActive() {
		report := backend.ClusterReport{State: f.job.state(), Waiting: w.waiting}
		if w.isUnready {
			report.State = job.StateRunning
		}
		watch.SetReport(report)
		show(watch.Snapshot())
		if err := retry.Sleep(ctx, jobPause); err != nil {
			return err
		}
		err := w.refresh(ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			if err = w.endure(ctx, err); err != nil {
				return err
			}
			continue
		}
		w.failing = time.Time{}
		if err := w.watchStart(ctx); err != nil {
			return err
		}
	}
	return nil
}

// progressReader returns a function that reads the master's progress. It fails while the master writes none.
func (b *Backend) progressReader(box mailbox.Box) func(context.Context, *tracker.Snapshot) error {
	var written time.Time
	return func(ctx context.Context, s *tracker.Snapshot) error {
		ctx, cancel := context.WithTimeout(ctx, backend.AskTimeout)
		defer cancel()
		progress, err := box.Progress(ctx)
		if err != nil {
			return err
		}
		if progress.Written.Equal(written) {
			return errors.New("the progress is not new")
		}
		written, *s = progress.Written, progress.Snapshot
		b.session.Warn(s.Warnings...)
		return nil
	}
}

// refresh reads the Job again, with one try.
func (f *clusterRun) refresh(ctx context.Context) error {
	next, err := getJob(ctx, f.api.WithRetryTimeout(0), f.job.Name)
	switch {
	case err != nil:
		return err
	case next == nil || next.UID != f.job.UID:
		f.job.Deleted = time.Now()
	default:
		f.job = next
	}
	return nil
}

// endure takes a failure of the API server, of any kind: one that is starting refuses calls that it allows later. The run may
// end meanwhile, which its result shows.
func (w *waiter) endure(ctx context.Context, failure error) error {
	if w.failing.IsZero() {
		w.failing = time.Now()
		w.session.Log.Warn("waiting for the API server", "limit", w.clusterTimeout(), "err", failure)
	}
	w.pending = time.Time{}
	if time.Since(w.failing) <= w.clusterTimeout() {
		return nil
	}
	if result, err := w.folder.Result(ctx); err == nil && result.ApplicationID == w.job.Name {
		w.job.Annotations = map[string]string{annotationEnded: fmt.Sprint(result.ExitCode)}
		return nil
	}
	return w.stateUnknown(failure)
}

func (f *clusterRun) stateUnknown(err error) error {
	problem := errcode.New(errcode.StateUnknown, "follow run "+f.run, fmt.Errorf("no answer within %s (timeout.cluster): %w", f.clusterTimeout(), err))
	problem.Hint = "the run may still be active: weft status " + f.run + " shows it when the cluster answers again"
	return problem
}

// watchStart finds out why no master runs. The deadline of the Job ends the wait for the first master. The client of a
// launch ends that for a later one, after kubernetes.startTimeout.
func (w *waiter) watchStart(ctx context.Context) error {
	if w.job.state() != job.StateAccepted {
		if w.isActive() {
			w.pending, w.waiting, w.isUnready, w.obstacle = time.Time{}, "", false, obstacle{}
		}
		return nil
	}
	if w.pending.IsZero() {
		w.pending = time.Now()
	}
	if time.Since(w.looked) < podPause {
		return nil
	}
	w.looked = time.Now()
	master, err := lookAtMaster(ctx, w.api.WithRetryTimeout(0), w.job)
	w.isUnready = master.isRunning
	if isPaused := w.job.Spec.Suspend || master.pod == "" && master.cause == ""; err != nil || master.isRunning || isPaused {
		w.pending = time.Time{} // whether the API server answers is watched elsewhere
	}
	if w.waiting = master.waiting(); master.cause != "" && master.cause != w.obstacle.cause {
		w.obstacle = master.obstacle
		w.session.Step("the master cannot start yet: %s", master.cause)
	}
	if master.stuck != nil {
		if w.deleteStuck(ctx, master.stuck); !w.isActive() {
			return nil
		}
	}
	limit := time.Duration(w.session.Site.Kubernetes.StartTimeout)
	if w.spec == nil || w.pending.IsZero() || time.Since(w.pending) <= limit {
		return nil
	}
	return w.stopJob(ctx, job.ReasonNoRoom, notStarted(limit, w.obstacle))
}

// Retry implements backend.ClusterRun.
func (f *clusterRun) Retry(ctx context.Context, step func() error) error {
	for start := time.Now(); ; {
		err := step()
		if err == nil || errcode.ExitCode(err) != errcode.ExitTemporary {
			return err
		}
		if time.Since(start) > f.clusterTimeout() {
			return f.stateUnknown(err)
		}
		f.session.Log.Warn("waiting for the run folder", "limit", f.clusterTimeout(), "err", err)
		if err := retry.Sleep(ctx, podPause); err != nil {
			return err
		}
	}
}
