package cluster

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Pod has the fields of a pod that tests look at.
type Pod struct {
	Metadata struct {
		Name, UID         string
		Labels            map[string]string
		DeletionTimestamp string
	}
	Spec   struct{ NodeName string }
	Status struct {
		Phase, Reason, PodIP string
		Conditions           []struct{ Type, Status, Reason, Message string }
		ContainerStatuses    []struct {
			ContainerID string
			State       struct {
				Waiting    *struct{ Reason, Message string }
				Terminated *struct {
					Reason, Message string
					ExitCode        int
				}
			}
		}
	}
}

// Pods lists the pods that match a label selector, which may be empty.
func (n *Namespace) Pods(ctx context.Context, selector string) ([]Pod, error) {
	var list struct{ Items []Pod }
	err := n.cluster.Call(ctx, "GET", n.Path("pods?labelSelector="+url.QueryEscape(selector)), nil, &list)
	return list.Items, err
}

// AwaitPod waits until a pod has one of these phases.
func (n *Namespace) AwaitPod(ctx context.Context, name string, phases ...string) (pod Pod, err error) {
	err = n.cluster.await(ctx, "the pod "+name, func(ctx context.Context) error {
		pod = Pod{}
		err := n.cluster.Call(ctx, "GET", n.Path("pods/"+name), nil, &pod)
		if err == nil && !slices.Contains(phases, pod.Status.Phase) {
			err = fmt.Errorf("its status is %+v", pod.Status)
		}
		return err
	})
	return pod, err
}

// Log returns the output of a pod.
func (n *Namespace) Log(ctx context.Context, pod string) (text string, err error) {
	err = n.cluster.Call(ctx, "GET", n.Path("pods/"+pod+"/log"), nil, &text)
	return text, err
}

// Evict evicts a pod as `kubectl drain` does.
func (n *Namespace) Evict(ctx context.Context, pod string) error {
	return n.cluster.Call(ctx, "POST", n.Path("pods/"+pod+"/eviction"), Object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": Object{"name": pod}}, nil)
}

// Process returns the machine's id of the process in the pod's first container, or 0 if it does not run. It asks the
// kernel, so it also works for a pod that Kubernetes has lost or deleted.
func (p Pod) Process() int {
	if len(p.Status.ContainerStatuses) == 0 {
		return 0
	}
	_, id, started := strings.Cut(p.Status.ContainerStatuses[0].ContainerID, "://")
	if !started {
		return 0
	}
	inside := func(dir string) bool {
		groups, _ := os.ReadFile(dir + "/cgroup") // the process may have ended
		return strings.Contains(string(groups), id)
	}
	dirs, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range dirs {
		if !inside(dir) || stateOf(dir) == 'Z' {
			continue
		}
		status, _ := os.ReadFile(dir + "/status")
		_, parent, _ := strings.Cut(string(status), "PPid:\t")
		if parent, _, _ = strings.Cut(parent, "\n"); !inside("/proc/" + parent) {
			pid, _ := strconv.Atoi(filepath.Base(dir))
			return pid
		}
	}
	return 0
}
