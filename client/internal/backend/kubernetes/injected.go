package kubernetes

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

// A webhook may add a plain container to a pod. The pod then runs on after weft's process has ended, so the Job neither
// replaces a dead master nor ends. A client that waits for the run makes up for that.

const hintInjected = "turn the injection off by a label or an annotation in kubernetes.masterTemplate, or let the webhook add a native sidecar"

// injectedInto returns a plain container of a pod that is not weft's; "" if there is none.
func injectedInto(pod *api.Pod) string {
	for _, c := range pod.Spec.Containers {
		if c.Name != containerName {
			return c.Name
		}
	}
	return ""
}

// keptBy returns the container that keeps a pod running after the end of weft's process; "" if none does.
func keptBy(pod *api.Pod) string {
	if pod.Status.Phase != api.PodRunning || !pod.Deleted.IsZero() || pod.Container(containerName).State.Terminated == nil {
		return ""
	}
	for _, c := range pod.Status.ContainerStatuses {
		if c.State.Terminated == nil {
			return c.Name
		}
	}
	return ""
}

func whyStuck(pod *api.Pod) obstacle {
	end := endOf(pod)
	return obstacle{fmt.Sprintf("the master in %s has ended (%s), but the container %s keeps its pod running", pod.Name,
		cmp.Or(end.Cause, fmt.Sprint("exit code ", end.Exit)), keptBy(pod)), hintInjected}
}

// deleteStuck deletes the pod of a dead master, so that the Job starts the next one. It reads the Job first, because
// that master may have ended the run.
func (w *waiter) deleteStuck(ctx context.Context, pod *api.Pod) {
	err := w.refresh(ctx)
	if err == nil && w.isActive() {
		err = w.api.WithRetryTimeout(0).Delete(ctx, api.Pods, pod.Name, api.Deletion{UID: pod.UID})
	}
	if err != nil {
		w.session.Log.Warn("the pod of a dead master cannot be deleted", "err", err, "hint", w.kubectl("delete pod "+pod.Name))
	}
}

// endInjected ends the Job of an ended run, if an injected container would keep it for ever. Its deadline passes, so Kubernetes
// deletes the pod and starts no other. The annotation of the master still tells how the run has ended.
func (b *Backend) endInjected(ctx context.Context, j *runJob) {
	once := b.api.WithRetryTimeout(0)
	pods, _ := podsOf(ctx, once, j.Name, roleMaster) // the result of the run does not depend on them
	if !slices.ContainsFunc(pods, func(p api.Pod) bool { return p.Status.Phase == api.PodRunning && injectedInto(&p) != "" }) {
		return
	}
	b.awaitMasterGone(ctx, j)
	if err := once.Patch(ctx, api.Jobs, j.Name, fields{"spec": fields{"activeDeadlineSeconds": 1}}, nil); err != nil {
		b.session.Log.Warn("an injected container keeps the master's pod running", "err", err, "hint", b.kubectl("delete job "+j.Name))
	}
}
