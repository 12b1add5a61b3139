package kubernetes

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// What to do about a pod that cannot start.
const (
	hintImage = "check kubernetes.image and kubernetes.imagePullSecrets"
	hintNode  = "a smaller yarn.containerMemoryMiB, yarn.masterMemoryMiB, kubernetes.workerCpu or kubernetes.masterCpu asks for less; " +
		"node selectors and tolerations belong into the pod templates"
	hintMount     = "create what the pod mounts in its namespace, or correct the job or the pod template that names it"
	hintQuota     = "kubectl describe quota shows what is in use; smaller pods or a larger quota make room"
	hintAdmission = "a pod template can add what the rules of the cluster ask for; weft submit --dry-run prints the pods"
	hintDescribe  = "kubectl describe pod shows more"
)

// whyWaiting says why a pod cannot start; cause is empty if nothing is wrong so far. warnings are its events, and may be nil.
func whyWaiting(pod *api.Pod, warnings []api.Event) (cause, hint string) {
	if pod.Status.Phase != api.PodPending {
		return "", ""
	}
	if c := pod.Status.Conditions.Find("PodScheduled", "False"); c != nil {
		message, _, _ := strings.Cut(c.Message, " preemption:") // the rest repeats it
		return "no node takes the pod: " + cmp.Or(message, c.Reason), hintNode
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch w := c.State.Waiting; {
		case w == nil, w.Reason == "", w.Reason == "ContainerCreating", w.Reason == "PodInitializing":
		case strings.Contains(w.Reason, "Image"), w.Reason == "RegistryUnavailable":
			return fmt.Sprintf("node %s cannot get the image (%s): %s", pod.Spec.NodeName, w.Reason, w.Message), hintImage
		case w.Reason == "CreateContainerConfigError":
			return fmt.Sprintf("container %s cannot be made: %s", c.Name, w.Message), hintMount
		default:
			return fmt.Sprintf("container %s cannot start (%s): %s", c.Name, w.Reason, w.Message), hintDescribe
		}
	}
	for _, e := range slices.Backward(warnings) {
		switch {
		case e.Reason == "FailedScheduling": // it has a node by now
		case e.Reason == "FailedMount", e.Reason == "FailedAttachVolume":
			return e.Message, hintMount
		case strings.HasPrefix(e.Reason, "Failed"), e.Reason == "NetworkNotReady": // other warnings do not stop a pod
			return e.Reason + ": " + e.Message, hintDescribe
		}
	}
	return "", ""
}

// hasEnded reports whether weft's process in a pod has ended, or will never start. Other containers may still run.
func hasEnded(pod *api.Pod) bool {
	return pod.Status.Phase == api.PodSucceeded || pod.Status.Phase == api.PodFailed || pod.Container(containerName).State.Terminated != nil
}

// isLeaving reports whether the cluster is taking a pod away.
func isLeaving(pod *api.Pod) bool { return !pod.Deleted.IsZero() || disruptionOf(pod) != nil }

func disruptionOf(pod *api.Pod) *api.Condition {
	return pod.Status.Conditions.Find("DisruptionTarget", "True")
}

// isOnLostNode reports whether the node of a running pod has fallen silent. Only then is a pod unready whose containers are ready.
func isOnLostNode(pod *api.Pod) bool {
	unready := pod.Status.Conditions.Find("Ready", "False")
	return unready != nil && unready.Reason != "ReadinessGatesNotReady" && pod.Status.Conditions.Find("ContainersReady", "True") != nil
}

// The exit codes of a process that a signal has ended.
const exitSIGKILL, exitSIGTERM = 128 + 9, 128 + 15

// endOf says how a pod has ended, and how that counts.
func endOf(pod *api.Pod) am.EndedContainer {
	e := am.EndedContainer{ID: pod.Name, Exit: -1, Kind: sched.EndFailed}
	t := pod.Container(containerName).State.Terminated
	if t != nil {
		e.Exit = t.ExitCode
	}
	switch disruption := disruptionOf(pod); {
	case t != nil && t.Reason == "OOMKilled":
		e.Status, e.Cause = "OOMKilled", "the pod used more than its memory"
		e.Hint, e.Advice = memoryHint(pod).Fields()
	case pod.Status.Reason == "Evicted": // by its node. The pod itself may be the cause, so repeated evictions count
		e.Status, e.Kind, e.Cause = "Evicted", sched.EndLost, strings.TrimSpace(pod.Status.Message)
	case disruption != nil:
		e.Status, e.Kind, e.Cause = disruption.Reason, sched.EndHarmless, disruption.Message
	case !pod.Deleted.IsZero():
		e.Status, e.Kind, e.Cause = "Deleted", sched.EndHarmless, "the pod was deleted"
	case t == nil || t.Reason == "ContainerStatusUnknown":
		e.Status, e.Cause = cmp.Or(pod.Status.Reason, pod.Status.Phase), cmp.Or(pod.Status.Message, failedInit(pod))
	case t.ExitCode == 0:
		e.Kind = sched.EndHarmless
	case t.ExitCode == exitSIGTERM:
		e.Kind, e.Cause = sched.EndLost, "ended by SIGTERM"
	case t.ExitCode == exitSIGKILL:
		e.Cause = "ended by SIGKILL, which a node also sends when it lacks memory"
		e.Hint, e.Advice = memoryHint(pod).Fields()
	default:
		e.Cause, e.Hint = readLastWords(t.Message)
	}
	return e
}

func memoryHint(pod *api.Pod) plugins.Advice {
	if pod.Labels[labelRole] == roleMaster {
		return remedy.Hint("a larger yarn.masterMemoryMiB gives the master more")
	}
	return remedy.Hint("%s continues with pods of that many MiB (yarn.containerMemoryMiB); fewer yarn.slots need less",
		remedy.Memory.To(remedy.AnyNumber).Of(remedy.AnyRun))
}

// failedInit names the init container of a template that has failed; "" if none has.
func failedInit(pod *api.Pod) string {
	for _, c := range pod.Status.InitContainerStatuses {
		if t := c.State.Terminated; t != nil && t.ExitCode != 0 {
			cause, _ := readLastWords(t.Message)
			return "init container " + c.Name + " ended with " + strconv.Itoa(t.ExitCode) + ": " + cmp.Or(cause, t.Reason)
		}
	}
	return ""
}

// lastWords returns the termination message of a process that fails.
func lastWords(cause, hint string) string {
	oneLine := strings.NewReplacer("\n", "; ")
	text := "error: " + strings.ToValidUTF8(oneLine.Replace(cause[:min(len(cause), 2500)]), "") + "\n" // the kubelet keeps the last 4 KiB
	if hint != "" {
		text += "help: " + strings.ToValidUTF8(oneLine.Replace(hint[:min(len(hint), 1000)]), "") + "\n"
	}
	return text
}

// readLastWords reads a termination message: that of lastWords, a crash of the Go runtime, or the end of a log.
func readLastWords(message string) (cause, hint string) {
	lines := strings.Split(strings.TrimSpace(message), "\n")
	for _, line := range lines {
		if text, ok := strings.CutPrefix(line, "help: "); ok {
			hint = text
		} else if text, ok := strings.CutPrefix(line, "error: "); ok {
			cause = text
		} else if cause == "" && (strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")) {
			cause = line
		}
	}
	return cmp.Or(cause, lines[len(lines)-1]), hint
}
