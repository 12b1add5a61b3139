package kubernetes

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// kill ends the Job or the submission of a run, and returns the result.
func (b *Backend) kill(ctx context.Context, f *clusterRun, why string) (_ *job.Result, err error) {
	isComing := false
	if !f.isActive() {
		if err := b.refuseElsewhere(ctx, f); err != nil {
			return nil, err
		}
		if err := b.refuseOnYARN(ctx, f); err != nil {
			return nil, err
		}
		if isComing, err = b.session.KillSubmission(ctx, f.folder, why, f.job == nil, b.asking(f.folder, &f.job)); err != nil {
			return nil, err
		}
	}
	switch {
	case f.isActive():
		if err := b.killJob(ctx, f, why); err != nil {
			return nil, err
		}
		return b.finalResult(ctx, f)
	case isComing:
		result := killedBeforeJob(f.run, "", why)
		if spec, err := f.folder.Spec(ctx); err == nil {
			result.Job = spec.Name
		}
		b.deleteUnreleased(ctx, f.run)
		return result, f.folder.PutResult(ctx, result)
	}
	b.deleteUnreleased(ctx, f.run)
	result, _, err := b.resultOf(ctx, f)
	if err == nil {
		b.session.Log.Info("the run has ended already", "run", f.run, "application", result.ApplicationID)
	}
	return result, err
}

// refuseOnYARN returns an error if the newest application of a run is one of YARN.
func (b *Backend) refuseOnYARN(ctx context.Context, f *clusterRun) error {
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

// killJob ends an active Job. It asks the master first, which completes a commit that has begun and restores the target. Without a
// master, or if that does not react, it stops the Job. f.job has ended then.
func (b *Backend) killJob(ctx context.Context, f *clusterRun, why string) error {
	asking, cancel := context.WithTimeout(ctx, askDeadline)
	err := f.box().RequestKill(asking, why)
	cancel()
	if err != nil {
		b.session.Log.Warn("the master cannot be asked to end the run, so its pod is deleted", "err", err)
		return b.stopJob(ctx, f, job.ReasonKilled, obstacle{cause: why})
	}
	var written time.Time
	for deadline := time.Now().Add(masterKillDeadline); time.Now().Before(deadline); {
		if err := b.refresh(ctx, f); err == nil && !f.isActive() {
			return nil
		}
		if master, err := lookAtMaster(ctx, b.api, f.job); err == nil && !master.isRunning {
			if err := b.refresh(ctx, f); err == nil && !f.isActive() { // the master has just ended the run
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
	return b.stopJob(ctx, f, job.ReasonKilled, obstacle{cause: why})
}
