package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The annotations of a Job that only clients write. Labels cannot hold these texts.
const (
	annotationRun    = "weft/run-id"
	annotationName   = "weft/job"
	annotationFolder = "weft/run-folder"
	annotationUser   = "weft/user"
	// annotationReleased says that the Job has its Secrets. Until then it is no application.
	annotationReleased = "weft/released"
	// annotationReason and annotationHint complete the result of a Job with annotationStopped.
	annotationReason = "weft/reason"
	annotationHint   = "weft/hint"
)

// runJob is the Job of a submission.
type runJob struct{ api.Job }

func (j *runJob) run() string { return j.Annotations[annotationRun] }

func (j *runJob) isReleased() bool { return j.Annotations[annotationReleased] != "" }

// failure returns why Kubernetes has given the Job up; nil if it has not. FailureTarget precedes Failed, which waits for pods
// on lost nodes.
func (j *runJob) failure() *api.Condition {
	return cmp.Or(j.Status.Conditions.Find("Failed", "True"), j.Status.Conditions.Find("FailureTarget", "True"))
}

// isEndedByMaster reports whether a master has ended the run.
func (j *runJob) isEndedByMaster() bool { return j.Annotations[annotationEnded] != "" }

func (j *runJob) isActive() bool {
	return j.isReleased() && !j.isEndedByMaster() && j.Annotations[annotationStopped] == "" && j.Deleted.IsZero() &&
		j.failure() == nil && j.Status.Conditions.Find("Complete", "True") == nil
}

// state is the state of the run as far as the Job tells.
func (j *runJob) state() job.State {
	switch code := j.Annotations[annotationEnded]; {
	case j.isActive() && j.Status.Ready > 0:
		return job.StateRunning
	case j.isActive():
		return job.StateAccepted
	case code == strconv.Itoa(job.ExitOK):
		return job.StateSucceeded
	case code == strconv.Itoa(job.ExitKilled), code == "" && (j.Annotations[annotationReason] == string(job.ReasonKilled) || !j.Deleted.IsZero()):
		return job.StateKilled
	}
	return job.StateFailed
}

// ended returns when the Job has ended; now if it does not say that.
func (j *runJob) ended() time.Time {
	if failure := j.failure(); failure != nil {
		return failure.Since
	}
	if !j.Status.CompletionTime.IsZero() {
		return j.Status.CompletionTime
	}
	return time.Now()
}

// getJob returns a Job; nil if it does not exist.
func getJob(ctx context.Context, client *api.Client, name string) (*runJob, error) {
	j, err := api.Get[runJob](ctx, client, api.Jobs, name)
	if errors.Is(err, api.ErrNotFound) {
		return nil, nil
	}
	return j, explained(err)
}

// jobsOf returns the Jobs of a run in this staging folder.
func (b *Backend) jobsOf(ctx context.Context, run string) ([]runJob, error) {
	jobs, err := api.List[runJob](ctx, b.api, api.Jobs, api.Selector{Labels: labelRun + "=" + runLabel(run, folderURI(b.staging, run))})
	return jobs, explained(err)
}

// podsOf returns the pods of one role of a Job.
func podsOf(ctx context.Context, client *api.Client, name, role string) ([]api.Pod, error) {
	pods, err := api.List[api.Pod](ctx, client, api.Pods, api.Selector{Labels: selector(name, role)})
	return pods, explained(err)
}

// stopJob ends a Job without its master. Its deadline passes, so Kubernetes deletes the master's pod and starts no other. The
// Job stays, and tells other clients why.
func (f *clusterRun) stopJob(ctx context.Context, reason plugins.Reason, why obstacle) error {
	stopped := new(runJob)
	err := f.api.Patch(ctx, api.Jobs, f.job.Name, fields{
		"metadata": fields{"annotations": fields{annotationStopped: f.session.Mask.Text(why.cause), annotationReason: reason, annotationHint: why.hint}},
		"spec":     fields{"activeDeadlineSeconds": 1, "suspend": false}}, stopped)
	switch {
	case errors.Is(err, api.ErrNotFound):
		f.job.Deleted = time.Now()
	case err != nil:
		return explained(err)
	default:
		f.job = stopped
	}
	return nil
}

// removeRemains deletes what the master deletes at the end of a run: the workers, and all Secrets with credentials. A failure
// is only a warning, because workers end by themselves and the Job owns it all.
func (b *Backend) removeRemains(ctx context.Context, name string) {
	workers, err := podsOf(ctx, b.api, name, roleWorker)
	if err == nil {
		err = b.api.Delete(ctx, api.Secrets, masterSecretName(name), api.Deletion{})
	}
	for i := 0; i < len(workers) && err == nil; i++ {
		err = errors.Join(b.api.Delete(ctx, api.Pods, workers[i].Name, api.Deletion{}), b.api.Delete(ctx, api.Secrets, workers[i].Name, api.Deletion{}))
	}
	if err != nil {
		b.session.Log.Warn("workers and Secrets of the run stay as long as its Job", "err", err, "hint", b.kubectl("delete job "+name))
	}
}

// kubectl returns a command for this namespace, for hints.
func (b *Backend) kubectl(words string) string {
	if context := b.session.Site.Kubernetes.Context; context != "" {
		return "kubectl --context " + job.ShellWord(context) + " -n " + b.api.Namespace + " " + words
	}
	return "kubectl -n " + b.api.Namespace + " " + words
}
