package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Result implements backend.ClusterRun.
func (f *clusterRun) Result(ctx context.Context) (result *job.Result, isStored bool, err error) {
	result, err = f.folder.Result(ctx)
	if f.job != nil && errors.Is(err, fs.ErrPermission) {
		return f.resultOfJob(ctx), false, nil
	}
	if backend.IgnoreMissing(err) != nil {
		return nil, false, err
	}
	isOfJob := err == nil && f.job != nil && result.ApplicationID == f.job.Name
	if err == nil && result.State == job.StateSucceeded || isOfJob && f.isChosen {
		return result, true, nil
	}
	_, last, err := f.folder.NewestSubmission(ctx)
	if err != nil {
		return nil, false, err
	}
	isNewest := func(application string) bool {
		return last == nil || last.Application == "" || last.Application == application
	}
	switch {
	case isOfJob && isNewest(f.job.Name):
		return result, true, nil
	case f.job != nil && (f.isChosen || isNewest(f.job.Name)):
		return f.resultOfJob(ctx), false, nil
	case result != nil && isNewest(result.ApplicationID):
		return result, true, nil
	case last != nil && last.Application != "" && last.Namespace != f.api.Namespace:
		return nil, false, backend.ElsewhereError(f.run, last, nil)
	}
	return nil, false, backend.NoResultError(ctx, f.folder, f.run, backend.Kubernetes, "namespace "+f.api.Namespace+" does not have its Job")
}

// resultOfJob makes the result of a Job that has ended, when no master has stored one.
func (f *clusterRun) resultOfJob(ctx context.Context) *job.Result {
	j, why := f.job, obstacle{}
	r := &job.Result{RunID: f.run, Job: j.Annotations[annotationName], State: j.state(), ApplicationID: j.Name, Reason: job.ReasonMaster,
		DurationMillis: max(j.ended().Sub(j.Created).Milliseconds(), 0), Outputs: []string{}, Verify: "off"}
	backend.AddJournalCounts(ctx, f.folder, r)
	switch failure := j.failure(); {
	case r.State == job.StateSucceeded:
		r.Reason = ""
	case j.isEndedByMaster():
		why = lastMasterEnd(ctx, f.api, j, "its master has stored no result")
	case j.Annotations[annotationStopped] != "":
		r.Reason, why = plugins.Reason(j.Annotations[annotationReason]), obstacle{j.Annotations[annotationStopped], j.Annotations[annotationHint]}
	case !j.Deleted.IsZero():
		why.cause = "its Job " + j.Name + " was deleted"
	case failure != nil && failure.Reason == "DeadlineExceeded":
		if why = f.obstacle; why.cause == "" {
			why = pastObstacle(ctx, f.api, j)
		}
		r.Reason, why = job.ReasonNoRoom, notStarted(time.Duration(j.Spec.ActiveDeadlineSeconds)*time.Second, why)
	default:
		why = lastMasterEnd(ctx, f.api, j, fmt.Sprintf("%s failed (yarn.maxMasterAttempts)", phrase.Plural(j.Spec.BackoffLimit+1, "master")))
	}
	switch r.Cause = why.cause; r.State {
	case job.StateKilled:
		r.Reason = job.ReasonKilled
	case job.StateFailed:
		first := cmp.Or(remedy.Of(why.hint, remedy.None), remedy.Hint("%s shows why", remedy.Command("logs", j.Name)))
		r.Hint, r.Advice = remedy.Hint("%s; %s continues it where it stopped", first, remedy.Resume.Of(f.run)).Fields()
	}
	r.ExitCode = job.ExitCode(r.State, r.Reason)
	if code, err := strconv.Atoi(j.Annotations[annotationEnded]); err == nil {
		r.ExitCode = code
	} else if r.ExitCode == job.ExitUsage && r.RowsRead > 0 { // ExitUsage promises that nothing was changed
		r.ExitCode = job.ExitFailed
	}
	return r
}

// FinalResult implements backend.ClusterRun.
func (f *clusterRun) FinalResult(ctx context.Context) (*job.Result, bool, error) {
	f.isChosen = true
	if !f.job.isEndedByMaster() {
		f.awaitMasterGone(ctx, f.job)
		f.removeRemains(ctx, f.job.Name)
	} else {
		f.endInjected(ctx, f.job)
	}
	return f.Result(ctx)
}

func (b *Backend) awaitMasterGone(ctx context.Context, j *runJob) {
	isGone, err := retry.Backoff{First: jobPause, Most: jobPause}.Poll(ctx, backend.MasterExitTimeout, func() (bool, error) {
		pods, err := podsOf(ctx, b.api, j.Name, roleMaster)
		return !slices.ContainsFunc(pods, func(p api.Pod) bool { return p.Container(containerName).State.Running != nil }), err
	})
	if !isGone || err != nil {
		b.session.Log.Warn("a master of the run may still be running", "after", backend.MasterExitTimeout, "err", err)
	}
}
