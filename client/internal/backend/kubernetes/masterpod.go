package kubernetes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

// masterState is what the API server knows about the master of an active Job.
type masterState struct {
	// pod is the newest pod that has not ended; empty if there is none.
	pod       string
	isRunning bool
	// obstacle keeps it from starting. Without one, step is the usual step of a start that it is at.
	obstacle
	step string
	// stuck is a pod whose master has ended, and which another container keeps from ending; nil if there is none.
	stuck *api.Pod
}

// waiting says why the master does not run; "" if it does.
func (m masterState) waiting() string { return cmp.Or(m.cause, m.step) }

func lookAtMaster(ctx context.Context, client *api.Client, j *runJob) (m masterState, err error) {
	if j.Spec.Suspend {
		m.cause = "somebody has suspended its Job"
		return m, nil
	}
	pods, err := podsOf(ctx, client, j.Name, roleMaster)
	if err != nil {
		return m, err
	}
	if i := slices.IndexFunc(pods, func(p api.Pod) bool { return keptBy(&p) != "" }); i >= 0 {
		m.stuck, m.obstacle = &pods[i], whyStuck(&pods[i])
		return m, nil
	}
	if pods = slices.DeleteFunc(pods, func(p api.Pod) bool { return !p.Deleted.IsZero() || hasEnded(&p) }); len(pods) == 0 {
		if m.step = "its pod is being created"; j.Status.Failed > 0 {
			m.step = "its last pod has failed, and Kubernetes pauses before the next one"
		}
		warnings, _ := client.Warnings(ctx, j.UID) // they only explain
		m.obstacle = newestObstacle(warnings)
		return m, nil
	}
	pod := newestPod(pods)
	if m.pod, m.isRunning = pod.Name, pod.Container(containerName).State.Running != nil; m.isRunning {
		return m, nil
	}
	warnings, _ := client.Warnings(ctx, pod.UID) // they only explain
	m.step = "its pod is starting"
	m.cause, m.hint = whyWaiting(pod, warnings)
	return m, nil
}

func newestPod(pods []api.Pod) *api.Pod {
	pod := slices.MaxFunc(pods, func(a, b api.Pod) int { return a.Created.Compare(b.Created) })
	return &pod
}

// newestObstacle returns what the warnings of a Job and its masters say about a start. They are sorted by time.
func newestObstacle(warnings []api.Event) obstacle {
	for _, e := range slices.Backward(warnings) {
		switch {
		case e.Reason == "FailedCreate":
			_, why, _ := strings.Cut(e.Message, `" is forbidden: `) // the name of the pod differs in each try
			why = cmp.Or(why, e.Message)
			if strings.HasPrefix(why, "exceeded quota") { // the rest changes with other pods
				why, _, _ = strings.Cut(why, ", used: ")
			}
			return obstacle{"the namespace refuses the pod: " + why, hintOfRefusal(why)}
		case e.Reason == "FailedScheduling":
			why, _, _ := strings.Cut(e.Message, " preemption:")
			return obstacle{"no node takes the pod: " + why, hintNode}
		case e.InvolvedObject.Kind != "Pod", strings.HasPrefix(e.Message, "Error: ") && strings.Contains(e.Message, "Image"): // an earlier one says more
		case e.Reason == "FailedMount":
			return obstacle{e.Message, hintMount}
		case strings.Contains(e.Reason, "Image") || strings.Contains(e.Message, "image"):
			return obstacle{e.Message, hintImage}
		case strings.HasPrefix(e.Reason, "Failed"):
			return obstacle{e.Message, hintAdmission}
		}
	}
	return obstacle{}
}

// hintOfRefusal says what helps if the API server refuses a pod with this message.
func hintOfRefusal(message string) string {
	switch {
	case strings.Contains(message, "exceeded quota"):
		return hintQuota
	case strings.Contains(message, "serviceaccount"):
		return "create the service account: weft role | kubectl apply -f -"
	}
	return hintAdmission
}

// pastObstacle returns why no master of a Job has started, from the events of the Job and of its deleted pods. Kubernetes keeps
// them for an hour.
func pastObstacle(ctx context.Context, client *api.Client, j *runJob) obstacle {
	events, _ := api.List[api.Event](ctx, client, api.Events, api.Selector{Fields: "type=Warning"}) // they only explain
	events = slices.DeleteFunc(events, func(e api.Event) bool {
		return e.InvolvedObject.Name != j.Name && jobOfPod(e.InvolvedObject.Name) != j.Name
	})
	slices.SortStableFunc(events, func(a, b api.Event) int { return a.Time().Compare(b.Time()) })
	return newestObstacle(events)
}

// notStarted returns the end of a run whose master has not started. why may be empty.
func notStarted(limit time.Duration, why obstacle) obstacle {
	return obstacle{strings.TrimSuffix(fmt.Sprintf("no master has started within %s (kubernetes.startTimeout): %s", limit, why.cause), ": "),
		cmp.Or(why.hint, "weft doctor --container tries a start, and a longer kubernetes.startTimeout waits for a slow one")}
}

// lastMasterEnd adds to a cause how the newest master of a Job has ended, if its pod still exists.
func lastMasterEnd(ctx context.Context, client *api.Client, j *runJob, cause string) obstacle {
	pods, _ := podsOf(ctx, client, j.Name, roleMaster) // they only explain
	if len(pods) == 0 {
		return obstacle{cause: cause}
	}
	end := endOf(newestPod(pods))
	return obstacle{fmt.Sprintf("%s; %s: %s", cause, end.ID, cmp.Or(end.Cause, fmt.Sprint("exit code ", end.Exit))), end.Hint}
}
