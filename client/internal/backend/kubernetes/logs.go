package kubernetes

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// logName is the name of the one log that a pod has.
const logName = "stderr"

// Logs visits the logs of a run's newest Job. The kubelet has those of pods that exist, also the words of a crash. The run folder has
// those of all pods that could reach it.
func (f *clusterRun) Logs(ctx context.Context, r backend.LogRequest) error {
	stored, err := mailbox.Processes(ctx, f.folder)
	if err != nil && f.job == nil {
		return err
	}
	if err != nil {
		f.session.Log.Warn("the logs of deleted pods are missing", "err", err)
	}
	name := newestWithLogs(stored)
	if f.job != nil && (f.isChosen || submissionOf(f.job.Name) >= submissionOf(name)) {
		name = f.job.Name
	}
	pods, err := api.List[api.Pod](ctx, f.api, api.Pods, api.Selector{Labels: labelJob + "=" + name})
	if err != nil {
		return explained(err)
	}
	names := slices.DeleteFunc(slices.Clone(stored), func(pod string) bool { return !strings.HasPrefix(pod, name+"-") })
	started := map[string]bool{}
	for _, pod := range pods {
		if state := pod.Container(containerName).State; state.Running != nil || state.Terminated != nil {
			names, started[pod.Name] = append(names, pod.Name), true
		}
	}
	if slices.Contains(stored, r.Container) {
		names = append(names, r.Container) // also one of an earlier Job
	}
	slices.SortFunc(names, comparePodNames)
	var last error
	for _, pod := range slices.Compact(names) {
		if r.Container != "" && pod != r.Container {
			continue
		}
		if err := f.visitLog(ctx, pod, started[pod], slices.Contains(stored, pod), r); errors.Is(err, errNoLog) {
			f.session.Log.Warn("the log of a pod is missing", "err", err)
			last = err
		} else if err != nil {
			return err
		}
	}
	if r.Seen() > 0 {
		return nil
	}
	problem := errcode.New(errcode.NotFound, "logs of "+cmp.Or(r.Container, name, f.run), cmp.Or(last, errors.New("no pod has written a log")))
	problem.Hint = "weft status " + f.run + " says why a master does not start"
	return problem
}

// newestWithLogs returns the newest Job of the pods with these names; "" if there is none.
func newestWithLogs(pods []string) (name string) {
	for _, pod := range pods {
		if own := jobOfPod(pod); submissionOf(own) > submissionOf(name) {
			name = own
		}
	}
	return name
}

// jobOfPod cuts the suffix off JOB-RANDOM, a master, or JOB-worker-N.
func jobOfPod(pod string) string {
	return strings.TrimSuffix(pod[:max(strings.LastIndexByte(pod, '-'), 0)], "-"+roleWorker)
}

// comparePodNames puts masters before workers, and worker-2 before worker-10.
func comparePodNames(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, "-"), strings.Count(b, "-")), cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
}

var errNoLog = errors.New("cannot be read")

func (f *clusterRun) visitLog(ctx context.Context, pod string, hasStarted, isStored bool, r backend.LogRequest) (err error) {
	if hasStarted {
		log, logErr := f.api.WithRetryTimeout(0).Log(ctx, pod, api.LogOptions{Container: containerName})
		if err = logErr; err == nil {
			defer log.Close()
			return r.Visit(pod, logName, log)
		}
	}
	var text bytes.Buffer // a stored log has a few MiB at most
	if isStored {
		_, err = mailbox.CopyLog(ctx, &text, f.folder, pod, 0)
	}
	if err != nil {
		return fmt.Errorf("the log of %s %w: %w", pod, errNoLog, err)
	}
	return r.Visit(pod, logName, &text)
}
