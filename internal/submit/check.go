package submit

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// ResourceManager has the methods of *rm.Client that CheckCluster calls.
type ResourceManager interface {
	// Queue returns a queue; false if there is none with this name.
	Queue(ctx context.Context, name string) (rm.Queue, bool, error)
	// OpenQueues returns the queues in which the user may run applications.
	OpenQueues(ctx context.Context) ([]string, error)
	// Metrics returns the number of nodes.
	Metrics(ctx context.Context) (rm.Metrics, error)
	// Nodes returns the nodes that are in one of the states.
	Nodes(ctx context.Context, states ...record.NodeState) ([]record.NodeReport, error)
}

// Requirements are what a run needs from the cluster.
type Requirements struct {
	// User is who runs the application.
	User string
	// Queue is the queue of the application.
	Queue string
	// Label is the node label expression; empty for the default of the queue.
	Label string
	// Master is the size of the ApplicationMaster, Container that of each container.
	Master, Container record.Resource
	// Max is the largest container that the cluster allows (rm.NewApplication).
	Max record.Resource
}

// smallerHint says how to ask for smaller containers.
const smallerHint = "set a smaller yarn.containerMemoryMiB, or fewer yarn.slots"

// CheckCluster returns every reason why the cluster would refuse the run or never start
// it. An error means that the ResourceManager could not be asked.
func CheckCluster(ctx context.Context, cluster ResourceManager, r Requirements) ([]plugins.Finding, error) {
	findings, err := checkQueue(ctx, cluster, r)
	if err != nil {
		return nil, err
	}
	findings = append(findings, checkSize("yarn.masterMemoryMiB", "the ApplicationMaster's container", "set a smaller yarn.masterMemoryMiB", r.Master, r.Max)...)
	findings = append(findings, checkSize("yarn.containerMemoryMiB", "a container", smallerHint, r.Container, r.Max)...)
	metrics, err := cluster.Metrics(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask for cluster metrics: %w", err)
	}
	if metrics.Active == 0 {
		return append(findings, plugins.Finding{Severity: plugins.Warn,
			Text: fmt.Sprintf("none of the cluster's %d nodes is active: the run would wait", metrics.Nodes),
			Hint: "see `yarn node -list -all` for why"}), nil
	}
	if len(findings) > 0 {
		return findings, nil
	}
	return checkNodes(ctx, cluster, r)
}

func checkSize(key, what, hint string, want, limit record.Resource) []plugins.Finding {
	if want.Fits(limit) {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonConfig, Key: key,
		Text: fmt.Sprintf("%s of %v is larger than this cluster allows, %v", what, want, limit), Hint: hint}}
}

// checkNodes warns if no node is large enough for the containers of the run. It does not
// refuse the run, because larger nodes may come back. The ApplicationMaster waits for
// them for some time.
func checkNodes(ctx context.Context, cluster ResourceManager, r Requirements) ([]plugins.Finding, error) {
	nodes, err := cluster.Nodes(ctx, record.NodeRunning, record.NodeDecommissioning)
	if err != nil {
		return nil, fmt.Errorf("ask for the nodes: %w", err)
	}
	if problem := whyRunDoesNotFit(nodes, r); problem != "" {
		return []plugins.Finding{{Severity: plugins.Warn, Text: problem + ": the run would wait for a larger node", Hint: smallerHint}}, nil
	}
	return checkQueueSize(ctx, cluster, nodes, r), nil
}

// WhyNoNodeFits says why no running node is large enough for a container, even if the node
// is idle. It returns "" if one is. master is the node of the ApplicationMaster, and
// masterSize the memory that is not available there. With a label, only nodes with that
// label count.
//
// It does not compare cores, because most clusters schedule only by memory.
func WhyNoNodeFits(nodes []record.NodeReport, label string, container record.Resource, master yarnid.Node, masterSize record.Resource) string {
	largest, node := int64(0), yarnid.Node{}
	for _, n := range nodes {
		if !n.State.Usable() || label != "" && !slices.Contains(n.Labels, label) {
			continue
		}
		free := n.Capability.MemoryMB
		if n.ID == master {
			free -= masterSize.MemoryMB
		}
		if free > largest {
			largest, node = free, n.ID
		}
	}
	with := ""
	if label != "" {
		with = fmt.Sprintf(" with the label %q", label)
	}
	switch {
	case largest >= container.MemoryMB:
		return ""
	case largest == 0:
		return fmt.Sprintf("no node%s is up that could hold a container of %d MiB", with, container.MemoryMB)
	case node == master:
		return fmt.Sprintf("no node%s that is up can hold a container of %d MiB: the largest, %s, has %d MiB beside the %d MiB of the ApplicationMaster",
			with, container.MemoryMB, node, largest, masterSize.MemoryMB)
	}
	return fmt.Sprintf("no node%s that is up can hold a container of %d MiB: the largest, %s, has %d MiB", with, container.MemoryMB, node, largest)
}

// whyRunDoesNotFit says why the nodes cannot hold an ApplicationMaster and a container at
// the same time. It returns "" if they can.
func whyRunDoesNotFit(nodes []record.NodeReport, r Requirements) string {
	problem := ""
	for _, size := range []record.Resource{r.Master, r.Container} {
		if problem = WhyNoNodeFits(nodes, r.Label, size, yarnid.Node{}, record.Resource{}); problem != "" {
			return problem
		}
	}
	for _, n := range nodes {
		if WhyNoNodeFits([]record.NodeReport{n}, r.Label, r.Master, yarnid.Node{}, record.Resource{}) != "" {
			continue
		}
		if problem = WhyNoNodeFits(nodes, r.Label, r.Container, n.ID, r.Master); problem == "" {
			return ""
		}
	}
	return problem
}
