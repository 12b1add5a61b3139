package kubernetes

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// KillSubmission implements backend.ClusterRun.
func (f *clusterRun) KillSubmission(ctx context.Context, why string) (*job.Result, error) {
	if err := f.refuseElsewhere(ctx); err != nil {
		return nil, err
	}
	if err := f.refuseOnYARN(ctx); err != nil {
		return nil, err
	}
	isComing, err := f.session.KillSubmission(ctx, f.folder, why, f.job == nil, f.standingOf)
	if err != nil || f.isActive() {
		return nil, err
	}
	f.deleteUnreleased(ctx, f.run)
	if !isComing {
		return nil, nil
	}
	return killedBeforeJob(f.run, "", why), nil
}

// refuseOnYARN returns an error if the newest application of a run is one of YARN.
func (f *clusterRun) refuseOnYARN(ctx context.Context) error {
	_, last, err := f.folder.NewestSubmission(ctx)
	if err == nil && last != nil && last.Application != "" && backend.ClusterOf(last.Application) != backend.Kubernetes {
		return backend.ElsewhereError(f.run, last, nil)
	}
	return backend.IgnoreForeign(err)
}

func killedBeforeJob(run, name, why string) *job.Result {
	return backend.KilledEarly(run, name, why+" before Kubernetes had a Job of it")
}

// deleteUnreleased deletes the Jobs of clients that have died while they submitted a run.
func (b *Backend) deleteUnreleased(ctx context.Context, run string) {
	jobs, err := b.jobsOf(ctx, run)
	for _, j := range jobs {
		if !j.isReleased() && err == nil {
			err = b.api.Delete(ctx, api.Jobs, j.Name, api.Deletion{UID: j.UID})
		}
	}
	if err != nil {
		b.session.Log.Warn("a suspended Job of the run may be left", "err", err)
	}
}

// masterKillDeadline is how long a master gets to end its run, unless it commits.
const masterKillDeadline = 30 * time.Second

// Kill implements backend.ClusterRun. It asks the master first, which completes a commit that has begun and restores the
// target. Without a master, or if that does not react, it stops the Job.
func (f *clusterRun) Kill(ctx context.Context, why string) error {
	asking, cancel := context.WithTimeout(ctx, backend.AskTimeout)
	err := f.box().RequestKill(asking, why)
	cancel()
	if err != nil {
		f.session.Log.Warn("the master cannot be asked to end the run, so its pod is deleted", "err", err)
		return f.stopJob(ctx, job.ReasonKilled, obstacle{cause: why})
	}
	var written time.Time
	for deadline := time.Now().Add(masterKillDeadline); time.Now().Before(deadline); {
		if err := f.refresh(ctx); err == nil && !f.isActive() {
			return nil
		}
		if master, err := lookAtMaster(ctx, f.api, f.job); err == nil && !master.isRunning {
			if err := f.refresh(ctx); err == nil && !f.isActive() { // the master has just ended the run
				return nil
			}
			break
		}
		if p, err := f.box().Progress(ctx); err == nil && p.Snapshot.State == string(job.StateCommitting) && !p.Written.Equal(written) {
			written, deadline = p.Written, time.Now().Add(masterKillDeadline)
		}
		if err := retry.Sleep(ctx, jobPause); err != nil {
			return err
		}
	}
	return f.stopJob(ctx, job.ReasonKilled, obstacle{cause: why})
}
