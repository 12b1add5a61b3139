package kubernetes

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A client submits in four steps. If it dies between them, the next client waits for backend.AnnounceGrace and takes the next
// number.
//
//	announce the name of the Job in the run folder    of concurrent clients one succeeds; the others attach
//	create the Job, suspended                         its Secrets need it as their owner
//	create the Secrets
//	release the Job                                   from now on it is the application of the run

// Launch implements backend.Backend.
func (b *Backend) Launch(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	b.session.NoteKeytabs(l.Run)
	f := &clusterRun{Backend: b, run: l.Run, folder: l.Folder}
	claim := &backend.Announcement{Session: b.session, Launch: l, Cluster: backend.Kubernetes, Namespace: b.api.Namespace,
		Name: func(n int64) string { return jobName(l.Run, folderURI(b.staging, l.Run), n) },
		Ask:  f.standingOf}
	isTaken, err := claim.Make(ctx)
	switch {
	case err != nil:
		return nil, err
	case isTaken:
		return l.Following(b.session, b, f, true), nil
	}
	defer backend.DelayExit(ctx)()
	j, why, err := b.prepareJob(ctx, l, claim.Application)
	// A call that is cancelled may have had its effect, and nobody would know.
	uncancelled := context.WithoutCancel(ctx)
	if err == nil && why == "" {
		err = b.api.Patch(uncancelled, api.Jobs, j.Name, fields{"metadata": fields{"annotations": fields{annotationReleased: "true"}}, "spec": fields{"suspend": false}}, j)
	}
	if err != nil || why != "" {
		if b.discard(uncancelled, claim.Application) {
			claim.Withdraw(ctx)
		}
		if err != nil {
			return nil, explained(err)
		}
		return l.ConfirmKill(ctx, b.session, b, killedBeforeJob(l.Run, l.Spec.Name, why))
	}
	f.job = j
	if why, _ = l.KilledMeanwhile(ctx); why != "" { // if the folder cannot be read, weft kill finds the Job itself
		if err := f.Kill(uncancelled, why); err != nil {
			return nil, err
		}
		claim.Withdraw(ctx)
	}
	return l.Following(b.session, b, f, false), nil
}

// standingOf asks for an announced Job, and keeps it if it was released.
func (f *clusterRun) standingOf(ctx context.Context, name string) (backend.Standing, error) {
	j, err := getJob(ctx, f.api, name)
	if err != nil {
		return backend.Unknown, err
	}
	if j == nil || !j.isReleased() {
		if result, err := f.folder.Result(ctx); err == nil && result.ApplicationID == name {
			return backend.Ended, nil
		}
		if _, err := (mailbox.Box{Folder: f.folder, Submission: name}).Progress(ctx); err == nil {
			return backend.Ended, nil // it has run, and was deleted
		}
		return backend.Unknown, nil
	}
	if f.job = j; j.isActive() {
		return backend.Active, nil
	}
	return backend.Ended, nil
}

// prepareJob creates the suspended Job with its Secrets. why is the cause if the run was killed meanwhile.
func (b *Backend) prepareJob(ctx context.Context, l *backend.Launch, name string) (j *runJob, why string, err error) {
	if why, err = l.KilledMeanwhile(ctx); why != "" || err != nil {
		return nil, why, err
	}
	if err := b.session.ReportResumePoint(ctx, l); err != nil {
		return nil, "", err
	}
	plan, err := b.blueprint(ctx, l.Run, l.Spec, int64(submissionOf(name)))
	if err != nil {
		return nil, "", err
	}
	shared, master, err := secretFiles(ctx, b.session, plan.launch, l.Spec, b.isChecked)
	if err != nil {
		return nil, "", err
	}
	if err := b.retireEarlier(ctx, l.Run, name); err != nil {
		return nil, "", err
	}
	if j, err = b.createJob(ctx, plan); err != nil {
		return nil, "", err
	}
	for _, secret := range []api.Secret{plan.secret("", j.AsOwner(), shared), plan.secret(roleMaster, j.AsOwner(), master)} {
		if err := b.createSecret(ctx, secret); err != nil {
			return nil, "", err
		}
	}
	n, last, err := l.Folder.NewestSubmission(ctx)
	switch {
	case err != nil:
		return nil, "", err
	case last != nil && last.Killed != "" && n > l.Seen:
		return nil, last.Killed, nil
	case last == nil || last.Application != name:
		problem := errcode.New(errcode.Running, "run "+l.Run,
			job.Overlap.Mark(fmt.Errorf("another client has taken it over, because this one took longer than %v", backend.AnnounceGrace)))
		problem.Hint = "repeat this command, which follows the run then"
		return nil, "", problem
	}
	return j, "", context.Cause(ctx)
}

func (b *Backend) blueprint(ctx context.Context, run string, spec *job.Spec, n int64) (*blueprint, error) {
	return newBlueprint(b.session.Site.Kubernetes, spec, run, folderURI(b.staging, run), b.UserName(ctx), n)
}

// retireEarlier removes what earlier submissions of a run have left: Jobs of clients that died, and workers without a master,
// which use up the quota. A Job with this or a later number belongs to a run folder that was removed.
func (b *Backend) retireEarlier(ctx context.Context, run, name string) error {
	jobs, err := b.jobsOf(ctx, run)
	if err != nil {
		return err
	}
	for _, j := range jobs {
		switch {
		case j.isActive():
			problem := errcode.New(errcode.Running, "run "+run, job.Overlap.Mark(fmt.Errorf("its Job %s is active, but the run folder does not name it", j.Name)))
			problem.Hint = "weft kill " + j.Name + " ends it"
			return problem
		case !j.isReleased() || submissionOf(j.Name) >= submissionOf(name):
			if err := b.api.Delete(ctx, api.Jobs, j.Name, api.Deletion{UID: j.UID}); err != nil {
				return err
			}
		case !j.isEndedByMaster():
			b.removeRemains(ctx, j.Name)
		}
	}
	return nil
}

// createJob creates a Job. Only this client uses the name, so a Job that exists comes from a call whose answer was lost.
func (b *Backend) createJob(ctx context.Context, plan *blueprint) (*runJob, error) {
	j := new(runJob)
	err := b.api.Create(ctx, api.Jobs, plan.job, j)
	if errors.Is(err, api.ErrExists) {
		return api.Get[runJob](ctx, b.api, api.Jobs, plan.launch.Job)
	}
	return j, err
}

// createSecret creates a Secret. It replaces one of this name, which may still wait for the garbage collector.
func (b *Backend) createSecret(ctx context.Context, secret api.Secret) error {
	err := b.api.Create(ctx, api.Secrets, secret, nil)
	if errors.Is(err, api.ErrExists) {
		if err = b.api.Delete(ctx, api.Secrets, secret.Name, api.Deletion{}); err == nil {
			err = b.api.Create(ctx, api.Secrets, secret, nil)
		}
	}
	return err
}

// discard deletes the Job of a submission that has failed, and reports whether it is gone. name may be empty.
func (b *Backend) discard(ctx context.Context, name string) bool {
	if name == "" {
		return true
	}
	err := b.api.WithRetryTimeout(0).Delete(ctx, api.Jobs, name, api.Deletion{})
	if err != nil && !lacksPrivilege(err) {
		b.session.Log.Warn("the Job may exist", "job", name, "err", err, "hint", "the same command follows or replaces it")
	}
	return err == nil || lacksPrivilege(err)
}
