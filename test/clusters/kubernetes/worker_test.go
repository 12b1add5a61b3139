//go:build long

package kubernetes

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// survivesLostWorker ends a worker by a fault. A new pod must take its place and continue its split.
func survivesLostWorker(t *testing.T, fault func(*heldRun, cluster.Pod)) (reason string) {
	t.Parallel()
	r := startHeld(t, sharedCluster(t), siteOptions{})
	before := r.awaitPods(t, workers, 2)
	fault(r, before[0])
	reason = r.wantFailedExit(t, before[0])
	r.awaitPods(t, workers, 1, before...)
	if result := r.wantSuccess(t, 1); result.Attempts <= result.Splits {
		t.Errorf("%d splits in %d attempts: the fault has hit none", result.Splits, result.Attempts)
	}
	return reason
}

func TestWorkerPodEvicted(t *testing.T) {
	survivesLostWorker(t, func(r *heldRun, pod cluster.Pod) { must(t, r.namespace.Evict(t.Context(), pod.Metadata.Name)) })
}

func TestWorkerPodOutOfMemory(t *testing.T) {
	reason := survivesLostWorker(t, func(_ *heldRun, pod cluster.Pod) { must(t, pod.ExhaustMemory(t.Context())) })
	if reason != "OOMKilled" {
		t.Errorf("the kubelet gives the reason %q", reason)
	}
}
