package rm

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
)

// Nodes lists the nodes in the given states; no state means all nodes, lost ones included.
func (c *Client) Nodes(ctx context.Context, states ...record.NodeState) ([]record.NodeReport, error) {
	req := &pb.GetClusterNodesRequestProto{}
	for _, s := range states {
		req.NodeStates = append(req.NodeStates, int32(s))
	}
	var resp pb.GetClusterNodesResponseProto
	if err := c.Call(ctx, "getClusterNodes", req, &resp); err != nil {
		return nil, err
	}
	return record.FromNodeReports(resp.NodeReports), nil
}

// Metrics counts the nodes of the cluster by state (YarnClusterMetrics).
type Metrics struct {
	Nodes, Active, Lost, Unhealthy, Decommissioned, Decommissioning, Rebooted, Shutdown int32
}

// Metrics fetches the cluster's node counts. Hadoop 2.7 tells only the number of its nodes, so all of them count as active.
func (c *Client) Metrics(ctx context.Context) (Metrics, error) {
	var resp pb.GetClusterMetricsResponseProto
	if err := c.Call(ctx, "getClusterMetrics", &pb.GetClusterMetricsRequestProto{}, &resp); err != nil {
		return Metrics{}, err
	}
	m := resp.GetClusterMetrics()
	active := m.GetNumActiveNms()
	if m != nil && m.NumActiveNms == nil { // before Hadoop 2.8
		active = m.GetNumNodeManagers()
	}
	return Metrics{
		Nodes: m.GetNumNodeManagers(), Active: active, Lost: m.GetNumLostNms(), Unhealthy: m.GetNumUnhealthyNms(),
		Decommissioned: m.GetNumDecommissionedNms(), Decommissioning: m.GetNumDecommissioningNms(),
		Rebooted: m.GetNumRebootedNms(), Shutdown: m.GetNumShutdownNms(),
	}, nil
}

// QueueState says whether a queue takes applications (QueueState).
type QueueState int32

// The states of a queue.
const (
	QueueStopped  QueueState = 1
	QueueRunning  QueueState = 2
	QueueDraining QueueState = 3 // accepts no new applications
)

// Queue describes a queue (QueueInfo).
type Queue struct {
	Name  string
	Path  string // full path; empty before Hadoop 3.4
	State QueueState
	// Capacity and MaxCapacity are fractions of the parent, and Used is a fraction of Capacity. MaxCapacity -1: no limit.
	Capacity, MaxCapacity, Used float32
	Labels                      []string // node labels it may use; "*" is every one
	DefaultLabel                string   // of containers that ask for none
	Children                    []Queue
	AppsRunning, AppsPending    int64 // applications
	AvailableMB, AllocatedMB    int64 // memory in MiB
	AvailableCores              int64 // virtual cores
	AllocatedCores              int64
}

// Queue describes one queue and its children, by name or by full path. It returns false if there is no such queue.
func (c *Client) Queue(ctx context.Context, name string) (Queue, bool, error) {
	yes, no := true, false
	req := &pb.GetQueueInfoRequestProto{QueueName: &name, IncludeApplications: &no, IncludeChildQueues: &yes, Recursive: &yes}
	var resp pb.GetQueueInfoResponseProto
	if err := c.Call(ctx, "getQueueInfo", req, &resp); err != nil {
		return Queue{}, false, err
	}
	if resp.QueueInfo == nil {
		return Queue{}, false, nil
	}
	return fromQueue(resp.QueueInfo), true, nil
}

// aclSubmit is QACL_SUBMIT_APPLICATIONS of QueueACLProto.
const aclSubmit = 1

// OpenQueues returns the names of the queues in which the caller may run applications; some releases give the full path.
func (c *Client) OpenQueues(ctx context.Context) ([]string, error) {
	var resp pb.GetQueueUserAclsInfoResponseProto
	if err := c.Call(ctx, "getQueueUserAcls", &pb.GetQueueUserAclsInfoRequestProto{}, &resp); err != nil {
		return nil, err
	}
	var open []string
	for _, q := range resp.QueueUserAcls {
		if slices.Contains(q.UserAcls, aclSubmit) {
			open = append(open, q.GetQueueName())
		}
	}
	return open, nil
}

func fromQueue(p *pb.QueueInfoProto) Queue {
	s := p.GetQueueStatistics()
	q := Queue{
		Name: p.GetQueueName(), Path: p.GetQueuePath(), State: QueueState(p.GetState()),
		Capacity: p.GetCapacity(), MaxCapacity: p.GetMaximumCapacity(), Used: p.GetCurrentCapacity(),
		Labels: p.GetAccessibleNodeLabels(), DefaultLabel: p.GetDefaultNodeLabelExpression(),
		AppsRunning: s.GetNumAppsRunning(), AppsPending: s.GetNumAppsPending(),
		AvailableMB: s.GetAvailableMemoryMB(), AllocatedMB: s.GetAllocatedMemoryMB(),
		AvailableCores: s.GetAvailableVCores(), AllocatedCores: s.GetAllocatedVCores(),
	}
	for _, child := range p.GetChildQueues() {
		q.Children = append(q.Children, fromQueue(child))
	}
	return q
}
