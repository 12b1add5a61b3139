//go:build long

package kubernetes

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

const outage = time.Minute

// versions returns the ETag and the time of each visible file.
func (r *heldRun) versions(t *testing.T) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, file := range r.visible(t) {
		header, err := r.bucket.Head(t.Context(), heldTarget+"/"+file)
		must(t, err)
		all[file] = header.Get("ETag") + header.Get("Last-Modified")
	}
	return all
}

// cutMasterOff takes the master's node off the network, and waits until the Job has started another master.
func cutMasterOff(t *testing.T, fromServers bool) (r *heldRun, old cluster.Pod) {
	t.Parallel()
	r = startHeld(t, sharedCluster(t).withOwnKubernetes(t, cluster.KubernetesOptions{NodeGrace: 30 * time.Second}), siteOptions{})
	old = r.awaitPods(t, masters, 1)[0]
	must(t, r.kube.Cut(t.Context(), old.Spec.NodeName, fromServers))
	must(t, r.kube.AwaitNode(t.Context(), old.Spec.NodeName, false))
	if old.Process() == 0 {
		t.Fatal("the old master has not outlived its node")
	}
	return r, old
}

func awaitExit(t *testing.T, old cluster.Pod) {
	t.Helper()
	must(t, await(t, "the end of the old master", func(context.Context) error {
		if old.Process() != 0 {
			return errors.New("it lives")
		}
		return nil
	}))
}

// comeBack reconnects the node of the old master after the end of the run. Its pods must end and change nothing visible.
func (r *heldRun) comeBack(t *testing.T, old cluster.Pod, before map[string]string) {
	t.Helper()
	must(t, r.kube.Reconnect(t.Context(), old.Spec.NodeName))
	awaitExit(t, old)
	r.awaitNoPods(t)
	r.weft(t, "status", heldRunID).Want(t, 0, "SUCCEEDED")
	// A late request of an old worker may have written into the hidden folder of the run.
	r.weft(t, "clean", "--yes", "-D", "clean.runs=0s").Want(t, 0)
	r.awaitNothingLeft(t)
	if after := r.versions(t); !maps.Equal(before, after) {
		t.Errorf("the target had %v, and now has %v", before, after)
	}
	r.table.Equal(t, r.folder(heldTarget))
}

// The node loses the whole network. Its master still runs when the next one has committed. Then the node reaches the store
// again, where the requests arrive that have waited. Only later does Kubernetes reach the node and end its pods.
func TestNodeCutOffWithItsMaster(t *testing.T) {
	r, old := cutMasterOff(t, true)
	r.awaitWork(t, 2)
	if result := r.finish(t); result.AMAttempts != 2 || old.Process() == 0 {
		t.Fatalf("%d masters, and the old one has the process %d; want it to outlive the commit of the second", result.AMAttempts, old.Process())
	}
	before := r.versions(t)
	must(t, r.kube.Cut(t.Context(), old.Spec.NodeName, false))
	letPass(20 * time.Second)
	r.comeBack(t, old, before)
}

// The node loses only the cluster. Its master and its workers still reach the source, the journal and the target.
func TestNodeCutOffButNotFromTheStore(t *testing.T) {
	r, old := cutMasterOff(t, false)
	r.Release(t) // the old master could now finish the run, if it did not need the Lease
	if result := r.finish(t); result.AMAttempts != 2 {
		t.Errorf("%d masters, want 2", result.AMAttempts)
	}
	awaitExit(t, old) // it has found its successor in the run folder
	r.comeBack(t, old, r.versions(t))
}

// Without the API server a master cannot know that it is the current one, so it does not commit. It loses nothing.
func TestAPIServerDownForAMinute(t *testing.T) {
	t.Parallel()
	r := startHeld(t, sharedCluster(t).withOwnKubernetes(t, cluster.KubernetesOptions{}), siteOptions{})
	pods := slices.Concat(r.awaitPods(t, masters, 1), r.awaitPods(t, workers, 2))
	must(t, r.kube.StopAPIServer())
	if _, err := r.namespace.Pods(t.Context(), ""); err == nil {
		t.Fatal("the API server still answers")
	}
	letPass(outage / 2)
	r.Release(t)
	letPass(outage / 2)
	if files := r.visible(t); len(files) > 0 {
		t.Errorf("the master has committed %v without its Lease", files)
	}
	for _, pod := range pods {
		if pod.Process() == 0 {
			t.Errorf("%s has ended", pod.Metadata.Name)
		}
	}
	must(t, r.kube.StartAPIServer(t.Context()))
	r.wantSuccess(t, 1)
}

// The store has the journal and the target. The workers reach the ends of their splits while it is down.
func TestStoreDownForAMinute(t *testing.T) {
	t.Parallel()
	on := sharedCluster(t)
	store, err := cluster.StartObjectStore(t.Context(), cluster.ObjectStoreOptions{})
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })
	on.store = store
	r := startHeld(t, on, siteOptions{})
	must(t, store.Kill())
	r.Release(t)
	letPass(outage)
	if _, err := r.bucket.Keys(t.Context(), ""); err == nil || r.client.Ended() {
		t.Fatalf("after the outage the store says %v, and the client has ended: %t", err, r.client.Ended())
	}
	must(t, store.Start(t.Context()))
	r.wantSuccess(t, 1)
}
