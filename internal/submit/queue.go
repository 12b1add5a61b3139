package submit

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// placedQueue is the name for which the placement rules of both schedulers choose the queue.
const placedQueue = "default"

// checkQueue checks the queue of the run. It only warns of placedQueue, because the run may get another one.
func checkQueue(ctx context.Context, cluster ResourceManager, r Requirements) ([]plugins.Finding, error) {
	findings, err := checkNamedQueue(ctx, cluster, r)
	for i, f := range findings {
		if r.Queue == placedQueue && f.Severity == plugins.Fail {
			findings[i] = plugins.Finding{Severity: plugins.Warn, Key: f.Key, Hint: f.Hint,
				Text: f.Text + "; the run starts only if a placement rule of YARN chooses another queue"}
		}
	}
	return findings, err
}

// checkNamedQueue checks that the queue exists, accepts applications and may use the label.
func checkNamedQueue(ctx context.Context, cluster ResourceManager, r Requirements) ([]plugins.Finding, error) {
	queue, found, err := cluster.Queue(ctx, r.Queue)
	if err != nil {
		return nil, fmt.Errorf("ask for queue %s: %w", r.Queue, err)
	}
	fail := func(text, hint string) []plugins.Finding {
		return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonNotFound, Key: "queue", Text: text, Hint: hint}}
	}
	switch {
	case !found:
		hint := ""
		if names := openQueues(ctx, cluster); len(names) > 0 {
			hint = "queues that take applications: " + strings.Join(names, ", ")
		}
		return []plugins.Finding{{Severity: plugins.Warn, Key: "queue", Hint: hint,
			Text: fmt.Sprintf("queue %q does not exist yet: YARN refuses the run unless it creates queues on submission", r.Queue)}}, nil
	case queue.State != rm.QueueRunning:
		return fail(fmt.Sprintf("queue %q takes no applications: it is stopped or draining", r.Queue), ""), nil
	case len(queue.Children) > 0:
		return fail(fmt.Sprintf("queue %q holds other queues and takes no applications itself", r.Queue),
			"name one of its leaves"), nil
	case r.Label != "" && !slices.Contains(queue.Labels, "*") && !slices.Contains(queue.Labels, r.Label):
		return fail(fmt.Sprintf("queue %q may not use nodes labelled %q", r.Queue, r.Label),
			"labels it may use: "+strings.Join(queue.Labels, ", ")), nil
	}
	return checkAccess(ctx, cluster, r, queue)
}

// checkAccess checks that the user may run applications in the queue.
func checkAccess(ctx context.Context, cluster ResourceManager, r Requirements, queue rm.Queue) ([]plugins.Finding, error) {
	open, err := cluster.OpenQueues(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask for the queues of %s: %w", r.User, err)
	}
	if slices.Contains(open, queue.Name) || slices.Contains(open, queue.Path) {
		return nil, nil
	}
	hint := fmt.Sprintf("ask the administrator for acl_submit_applications of queue %s", queue.Name)
	if leaves := slices.DeleteFunc(openQueues(ctx, cluster), func(name string) bool {
		return !slices.ContainsFunc(open, func(o string) bool { return o == name || strings.HasSuffix(o, "."+name) })
	}); len(leaves) > 0 {
		hint = fmt.Sprintf("-D yarn.queue=%s selects a queue that %s may use; or %s", leaves[0], r.User, hint)
	}
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: "queue",
		Text: fmt.Sprintf("user %s may not run applications in queue %q", r.User, queue.Name), Hint: hint}}, nil
}

// openQueues returns the names of all queues that accept applications. It returns nil if
// the ResourceManager does not answer.
func openQueues(ctx context.Context, cluster ResourceManager) []string {
	root, found, err := cluster.Queue(ctx, "root")
	if err != nil || !found {
		return nil
	}
	var names []string
	var walk func(q rm.Queue)
	walk = func(q rm.Queue) {
		if len(q.Children) == 0 && q.State == rm.QueueRunning {
			names = append(names, q.Name)
		}
		for _, child := range q.Children {
			walk(child)
		}
	}
	walk(root)
	slices.Sort(names)
	return names
}

// checkQueueSize warns of a queue whose maximum does not hold the ApplicationMaster and one container. The maximum is a share
// of the nodes, so it may grow. YARN does not tell it for labels, nor for the Fair Scheduler.
func checkQueueSize(ctx context.Context, cluster ResourceManager, nodes []record.NodeReport, r Requirements) []plugins.Finding {
	root, _, err := cluster.Queue(ctx, "root")
	if err != nil || r.Label != "" {
		return nil
	}
	var total int64
	for _, n := range nodes {
		total += n.Capability.MemoryMB
	}
	limit := int64(math.Round(maxShare(root, "root", r.Queue) * float64(total)))
	if limit == 0 || limit >= r.Master.MemoryMB+r.Container.MemoryMB {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "queue", Hint: "choose another queue, raise its maximum-capacity, or " + smallerHint,
		Text: fmt.Sprintf("queue %q may use %d MiB, but the ApplicationMaster needs %d MiB and a container %d MiB: the run would wait",
			r.Queue, limit, r.Master.MemoryMB, r.Container.MemoryMB)}}
}

// maxShare returns the share of the parent of q that a leaf below q may use; 0 if that is unknown.
func maxShare(q rm.Queue, path, leaf string) (share float64) {
	if len(q.Children) == 0 && (q.Name == leaf || path == leaf) && q.DefaultLabel == "" {
		share = 1
	}
	for _, child := range q.Children {
		share = max(share, maxShare(child, path+"."+child.Name, leaf))
	}
	if q.MaxCapacity > 0 {
		share *= float64(q.MaxCapacity)
	}
	return share
}
