package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Pod has the fields of a pod that tests look at.
type Pod struct {
	Metadata struct {
		Name, UID         string
		ResourceVersion   string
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
	var list struct {
		Metadata struct{ ResourceVersion string }
		Items    []Pod
	}
	err := n.cluster.Call(ctx, "GET", n.Path("pods?labelSelector="+url.QueryEscape(selector)), nil, &list)
	for i := range list.Items { // the server may have forgotten the version of a pod that has not changed for long
		list.Items[i].Metadata.ResourceVersion = list.Metadata.ResourceVersion
	}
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

// AwaitExit returns a pod as it was when its container had ended, even if it has been deleted since. The pod must come
// from a call of Pods in the last minute, because the API server forgets older changes.
func (n *Namespace) AwaitExit(ctx context.Context, pod Pod) (Pod, error) {
	follow := func(stream io.Reader) error {
		for events := json.NewDecoder(stream); ; {
			var event struct {
				Type   string
				Object json.RawMessage
			}
			if err := events.Decode(&event); err != nil {
				return err
			}
			pod = Pod{}
			if err := json.Unmarshal(event.Object, &pod); err != nil || event.Type == "ERROR" {
				return fmt.Errorf("%w: %s", errPermanent, event.Object)
			}
			if s := pod.Status.ContainerStatuses; len(s) > 0 && s[0].State.Terminated != nil {
				return nil
			}
			if event.Type == "DELETED" {
				return fmt.Errorf("%w: it was removed before its exit was known", errPermanent)
			}
		}
	}
	name := pod.Metadata.Name
	err := n.cluster.await(ctx, "the exit of "+name, func(ctx context.Context) error {
		return n.cluster.Call(ctx, "GET", n.Path("pods?watch=1&allowWatchBookmarks=1&fieldSelector=metadata.name="+name+
			"&resourceVersion="+pod.Metadata.ResourceVersion), nil, follow)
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

// ExhaustMemory uses up the memory of the pod's first container, so that the kernel kills the container's process.
func (p Pod) ExhaustMemory(ctx context.Context) error {
	groups, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", p.Process()))
	if err != nil {
		return fmt.Errorf("find the cgroup of %s: %w", p.Metadata.Name, err)
	}
	group := regexp.MustCompile(`:(memory):(.*)`).FindSubmatch(groups)
	if group == nil {
		group = regexp.MustCompile(`(?m)^0:():(.*)`).FindSubmatch(groups)
	}
	// The kernel prefers the container's process, because the kubelet has raised its score. The hog is next.
	hog := exec.CommandContext(ctx, "/bin/sh", "-ec", `echo 0 >"$0/cgroup.procs"; exec tail /dev/zero`, filepath.Join(cgroupRoot, string(group[1]), string(group[2])))
	if out, err := hog.CombinedOutput(); hog.ProcessState == nil || hog.ProcessState.Exited() {
		return fmt.Errorf("use up the memory of %s: %w: %s", p.Metadata.Name, err, out)
	}
	return ctx.Err()
}
